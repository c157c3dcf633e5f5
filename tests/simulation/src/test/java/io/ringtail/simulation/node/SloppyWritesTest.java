package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.simulation.Mending;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A write that only a stand-in has reaches its replica, whatever happens to the hint's age or to its holder. */
class SloppyWritesTest {
    private static final Keyspace SLOPPY = new Keyspace("", 1, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, true);
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final FormedCluster cluster =
            new FormedCluster(1, 3, 24, Mending.HINTS_AND_REPAIR, Set.of(), List.of(SLOPPY)).hurrying();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void cutOff(boolean isCut) {
        cluster.cut(0, 1, isCut);
        cluster.cut(0, 2, isCut);
        cluster.runFor(5);
    }

    private void assertAllAreThere() {
        cluster.runFor(12);
        assertThat(cluster.readAll(1, ConsistencyLevel.QUORUM)).containsOnly("a value");
    }

    @Test
    void outliveTheAgeOfHints() {
        cutOff(true);
        cluster.writeAll(ConsistencyLevel.QUORUM);
        cluster.world.machines().forEach(machine -> machine.clock().jump(DAY_MILLIS));
        cluster.crash(0);
        cluster.restart(0);
        cluster.runFor(12);
        cutOff(false);

        assertAllAreThere();
    }

    @Test
    void waitForAReplicaThatFindsThemTooFarAhead() {
        Record ahead = new Record()
                .setValue(
                        HybridLogicalClock.lastOf(cluster.node(0).clock().nowMillis() + DAY_MILLIS),
                        7,
                        0,
                        new byte[] {'v'},
                        0,
                        1);
        for (int i = 0; i < 24; i++) {
            Key key = new Key().set(0, ("k" + i).getBytes(StandardCharsets.UTF_8));
            Ring ring = cluster.node(0).ring();
            long replica = ring.topology()
                    .members()
                    .get(ring.replicas(SLOPPY, key.token()).preference()[0])
                    .id();
            assertThat(cluster.node(replica == cluster.node(0).selfId() ? 1 : 0)
                            .hints()
                            .add(replica, key, ahead))
                    .isTrue();
        }
        cluster.runFor(2);
        cluster.world.machines().forEach(machine -> machine.clock().jump(DAY_MILLIS));

        assertAllAreThere();
    }

    @Test
    void aLeavingNodeThatFallsSilentStaysAMemberUntilItIsGivenUp() {
        cluster.writeAll(ConsistencyLevel.QUORUM);
        long leaver = cluster.node(0).selfId();
        cluster.change(now -> now.next(now.transition().withDeparture(leaver, 0)));
        // It is cut off when it owns nothing any more, and before it can tell whether it keeps hints.
        for (int i = 0; i < 30_000 && Placement.ownsAny(cluster.node(0).ring().topology(), leaver); i++) {
            cluster.world.runUntil(cluster.world.nowNanos() + 1_000_000);
        }
        cutOff(true);
        cluster.runFor(5);
        assertThat(cluster.node(1).ring().topology().members()).hasSize(3);
        assertThat(cluster.askAll(0, "SET %s late")).doesNotContain("OK");

        // The member with the smallest id acts, and the other one is told.
        cluster.node(cluster.node(1).selfId() > cluster.node(2).selfId() ? 1 : 2)
                .rebalancer()
                .giveUp(leaver);

        assertAllAreThere();
        assertThat(cluster.node(1).ring().topology().members()).hasSize(2);
    }
}
