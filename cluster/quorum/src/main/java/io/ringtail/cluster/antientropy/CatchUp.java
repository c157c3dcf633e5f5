package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Ends the {@link Amnesia} of this node, partition by partition.
 *
 * <ol>
 *   <li>The partition elects its leaders anew. Then each entry that this node has accepted before its start is in the
 *       store of another replica, or is void.
 *   <li>This node compares the partition with all other replicas, and syncs what it has received.
 * </ol>
 *
 * <p>A replica that is being removed and cannot be reached is not waited for: an operator has given its data up. The
 * store remembers the amnesia until all partitions have caught up, so a restart begins again.
 *
 * <p>Confined to the loop of the comparisons, except for {@link #amnesia}.
 */
public final class CatchUp {
    private static final long LOOK_MILLIS = 100;
    private static final long RETRY_MILLIS = 500;

    /** So many partitions share one sync. */
    private static final int PARTITIONS_AT_ONCE = 32;

    private final long selfId;
    private final Store store;
    private final StoreListener listener;
    private volatile Amnesia amnesia;

    /** Where the search for partitions begins, so that one that keeps failing holds up no other. */
    private int nextPartition;

    private volatile @Nullable Means current;

    /** What it works with, from {@link #start} on. */
    private record Means(RangeRepair.Surroundings around, IntPredicate isReelected) {}

    public CatchUp(long selfId, Store store, Amnesia amnesia, StoreListener listener) {
        this.selfId = selfId;
        this.store = store;
        this.amnesia = amnesia;
        this.listener = listener;
    }

    /** For any thread. */
    public Amnesia amnesia() {
        return amnesia;
    }

    /** For any thread: how many partitions this node stores and may have forgotten writes of. */
    public int partitionsBehind(Ring ring) {
        return ring.hasOnly(selfId)
                ? 0
                : (int) amnesia.partitions(ring)
                        .filter(each -> ring.stores(selfId, each))
                        .count();
    }

    void start(RangeRepair.Surroundings around, IntPredicate isReelected) {
        Means means = new Means(around, isReelected);
        current = means;
        if (!amnesia.isNone()) {
            around.loop().execute(() -> look(means));
        }
    }

    /** Forgets what has caught up, because the node has taken itself for the only member. For any thread. */
    public void beginAnew() {
        Means before = Objects.requireNonNull(current);
        before.around.loop().execute(() -> {
            amnesia = Amnesia.TOTAL;
            start(before.around, before.isReelected);
        });
    }

    private void look(Means means) {
        if (means != current || means.around.isStopped().getAsBoolean() || amnesia.isNone()) {
            return;
        }
        Ring ring = means.around.here().ringView().ring();
        List<Integer> ready = new ArrayList<>();
        List<RepairJobs.Job> jobs = new ArrayList<>();
        int count = ring.topology().partitions();
        for (int i = 0; i < count && ready.size() < PARTITIONS_AT_ONCE; i++) {
            nextPartition = (nextPartition + 1) % count;
            List<RepairJobs.Job> needed = jobsIfReady(means, ring, nextPartition);
            if (needed != null) {
                ready.add(nextPartition);
                jobs.addAll(needed);
            }
        }
        if (ready.isEmpty()) {
            means.around.loop().schedule(() -> look(means), LOOK_MILLIS);
            return;
        }
        new RepairRound(means.around, ring, RepairJobs.joined(jobs), 0, report -> {
                    if (report.isWhole()) {
                        // The other replicas have the same ring, so this node was given nothing of the other
                        // partitions.
                        amnesia.partitions(ring)
                                .filter(each -> !ring.stores(selfId, each))
                                .forEach(ready::add);
                        syncAndEnd(means, ring, ready);
                    } else {
                        retry(means);
                    }
                })
                .next();
    }

    /** Null if the partition cannot catch up now, or need not. */
    private @Nullable List<RepairJobs.Job> jobsIfReady(Means means, Ring ring, int partition) {
        if (!amnesia.covers(partition)
                || !ring.stores(selfId, partition)
                || ring.isNewTo(selfId, partition)
                || !means.isReelected.test(partition)) {
            return null;
        }
        LongPredicate isReachable = means.around.isReachable();
        List<RepairJobs.Job> jobs = new ArrayList<>(RepairJobs.of(ring, selfId, partition));
        jobs.removeIf(job -> !isReachable.test(job.memberId())
                && ring.topology().transition().isLeaving(job.memberId()));
        return jobs.stream().allMatch(job -> isReachable.test(job.memberId())) ? jobs : null;
    }

    private void syncAndEnd(Means means, Ring ring, List<Integer> partitions) {
        Amnesia left = amnesia.without(ring, partitions);
        Loop loop = means.around.loop();
        Runnable task = () -> {
            try {
                means.around.here().data().sync();
                if (left.isNone()) {
                    store.noteCaughtUp();
                }
            } catch (IOException e) {
                listener.backgroundFailure("catching up with the other replicas", e);
                loop.execute(() -> retry(means));
                return;
            }
            loop.execute(() -> {
                amnesia = means == current ? left : amnesia;
                look(means);
            });
        };
        if (!loop.offload(loop.orIfOutOfHeap(task, () -> retry(means)))) {
            retry(means);
        }
    }

    private void retry(Means means) {
        means.around.loop().schedule(() -> look(means), RETRY_MILLIS);
    }
}
