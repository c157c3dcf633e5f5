package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.LCSParams;
import redis.clients.jedis.params.RestoreParams;
import redis.clients.jedis.params.SortingParams;
import redis.clients.jedis.params.ZParams;

/** Reads of several records, most of them too long for an event loop, beside a client that never stops writing. */
final class OneMomentTest {
    private static final int ELEMENTS = 2400;
    private static final int READS = 8;

    @Nested
    final class OnOneNode extends Cases {
        OnOneNode() {
            super(1);
        }

        /** The two connections are on different event loops. */
        @Test
        void fieldsThatAreReadByName() {
            String[] fields = IntStream.range(0, 200).mapToObj(i -> "f" + i).toArray(String[]::new);
            race(
                    2000,
                    (writer, turn) -> writer.hset("named", valuesOf(List.of(fields), turn)),
                    reader -> assertThat(Set.copyOf(reader.hmget("named", fields)))
                            .hasSize(1));
        }
    }

    @Nested
    final class OnThreeNodes extends Cases {
        OnThreeNodes() {
            super(3);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {
        private final int nodes;
        private LocalCluster cluster;

        Cases(int nodes) {
            this.nodes = nodes;
        }

        @BeforeAll
        void start(@TempDir Path directory) throws IOException {
            String[] settings = "io-threads 2 read-timeout 60000 write-timeout 60000 peer-timeout 60000".split(" ", -1);
            cluster = LocalCluster.start(directory, nodes, settings);
        }

        @AfterAll
        void stop() throws IOException {
            cluster.close();
        }

        @Test
        void unionOfSetsBetweenWhichMembersMove() {
            try (Jedis client = connect(0)) {
                client.sadd("left", longNames().toArray(String[]::new));
            }
            race(
                    READS,
                    (writer, turn) -> {
                        boolean goesRight = turn / ELEMENTS % 2 == 0;
                        writer.smove(goesRight ? "left" : "right", goesRight ? "right" : "left", longName(turn));
                    },
                    reader -> assertThat(reader.sunion("right", "left").size()).isEqualTo(ELEMENTS));
        }

        @Test
        void allFieldsOfAHash() {
            List<String> busy = longNames().subList(0, 16);
            try (Jedis client = connect(0)) {
                client.hset("hash", valuesOf(longNames(), 0));
            }
            race(READS, (writer, turn) -> writer.hset("hash", valuesOf(busy, turn)), reader -> {
                Map<String, String> all = reader.hgetAll("hash");
                assertThat(busy.stream().map(all::get).distinct()).hasSize(1);
            });
        }

        @Test
        void dumpOfAHash() {
            List<String> busy = longNames().subList(0, 16);
            try (Jedis client = connect(0)) {
                client.hset("dumped", valuesOf(longNames(), 0));
            }
            race(2, (writer, turn) -> writer.hset("dumped", valuesOf(busy, turn)), reader -> {
                reader.restore(
                        "restored",
                        0,
                        reader.dump("dumped"),
                        RestoreParams.restoreParams().replace());
                assertThat(Set.copyOf(reader.hmget("restored", busy.toArray(String[]::new))))
                        .hasSize(1);
            });
        }

        @Test
        void keysOfAChangeThatIsTooLargeForAnEntry() {
            String[] keys = IntStream.range(0, 9000).mapToObj(i -> "{many}" + i).toArray(String[]::new);
            race(
                    3,
                    (writer, turn) -> writer.mset(Stream.of(keys)
                            .flatMap(key -> Stream.of(key, "" + turn))
                            .toArray(String[]::new)),
                    reader -> assertThat(Set.copyOf(reader.mget(keys[0], keys[4500], keys[8999])))
                            .hasSize(1));
        }

        @Test
        void unionOfSortedSetsThatATransactionChanges() {
            try (Jedis client = connect(0)) {
                client.zadd("debit", longNames().stream().collect(Collectors.toMap(name -> name, _ -> 0.0)));
                client.zadd("credit", longNames().stream().collect(Collectors.toMap(name -> name, _ -> 0.0)));
            }
            race(
                    READS,
                    (writer, turn) -> {
                        Transaction both = writer.multi();
                        both.zincrby("debit", -1, longName(turn));
                        both.zincrby("credit", 1, longName(turn));
                        both.exec();
                    },
                    reader -> assertThat(reader.zunionWithScores(new ZParams(), "debit", "credit").stream()
                                    .filter(sum -> sum.getScore() != 0)
                                    .count())
                            .isZero());
        }

        @Test
        void keysThatAPatternNames() {
            try (Jedis client = connect(0)) {
                client.sadd("sorted", longNames().toArray(String[]::new));
                client.mset("of:" + longName(0), "0", "of:" + longName(1), "0");
            }
            SortingParams pattern = new SortingParams().nosort().get("of:*");
            race(
                    2,
                    (writer, turn) -> writer.mset("of:" + longName(0), "" + turn, "of:" + longName(1), "" + turn),
                    reader -> assertThat(reader.sortReadonly("sorted", pattern).stream()
                                    .filter(value -> value != null)
                                    .distinct())
                            .hasSize(1));
        }

        @Test
        void commonPartOfTwoStrings() {
            race(
                    READS,
                    (writer, turn) -> {
                        String text = Integer.toString(turn % 10).repeat(1000);
                        writer.mset("one", text, "other", text);
                    },
                    reader -> assertThat(reader.lcs("one", "other", new LCSParams().len())
                                    .getLen())
                            .isEqualTo(1000));
        }

        /** Reads until there were so many reads, and as many writes. */
        void race(int count, BiConsumer<Jedis, Integer> write, Consumer<Jedis> read) {
            AtomicBoolean isOver = new AtomicBoolean();
            AtomicInteger writes = new AtomicInteger();
            try (Jedis writer = connect(0);
                    Jedis reader = connect(nodes - 1)) {
                write.accept(writer, writes.getAndIncrement());
                CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                    while (!isOver.get()) {
                        write.accept(writer, writes.getAndIncrement());
                    }
                });
                try {
                    for (int i = 0; (i < count || writes.get() < count) && !writing.isDone(); i++) {
                        read.accept(reader);
                    }
                } finally {
                    isOver.set(true);
                    writing.join();
                }
            }
        }

        private Jedis connect(int node) {
            return new Jedis("127.0.0.1", cluster.port(node), Patience.MILLIS);
        }
    }

    /** So long that the collection is not packed. */
    private static String longName(int number) {
        return number % ELEMENTS + "x".repeat(500);
    }

    private static List<String> longNames() {
        return IntStream.range(0, ELEMENTS).mapToObj(OneMomentTest::longName).toList();
    }

    private static Map<String, String> valuesOf(List<String> fields, int value) {
        Map<String, String> values = new HashMap<>();
        fields.forEach(field -> values.put(field, Integer.toString(value)));
        return values;
    }
}
