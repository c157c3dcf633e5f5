package io.ringtail.cluster.replica;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.transport.Loop;

/** The local node, as the parts of a {@link Replica} see it. Confined to the loop. */
record ReplicaContext(ReplicaData data, RingView ringView, ReplicaClock clock, MemoryBudget memory, Loop loop) {}
