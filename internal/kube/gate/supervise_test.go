// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/go-logr/logr/funcr"
)

// TestForeignCRDIsNoWarning checks the field that raises a line to the level warn.
func TestForeignCRDIsNoWarning(t *testing.T) {
	for _, foreign := range []bool{false, true} {
		var line string
		g := &Gate{log: logging.NewLogrLogger(funcr.New(func(_, args string) { line = args }, funcr.Options{}))}
		g.logWaiting("Not serving machines", []CRD{{Foreign: foreign}})
		if !strings.Contains(line, "Not serving machines") || strings.Contains(line, `"warning"`) == foreign {
			t.Errorf("a missing CRD with Foreign=%t is logged as %s", foreign, line)
		}
	}
}
