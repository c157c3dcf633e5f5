package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.PeerRequests;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.VersionGate;
import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.cluster.quorum.Reachability;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.stamp.Stamps;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives a node of a {@link QuorumWorld} an {@link Execution}, so that it can run commands. */
public final class ExecutionLayer implements QuorumWorld.Layer {
    /** Members asked who has what was written, {@code "2 copies"} or {@code "2 sync"}. The test answers. */
    private final Map<String, Consumer<PeerRequests.@Nullable Answer>> asked = new TreeMap<>();

    private final QuorumWorld.Node node;
    private final Leadership leadership;
    private Execution execution;

    private ExecutionLayer(QuorumWorld.Node node) {
        this.node = node;
        leadership = new Leadership(node.store, node, node.clock, QuorumOptions.DEFAULT, ProtocolVersion.NEWEST, 1);
    }

    public static QuorumWorld world(int count, Keyspace... keyspaces) {
        return world(QuorumWorld.topology(count, 1, keyspaces));
    }

    public static QuorumWorld world(Topology topology) {
        return new QuorumWorld(topology, ExecutionLayer::new);
    }

    public static Execution executionOf(QuorumWorld.Node node) {
        return ((ExecutionLayer) node.layer).execution;
    }

    static Map<String, Consumer<PeerRequests.@Nullable Answer>> askedBy(QuorumWorld.Node node) {
        return ((ExecutionLayer) node.layer).asked;
    }

    @Override
    public UnappliedKeys unapplied() {
        return leadership.local.unapplied;
    }

    @Override
    public Stamps stamps() {
        return leadership.stamps;
    }

    @Override
    public void start(Reachability reachability) {
        ShardLoop at = new ShardLoop(leadership.local, node, node.calls, node.quorums, node.data, reachability);
        Leaders leaders = new Leaders(leadership, at, node, (_, _) -> new Acceptances(), _ -> false);
        Predicate<Key> keepsSiblings =
                key -> node.ring().keepsSiblings(key.bytes(), key.userKeyOffset(), key.userKeySize());
        execution = Execution.onLoop(
                new LocalCoordinator(node.store, node::wallMillis, node.clock, keepsSiblings, Set.of(), 128),
                new Peers(
                        node.id,
                        node,
                        node.quorums,
                        node,
                        reachability,
                        leaders,
                        new TestForwarding(),
                        () -> null,
                        new TestVersions()));
    }

    @Override
    public long endTurn() {
        return execution.endTurn();
    }

    @Override
    public long heldLocks() {
        return leadership.local.locks.heldCount();
    }

    @Override
    public void close() {
        execution.close();
    }

    private final class TestVersions implements VersionGate {
        @Override
        public boolean hasReached(int version) {
            return version <= node.spokenByAll;
        }

        @Override
        public boolean isKnownToHaveReached(int version) {
            return hasReached(version);
        }

        @Override
        public VersionGate.Verdict reach(int version) {
            return hasReached(version)
                    ? VersionGate.Verdict.REACHED
                    : new VersionGate.Verdict.TooOld("not all can read that");
        }
    }

    private final class TestForwarding implements PeerRequests {
        @Override
        public long newClientName() {
            return 7;
        }

        @Override
        public LockGrant borrow(long memberId, List<LockGrant.Request> wishes, boolean waits, Consumer<Boolean> told) {
            throw new UnsupportedOperationException("no scripts run here");
        }

        @Override
        public void ask(long member, PeerRequests.Question question, Consumer<PeerRequests.@Nullable Answer> listener) {
            asked.put(member + (question.sync() ? " sync" : " copies"), listener);
        }
    }
}
