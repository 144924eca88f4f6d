// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	"errors"
	"net"
	"time"
)

// firstAttempt is how long the first attempt to connect to one of several addresses may take. RFC 8305,
// section 5, recommends this delay before the next address is tried.
const firstAttempt = 250 * time.Millisecond

// A dialer connects to any address of a host. net.Dialer alone waits for several seconds on an address
// that drops packets, and may use up the command's timeout.
type dialer struct {
	net.Dialer

	// timeout limits all attempts together. net/http passes no deadline to a dialer.
	timeout time.Duration
}

// dialHost tries the host's addresses in turn. While any address is silent, it repeats the round with twice
// the patience.
func (d *dialer) dialHost(ctx context.Context, network, hostPort string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	host, port, err := net.SplitHostPort(hostPort)
	if err != nil {
		return nil, err
	}
	addresses, err := net.DefaultResolver.LookupIPAddr(ctx, host)
	if err != nil {
		return nil, err
	}
	if len(addresses) == 1 {
		return d.DialContext(ctx, network, net.JoinHostPort(addresses[0].String(), port))
	}

	var refusal error
	for patience := firstAttempt; ; patience *= 2 {
		var silence error
		for _, a := range addresses {
			conn, err := d.dialWithin(ctx, patience, network, net.JoinHostPort(a.String(), port))
			switch {
			case err == nil:
				return conn, nil
			case isTimeout(err):
				silence = err
			default:
				refusal = cmp.Or(refusal, err)
			}
		}
		if silence == nil || ctx.Err() != nil {
			return nil, cmp.Or(refusal, silence)
		}
	}
}

func (d *dialer) dialWithin(ctx context.Context, limit time.Duration, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return d.DialContext(ctx, network, address)
}

func isTimeout(err error) bool {
	netErr, ok := errors.AsType[net.Error](err)
	return ok && netErr.Timeout()
}
