// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"fmt"
)

// A Kea server may be run by an untrusted party, so the memory and time spent on a response are
// bounded. The limits depend on the command:
//
//	                     bytes                 entries          answers of Kea 3.0.3
//	most commands        256 KiB               –                below 8 KiB
//	subnet4-get          1 MiB                 –                1,000 pools: 0.3 MB
//	subnet4-list         32 MiB                100,000          100,000 subnets: 7.3 MB
//	a page of n hosts    1 MiB + n × 16 KiB    n                1,000 hosts: 0.3 MB
//	  at most            64 MiB                200,000
//	a page of n leases   1 MiB + n × 4 KiB     n                1,000 leases: 0.25 MB
//	config-get           64 MiB                100,000 subnets  50,000 hosts in memory: 16 MB
//
// A response is read up to its byte limit, within the command's timeout. Decoding also stops at the
// entry limit, because a 3-byte entry ("{},") can take 300 bytes once decoded.
const (
	smallAnswer   = 256 << 10
	subnetAnswer  = 1 << 20
	subnetsAnswer = 32 << 20
	configAnswer  = 64 << 20
	hostsAnswer   = 64 << 20
	pageAnswer    = 1 << 20  // per page
	hostAnswer    = 16 << 10 // per host in a page
	leaseAnswer   = 4 << 10  // per lease in a page

	// maxSubnets limits the subnets of a server, and maxPools the total number of their pools.
	maxSubnets = 100_000
	maxPools   = 2 * maxSubnets
	// maxClassNames limits the total number of client classes that subnets and pools name.
	maxClassNames = 10 * maxSubnets
	// maxHolders limits the hosts that share one IP address, which requires ip-reservations-unique:
	// false. maxOwned limits the hosts, and the leases, of one hardware address.
	maxHolders = 64
	maxOwned   = 1000

	// maxHost limits the JSON of one host. A host's DHCP options must fit in one datagram, so they
	// are below 64 KiB in total. A larger host is reported as unparsable without affecting others.
	maxHost = 64 << 10

	// maxPages stops a listing that would never end. It allows 30 million entries at 1,000 per
	// page. Skipping a row that Kea cannot read uses several pages.
	maxPages = 30_000
	// maxPage limits the entries of the enlarged pages that listing.go uses to cross gaps.
	maxPage = 2 * maxSubnets

	// maxOpaque limits the opaque options reported for a configuration, and maxRelationships the
	// high-availability relationships reported for a server.
	maxOpaque        = 1000
	maxRelationships = 64
	maxSocketErrors  = 64
)

// LimitError means that a response or a listing exceeds the client's limits.
type LimitError struct {
	Command string
	// Reason describes the limit and the remedy.
	Reason string
}

// Error names the command, the limit and the remedy.
func (e *LimitError) Error() string {
	return fmt.Sprintf("cannot use the answer to %s: %s", e.Command, e.Reason)
}

// tooLarge returns the error for an answer with too many bytes.
func tooLarge(command string, limit int64) error {
	return &LimitError{
		Command: command,
		Reason:  fmt.Sprintf("it is larger than %s, which exceeds the provider's limit: check that the URL points to a Kea server, and split a very large configuration across servers", size(limit)),
	}
}

// tooMany returns the error for a list with too many entries.
func tooMany(command, kind string, limit int) error {
	return &LimitError{
		Command: command,
		Reason:  fmt.Sprintf("it has more than %d %s, which exceeds the provider's limit: check that the URL points to a Kea server, and split a very large configuration across servers", limit, kind),
	}
}

// endless returns the error for a listing with more than maxPages pages.
func endless(command string) error {
	return &LimitError{
		Command: command,
		Reason:  fmt.Sprintf("the listing has more than %d pages: the URL must point directly to a single Kea server, not to a load balancer or cache", maxPages),
	}
}

// size formats a number of bytes for messages.
func size(n int64) string {
	if n < 1<<20 {
		return fmt.Sprintf("%d KiB", n>>10)
	}
	return fmt.Sprintf("%d MiB", n>>20)
}
