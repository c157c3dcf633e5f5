package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConflictPolicy;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Partitions begin to move while their leaders trust their stores, and clients notice nothing. */
final class PlannedMovesTest {
    private static final int CLIENTS = 8;
    private static final long PAUSE_NANOS = 50_000;
    private static final List<String> INCREMENTS =
            IntStream.range(0, CLIENTS).mapToObj(i -> "INCR key" + i).toList();

    private final List<Reply> replies = new ArrayList<>();

    @Test
    void aReceiverThatIsNeededForTheMajorityFailsNoCommand() {
        SimulatedWorld world = new SimulatedWorld(1);
        Requester requester = new Requester(world);
        ConsistencyLevel level = ConsistencyLevel.QUORUM;
        // While one of two replicas is replaced, a majority needs both of them and the receiver.
        Keyspace pair = new Keyspace("", Replication.of(2), level, level, false, ConflictPolicy.LWW);
        try (AgingCluster cluster = new AgingCluster(world, new Journal(world), List.of(pair), Set.of())) {
            SimulatedNode staying = cluster.node(cluster.join());
            cluster.join();
            int leaving = cluster.join();
            cluster.awaitCalm();
            assertThat(requester.ask(staying, INCREMENTS)).containsOnly(new Reply.Int(1));
            cluster.awaitSync(requester);

            long epoch = staying.epoch();
            cluster.beginLeave(leaving);
            IntStream.range(0, CLIENTS)
                    .forEach(i -> keepCounting(cluster.node(i % 3).entrance(i), i));
            // One epoch announces the departure, and the next one begins the move.
            cluster.await("the move begins", () -> cluster.node(leaving).epoch() >= epoch + 2);
            cluster.pass(100);

            assertThat(replies).hasSizeGreaterThan(CLIENTS);
            assertThat(replies.stream().flatMap(Requester::errors)).isEmpty();
        }
    }

    private void keepCounting(Entrance entrance, int key) {
        List<List<String>> increment = List.of(Requester.words(INCREMENTS.get(key)));
        Runnable count = () -> entrance.pipeline(ConsistencyLevel.QUORUM, increment, reply -> {
            replies.add(reply);
            keepCounting(entrance, key);
        });
        entrance.loop().arrive(PAUSE_NANOS, count);
    }
}
