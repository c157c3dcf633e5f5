package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishing, keyspace notifications and tracking, on a node alone and on three nodes of two event loops each. */
class MessagesTest {
    private static final String[] SETTINGS = {"io-threads", "2", "partitions", "16", "warm-up-max", "0"};
    private static final String EVENTFUL =
            """
            SET {e}a 1, SET {e}a 2 EX 100, SET {e}a 3 KEEPTTL, SET {e}a 4 NX, SETNX {e}b 1, SETEX {e}c 100 v,
            GETSET {e}b 2, GETEX {e}b EX 50, GETEX {e}b PERSIST, GETDEL {e}b, MSET {e}d 1 {e}c 2, APPEND {e}f x,
            SETRANGE {e}f 2 y, INCR {e}a, INCR {e}f, DECRBY {e}a 2, INCRBYFLOAT {e}a 0.5, EXPIRE {e}a 70, PERSIST {e}a,
            EXPIRE {e}d -1, RENAME {e}a {e}g, COPY {e}g {e}i, MOVE {e}i 1, SADD {e}t a, DEL {e}g {e}none, GET {e}none,
            SETBIT {e}j 7 1, SETBIT {e}j 7 1, BITFIELD {e}j SET u8 0 9 SET u8 9000000 1, BITOP NOT {e}k {e}f,
            SADD {e}s a b, SADD {e}s a, SMOVE {e}s {e}t a, SUNIONSTORE {e}u {e}s {e}t, SINTERSTORE {e}u {e}s {e}t,
            SREM {e}s b, SPOP {e}t, HSET {e}h f 1, HSETNX {e}h f 2, HINCRBY {e}h f 1, HINCRBYFLOAT {e}h f 1,
            HDEL {e}h f, MULTI, SET {e}m x, INCR {e}m, PUBLISH between 1, DEL {e}m, EXEC""";

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster alone;

