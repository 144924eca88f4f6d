// SPDX-License-Identifier: Apache-2.0

// Package memory limits the memory that the servers of all tenants take together. A tenant's
// ProviderConfig can point to any server, and a tenant can create any number of ProviderConfigs.
//
// A [Budget] has a [Share] for each namespace. Everything that grows with a server's content holds a
// [Claim] on the share: the mirror, a running snapshot, and a response while it is read and decoded.
//
// One rule divides the budget: a namespace may grow to twice the memory that remains free. A single
// namespace therefore gets two thirds of the budget, and cannot use up the rest. If memory becomes
// scarce, the largest namespaces are refused first. Network switches share their buffers by the same rule,
// which is known as a dynamic threshold.
package memory

import (
	"errors"
	"fmt"
	"sync"
)

// ForTenants is the size of the provider's budget in bytes. It leaves room for the caches, the
// ClusterProviderConfigs and the garbage collector within the shipped memory limit of 1 GiB.
const ForTenants = 256 << 20

// A Budget is an amount of memory that namespaces share. It is safe for concurrent use.
type Budget struct {
	size int

	mu          sync.Mutex // guards the fields below, and those of all claims
	used        int
	byNamespace map[string]int
}

// NewBudget returns an unused budget with a size in bytes.
func NewBudget(size int) *Budget { return &Budget{size: size, byNamespace: map[string]int{}} }

// Used returns the bytes of all claims.
func (b *Budget) Used() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}

// A Share is the part of a budget that one namespace uses. The zero Share has no limit.
type Share struct {
	budget    *Budget
	namespace string
}

// Share returns the share of a namespace.
func (b *Budget) Share(namespace string) Share { return Share{budget: b, namespace: namespace} }

// IsLimited reports whether the share belongs to a budget.
func (s Share) IsLimited() bool { return s.budget != nil }

// A Claim is memory that is in use. It is safe for concurrent use.
type Claim struct {
	share    Share
	bytes    int
	released bool
}

// NewClaim returns a claim of 0 bytes. The caller must release the claim.
func (s Share) NewClaim() *Claim { return &Claim{share: s} }

// Resize changes the size of the claim. If the claim may not grow that far, it keeps its size, and Resize returns an
// *ExceededError.
func (c *Claim) Resize(bytes int) error {
	b := c.share.budget
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	growth := bytes - c.bytes
	held := b.byNamespace[c.share.namespace] + growth
	free := b.size - b.used - growth
	if growth > 0 && held > 2*free {
		return &ExceededError{share: c.share}
	}
	c.set(bytes)
	return nil
}

// Record is like Resize for memory that is already in use, and therefore cannot be refused.
func (c *Claim) Record(bytes int) {
	if b := c.share.budget; b != nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		c.set(bytes)
	}
}

// Release returns the memory to the budget. Later changes of the claim have no effect.
func (c *Claim) Release() {
	if b := c.share.budget; b != nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		c.set(0)
		c.released = true
	}
}

// set changes the size of the claim. The caller must hold the budget's lock.
func (c *Claim) set(bytes int) {
	if c.released {
		return
	}
	b := c.share.budget
	namespace := c.share.namespace
	b.used += bytes - c.bytes
	b.byNamespace[namespace] += bytes - c.bytes
	if b.byNamespace[namespace] == 0 {
		delete(b.byNamespace, namespace)
	}
	c.bytes = bytes
}

// ExceededError reports that a namespace needs more memory than the budget allows.
type ExceededError struct{ share Share }

// Error names the limit and the remedy. The text contains no current values, so that a condition does not
// change with each attempt.
func (e *ExceededError) Error() string {
	return fmt.Sprintf("the servers of the ProviderConfigs in namespace %s need more memory than is available: "+
		"all ProviderConfigs share %d MiB, and a namespace can use two thirds of what other namespaces leave; "+
		"delete unused ProviderConfigs or reservations, or ask an administrator for a ClusterProviderConfig",
		e.share.namespace, e.share.budget.size>>20)
}

// IsExceeded reports whether an error is an *ExceededError.
func IsExceeded(err error) bool {
	_, exceeded := errors.AsType[*ExceededError](err)
	return exceeded
}
