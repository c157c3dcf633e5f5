package io.ringtail.simulation.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a join costs clients where each node has a core of its own. The times are simulated, so they never vary. */
final class JoinLatencyTest {

    private static final int NODES = 5;
    private static final int CLIENTS = 16;
    private static final int KEYS = 20_000;
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(CLIENTS);

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Long> waitNanos = new ArrayList<>();

    @Test
    void noCommandFailsAndTheP99AtMostDoubles() {
        try (GrownCluster cluster = new GrownCluster()) {
            cluster.growTo(NODES);
            SimulatedWorld world = cluster.world();
            for (int client = 0; client < CLIENTS; client++) {
                Entrance entrance = cluster.node(client % NODES).entrance(1 + client / NODES);
                sendAt(world, entrance, world.nowNanos() + client * PERIOD_NANOS / CLIENTS);
            }
            world.runUntil(world.nowNanos() + TimeUnit.SECONDS.toNanos(10));
            long quietNanos = takeP99();

            cluster.growTo(NODES + 1);

            long joiningNanos = takeP99();
            System.out.println("p99: " + quietNanos + " ns before the join, and " + joiningNanos + " ns during it");
            assertThat(joiningNanos).isLessThanOrEqualTo(2 * quietNanos);
        }
    }

    /** A wait counts from when its command was due, so a stall counts for every command that it delays. */
    private void sendAt(SimulatedWorld world, Entrance entrance, long dueNanos) {
        String key = "key:" + random.nextInt(KEYS);
        List<String> command = random.nextBoolean() ? List.of("SET", key, "value") : List.of("GET", key);
        Consumer<Reply> replied = reply -> {
            assertThat(reply).isNotInstanceOf(Reply.Failure.class);
            waitNanos.add(world.nowNanos() - dueNanos);
            sendAt(world, entrance, dueNanos + PERIOD_NANOS);
        };
        long delayNanos = Math.max(0, dueNanos - world.nowNanos());
        entrance.loop().arrive(delayNanos, () -> entrance.pipeline(ConsistencyLevel.QUORUM, List.of(command), replied));
    }

    private long takeP99() {
        List<Long> sorted = waitNanos.stream().sorted().toList();
        waitNanos.clear();
        return sorted.get(sorted.size() * 99 / 100);
    }
}
