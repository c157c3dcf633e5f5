package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.server.command.data.SerializationCommandsTest;
import io.ringtail.server.process.Loops;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random commands on hashes, sets and strings under the same few keys, given to the handlers here over a real store and
 * to a real Redis, are answered alike: small hashes in the same order. Runs where Redis is on PATH. More of it:
 * {@code -Dringtail.differential.commands=100000 -Dringtail.seed=…}.
 */
class HashDifferentialTest {
    private static final int COMMANDS = Integer.getInteger("ringtail.differential.commands", 6000);
    /** Commands whose replies have no order where fields have records of their own. */
    private static final Set<String> IN_PAIRS = Set.of("HGETALL");
    private static final Set<String> UNORDERED = Set.of("HKEYS", "HVALS", "SMEMBERS", "KEYS");

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private long nowMillis = 1_700_000_000_000L;

    @TempDir
    Path directory;

    private Store store;
    private Execution execution;
    private CommandTester tester;

    private void open(int heldMax) throws IOException {
        StoreOptions options = StoreOptions.of(directory.resolve("data")).withCores(Loops.COUNT);
        store = Store.open(options.withSizes(8 << 20, 1 << 20, 1 << 20, 1 << 20), StoreListener.NONE);
        NodeClock clock = new NodeClock(() -> nowMillis, store.maxHlc(), NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of());
        execution = Execution.alone(
                new LocalCoordinator(store, () -> nowMillis, clock, key -> false, Set.of(), heldMax), true);
        tester = new CommandTester(execution);
    }

    @AfterEach
    void stop() throws IOException {
        execution.close();
        store.close();
    }

    private String ask(List<String> words) {
        return tester.run(words);
    }

    private String ask(String line) {
        return ask(List.of(line.split(" ")));
    }

    @Test
    void smallHashesAreAnsweredAsRedisAnswersThem() throws IOException, InterruptedException {
        compare(128);
    }

    @Test
    void hashesWhoseFieldsHaveRecordsOfTheirOwnAreToo() throws IOException, InterruptedException {
        compare(3);
    }

    @Test
    void aFieldCountsFromOneEndOfTheIntegersToTheOther() throws IOException {
        open(128);
        ask("HSET h f -10");
        ask("HEXPIRE h 50 FIELDS 1 f");
        ask("HINCRBY h f " + Long.MAX_VALUE);
        ask("HINCRBY h f 10");
        assertThat(ask("HGET h f")).isEqualTo("\"" + Long.MAX_VALUE + "\"");
        assertThat(ask("HTTL h FIELDS 1 f")).isEqualTo("[:50]");
    }

    private void compare(int heldMax) throws IOException, InterruptedException {
        open(heldMax);
        List<String> differences = new ArrayList<>();
        try (RealRedis redis = RealRedis.start(directory)) {
            for (int i = 0; i < COMMANDS && differences.size() < 20; i++) {
                nowMillis++;
                if (random.nextInt(500) == 0) {
                    store.flush();
                }
                if (random.nextInt(3000) == 0) {
                    store.compact();
                }
                if (random.nextInt(30) == 0) {
                    exchange(redis, differences);
                }
                List<String> words = command();
                String theirs = redis.ask(words);
                String ours = ask(words);
                if (heldMax < 12 || UNORDERED.contains(words.get(0)) && !words.get(0).startsWith("H")) {
                    theirs = ordered(words, theirs);
                    ours = ordered(words, ours);
                }
                if (!ours.equals(theirs)) {
                    differences.add(words + "\n  Redis " + theirs + "\n  here  " + ours);
                    redis.ask(List.of("FLUSHALL"));
                    ask(List.of("FLUSHALL"));
                }
            }
        }
        assertThat(String.join("\n", differences)).as("differences with seed " + seed).isEmpty();
    }

