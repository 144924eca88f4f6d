// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// An apiProxy forwards the provider's requests to the API server.
type apiProxy struct {
	*httptest.Server

	// stalled is locked while the proxy forwards only the requests for leader election.
	stalled sync.RWMutex
	// delayed is locked while the proxy holds back the watch events of VitiStack's kinds.
	delayed sync.RWMutex
	// requests counts all requests except those for leader election.
	requests atomic.Int64
	// creations counts the requests that create a resource of the provider.
	creations atomic.Int64
	// lists maps a plural name, such as keareservations, to its *heldList.
	lists sync.Map
}

// A heldList holds back the requests that list or watch a kind in all namespaces.
type heldList struct {
	released chan struct{}
	requests atomic.Int64
}

// holdList holds back the list of a kind until release is called.
func (p *apiProxy) holdList(plural string) *heldList {
	l := &heldList{released: make(chan struct{})}
	p.lists.Store(plural, l)
	return l
}

func (l *heldList) release() { close(l.released) }

// awaitRelease blocks a request for a held list.
func (p *apiProxy) awaitRelease(r *http.Request) {
	value, _ := p.lists.Load(strings.TrimPrefix(r.URL.Path, "/apis/"+v1alpha1.SchemeGroupVersion.String()+"/"))
	l, isHeld := value.(*heldList)
	if !isHeld {
		return
	}
	l.requests.Add(1)
	select {
	case <-l.released:
	case <-r.Context().Done():
	}
}

// A delayedBody returns its data only while a lock is free.
type delayedBody struct {
	io.ReadCloser

	lock *sync.RWMutex
}

// Read implements io.Reader.
func (b delayedBody) Read(into []byte) (int, error) {
	n, err := b.ReadCloser.Read(into)
	b.lock.RLock()
	defer b.lock.RUnlock()
	return n, err
}

// startAPIProxy makes the cluster's next provider connect through a proxy.
func (c *cluster) startAPIProxy() *apiProxy {
	c.t.Helper()
	config, err := clientcmd.RESTConfigFromKubeConfig(c.kubeconfig)
	if err != nil {
		c.t.Fatal(err)
	}
	target, err := url.Parse(config.Host)
	transport, transportErr := rest.TransportFor(config)
	if err := errors.Join(err, transportErr); err != nil {
		c.t.Fatal(err)
	}
	p := &apiProxy{}
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport = transport
	forward.ErrorLog = log.New(io.Discard, "", 0)
	forward.ModifyResponse = func(r *http.Response) error {
		if u := r.Request.URL; u.Query().Has("watch") && strings.HasPrefix(u.Path, "/apis/vitistack.io/") {
			r.Body = delayedBody{r.Body, &p.delayed}
		}
		return nil
	}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/apis/coordination.k8s.io/") {
			p.requests.Add(1)
			p.stalled.RLock()
			p.stalled.RUnlock() //nolint:staticcheck // Taking the lock is the wait.
		}
		if r.Method == http.MethodPost && strings.HasPrefix(r.URL.Path, "/apis/"+v1alpha1.Group+"/") {
			p.creations.Add(1)
		}
		p.awaitRelease(r)
		forward.ServeHTTP(w, r)
	}))
	c.t.Cleanup(p.Close)
	c.kubeconfig = fmt.Appendf(nil, `{"current-context": "proxy", "contexts": [{"name": "proxy", "context": {"cluster": "proxy"}}],
		"clusters": [{"name": "proxy", "cluster": {"server": %q}}]}`, p.URL)
	return p
}