    @AutoClose
    private static LocalCluster cluster;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        alone = LocalCluster.start(directory.resolve("alone"), 1, "warm-up-max", "0");
        cluster = LocalCluster.start(directory.resolve("cluster"), 3, SETTINGS);
    }

    /** Once the subscribers of earlier tests are gone. */
    private RespSocket quiet(int port) throws IOException {
        RespSocket client = clients.open(port, "UNSUBSCRIBE");
        Clients.await(client, "PUBSUB NUMPAT", ":0");
        return client;
    }

    @Test
    void aConfirmedSubscriptionHearsEveryNodeAndIsCountedThere() throws IOException {
        RespSocket listener = clients.open(cluster.port(0), "HELLO 3", "SSUBSCRIBE shard");
        List<RespSocket> publishers = List.of(quiet(cluster.port(0)), quiet(cluster.port(1)), quiet(cluster.port(2)));
        for (int i = 0; i < 30; i++) {
            RespSocket publisher = publishers.get(i % 3);
            assertThat(listener.ask("SUBSCRIBE c" + i)).isEqualTo(">[\"subscribe\" \"c%d\" :1]", i);
            assertThat(publisher.ask("PUBLISH c" + i + " m")).isEqualTo(":1");
            assertThat(listener.read()).isEqualTo(">[\"message\" \"c%d\" \"m\"]", i);
            assertThat(publisher.ask("PUBSUB CHANNELS c*")).isEqualTo("[\"c%d\"]", i);
            assertThat(listener.ask("UNSUBSCRIBE")).endsWith(":0]");
            assertThat(publisher.ask("PUBLISH c" + i + " m")).isEqualTo(":0");
            assertThat(publisher.ask("PUBLISH shard m") + publisher.ask("SPUBLISH shard s")).isEqualTo(":0:1");
            assertThat(listener.read()).isEqualTo(">[\"smessage\" \"shard\" \"s\"]");
        }
    }

    @Test
    void aMessageCrossesOnceToANodeThatListensAndNotToOthers() throws IOException {
        RespSocket second = quiet(cluster.port(1));
        RespSocket third = quiet(cluster.port(2));
        RespSocket publisher = quiet(cluster.port(0));
        RespSocket twice = clients.open(cluster.port(1), "SUBSCRIBE once", "PSUBSCRIBE on*");
        RespSocket other = clients.open(cluster.port(2), "SUBSCRIBE last");
        String counted = "pubsub_messages_from_nodes";
        long before = Clients.statistic(second, counted) + Clients.statistic(third, counted);
        assertThat(publisher.ask("PUBLISH once m") + publisher.ask("PUBLISH last m")).isEqualTo(":2:1");
        assertThat(twice.read() + twice.read() + other.read()).contains("\"message\" \"once", "pmessage", "last");
        assertThat(Clients.statistic(second, counted) + Clients.statistic(third, counted)).isEqualTo(before + 2);
    }

    @Test
    void everyListenerHasEveryMessageOnceWhileANodeLeavesAndAnotherJoins() throws Exception {
        try (LocalCluster changing = LocalCluster.start(directory.resolve("changing"), 3, SETTINGS)) {
            List<RespSocket> listeners = new ArrayList<>();
            List<RespSocket> publishers = new ArrayList<>();
            for (int node = 0; node < 2; node++) {
                listeners.add(clients.open(changing.port(node), "SUBSCRIBE all"));
                publishers.add(clients.open(changing.port(node)));
            }
            publishers.add(clients.open(changing.port(2)));
            RespSocket leaving = clients.open(changing.port(2), "SUBSCRIBE other");
            clients.open(changing.port(2)).send("RT.LEAVE");
            publishUntil(publishers, listeners, () -> !changing.node(2).isMember());
            assertThatIOException().isThrownBy(leaving::read).withMessageContaining("cut short");
            changing.add(SETTINGS);
            publishers.set(2, clients.open(changing.port(3)));
            publishUntil(publishers, listeners, () -> changing.node(3).isMember());
            listeners.add(clients.open(changing.port(3), "SUBSCRIBE all"));
            publishUntil(publishers, listeners, () -> true);
        }
    }

    private static void publishUntil(List<RespSocket> publishers, List<RespSocket> listeners, BooleanSupplier isDone)
            throws IOException {
        long endNanos = System.nanoTime() + Patience.LIMIT.toNanos();
        for (int i = 0; i < 30 || !isDone.getAsBoolean(); i++) {
            assertThat(System.nanoTime() - endNanos).isNegative();
            String reply = publishers.get(i % 3).ask("PUBLISH all " + i);
            boolean isNoMember = i % 3 == 2 && reply.startsWith("-CLUSTERDOWN");
            for (RespSocket listener : isNoMember ? List.<RespSocket>of() : listeners) {
                assertThat(listener.read()).isEqualTo("[\"message\" \"all\" \"%d\"]", i);
            }
        }
    }

    private static List<String> readUntil(RespSocket listener, String last) throws IOException {
        List<String> heard = new ArrayList<>();
        for (String next = listener.read(); !next.contains(last); next = listener.read()) {
            heard.add(next);
        }
        return heard;
    }

    @Test
    void confirmationsKeepTheirPlaceInAPipeline() throws IOException {
        RespSocket client = clients.open(cluster.port(1));
        client.send("SET p 1\r\nSUBSCRIBE a b\r\nPING\r\nGET p\r\nUNSUBSCRIBE\r\nGET p\r\nECHO last");
        assertThat(readUntil(client, "last").stream().map(reply -> reply.split(" ", -1)[0].replace("[\"", "")))
                .containsExactly("OK", "subscribe\"", "subscribe\"", "pong\"", "-ERR", "unsubscribe\"",
                        "unsubscribe\"", "\"1\"");
    }

    @Test
    void aReaderThatIsTooSlowIsDroppedAndALongNameRefused() throws IOException {
        RespSocket publisher = quiet(alone.port(0));
        publisher.ask(List.of("CONFIG", "SET", "client-output-buffer-limit", "pubsub 1mb 0 0"));
        clients.open(alone.port(0), "SUBSCRIBE slow");
        Clients.await(publisher, "PUBLISH slow " + "x".repeat(100_000), ":0");
        assertThat(Clients.statistic(publisher, "client_output_buffer_limit_disconnections")).isPositive();
        assertThat(publisher.ask("SUBSCRIBE " + "x".repeat(200_000))).startsWith("-ERR name is too long");
    }

    @Test
    void eventsAreThoseOfRedisOnceEach() throws Exception {
        try (RealRedis redis = RealRedis.start(directory)) {
            List<String> expected = readUntil(afterEvents(redis.port(), redis.port()), "{e}m\" \"del");
            assertThat(readUntil(afterEvents(alone.port(0), alone.port(0)), "{e}m\" \"del")).isEqualTo(expected);
            assertThat(readUntil(afterEvents(cluster.port(0), cluster.port(1)), "{e}m\" \"del")).isEqualTo(expected);
        }
    }

    private RespSocket afterEvents(int listenerPort, int writerPort) throws IOException {
        RespSocket listener = clients.open(listenerPort, "CONFIG SET notify-keyspace-events KEAnm", "PSUBSCRIBE *");
        RespSocket writer = clients.open(writerPort);
        for (String command : EVENTFUL.split(",\\s", -1)) {
            writer.ask(command);
        }
        return listener;
    }

    @Test
    void aKeyExpiresOnceThoughThreeReplicasHoldIt() throws IOException {
        RespSocket listener = clients.open(
                cluster.port(0), "CONFIG SET notify-keyspace-events Ex", "SUBSCRIBE __keyevent@0__:expired");
        RespSocket writer = clients.open(cluster.port(2));
        for (int i = 0; i < 6; i++) {
            for (String command : List.of("MULTI", i % 2 == 0 ? "SET x# v" : "HSET x# f v", "PEXPIRE x# 20", "EXEC")) {
                writer.ask(command.replace("#", "" + i));
            }
            assertThat(listener.read()).endsWith("\"x" + i + "\"]");
        }
    }

    @Test
    void aCacheThatFollowsInvalidationsEndsWithTheLastValue() throws IOException {
        RespSocket cache = clients.open(cluster.port(0), "HELLO 3", "CLIENT TRACKING ON");
        List<RespSocket> writers = List.of(clients.open(cluster.port(1)), clients.open(cluster.port(2)));
        for (int i = 0; i < 200; i++) {
            RespSocket writer = writers.get(i % 2);
            writer.send("SET cached" + i + " new");
            followUntil(cache, "GET cached" + i, "\"new\"");
            assertThat(writer.read()).isEqualTo("OK");
        }
        RespSocket writer = clients.open(cluster.port(1), "HSET fields f v g w");
        writer.ask("HPEXPIRE fields 60 FIELDS 1 f");
        followUntil(cache, "HGET fields f", "nil");
        writer.ask("PEXPIRE fields 60");
        followUntil(cache, "HGET fields g", "nil");
        followUntil(cache, "GET cached0", "\"new\"");
        writer.ask("FLUSHDB");
        readUntil(cache, ">[\"invalidate\" nil]");
    }

    /** Reads again only when an invalidation of the key follows the reply, as a client with a cache does. */
    private static void followUntil(RespSocket cache, String read, String wanted) throws IOException {
        while (true) {
            String next = cache.ask(read);
            while (next.startsWith(">")) {
                next = cache.read();
            }
            if (next.equals(wanted)) {
                return;
            }
            do {
                next = cache.read();
            } while (!next.contains('"' + read.split(" ", -1)[1] + '"') && !next.contains("nil"));
        }
    }

    @Test
    void aNodeThatHoldsNoCopyInvalidatesTooAndEverythingWhenItLosesAnother() throws IOException {
        String[] settings = {"replication-factor", "1", "warm-up-max", "0"};
        try (LocalCluster spread = LocalCluster.start(directory.resolve("spread"), 2, settings)) {
            RespSocket writer = clients.open(spread.port(1), "UNSUBSCRIBE");
            RespSocket cache = clients.open(spread.port(0), "UNSUBSCRIBE", "HELLO 3", "CLIENT TRACKING ON NOLOOP");
            for (int i = 0; i < 20; i++) {
                assertThat(cache.ask("GET k" + i) + cache.ask("SET k" + i + " own")).isEqualTo("nilOK");
                assertThat(cache.ask("GET k" + i) + writer.ask("SET k" + i + " other")).isEqualTo("\"own\"OK");
                assertThat(cache.read()).isEqualTo(">[\"invalidate\" [\"k%d\"]]", i);
            }
            spread.stop(1);
            assertThat(cache.read()).isEqualTo(">[\"invalidate\" nil]");
        }
    }

    @Test
    void garbageFromAnotherNodeIsRefusedAsMalformed() throws Exception {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("MessagesTest: -Dringtail.seed=" + seed);
        try (LocalCluster victim = LocalCluster.start(directory.resolve("victim"), 1, "warm-up-max", "0")) {
            DataLoop links = victim.node(0).dataLoops().getFirst();
            CompletableFuture.runAsync(() -> sendGarbage(links, new Random(seed)), links.loop()).get();
            victim.await("the locks of a closed link to be free", () -> victim.node(0).lockedSlots() == 0);
            assertThat(clients.open(victim.port(0)).ask("PUBLISH c m")).isEqualTo(":0");
        }
    }

    private static void sendGarbage(DataLoop links, Random random) {
        ReplyPath closed = new ReplyPath() {
            @Override
            public long memberId() {
                return 7;
            }

            @Override
            public boolean isOpen() {
                return false;
            }

            @Override
            public void send(byte[] message, int offset, int size) {}
        };
        for (int i = 0; i < 20_000; i++) {
            byte[] message = new byte[i % 9 == 0 ? 36 : 9 + random.nextInt(60)];
            for (int at = 0; at < message.length; at++) {
                message[at] = (byte) random.nextInt(random.nextInt(9) == 0 ? 256 : 5);
            }
            message[0] = (byte) (i % 10 < 4
                    ? MessageType.LISTEN.code() + 2 * (i % 10) : MessageType.PROPOSE.code() + 2 * (i % 10 - 4));
            if (message.length == 36) {
                // As a LOCK it has one wish, and a clock that is not ahead.
                message[18] = 0;
            }
            Throwable thrown = catchThrowable(() -> links.request(closed, message, 0, message.length));
            assertThat(thrown == null || thrown instanceof MalformedMessageException).as("%s", thrown).isTrue();
        }
        assertThat(links.node().lockedSlots()).isPositive();
    }

    @Test
    void optionsChooseWhatIsInvalidatedAndWhoIsTold() throws IOException {
        RespSocket told = clients.open(alone.port(0));
        String redirect = "CLIENT TRACKING ON REDIRECT " + told.ask("CLIENT ID").substring(1);
        told.ask("SUBSCRIBE __redis__:invalidate");
        RespSocket client = clients.open(
                alone.port(0), redirect + " OPTIN", "GET o1", "CLIENT CACHING YES", "MULTI", "GET o2", "EXEC");
        clients.open(alone.port(0), redirect + " BCAST NOLOOP PREFIX b:", "SET b:own 1");
        client.ask("MSET o1 1 o2 2 b:1 1 b:2 2");
        assertThat(told.read()).endsWith("[\"o2\"]]");
        assertThat(told.read()).endsWith("[\"b:1\" \"b:2\"]]");
        clients.open(alone.port(0), "CONFIG SET tracking-table-max-keys 1", redirect, "MGET first second");
        assertThat(told.read()).endsWith("[\"first\"]]");
        assertThat(client.ask("CLIENT TRACKING ON BCAST")).startsWith("-ERR You can't switch BCAST");
    }
}
