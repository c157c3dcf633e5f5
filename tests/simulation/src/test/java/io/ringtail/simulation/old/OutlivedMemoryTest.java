package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a node remembers of keys ends when the keys change without it. */
final class OutlivedMemoryTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final AgingCluster members = cluster.members;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aSingleNodeKnowsTheMemberThatAPeerHasAddedBesideAnExpiry() {
        cluster.makeWornSet("sloppy:set");
        cluster.join();
        members.cutOff(1, true);
        members.pass(5_000);
        cluster.ask(1, ConsistencyLevel.ONE, "SADD sloppy:set c");
        members.pass(10);
        cluster.ask(0, ConsistencyLevel.ONE, "EXPIRE sloppy:set 9999");
        members.cutOff(1, false);
        members.await(
                "the replicas are equal",
                () -> Lives.held(members.node(0), "sloppy:set").covers(Lives.held(members.node(1), "sloppy:set")));
        cluster.leave(1);

        assertThat(cluster.ask(0, "SRANDMEMBER sloppy:set 9").split(" "))
                .extracting(member -> member.charAt(0))
                .containsExactlyInAnyOrder('a', 'b', 'c');
    }

    @Test
    void anIndexForgetsKeysThatLeaveAPartitionOfWhichTheNodeKeepsOtherKeys() throws IOException {
        List<String> keys = index("single:");
        cluster.join();
        cluster.purge(keys.subList(1, keys.size()));
        cluster.leave(1);

        assertThat(documentCount(0)).isEqualTo("1");
    }

    @Test
    void anIndexForgetsTheKeysOfAnOldCopy() throws IOException {
        cluster.join();
        cluster.join();
        List<String> keys = index("key:");
        members.pass(1_000);
        SimulatedFileSystem copy = members.machine(2).disk().copy();
        copy.moveTo(1234);
        cluster.purge(keys.subList(1, keys.size()));
        members.takeDown(2);
        members.machine(2).replaceDisk(copy);
        // The index is built from the copy while the node waits for the others.
        members.cutOff(2, true);
        members.start(2);
        members.node(2).store().changeList().breakPositions("the simulated index files are no part of the copy");
        members.await(
                "the copy is indexed",
                () -> members.node(2).documents("n").stream()
                        .anyMatch(
                                each -> each.indexed() != null && each.indexed().size() == keys.size()));
        members.cutOff(2, false);
        members.awaitCalm();
        cluster.leave(0);
        cluster.leave(1);

        assertThat(documentCount(2)).isEqualTo("1");
    }

    private List<String> index(String prefix) {
        cluster.ask(0, "FT.CREATE index PREFIX 1 " + prefix + " SCHEMA n NUMERIC SORTABLE");
        List<String> keys = IntStream.range(0, 12).mapToObj(i -> prefix + i).toList();
        keys.forEach(key -> cluster.ask(0, "HSET " + key + " n 1"));
        assertThat(documentCount(0)).isEqualTo("12");
        return keys;
    }

    private String documentCount(int node) {
        return cluster.ask(node, "FT.SEARCH index * LIMIT 0 0");
    }
}
