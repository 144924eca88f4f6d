// SPDX-License-Identifier: Apache-2.0

package keasubnet

import "github.com/vitistack/provider-kea/internal/convert"

var observationOf = convert.SubnetStatus
