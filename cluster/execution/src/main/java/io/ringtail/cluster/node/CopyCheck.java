package io.ringtail.cluster.node;

import io.ringtail.cluster.antientropy.CatchUp;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.replication.EntryLog;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.settle.CopyVerdict;
import io.ringtail.cluster.settle.Horizon;
import io.ringtail.cluster.settle.HorizonReport;
import io.ringtail.cluster.settle.Settlement;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an old copy of a data directory from bringing back what was deleted since. A node that starts on a copy is in
 * {@link Quarantine} until the other members have reported their {@link Horizon}s. It drops what the
 * {@link CopyVerdict} condemns, and then catches up like any node with amnesia. Every other node asks too, once, so
 * that new members inherit the horizon.
 *
 * <p>The data are dropped rather than compared, because no replica can tell a forgotten deletion from a missed write.
 *
 * <p>Confined to the control loop. Any thread may call {@link #isQuarantined} and {@link #refusal}.
 */
final class CopyCheck {
    /** The epoch of the copy's own topology, which the node soon replaces. It is 0 once the copy has caught up. */
    private static final long KEPT_COPY_EPOCH = 68;

    private static final long QUARANTINE_PERIOD_MILLIS = 50;
    private static final long PERIOD_MILLIS = 1_000;

    /** So long all members are waited for, even if the verdict does not need them. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final String REFUSAL =
            "CLUSTERDOWN this node runs on a copy of its data directory, and has to learn from the other replicas what"
                    + " was deleted since";

    private enum Phase {
        ASKING,
        /** Needed members are silent. Reads that ask no other node are served from the copy meanwhile. */
        WAITING,
        DROPPING,
        /** The copy is of a cluster of one, which may have grown since. */
        ALONE,
        PASSED
    }

    /** @param whenDropped told of the keys that may have been dropped, on any thread */
    record Parts(
            Store store,
            HintStore hints,
            EntryLog entries,
            Loop loop,
            StoreListener listener,
            RingView ringView,
            NodeClock clock,
            Settlement settlement,
            CatchUp catchUp,
            Supplier<Liveness> liveness,
            Consumer<TokenRanges> whenDropped) {}

    private final Parts node;
    private final long selfId;
    private final Store store;
    private final HorizonPoll poll;
    private final boolean beganAsCopy;

    private volatile Phase phase = Phase.PASSED;
    private long copyEpoch;

    /** Null if the node has replaced the copy's topology in an earlier run. */
    private @Nullable Ring copyRing;

    private long askingSinceNanos;
    private boolean stopped;

    CopyCheck(Parts node, NodeOptions options, Calls calls) {
        this.node = node;
        store = node.store();
        selfId = store.nodeId();
        poll = new HorizonPoll(selfId, node.ringView(), calls);
        beganAsCopy = isCopy(store)
                && options.protocolVersion() >= ProtocolVersion.HORIZONS
                && !options.flaws().contains(Flaw.OLD_COPY_BELIEVED);
        if (beganAsCopy) {
            enter(Phase.ASKING);
        }
    }

    /** Whether a store is a copy that has not caught up yet. */
    static boolean isCopy(Store store) {
        return store.mayBeOldCopy() || store.kept(KEPT_COPY_EPOCH) != 0;
    }

    boolean beganAsCopy() {
        return beganAsCopy;
    }

    boolean isQuarantined() {
        return switch (phase) {
            case ASKING, WAITING, DROPPING -> true;
            case ALONE, PASSED -> false;
        };
    }

    /** Why all commands on data are refused, as an error reply; null if they are not. */
    @Nullable
    String refusal() {
        return beganAsCopy && (phase == Phase.ASKING || phase == Phase.DROPPING) ? REFUSAL : null;
    }

    private void enter(Phase next) {
        phase = next;
        node.clock().forbidVersions(isQuarantined() ? REFUSAL : null);
    }

    /** Comes when the node has read its topology, and before it has heard of another. May block on the disk. */
    void start() {
        if (beganAsCopy) {
            Ring ring = node.ringView().ring();
            copyEpoch = store.kept(KEPT_COPY_EPOCH) == 0 ? ring.epoch() : store.kept(KEPT_COPY_EPOCH);
            copyRing = ring.epoch() == copyEpoch ? ring : null;
            askingSinceNanos = node.loop().nanoTime();
            if (ring.hasOnly(selfId)) {
                enter(Phase.ALONE);
            } else {
                keepCopyEpoch(copyEpoch);
            }
        }
        tick();
    }

    void stop() {
        stopped = true;
    }

    /** A node alone decides each epoch itself. So an epoch that it has skipped is from after its copy was made. */
    void beforeRing(Ring next) {
        if (phase != Phase.ALONE || next.hasOnly(selfId)) {
            return;
        }
        Topology last = node.ringView().ring().topology();
        if (next.topology().clusterId() == last.clusterId() && next.epoch() > last.epoch() + 1) {
            askingSinceNanos = node.loop().nanoTime();
            enter(Phase.ASKING);
            node.catchUp().beginAnew();
        } else {
            enter(Phase.PASSED);
        }
    }

    private void tick() {
        if (stopped) {
            return;
        }
        node.loop().schedule(this::tick, isQuarantined() ? QUARANTINE_PERIOD_MILLIS : PERIOD_MILLIS);
        Ring ring = node.ringView().ring();
        if (ring.topology().shutsOut(selfId) || phase == Phase.DROPPING) {
            return;
        }
        if (isQuarantined()) {
            judge(ring, poll.poll(ring.topology(), true));
        } else if (!isBehind()) {
            poll.poll(ring.topology(), false)
                    .values()
                    .forEach(each -> node.settlement().heardOf(each.horizon()));
        } else if (node.catchUp().amnesia().isNone()) {
            boolean ignored = node.loop().offload(() -> keepCopyEpoch(0));
        }
    }

    private boolean isBehind() {
        return isQuarantined() || isCopy(store);
    }

    private void keepCopyEpoch(long epoch) {
        try {
            store.keep(Map.of(KEPT_COPY_EPOCH, epoch));
        } catch (IOException e) {
            node.listener().backgroundFailure("noting the age of a copy", e);
        }
    }

    private void judge(Ring ring, Map<Long, HorizonReport> reports) {
        boolean haveAllReported = reports.size() == ring.topology().members().size() - 1;
        if (!haveAllReported && node.loop().nanoTime() - askingSinceNanos < PATIENCE_NANOS) {
            return;
        }
        CopyVerdict verdict =
                new CopyVerdict(ring, selfId, new Horizon(node.settlement().keptWhole(), copyEpoch), reports);
        // Without any report, even the copy's topology may be outdated.
        if (!haveAllReported && (reports.isEmpty() || !verdict.isConclusive())) {
            enter(verdict.isOutdated() ? Phase.ASKING : Phase.WAITING);
        } else if (!verdict.isOutdated()) {
            enter(Phase.PASSED);
        } else {
            enter(Phase.DROPPING);
            if (!node.loop().offload(() -> drop(verdict), this::dropped)) {
                dropped(false);
            }
        }
    }

    private void dropped(boolean isDone) {
        if (isDone) {
            enter(Phase.PASSED);
        } else {
            node.loop().schedule(() -> enter(Phase.ASKING), PERIOD_MILLIS);
        }
    }

    /** Returns whether it is done. After a crash the copy is still outdated, and this begins again. Blocks. */
    private boolean drop(CopyVerdict verdict) {
        TokenRanges ranges = new TokenRanges.Builder().add(0, -1).build().only(verdict::drops);
        try {
            store.keep(Map.of(KEPT_COPY_EPOCH, copyEpoch));
            if (verdict.latest().hlc() > node.settlement().said().closed()) {
                // The node has closed again after the copy was made, which it does only without hints.
                node.hints().dropRecords(verdict::drops);
            }
            node.entries().forgetFinished(verdict.latest().hlc(), verdict::dropsAnyOf);
            long ignored = store.append();
            store.awaitDurable();
            store.flush();
            Set<Long> cleanTables = new HashSet<>();
            boolean hasMore = true;
            while (hasMore) {
                hasMore = store.discardNext(() -> ranges, cleanTables);
            }
            node.settlement().keepCleanedFor(verdict.latest());
            return true;
        } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
            node.listener().backgroundFailure("dropping the data of an old copy", new IOException(e));
            return false;
        } finally {
            node.whenDropped().accept(ranges);
        }
    }

    /** Answers {@code HORIZON}. */
    void request(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        boolean isForVerdict = body.readBoolean();
        body.finish();
        // What the asker has announced in its former life could still move the horizon after this answer.
        boolean isTooEarly = isForVerdict
                && node.liveness().get().states().stream()
                        .anyMatch(state -> state.id() == from.memberId()
                                && state.report().settled().whole() != 0);
        Ring ring = node.ringView().ring();
        boolean isCopy = isBehind();
        MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.HORIZON_REPLY, id);
        new HorizonReport(
                        isTooEarly ? 0 : ring.epoch(),
                        node.settlement().horizon(),
                        isCopy,
                        isCopy ? missing(ring) : new BitSet())
                .write(out);
        from.send(out.bytes(), 0, out.size());
    }

    /** The partitions of which this node is to hold keys that it has not held when the copy was made. */
    private BitSet missing(Ring ring) {
        BitSet missing = new BitSet();
        Ring old = copyRing;
        for (int partition = 0; partition < ring.topology().partitions(); partition++) {
            int each = partition;
            missing.set(
                    each,
                    old == null
                            || Stream.of(old, ring)
                                    .flatMap(of -> of.topology().keyspaces().stream())
                                    .anyMatch(keyspace -> holds(ring, keyspace.prefix(), each)
                                            && !holds(old, keyspace.prefix(), each)));
        }
        return missing;
    }

    private boolean holds(Ring ring, String prefix, int partition) {
        Topology topology = ring.topology();
        int self = topology.indexOf(selfId);
        return self >= 0
                && partition < topology.partitions()
                && ring.replicasOf(Placement.keyspace(topology, prefix), partition)
                        .isBefore(self);
    }
}
