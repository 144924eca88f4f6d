// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	controllers "github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// The functions in this file build the steps of scripts for any kind.

// steps returns a step that runs several steps in order, with no reconcile between them.
func steps(all ...func(*fixture)) func(*fixture) {
	return func(fx *fixture) {
		for _, step := range all {
			step(fx)
		}
	}
}

// settle lets the provider react to the preceding steps.
func settle(fx *fixture) { fx.advance(10 * time.Second) }

// awaitRecovery lets the provider react to the preceding steps, even after the longest fault.
func awaitRecovery(fx *fixture) { fx.advance(2 * time.Minute) }

// update returns a step that changes resource "a".
func update[T resource.Managed](change func(T)) func(*fixture) {
	return func(fx *fixture) { fx.edit("a", change) }
}

func deleteA(fx *fixture) { fx.delete("a") }

func deleteB(fx *fixture) { fx.delete("b") }

func withAdoptAnnotation[T resource.Managed](mg T) {
	meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
}

func withExternalName(mg resource.Managed) {
	r := mg.(lifecycle.Resource)
	name, _ := controllers.Kinds.Of(r).ExternalName(r) // The scripts have valid specs.
	meta.SetExternalName(r, name)
}

// whileKea2IsDown returns a step that makes the second server unavailable and then runs another step.
func whileKea2IsDown(step func(*fixture)) func(*fixture) {
	return steps(settle, func(fx *fixture) { fx.keas[1].Fail(keatest.Fault{Kind: keatest.Refuse}) }, settle, step)
}

func kea2Returns(fx *fixture) { fx.keas[1].ClearFaults() }

// refusedOptions contains a misspelled option name, which only Kea can detect.
var refusedOptions = []v1alpha1.OptionData{{Name: "router", Data: "10.0.0.1"}}
