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
//	one host or subnet   10 MiB                –                1,000 pools: 0.3 MB
//	subnet4-list         32 MiB                100,000          100,000 subnets: 7.3 MB
//	a list of n hosts    10 MiB + n × 7 KiB    n                1,000 hosts: 0.3 MB
//	  at most            64 MiB                200,000
//	a list of n leases   1 MiB + n × 4 KiB     n                1,000 leases: 0.25 MB
//	  at most            64 MiB
//	config-get           64 MiB                100,000 subnets  50,000 hosts in memory: 16 MB
//
// A response is read up to its byte limit, within the command's timeout. Decoding also stops at the
// entry limit, because a 3-byte entry ("{},") can take 300 bytes once decoded. A page that exceeds
// its byte limit is read in smaller pages (page_sizes.go).
const (
	smallAnswer = 256 << 10
	// objectAnswer covers every host and subnet that a resource can describe: Kubernetes stores up to 1.5
	// MiB, and Kea returns a byte as up to six characters.
	objectAnswer  = 10 << 20
	subnetsAnswer = 32 << 20
	configAnswer  = 64 << 20
	listAnswer    = 64 << 20
	leasesAnswer  = 1 << 20 // per list of leases
	hostAnswer    = 7 << 10 // per host in a list
	leaseAnswer   = 4 << 10 // per lease in a list

	// maxSubnets limits the subnets of a server, and maxPools the total number of their pools.
	maxSubnets = 100_000
	maxPools   = 2 * maxSubnets
	// maxClassNames limits the total number of client classes that subnets and pools name.
	maxClassNames = 10 * maxSubnets
	// maxHolders limits the hosts that share one IP address, which requires ip-reservations-unique:
	// false. maxOwned limits the hosts, and the leases, of one hardware address.
	maxHolders = 64
	maxOwned   = 1000

	// maxHostValues and maxSubnetValues limit the JSON values in one host and in one subnet, because a
	// value takes up to 100 times its size once decoded. A host with more values is reported as unparsable
	// without affecting others.
	maxHostValues   = 32 << 10
	maxSubnetValues = 512 << 10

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

// MaxConfiguration is the byte limit of the response to config-get.
const MaxConfiguration = configAnswer

// ErrConfigurationTooLarge reports that the response to config-get exceeds MaxConfiguration.
var ErrConfigurationTooLarge = &LimitError{
	Command: commandConfigGet,
	Reason:  "it is larger than " + size(MaxConfiguration) + ", which exceeds the provider's limit: move the reservations from Kea's memory to a hosts-database",
}

// hostsLimit returns the byte limit of a response with up to n hosts.
func hostsLimit(n int) int64 { return min(objectAnswer+int64(n)*hostAnswer, listAnswer) }

// leasesLimit returns the byte limit of a response with up to n leases.
func leasesLimit(n int) int64 { return min(leasesAnswer+int64(n)*leaseAnswer, listAnswer) }

// hasMoreValues reports whether JSON contains more than limit values, at any depth. It counts the
// separators outside strings.
func hasMoreValues(raw []byte, limit int) bool {
	if len(raw) <= 2*limit {
		return false // A value and its separator take at least two bytes.
	}
	values := 0
	inString := false
	for i := 0; i < len(raw); i++ {
		switch b := raw[i]; {
		case b == '\\':
			i++
		case b == '"':
			inString = !inString
		case inString:
		case b == ',', b == '[', b == '{':
			values++
		}
	}
	return values > limit
}

// LimitError means that a response or a listing exceeds the client's limits.
type LimitError struct {
	Command string
	// Reason describes the limit and the remedy.
	Reason string

	// oversized means that the response has too many bytes.
	oversized bool
}

// Error names the command, the limit and the remedy.
func (e *LimitError) Error() string {
	return fmt.Sprintf("cannot use the answer to %s: %s", e.Command, e.Reason)
}

// tooLarge returns the error for an answer with too many bytes.
func tooLarge(command string, limit int64) error {
	if command == commandConfigGet {
		return ErrConfigurationTooLarge
	}
	return &LimitError{
		Command: command,
		Reason:  fmt.Sprintf("it is larger than %s, which exceeds the provider's limit: check that the URL points to a Kea server, and split a very large configuration across servers", size(limit)),

		oversized: true,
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
