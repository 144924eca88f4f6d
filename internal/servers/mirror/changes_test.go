// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestTopics(t *testing.T) {
	t.Parallel()
	got := []mirror.Topic{
		mirror.DeviceTopic(mac1), mirror.DeviceTopic(kea.Identifier{Type: kea.TypeClientID, Value: "01AA"}), mirror.AddressTopic(ip(1)),
		mirror.PrefixTopic(subnet1.Prefix), mirror.SubnetIDTopic(12), mirror.AnySubnet,
	}
	want := []mirror.Topic{"id/hw-address/00:00:00:00:00:01", "id/client-id/01AA", "ip/10.1.0.1", "subnet/10.1.0.0/24", "subnet/12", "subnet/"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	for i, topic := range got {
		if topic.IsDevice() != (i < 2) || topic.IsSubnet() != (i > 2) {
			t.Errorf("%s: IsDevice() %t, IsSubnet() %t", topic, topic.IsDevice(), topic.IsSubnet())
		}
	}
}

// TestChangesMerge checks that a topic with two different causes affects both resources.
func TestChangesMerge(t *testing.T) {
	t.Parallel()
	const a, b, c mirror.Topic = "id/a", "id/b", "ip/c"
	var all mirror.Changes
	if !all.Empty() {
		t.Error("Empty(): false for the zero value")
	}
	for _, step := range []struct {
		reason string
		add    mirror.Changes
		want   mirror.Changes
	}{
		{"Merge keeps the cause of each topic.", mirror.Changes{Topics: map[mirror.Topic]string{a: "ns/a", b: "ns/a"}}, mirror.Changes{Topics: map[mirror.Topic]string{a: "ns/a", b: "ns/a"}}},
		{"Merging the same cause again keeps the cause.", mirror.Changes{Topics: map[mirror.Topic]string{a: "ns/a"}}, mirror.Changes{Topics: map[mirror.Topic]string{a: "ns/a", b: "ns/a"}}},
		{"Two different causes clear a topic's cause, so that both resources are notified.", mirror.Changes{
			Topics:  map[mirror.Topic]string{a: "ns/b", c: "ns/b"},
			Servers: true,
		},
			mirror.Changes{Topics: map[mirror.Topic]string{a: "", b: "ns/a", c: "ns/b"}, Servers: true}},
		{"A change without a cause clears the topic's cause.", mirror.TopicsChanged(b), mirror.Changes{
			Topics:  map[mirror.Topic]string{a: "", b: "", c: "ns/b"},
			Servers: true,
		}},
		{"A cleared cause stays cleared after another merge.", mirror.Changes{Topics: map[mirror.Topic]string{a: "ns/b"}, Everything: true},
			mirror.Changes{Topics: map[mirror.Topic]string{a: "", b: "", c: "ns/b"}, Servers: true, Everything: true}},
	} {
		all.Merge(step.add)
		if diff := cmp.Diff(step.want, all); diff != "" || all.Empty() {
			t.Errorf("%s\nMerge(...): -want, +got:\n%s", step.reason, diff)
		}
	}
}

// TestTooManyTopics checks that Everything replaces the topics once there are more than 100,000.
func TestTooManyTopics(t *testing.T) {
	t.Parallel()
	var c mirror.Changes
	add := func(from, to uint32) {
		for id := from; id < to; id++ {
			c.Merge(mirror.TopicsChanged(mirror.SubnetIDTopic(id)))
		}
	}
	add(0, 100_000)
	add(0, 100_000)
	if c.Everything || len(c.Topics) != 100_000 {
		t.Errorf("Merge(...): everything %t, %d topics, want 100,000 of them", c.Everything, len(c.Topics))
	}
	add(100_000, 100_001)
	if !c.Everything || len(c.Topics) > 1 {
		t.Errorf("Merge(...) of too many: everything %t, %d topics, want everything instead", c.Everything, len(c.Topics))
	}
}