    /** Carries what one of the two has to the other, as DUMP writes it. */
    private void exchange(RealRedis redis, List<String> differences) throws IOException {
        String key = key();
        String theirs = redis.ask(List.of("DUMP", key));
        String ours = ask(List.of("DUMP", key));
        if (ours.equals("nil") || theirs.equals("nil")) {
            if (!ours.equals(theirs)) {
                differences.add("DUMP " + key + "\n  Redis " + theirs + "\n  here  " + ours);
            }
            return;
        }
        String taken = ask(List.of("RESTORE", key, "0", theirs.substring(1, theirs.length() - 1), "REPLACE"));
        String given = redis.ask(List.of("RESTORE", key, "0", ours.substring(1, ours.length() - 1), "REPLACE"));
        if (!taken.equals("OK") || !given.equals("OK")) {
            differences.add("RESTORE " + key + "\n  Redis " + given + "\n  here  " + taken);
        }
    }

    private static String ordered(List<String> words, String reply) {
        if (!reply.startsWith("[")) {
            return reply;
        }
        String inside = reply.substring(1, reply.length() - 1);
        List<String> elements = inside.isEmpty() ? List.of() : Arrays.asList(inside.split(" "));
        if (IN_PAIRS.contains(words.get(0))) {
            List<String> pairs = new ArrayList<>();
            for (int i = 0; i < elements.size(); i += 2) {
                pairs.add(elements.get(i) + elements.get(i + 1));
            }
            elements = pairs;
        } else if (!UNORDERED.contains(words.get(0))) {
            return reply;
        }
        return elements.stream().sorted().toList().toString();
    }

    private String key() {
        int index = random.nextInt(4);
        return (index < 2 ? "k" : "{k}") + index;
    }

    private String field() {
        return random.nextInt(40) == 0 ? "" : "f" + random.nextInt(12);
    }

    private String value() {
        return switch (random.nextInt(8)) {
            case 0 -> "";
            case 1 -> "1.5";
            case 2 -> "word";
            case 3 -> "9223372036854775807";
            default -> "" + (random.nextInt(20) - 10);
        };
    }

    private List<String> command() {
        List<String> words = new ArrayList<>();
        switch (random.nextInt(32)) {
            case 0, 1, 2, 3, 4, 5 -> set(words, "HSET");
            case 6 -> set(words, "HMSET");
            case 7 -> words.addAll(List.of("HSETNX", key(), field(), value()));
            case 8, 9 -> fields(words, "HDEL");
            case 10 -> words.addAll(List.of("HGET", key(), field()));
            case 11 -> fields(words, "HMGET");
            case 12 -> words.addAll(List.of("HEXISTS", key(), field()));
            case 13 -> words.addAll(List.of("HSTRLEN", key(), field()));
            case 14 -> words.addAll(List.of("HLEN", key()));
            case 15, 16 -> words.addAll(List.of("HGETALL", key()));
            case 17 -> words.addAll(List.of(random.nextBoolean() ? "HKEYS" : "HVALS", key()));
            case 18, 19 -> words.addAll(List.of("HINCRBY", key(), field(), random.nextInt(9) == 0 ? "x" : value()));
            case 20 -> words.addAll(List.of("HINCRBYFLOAT", key(), field(), value()));
            case 21 -> words.addAll(List.of("DEL", key()));
            case 22 -> words.addAll(List.of("TYPE", key()));
            case 23 -> words.addAll(List.of("EXISTS", key(), key()));
            case 24 -> words.addAll(random.nextBoolean() ? List.of("SADD", key(), field()) : List.of("SMEMBERS", key()));
            case 25 -> words.addAll(random.nextBoolean() ? List.of("SET", key(), value()) : List.of("GET", key()));
            case 26 -> words.addAll(random.nextBoolean() ? List.of("KEYS", "*") : List.of("DBSIZE"));
            case 27 -> words.addAll(List.of("HRANDFIELD", key(), "0"));
            case 28 -> words.addAll(List.of("COPY", key(), key(), "REPLACE"));
            case 29 -> words.addAll(List.of("COPY", key(), key()));
            case 30 -> words.addAll(List.of(random.nextBoolean() ? "RENAME" : "RENAMENX", key(), key()));
            default -> words.addAll(List.of("MOVE", key(), "3"));
        }
        return words;
    }

