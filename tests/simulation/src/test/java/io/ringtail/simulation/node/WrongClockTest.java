package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.simulation.Mending;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One wrong clock ends no key early, and the nodes go by one time. */
class WrongClockTest {
    private static final long OFF_MILLIS = 120_000;

    private static FormedCluster form(int nodes) {
        FormedCluster cluster =
                new FormedCluster(1, nodes, 12, Mending.HINTS, Set.of(), List.of(Keyspace.DEFAULT)).hurrying();
        assertThat(cluster.askAll(0, "SET old:%s v EX 60")).containsOnly("OK");
        return cluster;
    }

    private static void restart(FormedCluster cluster, int node, long aheadMillis) {
        cluster.crash(node);
        cluster.world.machines().get(node).clock().jump(aheadMillis);
        cluster.restart(node);
    }

    /** Reads from the first moment on, and writes through a right and a wrong node. */
    private static void assertKeysLive(FormedCluster cluster) {
        for (int i = 0; i < 40; i++) {
            assertThat(cluster.askAll(1, "EXISTS old:%s")).doesNotContain("0");
        }
        cluster.runFor(3);
        assertThat(cluster.askAll(0, "SET right:%s v EX 60")).containsOnly("OK");
        assertThat(cluster.askAll(1, "SET wrong:%s v EX 60")).containsOnly("OK");
        assertAllExist(cluster);
        assertThat(cluster.node(0).clock().nowMillis() - cluster.node(1).clock().nowMillis())
                .isBetween(-1_000L, 1_000L);
    }

    private static void assertAllExist(FormedCluster cluster) {
        for (int node = 0; node < 2; node++) {
            assertThat(cluster.askAll(node, "EXISTS old:%s right:%s wrong:%s")).containsOnly("3");
        }
    }

    private static void setRight(FormedCluster cluster, int node, long aheadMillis) {
        cluster.world.machines().get(node).clock().jump(-aheadMillis);
        cluster.runFor(3);
    }

    private static void assertKeysExpireOnTime(FormedCluster cluster) {
        assertThat(cluster.askAll(1, "SET brief:%s v PX 500")).containsOnly("OK");
        cluster.runFor(1);
        assertThat(cluster.askAll(0, "EXISTS brief:%s")).containsOnly("0");
    }

    @ParameterizedTest
    @CsvSource({"2, 120000", "2, -86400000", "3, 120000", "3, -120000"})
    void aRestartedNodeTakesTheTimeOfTheOnlyOther(int nodes, long aheadMillis) {
        try (FormedCluster cluster = form(nodes)) {
            IntStream.range(2, nodes).forEach(cluster::crash);
            restart(cluster, 1, aheadMillis);

            assertKeysLive(cluster);
            assertKeysExpireOnTime(cluster);
            setRight(cluster, 1, aheadMillis);
            assertAllExist(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {OFF_MILLIS, -OFF_MILLIS})
    void keysLiveByEitherClockIfNothingTellsWhichIsRight(long aheadMillis) {
        try (FormedCluster cluster = form(2)) {
            restart(cluster, 0, 0);
            restart(cluster, 1, aheadMillis);

            assertKeysLive(cluster);
            setRight(cluster, 1, aheadMillis);
            assertAllExist(cluster);
            assertKeysExpireOnTime(cluster);
        }
    }

    @Test
    void halfOfTheClocksDoNotOutvoteTheOthersWhenANodeFails() {
        try (FormedCluster cluster = form(4)) {
            restart(cluster, 1, OFF_MILLIS);
            restart(cluster, 2, OFF_MILLIS);

            assertKeysLive(cluster);
            cluster.crash(3);
            cluster.runFor(6);
            assertAllExist(cluster);
        }
    }
}
