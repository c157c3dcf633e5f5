package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;

/** A member that leads all shards, with a value that the links of the simulation cannot carry. */
final class SoleLeaderOnSocketsTest {
    private static final long LARGER_THAN_ENTRY = 17 << 20;

    @Test
    @Timeout(180)
    void aValueThatIsTooLargeForAnEntryIsWrittenBesideAReadOfAnotherSlot() throws Exception {
        try (RingtailCluster cluster = Ringtail.builder()
                        .setting("sole-leader-rate", "1")
                        .setting("write-timeout", "30000")
                        .startCluster(3);
                Jedis first = connect(cluster.node(0));
                Jedis second = connect(cluster.node(1));
                Jedis third = connect(cluster.node(2))) {
            List<Jedis> all = List.of(first, second, third);
            for (int i = 0; all.stream().noneMatch(SoleLeaderOnSocketsTest::leadsAll); i++) {
                for (Jedis jedis : all) {
                    // It waits for a moment, so that the nodes stay calm.
                    assertThat(jedis.blpop(0.01, "missing" + i)).isNull();
                    assertThat(jedis.persist("missing" + i)).isZero();
                }
            }

            try (Transaction transaction = first.multi()) {
                var _ = transaction.exists("a");
                var _ = transaction.setrange("b", LARGER_THAN_ENTRY - 1, "x");
                assertThat(transaction.exec()).containsExactly(false, LARGER_THAN_ENTRY);
            }
            assertThat(second.strlen("b")).isEqualTo(LARGER_THAN_ENTRY);
        }
    }

    private static boolean leadsAll(Jedis jedis) {
        return jedis.info("cluster").contains("cluster_partitions_led:1024");
    }

    private static Jedis connect(Ringtail node) {
        return new Jedis(node.address().getHostString(), node.address().getPort(), 60_000);
    }
}
