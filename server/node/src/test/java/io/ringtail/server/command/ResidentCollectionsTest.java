package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of collections whose last changes are only in memory and in the log. */
class ResidentCollectionsTest {
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster single;

    @AutoClose
    private static LocalCluster three;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        single = LocalCluster.start(directory.resolve("single"), 1, "io-threads", "2");
        three = LocalCluster.start(directory.resolve("three"), 3, "partitions", "16", "warm-up-max", "0");
        three.awaitLeaders();
    }

    private static String words(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).collect(Collectors.joining(" "));
    }

    /** Makes a list of 301 elements, of which the last is in no record. */
    private RespSocket withDirtyList(String key) throws IOException {
        RespSocket client = clients.open(single.port(0));
        client.ask("RPUSH " + key + " " + words("element", 300));
        long loggedBefore = single.store(0).statistics().logBytesWritten();
        assertThat(client.ask("RPUSH " + key + " last")).isEqualTo(":301");
        assertThat(single.store(0).statistics().logBytesWritten() - loggedBefore)
                .isLessThan(100);
        return client;
    }

    @Test
    void watchSeesAChangeInPlaceAndNoWriteBack() throws IOException {
        RespSocket client = withDirtyList("watched");
        RespSocket other = clients.open(single.port(0));
        client.ask("WATCH watched");
        other.ask("LPOP watched");
        assertThat(exec(client, "LLEN watched")).doesNotContain("300");

        client.ask("WATCH watched");
        single.store(0).flush();
        assertThat(exec(client, "LLEN watched")).contains(":300");
    }

    private static String exec(RespSocket client, String... commands) throws IOException {
        client.ask("MULTI");
        for (String command : commands) {
            client.ask(command);
        }
        return client.ask("EXEC");
    }

    @Test
    void anExpiryBetweenChangesOutlastsTheirWriteBack() throws IOException {
        RespSocket client = withDirtyList("expiring");
        assertThat(exec(client, "LPOP expiring", "EXPIREAT expiring 4000000000", "LPOP expiring", "LLEN expiring"))
                .contains(":299");
        single.store(0).flush();
        assertThat(client.ask("EXPIRETIME expiring")).isEqualTo(":4000000000");
        assertThat(client.ask("COPY expiring copied")).isEqualTo(":1");
        assertThat(client.ask("LINDEX copied 0")).isEqualTo("\"element2\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL #", "SET # text; DEL #", "LTRIM # 1 0", "FLUSHDB", "RENAME # elsewhere"})
    void whatEndsAKeyEndsItsChanges(String commands) throws IOException {
        String key = "ended" + commands.hashCode();
        RespSocket client = withDirtyList(key);
        List<String> transaction = new ArrayList<>(List.of("RPUSH # more"));
        transaction.addAll(List.of(commands.split("; ", -1)));
        transaction.add("RPUSH # anew");
        exec(client, transaction.stream().map(each -> each.replace("#", key)).toArray(String[]::new));
        single.store(0).flush();
        assertThat(quoted(client.ask("LRANGE " + key + " 0 -1"))).containsExactly("anew");
    }

    @Test
    void aLongScriptSeesTheChangesAndItsDeletionLasts() throws IOException {
        RespSocket client = withDirtyList("scripted");
        String script =
                "for i=1,3000000 do end " + "local n=redis.call('llen',KEYS[1]) redis.call('del',KEYS[1]) return n";
        assertThat(client.ask(List.of("EVAL", script, "1", "scripted"))).isEqualTo(":301");
        single.store(0).flush();
        assertThat(client.ask("EXISTS scripted")).isEqualTo(":0");
    }

    @Test
    void aCommandThatIsTooLongForTheLoopBeginsAgainOnRecords() throws IOException {
        RespSocket client = withDirtyList("long");
        for (int i = 0; i < 8; i++) {
            client.ask("RPUSH long " + words("x".repeat(900), 500));
        }
        assertThat(quoted(client.ask("LRANGE long 300 -1"))).hasSize(4001).startsWith("last");
        client.ask("LPUSH long first");
        assertThat(client.ask("LTRIM long 0 1")).isEqualTo("OK");
        assertThat(quoted(client.ask("LRANGE long 0 -1"))).containsExactly("first", "element0");
    }

    /** Members with the scores from 0 on. Their tree has more leaves than one step of a sweep takes. */
    private RespSocket withDirtySortedSet(String key) throws IOException {
        RespSocket client = clients.open(single.port(0));
        for (int from = 0; from < 12_000; from += 1000) {
            client.ask("ZADD " + key + " "
                    + IntStream.range(from, from + 1000)
                            .mapToObj(i -> i + " " + member(i))
                            .collect(Collectors.joining(" ")));
        }
        return client;
    }

    private static String member(int score) {
        return "m".repeat(150) + score;
    }

    @Test
    void longRangesAreRemovedInPlace() throws IOException {
        RespSocket client = withDirtySortedSet("swept");
        for (int i = 0; i < 12; i++) {
            client.ask("RPUSH cut " + words(i + "-", 1000));
        }
        single.store(0).flush();
        long loggedBefore = single.store(0).statistics().logBytesWritten();

        assertThat(client.ask("ZREMRANGEBYSCORE swept 1000 (7000")).isEqualTo(":6000");
        assertThat(quoted(client.ask("ZMSCORE swept " + member(999) + " " + member(1000) + " " + member(7000))))
                .containsExactly("999", "7000");
        assertThat(client.ask("LTRIM cut 5000 -5001")).isEqualTo("OK");
        assertThat(quoted(client.ask("LRANGE cut 0 -1"))).hasSize(2000).startsWith("5-0");

        assertThat(single.store(0).statistics().logBytesWritten() - loggedBefore)
                .isLessThan(1000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandOnRecordsSeesALongRemoval(boolean isInTransaction) throws IOException {
        String key = "halved" + isInTransaction;
        RespSocket client = withDirtySortedSet(key);
        String removal = "ZREMRANGEBYRANK " + key + " 0 5999";
        String union = "ZUNIONSTORE " + key + "-copy 1 " + key;
        String replies = isInTransaction
                ? exec(client, removal, "ZRANK " + key + " " + member(6007), union)
                : client.ask(removal) + client.ask(union) + client.ask("ZRANK " + key + " " + member(6007));
        assertThat(replies).containsPattern("(?s):6000.*:6000").contains(":7");
        // It waits for the spill, whose merge would add to the log that other tests measure.
        assertThat(client.ask("ZCARD " + key + "-copy")).isEqualTo(":6000");
    }

    private static List<String> quoted(String reply) {
        return QUOTED.matcher(reply).results().map(found -> found.group(1)).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void packedFieldsFollowAllWrites(int nodes) throws IOException {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("ResidentCollectionsTest: -Dringtail.seed=" + seed);
        Random random = new Random(seed);
        LocalCluster cluster = nodes == 1 ? single : three;
        RespSocket reader = clients.open(cluster.port(0));
        RespSocket writer = clients.open(cluster.port(nodes - 1));
        Map<String, String> model = new TreeMap<>();
        for (int life = 0; life < 2; life++) {
            model.clear();
            writer.ask("DEL wide");
            IntStream.range(0, 200 + life).forEach(i -> model.put("f" + i, "" + i));
            writer.ask("HSET wide " + model.toString().replaceAll("[{},]", "").replace('=', ' '));
            cluster.await("the fields are packed", () -> staysOnLoop(reader, "HGETALL wide"));
            for (int step = 0; step < 60; step++) {
                for (int writes = random.nextInt(4); writes > 0; writes--) {
                    write(writer, model, random);
                }
                List<String> found = quoted(reader.ask("HGETALL wide"));
                assertThat(IntStream.range(0, found.size() / 2)
                                .boxed()
                                .collect(Collectors.toMap(i -> found.get(2 * i), i -> found.get(2 * i + 1))))
                        .isEqualTo(model);
            }
        }
    }

    private static void write(RespSocket writer, Map<String, String> model, Random random) throws IOException {
        String field = "f" + random.nextInt(260);
        int number = random.nextInt(1000);
        switch (random.nextInt(3)) {
            case 0 -> {
                writer.ask("HSET wide " + field + " " + number);
                model.put(field, "" + number);
            }
            case 1 -> {
                writer.ask("HINCRBY wide " + field + " " + number);
                model.put(field, "" + (Long.parseLong(model.getOrDefault(field, "0")) + number));
            }
            default -> {
                writer.ask("HDEL wide " + field);
                model.remove(field);
            }
        }
    }

    private static boolean staysOnLoop(RespSocket reader, String scan) {
        try {
            long before = Clients.statistic(reader, "cold_reads");
            reader.ask(scan);
            return Clients.statistic(reader, "cold_reads") == before;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aReplicaThatHasMissedAFieldDoesNotAnswerWithItsOwn() throws IOException {
        String key = "missed";
        RespSocket stale = clients.open(three.port(0));
        RespSocket writer = clients.open(three.port(1));
        writer.ask("SADD " + key + " " + words("m", 200));
        three.await("all replicas answer from their own", () -> staysOnLoop(stale, "SMEMBERS " + key));
        addWithoutHeader(three.store(1), key, "unseen");
        addWithoutHeader(three.store(2), key, "unseen");
        assertThat(quoted(stale.ask("SMEMBERS " + key))).hasSize(201).contains("unseen");
    }

    @Test
    void norDoesItRememberTheirCount() throws IOException {
        RespSocket stale = clients.open(three.port(0));
        stale.ask("HSET counted " + words("f", 400));
        stale.ask("HPEXPIRE counted 1 FIELDS 1 f0");
        stale.ask("WAIT 2 0");
        three.await("the fields are packed", () -> staysOnLoop(stale, "HKEYS counted"));
        String exists;
        do {
            exists = stale.ask("HEXISTS counted f0");
        } while (exists.equals(":1"));

        addWithoutHeader(three.store(1), "counted", "unseen");
        addWithoutHeader(three.store(2), "counted", "unseen");

        assertThat(stale.ask("HLEN counted")).isEqualTo(":200");
    }

    @Test
    void norDoesItsWorker() throws IOException {
        String key = "missed-by-worker";
        RespSocket stale = clients.open(three.port(0));
        stale.ask("SADD " + key + " " + words("m", 200));
        stale.ask("WAIT 2 0");
        three.await("the slots are in sync", () -> isInSync(stale));
        addWithoutHeader(three.store(1), key, "unseen");
        addWithoutHeader(three.store(2), key, "unseen");
        assertThat(quoted(stale.ask("SMEMBERS " + key))).hasSize(201).contains("unseen");
    }

    private static boolean isInSync(RespSocket node) {
        try {
            return node.ask("INFO cluster").contains("cluster_slots_out_of_sync:0");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Leaves the header as it is on all replicas, as when one of them has missed a write and has got the next. */
    private static void addWithoutHeader(Store store, String key, String member) throws IOException {
        Key set = new Key().set(0, key.getBytes(StandardCharsets.US_ASCII));
        byte[] name = member.getBytes(StandardCharsets.US_ASCII);
        Record header = new Record();
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            assertThat(session.get(set, header, true)).isEqualTo(Lookup.FOUND);
            session.merge(
                    MemberKeys.set(new Key(), set, header.causal().type(), name, 0, name.length),
                    new Record().addSibling(header.maxHlc(), header.maxActor(), null, name, 0, 0, 0));
        } finally {
            store.writeLock().unlock();
        }
    }
}
