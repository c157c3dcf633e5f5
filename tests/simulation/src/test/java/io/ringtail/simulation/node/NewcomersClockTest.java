package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.check.Version;
import io.ringtail.simulation.world.SimulatedClock;
import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * A node whose clock is a day ahead joins, and is asked to write from the first moment on: what it made would hide
 * every other write for a day.
 */
class NewcomersClockTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final int WRITES = 500;
    private static final long APART_MILLIS = 10;

    private final List<String> answers = new ArrayList<>();

    private void write(Entrance entrance, int number) {
        List<String> set = List.of("SET", "written-" + number, "written-" + number);
        entrance.loop().execute(() -> entrance.ask(ConsistencyLevel.ONE, List.of(set), new Outcome(answers)));
    }

    @Test
    void makesNoVersionsBeforeItHasBeenCompared() {
        for (long seed = 0; seed < 5; seed++) {
            answers.clear();
            try (FormedCluster cluster = new FormedCluster(seed, 1, 0, Mending.HINTS_AND_REPAIR, Set.of(), List.of(Keyspace.DEFAULT))) {
                cluster.add(DAY_MILLIS);
                Entrance newcomer = cluster.nodes.getLast().entrance(0);
                for (int i = 0; i < WRITES; i++) {
                    int number = i;
                    cluster.world.afterMillis(i * APART_MILLIS, () -> write(newcomer, number));
                }
                cluster.runFor(10);
                assertThat(cluster.nodes).as("seed %d", seed).allMatch(SimulatedNode::isReady);
                assertThat(answers).as("seed %d", seed).hasSize(WRITES);
                assertThat(new HashSet<>(answers)).as("seed %d", seed).allMatch(answer -> answer.startsWith("CLUSTERDOWN"));
                assertThat(cluster.nodes.stream().flatMap(node -> node.contents().values().stream()))
                        .as("seed %d", seed)
                        .allMatch(held -> isOfNow(Objects.requireNonNull(held.version())));
            }
        }
    }

    private static boolean isOfNow(Version version) {
        return HybridLogicalClock.millis(version.hlc()) < SimulatedClock.WORLD_BEGINS_MILLIS + HOUR_MILLIS;
    }
}
