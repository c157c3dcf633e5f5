package io.ringtail.simulation.old;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.KeyspaceSyntax;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedWorld;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Data centers with a distance between them, for a test that takes each step itself. Nodes are numbered in turn. */
final class DistantCluster implements AutoCloseable {
    /** Far longer than all else that a command waits for, so that its time tells its round trips. */
    static final long ROUND_TRIP_MILLIS = 200;

    final SimulatedWorld world = new SimulatedWorld(1);
    final AgingCluster members;
    final DatacenterSteps steps;
    final Requester requester = new Requester(world);

    /** @param layout the nodes of each data center, as in {@code dc1:3,dc2:2}; each node has all keys */
    DistantCluster(String layout, String home, Flaw... flaws) {
        this(layout, List.of("\"\" replication-factor " + layout + " home " + home, "other:"), flaws);
    }

    DistantCluster(String layout, List<String> keyspaces, Flaw... flaws) {
        Keyspace first = KeyspaceSyntax.parse(keyspaces.getFirst(), Keyspace.DEFAULT);
        Journal journal = new Journal(world);
        members = new AgingCluster(
                world,
                journal,
                keyspaces.stream()
                        .map(each -> KeyspaceSyntax.parse(each, first))
                        .toList(),
                Set.of(flaws),
                Fleet.UNIFORM);
        members.repairSeldom();
        steps = new DatacenterSteps(world, members, journal);
        Replication.parse(layout).shares().forEach(share -> steps.join(share.datacenter(), share.count()));
        awaitRest();
        steps.setDistance(ROUND_TRIP_MILLIS / 2);
    }

    /** Waits until each shard is led by its preferred replica, and that trusts its store. */
    void awaitRest() {
        members.awaitCalm();
        members.await(
                "the leaders are at home",
                () -> members.running().stream()
                        .allMatch(node -> node.leadership().local.isAtRest()));
        members.awaitSync(requester);
        members.pass(1_000);
    }

    /** Returns the last reply. */
    String ask(int node, String... commands) {
        return ask(members.node(node), "QUORUM", commands);
    }

    String ask(SimulatedNode node, String level, String... commands) {
        Reply last = requester
                .ask(node, ConsistencyLevel.of(level), List.of(commands))
                .getLast();
        return last instanceof Reply.Failure failure ? failure.text() : Probe.text(last);
    }

    /** Sends a command without waiting for it. */
    void send(int node, int connection, String command, Consumer<Reply> replied) {
        Entrance entrance = members.node(node).entrance(connection);
        entrance.loop()
                .arrive(
                        1_000_000,
                        () -> entrance.pipeline(
                                ConsistencyLevel.QUORUM, List.of(Requester.words(command)), replied::accept));
    }

    int leaderOf(String key) {
        Key encoded = new Key().set(0, key.getBytes(StandardCharsets.UTF_8));
        return members.indexes().stream()
                .filter(index -> members.node(index)
                                .leadership()
                                .local
                                .shards()
                                .of(encoded)
                                .term()
                        != 0)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        steps.close();
        members.close();
        world.witnesses().checkAgreed();
    }
}
