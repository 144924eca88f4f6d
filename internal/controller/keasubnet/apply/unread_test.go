// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
)

func TestKnowsAllSubnets(t *testing.T) {
	type server struct {
		down bool
		ha   []kea.HAStatus
	}
	up := func(ha ...kea.HAStatus) server { return server{ha: ha} }
	down := server{down: true}
	primary := kea.HAStatus{Mode: hotStandby, ServerName: "a", Role: "primary", State: hotStandby, PeerName: "b"}
	standby := kea.HAStatus{Mode: hotStandby, ServerName: "b", Role: "standby", State: hotStandby, PeerName: "a"}
	backup := kea.HAStatus{Mode: hotStandby, ServerName: "c", Role: "backup", State: "backup"}
	survivor := kea.HAStatus{Mode: hotStandby, ServerName: "e", Role: "standby", State: "partner-down", PeerName: "d"}
	for name, tc := range map[string]struct {
		servers []server
		want    bool
	}{
		"FirstWithoutHA":      {[]server{down, up()}, false},
		"SecondWithoutHA":     {[]server{up(), down}, true},
		"WorkingPrimary":      {[]server{down, up(standby)}, false},
		"WorkingStandby":      {[]server{up(primary), down}, false},
		"PartnerNotListed":    {[]server{up(primary)}, false},
		"TakenOver":           {[]server{down, up(survivor)}, true},
		"TakenOverWithBackup": {[]server{down, up(survivor), up(backup)}, true},
		"BackupListedFirst":   {[]server{down, up(primary), up(standby)}, true},
		"WorkingBranchOfHub":  {[]server{up(standby, survivor), down, down}, false},
		"DeadBranchOfHub":     {[]server{up(standby, survivor), up(primary), down}, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				config := servers.Config{Storage: servers.StorageAuto, Interval: interval, Cluster: "c1"}
				for i, s := range tc.servers {
					k := keatest.NewOffline(t, keatest.Options{})
					k.SetHA(s.ha...)
					if s.down {
						k.Fail(keatest.Fault{Kind: keatest.Refuse})
					}
					client := k.ClientConfig()
					client.URL = fmt.Sprintf("http://kea%d:8000", i+1)
					config.Servers = append(config.Servers, servers.ServerConfig{Name: fmt.Sprint("kea", i+1), Kea: client})
				}
				set, err := servers.New(config)
				if err != nil {
					t.Fatal(err)
				}
				go set.Run(t.Context())
				time.Sleep(interval)
				if got := apply.KnowsAllSubnets(set); got != tc.want {
					t.Errorf("KnowsAllSubnets(...) = %t, want %t", got, tc.want)
				}
			})
		})
	}
}
