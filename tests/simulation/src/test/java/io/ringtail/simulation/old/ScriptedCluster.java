package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.scan.KnownMembers;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The cluster of an old run, for a test that takes each step itself. Closing it fails if a witness has disagreed. */
final class ScriptedCluster implements AutoCloseable {
    final AgingCluster members;
    private final SimulatedWorld world = new SimulatedWorld(1);
    private final Requester requester = new Requester(world);

    /** Begins with one node. */
    ScriptedCluster() {
        Keyspace sloppy = new Keyspace("sloppy:", 3, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, true);
        Keyspace single = new Keyspace("single:", 1, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        members = new AgingCluster(
                world, new Journal(world), List.of(Keyspace.DEFAULT, single, sloppy), Set.of(), Fleet.WITH_SEARCH);
        join();
    }

    void join() {
        members.node(members.join()).store().holdCompactions(true);
        members.awaitCalm();
    }

    void leave(int node) {
        members.beginLeave(node);
        members.endLeave(node);
        members.awaitCalm();
    }

    /** Deletes keys, and waits until the members have forgotten them. */
    void purge(List<String> keys) throws IOException {
        keys.forEach(key -> ask(0, "DEL " + key));
        long nowMillis = members.nowMillis();
        // Space is given back ten seconds after a move.
        members.pass(12_000);
        for (SimulatedNode node : members.running()) {
            members.await(
                    "deletions settle",
                    () -> keys.stream().allMatch(key -> AgingCluster.isSettledAt(node, key, nowMillis)));
            node.store().flush();
            node.store().compact();
        }
    }

    void awaitSync() {
        members.awaitSync(requester);
    }

    /** Returns the last reply. */
    String ask(int node, String... commands) {
        return ask(node, ConsistencyLevel.QUORUM, commands);
    }

    String ask(int node, ConsistencyLevel level, String... commands) {
        List<Reply> replies = requester.ask(members.node(node), level, List.of(commands));
        assertThat(replies.stream().flatMap(Requester::errors)).isEmpty();
        return Probe.text(replies.getLast());
    }

    /**
     * Makes a set of two members whose scan is so long that a single node remembers them. One is too long to be packed.
     */
    void makeWornSet(String key) {
        String removed = IntStream.range(0, 2 * KnownMembers.PASSED_MIN)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" "));
        ask(
                0,
                "SADD " + key + " a " + "b".repeat(Short.MAX_VALUE + 1) + " " + removed,
                "SREM " + key + " " + removed,
                "SRANDMEMBER " + key + " 9");
    }

    @Override
    public void close() {
        members.close();
        world.witnesses().checkAgreed();
    }
}
