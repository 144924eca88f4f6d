// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// Event implements event.Recorder.
func (fx *fixture) Event(_ runtime.Object, e event.Event) { fx.events = append(fx.events, e.Reason) }

// WithAnnotations implements event.Recorder.
func (fx *fixture) WithAnnotations(...string) event.Recorder { return fx }

// interruptible is the provider's connection to a Kea server.
type interruptible struct {
	*keatest.Server

	fx *fixture
}

// RoundTrip makes the server unavailable after the write that fixture.interrupt selects. The write
// takes effect, but the provider receives no response and cannot read the result back.
func (k interruptible) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	response, err := k.Server.RoundTrip(r)
	isWrite := bytes.Contains(body, []byte(`-add"`)) || bytes.Contains(body, []byte(`-update"`))
	if err == nil && isWrite && k.fx.interrupt.CompareAndSwap(true, false) {
		_ = response.Body.Close()
		makeUnavailable(k.Server)
		return nil, io.ErrUnexpectedEOF
	}
	return response, err
}

// interrupted returns a step that runs another step, and interrupts the write to Kea that follows.
func interrupted(step func(*fixture)) func(*fixture) {
	return func(fx *fixture) {
		fx.interrupt.Store(true)
		step(fx)
		fx.advance(time.Minute)
		if fx.interrupt.Load() {
			fx.t.Fatal("the provider did not write to Kea")
		}
		fx.keas[0].ClearFaults()
	}
}

// eventKinds lists two steps for each kind. create creates a resource, and byHand adds an unowned
// object that Kea loses when it restarts.
var eventKinds = []struct {
	kind   *kind
	create func(*fixture)
	byHand func(*fixture, ...kea.OptionData)
	// opaqueCode is the code of an option whose content Kea does not return.
	opaqueCode uint16
}{
	{&reservations, reserve("a", address("10.123.0.60"), withExternalName), reserveWithOptions, 43},
	{&reservations6, reserve("a", address("10.123.0.60"), withExternalName), reserveWithOptions, 94},
	{&subnets, createSubnet("a", onlyPrefix, withExternalName), addSubnetWithOptions, 43},
	{&subnets6, createSubnet("a", onlyPrefix, withExternalName), addSubnetWithOptions, 94},
}

func opaqueOption(code uint16) kea.OptionData {
	return kea.OptionData{Code: code, CSVFormat: new(false), Data: "0102"}
}

func reserveWithOptions(fx *fixture, options ...kea.OptionData) {
	r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(mac), IPAddress: fx.ip("10.123.0.60"), OptionData: options}
	fx.onKea(0, func(c *kea.Client) error { return c.AddReservation(fx.t.Context(), kea.TargetMemory, r) })
}

func addSubnetWithOptions(fx *fixture, options ...kea.OptionData) {
	s := kea.SubnetConfig{ID: 7, Prefix: fx.prefix(), OptionData: options}
	fx.onKea(0, func(c *kea.Client) error { return c.AddSubnet(fx.t.Context(), s) })
}

// TestAdoptionEvent checks that an adoption is reported even if the first attempt fails, or if the
// mirror does not contain the object yet.
func TestAdoptionEvent(t *testing.T) {
	for _, k := range eventKinds {
		byHand := func(fx *fixture) { k.byHand(fx) }
		failUpdates := func(kind keatest.FaultKind) func(*fixture) {
			return func(fx *fixture) {
				fx.keas[0].Fail(keatest.Fault{Kind: kind, Command: k.kind.commandPrefix + "update", Times: 1})
			}
		}
		for name, adopt := range map[string]func(*fixture){
			"ResponseLost":       steps(byHand, settle, interrupted(k.create)),
			"FirstWriteRejected": steps(byHand, settle, failUpdates(keatest.Reject), k.create),
			"FirstWriteTimesOut": steps(byHand, settle, failUpdates(keatest.Hang), k.create),
			"NotInMirror":        steps(settle, byHand, k.create),
			"OpaqueNotInMirror":  steps(settle, func(fx *fixture) { k.byHand(fx, opaqueOption(k.opaqueCode)) }, k.create),
		} {
			t.Run(k.kind.name+"/"+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					fx := newFixture(t, k.kind, 1)
					defer func() { fx.provider.end() }()
					adopt(fx)
					fx.advance(2 * time.Minute)
					ready := fx.get("a").GetCondition(xpv2.TypeReady)
					if ready.Status != corev1.ConditionTrue || !slices.Contains(fx.events, "AdoptedExternalResource") {
						t.Errorf("Ready is %s %q and the events are %q, want True and an adoption", ready.Status, ready.Message, fx.events)
					}
				})
			})
		}
	}
}

// TestContentLost checks that a lost option causes one event and a lasting warning, whatever happens
// during the restore.
func TestContentLost(t *testing.T) {
	for _, k := range eventKinds {
		for name, restore := range map[string]func(*fixture){
			"NoFault":                     restartKeas,
			"ResponseLost":                interrupted(restartKeas),
			"ProviderRestartsAfterWrite":  steps(interrupted(restartKeas), stopProvider),
			"BothRestartAfterRestore":     steps(restartKeas, func(fx *fixture) { fx.advance(time.Minute) }, stopProvider, restartKeas),
			"SpecChangesWhileBothAreDown": steps(stopProvider, restartKeas, update(func(resource.Managed) {})),
		} {
			t.Run(k.kind.name+"/"+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					fx := newFixture(t, k.kind, 1)
					k.byHand(fx, opaqueOption(k.opaqueCode))
					steps(k.create, settle)(fx)
					defer func() { fx.provider.end() }()
					restore(fx)
					fx.advance(2 * time.Minute)
					if lost := slices.DeleteFunc(fx.events, func(r event.Reason) bool { return r != "ContentLost" }); len(lost) != 1 {
						t.Errorf("%d ContentLost events, want 1", len(lost))
					}
					c := fx.get("a").GetCondition(v1alpha1.TypeWarning)
					if c.Status != corev1.ConditionTrue || !strings.Contains(c.Message, "restored without option") {
						t.Errorf("Warning is %s %q, want the lost option", c.Status, c.Message)
					}
				})
			})
		}
	}
}
