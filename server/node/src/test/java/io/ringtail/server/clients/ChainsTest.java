package io.ringtail.server.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.args.ListDirection;

/** In a cluster a change of a tree is a delta, and checkpoints make pages of the deltas. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChainsTest {
    private static final int NODES = 3;
    private static final int PIPELINE = 16;
    /** A list of so many elements has enough leaves to get a chain. */
    private static final int CHAINED_COUNT = 640;

    private LocalCluster cluster;
    private Jedis client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(
                directory, NODES, "read-timeout 60000 write-timeout 60000 peer-timeout 60000".split(" ", -1));
        client = connect(0);
    }

    @AfterAll
    void stop() throws IOException {
        client.close();
        cluster.close();
    }

    private Jedis connect(int node) {
        return new Jedis("127.0.0.1", cluster.port(node), Patience.MILLIS);
    }

    private void repeat(int count, BiConsumer<Pipeline, Integer> operation) {
        try (Pipeline pipeline = client.pipelined()) {
            for (int i = 0; i < count; i++) {
                operation.accept(pipeline, i);
                if (i % PIPELINE == PIPELINE - 1) {
                    assertThat(pipeline.syncAndReturnAll()).noneMatch(reply -> reply instanceof Exception);
                }
            }
        }
    }

    private static Key keyOf(String name) {
        return new Key().set(0, name.getBytes(UTF_8));
    }

    private Record header(int node, String name) {
        try (StoreSession session = cluster.store(node).session()) {
            Record header = new Record();
            var ignored = session.get(keyOf(name), header, true);
            return header;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkpoint(String name) {
        cluster.await(
                "the end of the checkpoint",
                () -> client.sendCommand(
                                () -> "RT.CHECKPOINT".getBytes(UTF_8), name, "0", Long.toString(Long.MAX_VALUE))
                        .equals(0L));
    }

    private void pushElements(String name, int count) {
        repeat(count, (pipeline, i) -> pipeline.rpush(name, i + "-".repeat(100)));
    }

    @Test
    void aCheckpointIsNoChangeForWatchButADeltaAndAnExpiryAre() {
        pushElements("watched", CHAINED_COUNT);
        try (Jedis watcher = connect(1)) {
            List<Runnable> changes = List.of(() -> client.rpush("watched", "x"), () -> {
                client.expire("watched", 10_000);
                client.persist("watched");
            });
            for (Runnable change : changes) {
                watcher.watch("watched");
                change.run();
                assertThat(length(watcher.multi())).isNull();
            }
            client.rpush("watched", "y");
            cluster.await(
                    "a chain", () -> !TreeHeader.chain(header(0, "watched")).isEmpty());
            watcher.watch("watched");
            checkpoint("watched");
            assertThat(length(watcher.multi())).containsExactly(CHAINED_COUNT + 2L);
        }
    }

    private static List<Object> length(Transaction transaction) {
        transaction.llen("watched");
        return transaction.exec();
    }

    @Test
    void aSmallTreeGetsPagesAndNoChain() throws IOException {
        pushElements("small", 72);
        repeat(320, (pipeline, _) -> pipeline.lmove("small", "small", ListDirection.LEFT, ListDirection.RIGHT));
        assertThat(client.lindex("small", 0)).startsWith(320 % 72 + "-");
        Key small = keyOf("small");
        int pageCount = 0;
        try (StoreSession session = cluster.store(0).session();
                RecordCursor all = session.scan(small.token(), small.token())) {
            while (all.next()) {
                assertThat(Delta.isKey(all.key())).isFalse();
                pageCount += all.key().hasSubkey() ? 1 : 0;
            }
        }
        assertThat(pageCount).isPositive();
    }

    /** A former leader or a reader may never use the key again, and would keep its memory until that is evicted. */
    @Test
    void aCheckpointEndsTheResidentsOfOtherNodes() {
        client.flushAll();
        cluster.await("no residents", () -> residentCount() == 0);
        pushElements("passed", CHAINED_COUNT);
        checkpoint("passed");
        client.rpush("passed", "last");
        cluster.await("a resident at each node", () -> {
            for (int node = 0; node < NODES; node++) {
                try (Jedis reader = connect(node)) {
                    assertThat(reader.lindex("passed", -1)).isEqualTo("last");
                }
            }
            return residentCount() == NODES;
        });

        checkpoint("passed");

        cluster.await("only the leader's resident", () -> residentCount() <= 1);
    }

    private int residentCount() {
        return IntStream.range(0, NODES)
                .map(node -> cluster.store(node).residents().count())
                .sum();
    }

    @Test
    void aLongChainThatIsOnlyReadGetsACheckpoint() {
        pushElements("loaded", CHAINED_COUNT);
        checkpoint("loaded");
        client.rpush("loaded", Collections.nCopies(1000, "-".repeat(100)).toArray(String[]::new));
        cluster.await(
                "a long chain", () -> TreeHeader.chain(header(0, "loaded")).bytes() > 64 << 10);
        try (Jedis second = connect(1);
                Jedis third = connect(2)) {
            cluster.await("a checkpoint", () -> {
                for (int i = 0; i < 50; i++) {
                    assertThat(second.llen("loaded")).isEqualTo(CHAINED_COUNT + 1000);
                    assertThat(third.llen("loaded")).isEqualTo(CHAINED_COUNT + 1000);
                }
                return TreeHeader.chain(header(0, "loaded")).isEmpty();
            });
        }
    }

    @Test
    void checkpointsComeByThemselvesAndTablesKeepNoDeltaThatPagesContain() throws IOException {
        repeat(CHAINED_COUNT, (pipeline, i) -> pipeline.rpush("queue", Integer.toString(1000 + i)));
        repeat(3200, (pipeline, _) -> pipeline.lmove("queue", "queue", ListDirection.LEFT, ListDirection.RIGHT));
        cluster.await(
                "a short chain", () -> TreeHeader.chain(header(0, "queue")).bytes() < 64 << 10);
        checkpoint("queue");
        cluster.await(
                "the last header", () -> TreeHeader.chain(header(0, "queue")).isEmpty());
        cluster.store(0).flush();
        cluster.store(0).compact();
        Key queue = keyOf("queue");
        int pageCount = 0;
        try (StoreSession session = cluster.store(0).session();
                RecordCursor all = session.scan(queue.token(), queue.token())) {
            while (all.next()) {
                assertThat(Delta.isKey(all.key())).isFalse();
                pageCount += all.key().hasSubkey() && all.record().isLive(0) ? 1 : 0;
            }
        }
        assertThat(pageCount).as("pages of 18 KB of elements").isBetween(5, 14);
    }

    @Test
    void eachNodeReadsALongChainOnItsLoopAndOnAWorker() {
        int count = 12_000;
        pushElements("long", count);
        for (int node = 0; node < NODES; node++) {
            try (Jedis other = connect(node)) {
                assertThat(other.lindex("long", -1)).startsWith(count - 1 + "-");
                List<String> all = other.lrange("long", 0, -1);
                assertThat(all).hasSize(count);
                assertThat(IntStream.range(0, count)).allMatch(i -> all.get(i).startsWith(i + "-"));
            }
        }
    }
}
