package io.ringtail.server.clients;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.GeoCoordinate;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.args.GeoUnit;
import redis.clients.jedis.params.SortingParams;
import redis.clients.jedis.params.XAddParams;
import redis.clients.jedis.params.ZParams;
import redis.clients.jedis.params.ZRangeParams;
import redis.clients.jedis.resps.Tuple;

/** Commands on so many elements that they run in the background, and spill their changes. */
final class LongCommandsTest {
    /** A join of so many has two slices. */
    private static final int COUNT = 20_000;

    @Nested
    final class OnOneNode extends Cases {
        OnOneNode() {
            super(1);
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
        private Jedis client;

        Cases(int nodes) {
            this.nodes = nodes;
        }

        @BeforeAll
        void start(@TempDir Path directory) throws IOException {
            String[] settings = "read-timeout 60000 write-timeout 60000 peer-timeout 60000".split(" ", -1);
            cluster = LocalCluster.start(directory, nodes, settings);
            client = connect(0);
            client.sadd("all", names(_ -> true).toArray(String[]::new));
            client.sadd("even", names(i -> i % 2 == 0).toArray(String[]::new));
            client.zadd("ranked", IntStream.range(0, COUNT).boxed().collect(toMap(Cases::name, i ->
                    (double) (i / 10))));
        }

        @AfterAll
        void stop() throws IOException {
            client.close();
            cluster.close();
        }

        private Jedis connect(int node) {
            return new Jedis("127.0.0.1", cluster.port(node % nodes), Patience.MILLIS);
        }

        private static String name(int index) {
            return String.format(Locale.ROOT, "member-%06d", index);
        }

        private static List<String> names(IntPredicate wanted) {
            return IntStream.range(0, COUNT)
                    .filter(wanted)
                    .mapToObj(Cases::name)
                    .toList();
        }

        private static void assertSame(Object found, Object expected) {
            assertThat(found.equals(expected))
                    .as("whether all elements are as expected")
                    .isTrue();
        }

        private void assertMembers(String key, IntPredicate wanted) {
            try (Jedis other = connect(1)) {
                assertThat(other.scard(key)).isEqualTo(names(wanted).size());
                assertSame(other.smembers(key), Set.copyOf(names(wanted)));
            }
        }

        @Test
        void aSetReplacesAnotherWithItsExpiry() {
            client.sunionstore("next", "even");
            client.expire("next", 10_000);
            client.copy("all", "live", false);
            client.rename("next", "live");
            assertMembers("live", i -> i % 2 == 0);
            assertThat(client.ttl("live")).isPositive();
            assertThat(client.exists("next")).isFalse();
            assertThat(client.sismember("live", name(1))).isFalse();
            assertThat(client.sadd("live", name(1), name(2))).isEqualTo(1);
        }

        @Test
        void setsAreJoinedIntoOneOfThem() {
            client.copy("all", "odd", false);
            assertThat(client.sdiffstore("odd", "odd", "even")).isEqualTo(COUNT / 2);
            assertMembers("odd", i -> i % 2 == 1);
            client.sadd("few", name(1), name(2), "other");
            assertThat(client.sinterstore("few", "few", "odd")).isEqualTo(1);
            assertThat(client.sinterstore("few", "even", "odd")).isZero();
            assertThat(client.exists("few")).isFalse();
        }

        @Test
        void theElementsThatFollowALongCommandAreReadTogether() {
            Map<String, String> fields = names(i -> i < 5000).stream().collect(toMap(name -> name, name -> name));
            client.hset("{e}hash", fields);
            long before = messageCount();

            Transaction all = client.multi();
            all.copy("{e}hash", "{e}copy", false);
            all.hset("{e}hash", fields);
            assertThat(all.exec()).containsExactly(true, 0L);

            assertThat(messageCount() - before).as("messages between nodes").isLessThan(fields.size() / 2);
        }

        @Test
        void aChangedSetOrHashIsScannedAndNotReadMemberByMember() {
            client.copy("all", "{c}set", false);
            client.hset("{c}hash", names(i -> i < 5000).stream().collect(toMap(name -> name, name -> name)));
            long before = messageCount();

            Transaction all = client.multi();
            all.srem("{c}set", name(0), name(1));
            all.sadd("{c}set", name(1), "new");
            all.sunionstore("{c}joined", "{c}set");
            all.hdel("{c}hash", name(0));
            all.hset("{c}hash", name(1), "changed");
            all.copy("{c}hash", "{c}copy", false);
            assertThat(all.exec()).containsExactly(2L, 2L, (long) COUNT, 1L, 0L, true);

            assertThat(messageCount() - before).as("messages between nodes").isLessThan(COUNT / 4);
            assertThat(client.smismember("{c}joined", name(0), name(1), name(2), "new"))
                    .containsExactly(false, true, true, true);
            assertThat(client.hmget("{c}copy", name(0), name(1), name(2))).containsExactly(null, "changed", name(2));
            assertThat(client.hlen("{c}copy")).isEqualTo(4999);
            assertThat(client.hrandfieldWithValues("{c}copy", -6000))
                    .hasSize(6000)
                    .allMatch(field ->
                            field.getValue().equals(field.getKey().equals(name(1)) ? "changed" : field.getKey()));
        }

        private long messageCount() {
            long count = 0;
            for (int node = 0; node < nodes; node++) {
                try (Jedis each = connect(node)) {
                    count += Long.parseLong(each.clusterInfo().replaceAll("(?s).*messages_sent:(\\d+).*", "$1"));
                }
            }
            return count;
        }

        @Test
        void aHashIsMovedWithTheExpiriesOfItsFields() {
            Map<String, String> fields = names(i -> i < 5000).stream().collect(toMap(name -> name, name -> name + "!"));
            client.hset("hash", fields);
            client.hexpire("hash", 10_000, name(7));
            assertThat(client.move("hash", 1)).isEqualTo(1);
            try (Jedis other = connect(2)) {
                other.select(1);
                assertSame(other.hgetAll("hash"), fields);
                assertThat(other.httl("hash", name(7), name(8)))
                        .satisfiesExactly(
                                seconds -> assertThat(seconds).isPositive(),
                                seconds -> assertThat(seconds).isEqualTo(-1));
            }
        }

        @Test
        void sortedAndPlainSetsAreJoinedInSlices() {
            assertThat(client.zunionstore("joined", new ZParams().weights(2, 1), "ranked", "even"))
                    .isEqualTo(COUNT);
            assertScores(
                    "joined",
                    IntStream.range(0, COUNT)
                            .boxed()
                            .collect(toMap(Cases::name, i -> 2.0 * (i / 10) + (i % 2 == 0 ? 1 : 0))));
            assertThat(client.zinterstore("joined", "ranked", "all")).isEqualTo(COUNT);
            assertThat(client.zdiffstore("joined", "joined", "even")).isEqualTo(COUNT / 2);
            assertScores(
                    "joined",
                    IntStream.range(0, COUNT)
                            .filter(i -> i % 2 == 1)
                            .boxed()
                            .collect(toMap(Cases::name, i -> i / 10 + 1.0)));
        }

        @Test
        void aLongDeliveryMayNameAStreamTwice() {
            try (Pipeline all = client.pipelined()) {
                for (int i = 1; i <= COUNT; i++) {
                    all.sendCommand(Command.XADD, "{d}long", "1-" + i, "f", "v");
                }
                for (int i = 1; i <= 3000; i++) {
                    all.sendCommand(Command.XADD, "{d}short", "1-" + i, "f", "v".repeat(300));
                }
                all.sendCommand(Command.XGROUP, "CREATE", "{d}long", "g", "0");
                all.sendCommand(Command.XGROUP, "CREATE", "{d}short", "g", "0");
            }
            String[] arguments = "GROUP g c STREAMS {d}long {d}short {d}short > > 0".split(" ", -1);
            assertThat((List<?>) client.sendCommand(Command.XREADGROUP, arguments))
                    .extracting(stream -> ((List<?>) ((List<?>) stream).getLast()).size())
                    .containsExactly(COUNT, 3000, 3000);
            assertThat(client.xgroupDelConsumer("{d}long", "g", "c")).isEqualTo(COUNT);
            assertThat(client.xpending("{d}short", "g").getTotal()).isEqualTo(3000);
        }

        /** By rank and by name: each member has an entry for both. */
        private void assertScores(String key, Map<String, Double> expected) {
            List<Tuple> sorted = expected.entrySet().stream()
                    .map(each -> new Tuple(each.getKey(), each.getValue()))
                    .sorted()
                    .toList();
            assertSame(client.zrangeWithScores(key, 0, -1), sorted);
            List<String> all = names(_ -> true);
            assertSame(
                    client.zmscore(key, all.toArray(String[]::new)),
                    all.stream().map(expected::get).toList());
        }

        @Test
        void aRangeOfASortedSetIsRemovedOrStored() {
            client.copy("ranked", "cut", false);
            client.expire("cut", 10_000);
            assertThat(client.zremrangeByRank("cut", 1005, 15_004)).isEqualTo(14_000);
            Map<String, Double> left = IntStream.range(0, COUNT)
                    .filter(i -> i < 1005 || i > 15_004)
                    .boxed()
                    .collect(toMap(Cases::name, i -> (double) (i / 10)));
            assertScores("cut", left);
            assertThat(client.ttl("cut")).isPositive();
            assertThat(client.zrangestore("part", "cut", ZRangeParams.zrangeParams(0, -1)))
                    .isEqualTo(6000);
            assertScores("part", left);
        }

        @Test
        void aListIsTrimmedAtBothEnds() {
            List<String> all = IntStream.range(0, COUNT)
                    .mapToObj(i -> name(i).repeat(i % 100 == 0 ? 200 : 1))
                    .toList();
            client.rpush("long", all.toArray(String[]::new));
            client.expire("long", 10_000);
            client.rename("long", "list");
            client.ltrim("list", 5000, -5001);
            assertSame(client.lrange("list", 0, -1), all.subList(5000, 15_000));
            client.ltrim("list", 95, 104);
            client.rpush("list", "last");
            assertThat(client.lrange("list", 0, -2)).isEqualTo(all.subList(5095, 5105));
            assertThat(client.ttl("list")).isPositive();
        }

        @Test
        void whatIsSortedIsStored() {
            assertThat(client.sort("even", new SortingParams().alpha(), "sorted"))
                    .isEqualTo(COUNT / 2);
            assertSame(client.lrange("sorted", 0, -1), names(i -> i % 2 == 0));
            client.sort("sorted", new SortingParams().nosort().desc().limit(1, 5000), "sorted");
            assertSame(
                    client.lrange("sorted", 0, -1),
                    names(i -> i % 2 == 0).reversed().subList(1, 5001));

            List<String> numbers = IntStream.range(0, 6000)
                    .mapToObj(i -> Integer.toString(i / 2 - 1000))
                    .toList();
            client.rpush("numbers", numbers.toArray(String[]::new));
            assertThat(client.sort("numbers", new SortingParams().desc().limit(3, -1), "sorted"))
                    .isEqualTo(5997);
            client.rpush("sorted", "last");
            assertSame(client.lrange("sorted", 0, -2), numbers.reversed().subList(3, 6000));
            assertThatThrownBy(() -> client.sort("sorted", "numbers")).hasMessageContaining("double");
            assertThat(client.sort("numbers", new SortingParams().limit(7000, 1), "numbers"))
                    .isZero();
            assertThat(client.exists("numbers")).isFalse();
        }

        @Test
        void storedTextsOfAnyLengthAreInTheOrderOfTheirBytes() {
            String letters = "\0a\u00e9";
            List<String> texts = IntStream.range(0, COUNT)
                    .mapToObj(i -> Integer.toString(i * 7919 % COUNT, letters.length())
                            .substring(1)
                            .chars()
                            .mapToObj(digit -> String.valueOf(letters.charAt(digit - '0')))
                            .collect(joining()))
                    .toList();
            client.rpush("texts", texts.toArray(String[]::new));

            client.sort("texts", new SortingParams().alpha().desc(), "texts");

            assertSame(
                    client.lrange("texts", 0, -1),
                    texts.stream().sorted().toList().reversed());
        }

        @Test
        void placesAreStoredInPlaceOfTheirSource() {
            client.geoadd(
                    "places",
                    IntStream.range(0, 9000)
                            .boxed()
                            .collect(toMap(Cases::name, i -> new GeoCoordinate(i < 6000 ? 10 : 50, i / 1e5))));
            assertThat(client.geosearchStore("places", "places", new GeoCoordinate(10, 0), 100, GeoUnit.KM))
                    .isEqualTo(6000);
            assertSame(Set.copyOf(client.zrange("places", 0, -1)), Set.copyOf(names(i -> i < 6000)));
        }

        @Test
        void hundredsOfSetsAreJoined() {
            String[] keys = IntStream.range(0, 301).mapToObj(i -> "{day}" + i).toArray(String[]::new);
            try (Pipeline adding = client.pipelined()) {
                IntStream.range(0, 300).forEach(i -> adding.sadd(keys[i], name(0), name(i)));
                adding.sadd(keys[300], names(i -> i % 4 == 0).toArray(String[]::new));
            }
            assertThat(client.sunionstore("{day}any", keys)).isEqualTo(COUNT / 4 + 225);
            assertMembers("{day}any", i -> i < 300 || i % 4 == 0);
            assertThat(client.sinter(keys)).containsExactly(name(0));
        }

        @Test
        void aStreamIsTrimmedAndKeepsItsGroups() {
            Pipeline adding = client.pipelined();
            IntStream.rangeClosed(1, 6000)
                    .forEach(i -> adding.xadd("stream", XAddParams.xAddParams().id(i), Map.of("n", "v")));
            adding.close();
            client.xgroupCreate("stream", "group", new StreamEntryID(), false);
            assertThat(client.xtrim("stream", 2, false)).isEqualTo(5998);
            assertThat(client.xrange("stream", "-", "+"))
                    .extracting(entry -> entry.getID().getTime())
                    .containsExactly(5999L, 6000L);
            assertThat(client.xinfoGroups("stream")).hasSize(1);
        }

        /** With such a name in the key of each, the members would be enough for a spill. */
        @Test
        void aTransactionReadsTheCopyOfASmallSetUnderAVeryLongName() {
            String copy = "{n}" + "x".repeat(20_000);
            List<String> members = names(i -> i < 120);
            client.sadd("{n}small", members.toArray(String[]::new));

            Transaction all = client.multi();
            all.copy("{n}small", copy, false);
            all.smembers(copy);

            assertThat(all.exec()).containsExactly(true, Set.copyOf(members));
            assertThat(client.smembers(copy)).containsExactlyInAnyOrderElementsOf(members);
        }

        @Test
        void aTransactionReadsAndChangesWhatItHasSpilled() {
            Transaction all = client.multi();
            all.sadd("draft", names(i -> i < 300).toArray(String[]::new));
            all.sunionstore("draft", "even");
            all.srem("draft", name(0), name(1));
            all.sadd("draft", name(2), name(3));
            all.rename("draft", "final");
            all.sismember("final", name(4));
            all.zunionstore("top", "ranked");
            all.zremrangeByRank("top", 0, -4);
            all.zrange("top", 0, 0);
            assertThat(all.exec())
                    .containsExactly(
                            300L, COUNT / 2L, 1L, 1L, "OK", true, (long) COUNT, COUNT - 3L, List.of(name(COUNT - 3)));
            assertMembers("final", i -> i == 3 || (i > 0 && i % 2 == 0));
            assertThat(client.zcard("top")).isEqualTo(3);
        }

        @Test
        void aScriptDoesTheSame() {
            Object counts = client.eval("""
                redis.call('SUNIONSTORE', KEYS[1], KEYS[2])
                redis.call('RENAME', KEYS[1], KEYS[3])
                return {redis.call('EXISTS', KEYS[1]), #redis.call('SMEMBERS', KEYS[3])}
                """, List.of("scripted", "even", "renamed"), List.of());
            assertThat(counts).isEqualTo(List.of(0L, COUNT / 2L));
            assertMembers("renamed", i -> i % 2 == 0);
        }

        @Test
        void aTransactionThatFailsLeavesNothingOfItsSpill() {
            Transaction failing = client.multi();
            failing.sunionstore("void", "even");
            failing.set("k".repeat(100_000), "v");
            assertThatThrownBy(failing::exec).hasMessageContaining("key");
            assertThat(client.exists("void")).isFalse();
            client.sadd("void", names(i -> i < 200).toArray(String[]::new));
            assertMembers("void", i -> i < 200);
        }

        @Test
        void aReaderSeesTheOldSetOrTheNewOneAndNoMixture() {
            client.copy("even", "swapped", false);
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                try (Jedis writer = connect(1)) {
                    writer.sdiffstore("swapped", "all", "even");
                }
            });
            Set<List<Boolean>> seen = new HashSet<>();
            String[] asked = names(i -> i % 501 == 0).toArray(String[]::new);
            for (boolean isLast = false; !isLast; ) {
                isLast = writing.isDone();
                seen.add(client.smismember("swapped", asked));
            }
            writing.join();
            assertThat(seen)
                    .isSubsetOf(IntStream.of(0, 1)
                            .mapToObj(rest -> IntStream.range(0, asked.length)
                                    .mapToObj(i -> i % 2 == rest)
                                    .toList())
                            .collect(toSet()));
            assertMembers("swapped", i -> i % 2 == 1);
        }
    }
}
