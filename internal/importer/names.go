// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// A name ends with the key of its object in Kea. It is therefore unique, and does not depend on the
// other objects. Names are short enough to be label values too.

var prefixInName = strings.NewReplacer(".", "-", "/", "-")

// subnetName returns a name such as subnet-10-20-0-0-24.
func subnetName(spec v1alpha1.KeaSubnetParameters) string {
	return "subnet-" + prefixInName.Replace(spec.Subnet)
}

// reservationName returns a name such as printer-000212345678-10-20-0-0-24. hostname is the
// reservation's hostname in Kea, even if the spec omits it.
func reservationName(spec v1alpha1.KeaReservationParameters, hostname string) string {
	subnet := prefixInName.Replace(spec.Subnet)
	if spec.SubnetID != nil {
		subnet = fmt.Sprintf("id%d", *spec.SubnetID)
	}
	key := "-" + strings.ReplaceAll(spec.HWAddress, ":", "") + "-" + subnet

	label, _, _ := strings.Cut(strings.ToLower(hostname), ".")
	words := strings.FieldsFunc(label, func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	label = strings.Join(words, "-")
	label = label[:min(len(label), validation.DNS1123LabelMaxLength-len(key))]
	return cmp.Or(strings.TrimSuffix(label, "-"), "host") + key
}
