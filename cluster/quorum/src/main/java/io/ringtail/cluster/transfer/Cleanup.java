package io.ringtail.cluster.transfer;

import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes data of partitions that this node does not own: partitions that it has handed over, and records that it took
 * in place of others.
 *
 * <p>There are two reasons. The first is space. It is given back when partitions have not moved for a while and no hint
 * waits here, because until a hint is delivered a sloppy read may need its record. The second is stale data: when a
 * partition comes back to this node, the node must not still hold keys whose deletion the others have forgotten. So
 * before it is given partitions it makes sure that it holds nothing of them, and says so. No partition moves to a node
 * that has not said so in the current epoch.
 *
 * <p>Tables are rewritten one by one, on a thread that may wait. What to delete is determined anew for each table,
 * after its content is fixed. So nothing is deleted that was written because the partition has become this node's own
 * meanwhile.
 *
 * <p>Confined to the control loop, except for {@link #cleanEpoch}.
 */
public final class Cleanup {
    private static final long TICK_MILLIS = 250;
    /** For how long nothing must have moved before space is given back. */
    private static final long REST_MILLIS = 10_000;

    private static final long RETRY_MILLIS = 10_000;
    /**
     * Rests between tables, when it is space that is given back, are so many times as long as the last table took: all
     * nodes begin at about one time.
     */
    private static final int REST = 3;

    /** What one ring means to this node. Immutable. */
    private record Duty(long epoch, boolean isMoving, TokenRanges foreign, TokenRanges awaited) {}

    private final long selfId;
    private final Store store;
    private final HintStore hints;
    private final Consumer<TokenRanges> whenDropped;
    private final Loop loop;
    private final StoreListener listener;
    private final Set<Long> without = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Duty duty;
    /** The ring in force, while it is not known what it means; null when it is. */
    private @Nullable Ring unexamined;

    private boolean examining;
    private volatile long cleanEpoch;
    /** Since when nothing has moved, or the last time that space was given back. */
    private long restsSinceNanos;

    private long tidyEpoch;
    /**
     * How many hints had ever been kept when space was last given back. More since then may mean that this node has
     * stood in for others.
     */
    private long tidyHints = -1;

    private long tidyingHints;
    private long discardingEpoch;
    /** Not to try again before, after a failure. */
    private long retryAtNanos;

    /** Not to give back more space before. */
    private long tidyAtNanos;

    private boolean working;
    private boolean stopped;

    /** @param whenDropped told of ranges of which something may have been dropped, on any thread */
    public Cleanup(
            long selfId, Store store, HintStore hints, Loop loop, Consumer<TokenRanges> whenDropped, StoreListener listener) {
        this.selfId = selfId;
        this.store = store;
        this.hints = hints;
        this.loop = loop;
        this.whenDropped = whenDropped;
        this.listener = listener;
    }

    public void start() {
        retryAtNanos = loop.nanoTime();
        tidyAtNanos = retryAtNanos;
        tick();
    }

    public void stop() {
        stopped = true;
    }

    /**
     * The last epoch in which this node held nothing of the partitions that it was going to be given; 0 when there was
     * none. For any thread.
     */
    public long cleanEpoch() {
        return cleanEpoch;
    }

    /**
     * Another ring has been adopted. What it means is worked out beside the loop: of the largest clusters that takes
     * seconds.
     */
    public void ringChanged(Ring ring) {
        duty = null;
        restsSinceNanos = loop.nanoTime();
        // Removed: nobody knows whether others have all that is here.
        unexamined = ring.topology().shutsOut(selfId) ? null : ring;
        examine();
    }

    /** Finds out what the ring in force means to this node, unless that is under way, or known. */
    private void examine() {
        Ring ring = unexamined;
        if (ring == null || examining) {
            return;
        }
        Runnable task = () -> {
            Duty found = duty(ring);
            loop.execute(() -> {
                examining = false;
                if (unexamined == ring) {
                    unexamined = null;
                    duty = found;
                } else {
                    examine();
                }
            });
        };
        // Where too many tasks wait the next tick is another try.
        examining = loop.offloadUnhurried(loop.orIfOutOfHeap(task, () -> examining = false));
    }

    private Duty duty(Ring ring) {
        Topology topology = ring.topology();
        List<Ring> coming = new ArrayList<>();
        boolean isMoving = topology.transition().isMoving();
        List<Transition.Move> next = isMoving ? List.of() : TransitionGoal.of(topology).moves();
        if (!next.isEmpty()) {
            coming.add(Ring.of(topology.next(topology.transition().withMoves(next))));
            if (next.size() == Transition.MAX_MOVES) {
                // More will follow: on the way to where all is to be it may be given others for a while.
                coming.add(Ring.of(topology.placed()));
            }
        } else if (!isMoving && Recount.isPlanned(topology)) {
            coming.add(Ring.of(Recount.begun(topology)));
        }
        int self = topology.indexOf(selfId);
        // In the steps of a new layout a node receives about its whole share again, so it makes room before each step.
        boolean makesRoom = !next.isEmpty() && topology.hasTeams() && IntStream.range(0, topology.partitions())
                .anyMatch(partition -> coming.getFirst().receives(selfId, partition));
        TokenRanges awaited = foreign(ring, (keyspace, partition) -> (makesRoom && !keyspace.sloppy())
                || coming.stream().anyMatch(later -> later.replicasOf(keyspace, partition).contains(self)));
        return new Duty(ring.epoch(), isMoving, foreign(ring, (_, _) -> true), awaited);
    }

    /** Some of the keys that this node is no replica of. It may keep other keyspaces of their partitions. */
    private TokenRanges foreign(Ring ring, BiPredicate<Keyspace, Integer> isMeant) {
        Topology topology = ring.topology();
        int self = topology.indexOf(selfId);
        BiPredicate<Keyspace, Integer> goes = (keyspace, partition) ->
                !ring.replicasOf(keyspace, partition).contains(self) && isMeant.test(keyspace, partition);
        TokenRanges.Builder ranges = new TokenRanges.Builder();
        IntStream.range(0, topology.partitions())
                .filter(partition -> topology.keyspaces().stream().anyMatch(each -> goes.test(each, partition)))
                .forEach(partition -> ranges.add(ring.firstToken(partition), ring.lastToken(partition)));
        return ranges.build().only(key -> goes.test(
                ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize()), topology.partitionOf(key.token())));
    }

    private void tick() {
        if (stopped) {
            return;
        }
        loop.scheduleTick(this::tick, TICK_MILLIS);
        examine();
        Duty now = duty;
        if (now == null || working || loop.nanoTime() - retryAtNanos < 0) {
            return;
        }
        if (cleanEpoch != now.epoch) {
            work(now, true);
        } else if ((tidyEpoch != now.epoch || tidyHints != hints.addedCount())
                && !now.isMoving
                && hints.count() == 0
                && loop.nanoTime() - tidyAtNanos >= 0
                && loop.nanoTime() - restsSinceNanos >= TimeUnit.MILLISECONDS.toNanos(REST_MILLIS)) {
            work(now, false);
        }
    }

    private TokenRanges toDrop(long epoch, boolean forMoves) {
        Duty now = duty;
        if (now == null || now.epoch != epoch) {
            return TokenRanges.NONE;
        }
        return forMoves ? now.awaited : now.foreign;
    }

    /** Drops from one table what is to be dropped; when there is nothing left, that is noted. */
    private void work(Duty of, boolean forMoves) {
        TokenRanges ranges = toDrop(of.epoch, forMoves);
        if (ranges.isEmpty()) {
            tidyingHints = hints.addedCount();
            done(of.epoch, forMoves);
            return;
        }
        long begunNanos = loop.nanoTime();
        working = loop.offloadUnhurried(() -> {
            boolean more = true;
            boolean failed = false;
            try {
                more = dropSome(of.epoch, forMoves, ranges);
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                // Moves wait for this work, so it has to be tried again after any failure.
                IOException cause = e instanceof IOException ofDisk ? ofDisk : new IOException(e);
                listener.backgroundFailure("dropping what other nodes keep", cause);
                failed = true;
            }
            boolean again = more;
            boolean waits = failed;
            loop.execute(() -> {
                working = false;
                long now = loop.nanoTime();
                if (waits) {
                    retryAtNanos = now + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
                } else if (!forMoves) {
                    tidyAtNanos = now + REST * (now - begunNanos);
                }
                Duty current = duty;
                if (!again && !stopped && current != null && current.epoch == of.epoch) {
                    done(of.epoch, forMoves);
                }
            });
        });
    }

    /** Whether there may be more. */
    private boolean dropSome(long epoch, boolean forMoves, TokenRanges ranges) throws IOException {
        long begun = forMoves ? epoch : -epoch;
        if (discardingEpoch != begun) {
            tidyingHints = hints.addedCount();
            if (!store.holdsAny(ranges)) {
                return false;
            }
            without.clear();
            store.flush();
            discardingEpoch = begun;
        }
        boolean more = false;
        try {
            more = store.discardNext(() -> toDrop(epoch, forMoves), without);
        } finally {
            // When it fails all is looked at again.
            discardingEpoch = more ? begun : 0;
            whenDropped.accept(ranges);
        }
        return more;
    }

    private void done(long epoch, boolean forMoves) {
        if (forMoves) {
            cleanEpoch = epoch;
        } else {
            tidyEpoch = epoch;
            tidyHints = tidyingHints;
            restsSinceNanos = loop.nanoTime();
        }
    }
}