    private void set(List<String> words, String command) {
        words.addAll(List.of(command, key()));
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            words.add(field());
            words.add(value());
        }
        if (random.nextInt(50) == 0) {
            words.add("odd");
        }
    }

    private void fields(List<String> words, String command) {
        words.addAll(List.of(command, key()));
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            words.add(field());
        }
    }

    private void fieldsEnd() {
        assertThat(ask("HEXPIRE h 10 FIELDS 1 a")).isEqualTo("[:-2]");
        assertThat(ask("HSET h a 1 b 2 c 3")).isEqualTo(":3");
        assertThat(ask("HTTL h FIELDS 2 a x")).isEqualTo("[:-1 :-2]");
        assertThat(ask("HPEXPIRE h 1500 FIELDS 2 a x")).isEqualTo("[:1 :-2]");
        assertThat(ask("HPTTL h FIELDS 1 a")).isEqualTo("[:1500]");
        assertThat(ask("HTTL h FIELDS 1 a")).isEqualTo("[:2]");
        assertThat(ask("HPEXPIRETIME h FIELDS 1 a")).isEqualTo("[:" + (nowMillis + 1500) + "]");
        assertThat(ask("HEXPIRE h 100 GT FIELDS 2 a b")).isEqualTo("[:1 :0]");
        assertThat(ask("HEXPIRE h 50 LT FIELDS 2 a b")).isEqualTo("[:1 :1]");
        assertThat(ask("HEXPIRE h 60 NX FIELDS 2 a c")).isEqualTo("[:0 :1]");
        assertThat(ask("HPERSIST h FIELDS 3 b b x")).isEqualTo("[:1 :1 :-2]");
        assertThat(ask("HINCRBY h a 4")).isEqualTo(":5");
        assertThat(ask("HTTL h FIELDS 1 a")).as("counting on does not change the end").isEqualTo("[:50]");
        nowMillis += 50_000;
        assertThat(ask("HGETALL h").contains("\"a\"")).isFalse();
        assertThat(ask("HLEN h")).isEqualTo(":2");
        assertThat(ask("HGET h a")).isEqualTo("nil");
        assertThat(ask("HSET h a 7")).as("a field that had ended is new").isEqualTo(":1");
        assertThat(ask("HTTL h FIELDS 1 a")).isEqualTo("[:-1]");
        assertThat(ask("HEXPIRE h 0 FIELDS 1 a")).isEqualTo("[:2]");
        assertThat(ask("HEXISTS h a")).isEqualTo(":0");
        assertThat(ask("HGETEX h EX 5 FIELDS 2 b x")).isEqualTo("[\"2\" nil]");
        assertThat(ask("HTTL h FIELDS 1 b")).isEqualTo("[:5]");
        assertThat(ask("HGETEX h PERSIST FIELDS 1 b")).isEqualTo("[\"2\"]");
        assertThat(ask("HTTL h FIELDS 1 b")).isEqualTo("[:-1]");
        assertThat(ask("HSETEX h FNX EX 9 FIELDS 2 b 1 y 1")).isEqualTo(":0");
        assertThat(ask("HSETEX h FXX EX 9 FIELDS 1 b 8")).isEqualTo(":1");
        assertThat(ask("HSETEX h KEEPTTL FIELDS 1 b 9")).isEqualTo(":1");
        assertThat(ask("HTTL h FIELDS 1 b")).isEqualTo("[:9]");
        assertThat(ask("HGETDEL h FIELDS 3 b b x")).isEqualTo("[\"9\" \"9\" nil]");
        assertThat(ask("HLEN h")).isEqualTo(":1");
        // The key goes with its last field.
        nowMillis += 100_000;
        assertThat(ask("EXISTS h")).isEqualTo(":0");
        assertThat(ask("HLEN h")).isEqualTo(":0");
        assertThat(ask("TYPE h")).isEqualTo("none");
        assertThat(ask("SET h string")).isEqualTo("OK");
    }

    @Test
    void fieldsOfSmallHashesEnd() throws IOException {
        open(128);
        fieldsEnd();
    }

    @Test
    void fieldsWithRecordsOfTheirOwnEnd() throws IOException {
        open(0);
        fieldsEnd();
    }

    /** Put together by hand as Redis 7.4 and 8, older ones and Valkey 9 write them. */
    @Test
    void collectionsOfOtherVersionsAreRead() throws IOException {
        open(128);
        assertThat(restore(SerializationCommandsTest.payload("1800d8c32cbb03000002" + "0001610131" + "0101620132", 12))).isEqualTo("OK");
        assertThat(ask("HGETALL k")).isEqualTo("[\"a\" \"1\" \"b\" \"2\"]");
        assertThat(ask("HPEXPIRETIME k FIELDS 2 a b")).isEqualTo("[:-1 :4102444800000]");
        assertThat(restore(SerializationCommandsTest.payload("1900d8c32cbb0300001d1d00000006008162020201f400d8c32cbb0300000981610201010001ff", 12))).isEqualTo("OK");
        assertThat(ask("HGETALL k")).isEqualTo("[\"b\" \"2\" \"a\" \"1\"]");
        assertThat(ask("HPEXPIRETIME k FIELDS 2 a b")).isEqualTo("[:-1 :4102444800000]");
        assertThat(restore(SerializationCommandsTest.payload("1602" + "01610131ffffffffffffffff" + "0162013200d8c32cbb030000", 80))).isEqualTo("OK");
        assertThat(ask("HPEXPIRETIME k FIELDS 2 a b")).isEqualTo("[:-1 :4102444800000]");
        assertThat(restore(SerializationCommandsTest.payload("0d171700000012000000040000016103f602016203c02c01ff", 6))).isEqualTo("OK");
        assertThat(ask("HGETALL k")).isEqualTo("[\"a\" \"5\" \"b\" \"300\"]");
        assertThat(restore(SerializationCommandsTest.payload("140f0f00000003008162020201816102ff", 11))).isEqualTo("OK");
        assertThat(ask("SMISMEMBER k a b 2 c")).isEqualTo("[:1 :1 :1 :0]");
        assertThat(restore(SerializationCommandsTest.payload("1602" + "01610131ffffffffffffffff", 12))).as("that of a preview of Redis").startsWith("-ERR RESTORE of values of this type");
    }

    private String restore(String payload) {
        return ask(List.of("RESTORE", "k", "0", payload, "REPLACE"));
    }

    @Test
    void whatIsWrongWithTheFieldsIsSaid() throws IOException {
        open(128);
        assertThat(ask("HSET h a 1 b")).isEqualTo("-ERR wrong number of arguments for 'hset' command");
        assertThat(ask("HEXPIRE h 10 2 FIELDS a b")).startsWith("-ERR Mandatory argument FIELDS");
        assertThat(ask("HEXPIRE h 10 FIELDS 0 a")).startsWith("-ERR Parameter `numFields`");
        assertThat(ask("HEXPIRE h 10 FIELDS 3 a b")).startsWith("-ERR The `numfields` parameter");
        assertThat(ask("HEXPIRE h -1 FIELDS 1 a")).startsWith("-ERR invalid expire time");
        assertThat(ask("HSETEX h FIELDS 2 a 1 b")).startsWith("-ERR The `numfields` parameter");
        assertThat(ask("HGETEX h EX 1 PX 1 FIELDS 1 b")).isEqualTo("-ERR syntax error");
        assertThat(ask("HSET h " + "x".repeat(65_536) + " 1")).startsWith("-ERR element is too long");
    }
}
