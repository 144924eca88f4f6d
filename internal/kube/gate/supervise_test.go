// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/go-logr/logr/funcr"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// TestWaitingLine checks the text of the line, and the field that raises it to the level warn.
func TestWaitingLine(t *testing.T) {
	foreign := machines
	foreign.Foreign = true
	foreign.Version = "v1alpha2"
	foreign.Otherwise = []string{"v1alpha1"}
	newer := crdOf(machines)
	newer.Spec.Versions = []extv1.CustomResourceDefinitionVersion{{Name: "v1alpha1"}, {Name: "v2", Served: true}}
	for name, tc := range map[string]struct {
		need      CRD
		installed []*extv1.CustomResourceDefinition
		want      string
		isWarning bool
	}{
		"Own":     {need: machines, want: "is missing", isWarning: true},
		"Foreign": {need: foreign, want: "is missing"},
		"UnknownVersion": {
			need:      foreign,
			installed: []*extv1.CustomResourceDefinition{newer},
			want:      "serves v2, but this provider supports v1alpha1, v1alpha2: upgrade the provider",
			isWarning: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var line string
			g := &Gate{
				log:  logging.NewLogrLogger(funcr.New(func(_, args string) { line = args }, funcr.Options{})),
				crds: watched(t, []CRD{tc.need}, tc.installed...),
			}
			g.logWaiting(Part{Name: "machines"}, []CRD{tc.need}, "")
			if !strings.Contains(line, tc.want) || strings.Contains(line, `"warning"`) != tc.isWarning {
				t.Errorf("want %q with isWarning=%t, got %s", tc.want, tc.isWarning, line)
			}
		})
	}
}
