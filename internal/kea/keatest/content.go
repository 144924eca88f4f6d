// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Content returns the JSON of every subnet and reservation of a real or fake server, by name.
func Content(ctx context.Context, c *kea.Client) (map[string]string, error) {
	objects := map[string]json.Marshaler{}
	subnets, err := c.Subnets(ctx)
	if err != nil {
		return nil, err
	}
	for _, s := range subnets {
		if objects[s.Prefix.String()], err = c.SubnetConfig(ctx, s.ID); err != nil {
			return nil, err
		}
	}
	for page, err := range c.ReservationPages(ctx, 1000) {
		if err != nil {
			return nil, err
		}
		for _, r := range page.Reservations() {
			objects[fmt.Sprintf("%s in subnet %d", r.Identifier, r.SubnetID)] = r
		}
	}
	content := map[string]string{}
	for name, o := range objects {
		text, err := json.Marshal(o)
		if err != nil {
			return nil, err
		}
		content[name] = string(text)
	}
	return content, nil
}
