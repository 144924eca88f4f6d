// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// sameServerError reports that two configured servers are the same Kea process.
type sameServerError struct {
	first  string
	family kea.Family
}

// Error names the other server and the remedy.
func (e *sameServerError) Error() string {
	return fmt.Sprintf("the URL reaches the same %s process as server %s: correct the URL, or remove this server from %s",
		e.family.Daemon(), e.first, findings.ServersSetting(e.family))
}

// IsDuplicate reports whether a server is unavailable because an earlier server is the same process.
func IsDuplicate(err error) bool {
	_, same := errors.AsType[*sameServerError](err)
	return same
}

// checkDistinct returns an error if an earlier server of the configuration is the same process.
// Only the earlier server is used. A Kea that does not report its instance passes the check.
func (s *Server) checkDistinct() error {
	own := s.identity.currentInstance()
	for _, other := range s.set.before(s) {
		if _, unreachable := errors.AsType[*kea.UnreachableError](other.currentStatus().Err); unreachable {
			continue // Its URL no longer reaches the instance of its latest probe.
		}
		if own.isSame(other.identity.currentInstance()) {
			return &sameServerError{first: other.Name, family: s.set.family}
		}
	}
	return nil
}

// checkStillDistinct is checkDistinct between two probes. It reads the instance again before it reports a duplicate,
// because the URL may reach another process by now, and a duplicate gets no probe.
func (s *Server) checkStillDistinct(ctx context.Context) error {
	if s.checkDistinct() == nil {
		return nil
	}
	if err := s.identity.readInstance(ctx); err != nil {
		return err
	}
	return s.checkDistinct()
}

// before returns the servers that precede s in the configuration.
func (set *Set) before(s *Server) []*Server {
	all := set.All()
	for i, other := range all {
		if other == s {
			return all[:i]
		}
	}
	return nil
}

// Shares reports whether two sets are known to have a server in common, by its URL or by the
// identity of the running process.
func (set *Set) Shares(o *Set) bool {
	theirs := o.All()
	return slices.ContainsFunc(set.All(), func(s *Server) bool {
		return slices.ContainsFunc(theirs, s.isSame)
	})
}

// Covers reports whether every server of o is known to be a server of this set too.
func (set *Set) Covers(o *Set) bool {
	own := set.All()
	for _, s := range o.All() {
		if !slices.ContainsFunc(own, s.isSame) {
			return false
		}
	}
	return true
}

func (s *Server) isSame(o *Server) bool {
	if s.current.Load().endpoint == o.current.Load().endpoint {
		return true
	}
	return s.identity.currentInstance().isSame(o.identity.currentInstance())
}

// endpointOf returns the host, port and path of a URL. URLs that differ only in the scheme name the
// same server.
func endpointOf(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return text
	}
	port := u.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[strings.ToLower(u.Scheme)]
	}
	return strings.ToLower(u.Hostname()) + ":" + port + strings.TrimRight(u.Path, "/")
}
