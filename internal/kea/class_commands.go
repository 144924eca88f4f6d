// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
)

// The commands of HookClassCmds change the client classes without a reload (contract test ClassCommands).

// ClassNames returns the names of the client classes (class-list).
func (c *Client) ClassNames(ctx context.Context) ([]string, error) {
	classes, err := c.readClasses(ctx, request{Command: "class-list"})
	if err != nil && !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	names := make([]string, len(classes))
	for i := range classes {
		names[i] = classes[i].Name
	}
	return names, nil
}

// Class returns a client class (class-get), or ErrNotFound.
func (c *Client) Class(ctx context.Context, name string) (Class, error) {
	const command = "class-get"
	classes, err := c.readClasses(ctx, request{Command: command, Arguments: map[string]string{memberName: name}})
	if err != nil {
		return Class{}, err
	}
	if len(classes) != 1 {
		return Class{}, shapeError(command, errors.New("expected exactly one client class"))
	}
	return classes[0].class(), nil
}

func (c *Client) readClasses(ctx context.Context, r request) ([]wireClass, error) {
	var answer struct {
		Classes []wireClass `json:"client-classes"`
	}
	r.limit = subnetsAnswer
	r.entries = configLimits(r.Command)
	err := c.run(ctx, r, &answer)
	return answer.Classes, err
}
