package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.CountedSlots;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.HashSlot;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of a cluster's database. Each replica keeps the counts of its own slots, so only the slots on which
 * replicas differ are walked. Made for one count; confined to a worker.
 *
 * @param scan walks the keys from one token through another at a quorum
 */
record ClusterCount(
        Peers peers,
        int database,
        @Nullable ConsistencyLevel level,
        long timeoutMillis,
        BiFunction<Long, Long, ClusterWalk> scan) {

    /** The count of each of the slots {@code [firstSlot, endSlot)}. */
    long[] bySlot(int firstSlot, int endSlot) {
        long[] counts = new long[endSlot - firstSlot];
        for (int slot = firstSlot; slot < endSlot; ) {
            Optional<CountedSlots> counted = ask(slot, endSlot);
            if (counted.isEmpty()) {
                // The walk fails as well if too few replicas answer, and says why.
                walkInto(counts, firstSlot, slot, endSlot);
                break;
            }
            long[] agreed = counted.get().keys();
            System.arraycopy(agreed, 0, counts, slot - firstSlot, agreed.length);
            BitSet disputed = counted.get().disputed();
            for (int from = disputed.nextSetBit(0);
                    from >= 0;
                    from = disputed.nextSetBit(disputed.nextClearBit(from))) {
                walkInto(counts, firstSlot, from, disputed.nextClearBit(from));
            }
            slot = counted.get().endSlot();
        }
        return counts;
    }

    /** @param baseSlot the slot of the first count */
    private void walkInto(long[] counts, int baseSlot, int firstSlot, int endSlot) {
        try (ClusterWalk keys = scan.apply(HashSlot.firstToken(firstSlot), HashSlot.lastToken(endSlot - 1))) {
            keys.expectMany();
            while (keys.next()) {
                counts[keys.key().slot() - baseSlot]++;
            }
        }
    }

    /** Empty if a member is too old to tell counts, or if the replicas have not told them in time. */
    private Optional<CountedSlots> ask(int firstSlot, int endSlot) {
        CompletableFuture<Optional<CountedSlots>> answer = new CompletableFuture<>();
        peers.loop().execute(() -> {
            if (peers.versions().hasReached(ProtocolVersion.SLOT_COUNTS)) {
                peers.quorums()
                        .count(
                                database,
                                firstSlot,
                                endSlot,
                                level,
                                (counted, _) -> answer.complete(Optional.ofNullable(counted)));
            } else {
                answer.complete(Optional.empty());
            }
        });
        return ClusterWalk.await(peers.loop(), answer, timeoutMillis);
    }
}
