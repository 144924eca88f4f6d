// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestExclusively checks which sets wait for a set whose change hangs.
func TestExclusively(t *testing.T) {
	type server struct {
		kea           int
		url, password string
	}
	for name, tc := range map[string]struct {
		holder, other []server
		waits         bool
	}{
		"SameURL":      {[]server{{0, "http://a", "pw"}}, []server{{0, "http://a", "pw"}}, true},
		"SameProcess":  {[]server{{0, "http://a", "pw"}}, []server{{0, "http://alias", "pw"}}, true},
		"OneOfTwo":     {[]server{{1, "http://b", "pw"}, {0, "http://a", "pw"}}, []server{{0, "http://a", "pw"}}, true},
		"Unrelated":    {[]server{{1, "http://b", "pw"}}, []server{{0, "http://a", "pw"}}, false},
		"Unauthorized": {[]server{{1, "http://b", "pw"}, {0, "http://a", "wrong"}}, []server{{0, "http://a", "pw"}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				options := keatest.Options{Username: "kea", Password: "pw"}
				keas := []*keatest.Server{keatest.NewOffline(t, options), keatest.NewOffline(t, options)}
				lock := NewLock()
				open := func(servers []server) *Set {
					c := Config{Interval: time.Minute, Lock: lock}
					for _, s := range servers {
						client := keas[s.kea].ClientConfig()
						client.URL = s.url
						client.Password = s.password
						c.Servers = append(c.Servers, ServerConfig{Name: s.url, Kea: client})
					}
					return run(t, c)
				}
				holder := open(tc.holder)
				other := open(tc.other)
				synctest.Wait()

				release := make(chan struct{})
				go holder.Exclusively(func() error {
					<-release
					return nil
				})
				synctest.Wait()
				var ran atomic.Bool
				go other.Exclusively(func() error {
					ran.Store(true)
					return nil
				})
				synctest.Wait()
				if waited := !ran.Load(); waited != tc.waits {
					t.Errorf("the other set waited: %t, want %t", waited, tc.waits)
				}
				close(release)
				synctest.Wait()
				if !ran.Load() {
					t.Error("the other set's change never ran")
				}
			})
		})
	}
}
