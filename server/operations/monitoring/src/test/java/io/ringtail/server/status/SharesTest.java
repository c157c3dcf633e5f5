package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SharesTest {
    private static final int PARTITIONS = 1024;
    private static final Topology TOPOLOGY = Topology.alone(
            1,
            "test",
            new Member(1, "h", 1, 2, 1, ""),
            PARTITIONS,
            List.of(Keyspace.DEFAULT, new Keyspace("all:", 3, ConsistencyLevel.ONE, ConsistencyLevel.ALL, false)));

    private static Availability.Gap gap(String prefix, boolean stopsReads, int partitions) {
        return new Availability.Gap(
                prefix, new Availability.Lack(Availability.Cause.REPLICAS, stopsReads, true), partitions);
    }

    private static Shares shares(Availability.Gap... gaps) {
        return Shares.of(TOPOLOGY, List.of(gaps));
    }

    private static String service(int memberCount, Shares... nodes) {
        Map<String, Shares> byNode = new TreeMap<>();
        for (Shares node : nodes) {
            byNode.put("n" + byNode.size(), node);
        }
        Status.Service service = Shares.service(byNode, memberCount);
        return service.state() + ": " + service.text();
    }

    @Test
    void aNodeThatIsDownLeavesTheServiceAvailable() {
        assertThat(service(3, shares(), shares())).isEqualTo("AVAILABLE: all keys can be read and written");
    }

    @Test
    void oneKeyspaceDoesNotSpeakForTheOthers() {
        assertThat(service(1, shares(gap("all:", false, PARTITIONS))))
                .isEqualTo("PARTIAL: 100 % of the keys with the prefix all: can be read and 0 % written;"
                        + " all other keys can be read and written");
    }

    @Test
    void gapsAddUpAndAreNeverRoundedAway() {
        assertThat(shares(gap("", true, 1), gap("all:", true, 512), gap("all:", false, 511))
                        .keyspaces())
                .containsExactly(new Status.Share("", 99, 99), new Status.Share("all:", 50, 1));
    }

    @Test
    void nodesAreNamedIfOthersServeLessOrMayServeMore() {
        Shares none = shares(gap("", true, PARTITIONS), gap("all:", true, PARTITIONS));
        assertThat(service(3, shares(), none, shares()))
                .isEqualTo("PARTIAL: all keys can be read and written through n0, n2");
        assertThat(service(3, none)).isEqualTo("DOWN: no key can be read or written through n0");
        assertThat(service(2, none, none)).isEqualTo("DOWN: no key can be read or written");
    }

    @Test
    void theStatusOfAnOlderServerIsShownWithoutThem() {
        Status older = Status.parse("""
            {"cluster":"old","epoch":1,"findings":[],"owners":[0],"hotKeys":[],"bigKeys":[],"slowCommands":[],
             "caches":[],"nodes":[{"figures":{"address":"h:1"},"marks":["up"],"seconds":[{"commands":5}]}]}\
            """);
        assertThat(StatusScreen.of(older)).contains("5 commands/s", "h:1").doesNotContain("Service", "EVENT", "null");
    }
}
