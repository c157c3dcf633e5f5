package io.ringtail.server.command;

import static io.ringtail.server.command.Tools.ringtail;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ringtail.protocol.client.RequestEncoder;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.dump.RdbInput;
import io.ringtail.server.migration.Importer;
import io.ringtail.server.migration.LiveImport;
import io.ringtail.server.migration.Progress;
import io.ringtail.server.process.Patience;
import io.ringtail.server.remote.RemoteServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data go from a real Redis to Ringtail and back. */
class MigrationTest {
    @TempDir
    static Path directory;

    private static final Clients CLIENTS = new Clients();
    private static RealRedis process;
    private static LocalCluster cluster;
    private static RespSocket redis;
    private static RespSocket ours;

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(directory, Integer.getInteger("ringtail.nodes", 1));
        process = RealRedis.start(directory);
        redis = CLIENTS.open(process.port(), "CONFIG SET repl-diskless-sync-delay 0");
        ours = CLIENTS.open(cluster.port(0));
    }

    @AfterAll
    static void stop() throws IOException {
        CLIENTS.close();
        cluster.close();
        if (process != null) {
            process.close();
        }
    }

    @BeforeEach
    void empty() throws IOException {
        redis.ask("FLUSHALL");
        ours.ask("FLUSHALL");
    }

    private static void assertEqual() throws IOException {
        assertThat(Tools.content(ours.port())).isNotEmpty().containsExactlyEntriesOf(Tools.content(redis.port()));
    }

    private static int importFile(String name) {
        return ringtail("import", directory.resolve(name), "--port", ours.port());
    }

    private static void writeLog(String cutEnd, String... commands) throws IOException {
        ByteBuf log = Unpooled.buffer();
        Stream.of(commands).forEach(command -> RequestEncoder.encode(log, command.split(" ")));
        Files.writeString(directory.resolve("log.aof"), "#TS:1\r\n" + log.toString(UTF_8) + cutEnd);
    }

    @Test
    void smallAndLargeValuesComeAndGoBack() throws IOException {
        Tools.writeAtRandom(redis, 1, 2000);
        assertThat(redis.ask(List.of("EVAL", """
                for i = 1, 900 do
                  local v = ''
                  for j = 1, 5 do v = v .. redis.sha1hex(i * 5 + j) end
                  redis.call('RPUSH', 'L', v) redis.call('SADD', 'S', v) redis.call('HSET', 'H', i, v)
                  redis.call('ZADD', 'Z', i / 4, v) redis.call('XADD', 'X', i, 'f', v)
                end""", "0"))).isEqualTo("nil");
        redis.ask(List.of("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 7 end)"));
        CLIENTS.open(redis.port(), "XGROUP CREATE X g 0", "XREADGROUP GROUP g c COUNT 3 STREAMS X >", "XDEL X 2",
                "EXPIRE L 5000", "MOVE S 1", "SAVE");
        assertThat(importFile("dump.rdb")).isZero();
        assertEqual();
        CLIENTS.open(redis.port(), "FLUSHALL", "FUNCTION FLUSH");
        assertThat(ringtail("export", directory.resolve("dump.rdb"), "--port", ours.port())).isZero();
        assertThat(redis.ask("DEBUG RELOAD NOSAVE")).isEqualTo("OK");
        assertEqual();
        assertThat(redis.ask("XPENDING X g")).startsWith("[:3 ");
        assertThat(redis.ask("FCALL f 0")).isEqualTo(":7");
    }

    @Test
    void whatIsTooLargeForDumpIsExportedInPages() throws IOException {
        for (int i = 0; i < 300; i++) {
            String element = i + "x".repeat(5000);
            ours.askAll(List.of(List.of("RPUSH", "l", element), List.of("ZADD", "z", "" + i, element)));
        }
        ours.ask("CONFIG SET proto-max-bulk-len 1mb");
        assertThat(ours.ask("DUMP z")).contains("too large");
        assertThat(ringtail("export", directory.resolve("dump.rdb"), "--port", ours.port())).isZero();
        ours.ask("CONFIG SET proto-max-bulk-len 512mb");
        redis.ask("DEBUG RELOAD NOSAVE");
        assertEqual();
    }

    @Test
    void expiryOfFieldsIsExportedUnlessItIsDropped() throws IOException {
        CLIENTS.open(ours.port(), "HSET h a 1 b 2", "HEXPIRE h 1000 FIELDS 1 a");
        String ends = ours.ask("HPEXPIRETIME h FIELDS 2 a b");
        assertThat(ringtail("export", directory.resolve("ends.rdb"), "--port", ours.port())).isZero();
        ours.ask("FLUSHALL");
        assertThat(importFile("ends.rdb")).isZero();
        assertThat(ours.ask("HPEXPIRETIME h FIELDS 2 a b")).isEqualTo(ends);
        assertThat(ringtail("export", directory.resolve("dump.rdb"), "-p", ours.port(), "--drop-field-expiry"))
                .isZero();
        redis.ask("DEBUG RELOAD NOSAVE");
        assertThat(redis.ask("HMGET h a b")).isEqualTo("[\"1\" \"2\"]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void aRunningRedisIsFollowedOverABrokenLink(String diskless) throws Exception {
        CLIENTS.open(redis.port(), "CONFIG SET repl-diskless-sync " + diskless, "SET near 1 EX 3000");
        AtomicBoolean isStopped = new AtomicBoolean();
        FutureTask<Boolean> following = new FutureTask<>(() -> {
            Progress progress = new Progress(System.out);
            try (RemoteServer server = RemoteServer.connect(Tools.endpoint(ours.port()));
                    Importer importer = new Importer(server, false, progress)) {
                new LiveImport(Tools.endpoint(redis.port()), importer, isStopped::get).run(directory, true);
            }
            return progress.finish();
        });
        Thread.ofPlatform().daemon().start(following);
        Clients.await(ours, "PEXPIRETIME near", redis.ask("PEXPIRETIME near"));
        Tools.writeAtRandom(redis, 2, Integer.getInteger("ringtail.commands", 1000));
        assertThat(redis.ask("WAIT 1 0")).isEqualTo(":1");
        assertEqual();
        CLIENTS.open(redis.port(), "CLIENT KILL TYPE replica", "SELECT 1", "XADD x MAXLEN ~ 1 LIMIT 500 * a b");
        Tools.writeAtRandom(redis, 3, 500);
        isStopped.set(true);
        assertThat(following.get(Patience.MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        assertEqual();
    }

    @Test
    void theFilesOfAManifestAreReplayed() throws IOException {
        CLIENTS.open(redis.port(), "SET first 1", "CONFIG SET appendonly yes");
        Clients.await(redis, "INFO persistence", "aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0");
        Tools.writeAtRandom(redis, 4, 1000);
        redis.ask("CONFIG SET appendonly no");
        assertThat(importFile("appendonlydir")).isZero();
        assertEqual();
    }

    @Test
    void whatWasProlongedInThePastDoesNotExpireDuringTheReplay() throws IOException {
        writeLog("*2\r\n$4\r\nIN", "SET kept 1 PXAT 1000", "INCR kept", "PERSIST kept",
                "SET over 1 PXAT 1000", "INCR over", "RENAME over renamed",
                "HSET h a 1 b 2", "HPEXPIREAT h 1000 FIELDS 2 a b", "HPERSIST h FIELDS 1 a", "MULTI", "INCR kept");
        assertThat(importFile("log.aof")).isZero();
        assertThat(ours.ask("MGET kept over renamed")).isEqualTo("[\"2\" nil nil]");
        assertThat(ours.ask("HKEYS h")).isEqualTo("[\"a\"]");
    }

    @Test
    void commandsOfRedis8AreTranslated() throws IOException {
        writeLog("", "XADD x KEEPREF IDMP p i 1 a b", "XADD x 2 a b", "XDELEX x IDS 1 2", "MSETEX 1 m 1 EX 900",
                "SET m 2 IFEQ 1", "ZADD z 100000000 a");
        assertThat(importFile("log.aof")).isZero();
        assertThat(ours.ask("XLEN x") + ours.ask("GET m") + ours.ask("TTL m")).isEqualTo(":1\"2\":-1");
        assertThat(ours.ask("DEBUG DIGEST-VALUE z")).isEqualTo("[dddc2403b2725e5c991f1c5adc90b762a5730adf]");
    }

    @Test
    void aFileNeitherAdministersTheServerNorDeletesOtherKeys() throws IOException {
        writeLog("", "CONFIG SET slowlog-max-len 3", "TS.ADD t 1 1", "SET mine 1");
        assertThat(importFile("log.aof")).isEqualTo(3);
        assertThat(ours.ask("CONFIG GET slowlog-max-len")).doesNotContain("\"3\"");
        writeLog("", "FLUSHALL");
        assertThat(importFile("log.aof")).isOne();
        assertThat(ours.ask("EXISTS mine")).isEqualTo(":1");
    }

    @Test
    void everyDamagedByteIsFoundBeforeAnythingIsWritten() throws IOException {
        CLIENTS.open(redis.port(), "SET " + "k".repeat(50) + " 1", "RPUSH l a", "XADD x 1 a b", "SAVE");
        byte[] whole = Files.readAllBytes(directory.resolve("dump.rdb"));
        for (int i = 0; i < whole.length; i++) {
            byte[] damaged = whole.clone();
            damaged[i] ^= (byte) 0x81;
            RdbInput in = new RdbInput(new ByteArrayInputStream(damaged), "file");
            assertThatThrownBy(() -> RdbFile.read(in, new RdbFile.Visitor() {})).isInstanceOf(IOException.class);
        }
        Files.write(directory.resolve("cut.rdb"), Arrays.copyOf(whole, whole.length - 1));
        assertThat(importFile("cut.rdb")).isOne();
        assertThat(ours.ask("DBSIZE")).isEqualTo(":0");
    }

    @Test
    void migrateMovesKeysBothWays() throws IOException {
        CLIENTS.open(redis.port(), "SET a 1 EX 900", "XGROUP CREATE x g 0 MKSTREAM", "XGROUP CREATECONSUMER x g c");
        String digests = redis.ask("DEBUG DIGEST-VALUE a x");
        String toRedis = "MIGRATE 127.0.0.1 " + redis.port() + "  0 60000 ";
        String toOurs = "MIGRATE 127.0.0.1 " + ours.port() + "  0 60000 ";
        assertThat(redis.ask(toOurs + "KEYS a x")).isEqualTo("OK");
        assertThat(ours.ask(toOurs + "REPLACE KEYS a")).contains("this cluster");
        assertThat(ours.ask(toRedis + "AUTH wrong KEYS a")).startsWith("-ERR Target");
        assertThat(ours.ask(toRedis + "COPY KEYS a")).isEqualTo("OK");
        assertThat(ours.ask(toRedis + "KEYS a none x")).contains("BUSYKEY");
        assertThat(ours.ask("KEYS *")).isEqualTo("[\"a\"]");
        assertThat(ours.ask(toRedis + "REPLACE KEYS a")).isEqualTo("OK");
        assertThat(ours.ask(toRedis + "KEYS a x")).isEqualTo("NOKEY");
        assertThat(redis.ask("DEBUG DIGEST-VALUE a x")).isEqualTo(digests);
    }

    @Test
    void aWriteDuringMigrateGoesWithItsKey() throws IOException {
        CLIENTS.open(redis.port(), "CLIENT PAUSE 600000 WRITE");
        ours.ask("SET a 1");
        assertThat(ours.ask("MIGRATE 127.0.0.1 " + redis.port() + " a 1 20")).startsWith("-IOERR");
        Clients.await(redis, "INFO clients", "\nblocked_clients:0");
        ours.send("MIGRATE 127.0.0.1 " + redis.port() + " a 0 600000");
        Clients.await(redis, "INFO clients", "\nblocked_clients:1");
        CLIENTS.open(ours.port(), "INCR a");
        redis.ask("CLIENT UNPAUSE");
        assertThat(ours.read()).isEqualTo("OK");
        assertThat(redis.ask("GET a")).isEqualTo("\"2\"");
    }
}
