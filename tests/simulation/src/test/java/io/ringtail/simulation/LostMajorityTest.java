package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.topology.Keyspace;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A command of node 0 joins two keys while one of them loses its majority. The other key keeps a majority. */
class LostMajorityTest {
    private static final int NODES = 6;

    private final Stage stage = Stage.syncingEverySecond(List.of(Keyspace.DEFAULT), NODES);

    /** Node 0 leads it, and its two other replicas are lost. */
    private final String lostKey = stage.keysLedBy(0).getFirst();

    private final List<Integer> lostNodes =
            stage.replicasOf(lostKey).stream().filter(node -> node != 0).toList();

    @AfterEach
    void close() {
        stage.close();
    }

    @Test
    void theOtherKeyGoesOnAtAReplicaOfBoth() {
        checkThatItGoesOn(keptKey(replicas -> replicas.contains(0)));
    }

    /** Its replicas tell a candidate of the entry before the proposer gives up. */
    @Test
    void theOtherKeyGoesOnWithoutItsLeader() {
        checkThatItGoesOn(keptKey(replicas -> lostNodes.contains(replicas.getFirst()) && !replicas.contains(0)));
    }

    private String keptKey(Predicate<List<Integer>> suits) {
        return IntStream.range(0, 200)
                .mapToObj(number -> "kept" + number)
                .filter(key -> !stage.replicasOf(key).containsAll(lostNodes) && suits.test(stage.replicasOf(key)))
                .findFirst()
                .orElseThrow();
    }

    private void checkThatItGoesOn(String keptKey) {
        assertThat(stage.insist(0, "MSET " + lostKey + " old " + keptKey + " old"))
                .isEqualTo("OK");
        stage.awaitSync();
        loseNodesAsTheyAccept();

        assertThat(stage.ask(0, "MULTI;APPEND " + lostKey + " er;APPEND " + keptKey + " er;EXEC"))
                .startsWith("TIMEOUT");
        stage.pass(10_000);
        assertThat(stage.ask(0, "APPEND " + keptKey + " !")).isEqualTo("4");
        assertThat(stage.ask(0, "GET " + keptKey)).isEqualTo("old!");

        stage.lose((_, _, _) -> false);
        stage.heal();
        stage.pass(5000);
        stage.awaitSync();
        for (int node = 0; node < NODES; node++) {
            assertThat(stage.ask(node, "GET " + lostKey)).isEqualTo("old");
            assertThat(stage.ask(node, "GET " + keptKey)).isEqualTo("old!");
        }
    }

    private void loseNodesAsTheyAccept() {
        stage.lose((_, to, type) -> {
            if (type == MessageType.PROPOSE && lostNodes.contains(to)) {
                IntStream.range(0, NODES)
                        .filter(node -> !lostNodes.contains(node))
                        .forEach(node -> {
                            stage.cut(to, node, true);
                            stage.cut(node, to, true);
                        });
            }
            return false;
        });
    }
}
