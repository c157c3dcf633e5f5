package io.ringtail.server.command;

import static io.ringtail.server.command.Clients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.migration.Importer;
import io.ringtail.server.migration.LiveImport;
import io.ringtail.server.migration.Progress;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real servers, and an import, follow Ringtail. */
class FollowerTest {

    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());
    private static final String LIBRARY = "#!lua name=l\nredis.register_function{function_name='f',"
            + "callback=function() return 7 end,flags={'no-writes'}}";

    private final Clients clients = new Clients();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws IOException {
        clients.close();
    }

    private LocalCluster start(String name, int nodes) throws IOException {
        return LocalCluster.start(directory.resolve(name), nodes, "write-timeout", "30000", "read-timeout", "30000");
    }

    /** Each is too large to come with its state. */
    private static void writeLarge(RespSocket ours, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            String element = new Random(i).longs(60).mapToObj(Long::toHexString).collect(Collectors.joining());
            assertThat(ours.askAll(List.of(
                            List.of("RPUSH", "L", element),
                            List.of("SADD", "S", element),
                            List.of("HSET", "H", "f" + i, element),
                            List.of("ZADD", "Z", "" + i, element),
                            List.of("XADD", "X", "*", "f", element),
                            List.of("APPEND", "T", element))))
                    .noneMatch(reply -> reply.startsWith("-"));
        }
    }

    private static void assertFollows(RespSocket ours, int follower) throws IOException {
        await(ours, "INFO replication", "behind=0");
        assertThat(Tools.content(follower)).isNotEmpty().containsExactlyEntriesOf(Tools.content(ours.port()));
    }

    @Test
    void aRedisFollowsThreeNodesAndTakesOver() throws Exception {
        try (LocalCluster three = start("three", 3);
                RealRedis redis = RealRedis.start(directory)) {
            RespSocket ours = clients.open(three.port(0));
            RespSocket other = clients.open(three.port(1));
            RespSocket theirs = clients.open(redis.port());
            Tools.writeAtRandom(other, SEED, 500);
            writeLarge(other, 0, 30);
            theirs.ask("REPLICAOF 127.0.0.1 " + three.port(0));
            Tools.writeAtRandom(other, SEED + 1, 500);
            assertFollows(ours, redis.port());

            ours.ask("CLIENT KILL TYPE replica");
            three.stop(2);
            writeLarge(other, 30, 40);
            other.ask(List.of("FUNCTION", "LOAD", LIBRARY));
            other.ask("SELECT 1");
            other.ask("SET cleared 1");
            await(clients.open(redis.port(), "SELECT 1"), "EXISTS cleared", ":1");
            other.ask("FLUSHDB");
            other.ask("SET kept 1");
            other.ask("SET expiring 1 PX 300");
            await(other, "EXISTS expiring", ":0");
            // A replica counts an expired key until it is told to delete it.
            await(theirs, "INFO keyspace", "db1:keys=1,expires=0");
            assertFollows(ours, redis.port());
            await(theirs, "FCALL_RO f 0", ":7");

            assertThat(Files.readAllLines(directory.resolve("redis.log")))
                    .filteredOn(line -> line.contains("Full resync from"))
                    .hasSize(1);
            assertThat(theirs.ask("REPLICAOF NO ONE")).isEqualTo("OK");
            assertThat(theirs.ask("LPOP L")).isEqualTo(ours.ask("LPOP L"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void fieldsExpireInTheFormOfTheFollower(NewerServer server) throws Exception {
        try (LocalCluster alone = start("alone", 1);
                RealRedis newer = server.start(directory)) {
            RespSocket ours = clients.open(alone.port(0), "HSETEX early PXAT 9999999999999 FIELDS 1 a 1");
            RespSocket theirs = clients.open(newer.port(), "REPLICAOF 127.0.0.1 " + alone.port(0));
            await(ours, "INFO replication", "behind=0");
            ours.ask("HSETEX late PXAT 9999999999999 FIELDS 1 a 1");
            writeLarge(ours, 0, 30);
            ours.ask("HPEXPIREAT H 9999999999999 FIELDS 1 f0");
            await(ours, "INFO replication", "behind=0,left_out=0");

            for (String field : List.of("early FIELDS 1 a", "late FIELDS 1 a", "H FIELDS 1 f0")) {
                assertThat(theirs.ask("HPEXPIRETIME " + field)).as(field).isEqualTo("[:9999999999999]");
            }
        }
    }

    @Test
    void whatIsTooLargeForDumpIsSentFromPages() throws Exception {
        try (LocalCluster alone = start("alone", 1);
                RealRedis redis = RealRedis.start(directory)) {
            RespSocket ours = clients.open(alone.port(0), "CONFIG SET proto-max-bulk-len 1mb");
            redis.ask(List.of("REPLICAOF", "127.0.0.1", "" + alone.port(0)));
            await(ours, "INFO replication", "behind=0");
            for (int i = 0; i < 300; i++) {
                ours.ask(List.of("RPUSH", "l", i + "x".repeat(5000)));
            }
            assertThat(ours.ask("DUMP l")).contains("too large");

            assertFollows(ours, redis.port());
        }
    }

    @Test
    void anImportFollowsAnotherRingtail() throws Exception {
        try (LocalCluster from = start("from", 1);
                LocalCluster to = start("to", 1)) {
            RespSocket ours = clients.open(from.port(0), "BF.ADD filter x", "JSON.SET document $ [1]");
            RespSocket theirs = clients.open(to.port(0));
            Tools.writeAtRandom(ours, SEED, 500);
            AtomicBoolean isStopped = new AtomicBoolean();
            Progress progress = new Progress(System.out);
            FutureTask<Boolean> running = new FutureTask<>(() -> {
                try (RemoteServer server = RemoteServer.connect(Tools.endpoint(to.port(0)));
                        Importer importer = new Importer(server, false, progress)) {
                    new LiveImport(Tools.endpoint(from.port(0)), importer, isStopped::get).run(directory, true);
                }
                return progress.finish();
            });
            Thread.ofPlatform().daemon().start(running);
            await(ours, "INFO replication", "behind=0");

            ours.ask("CLIENT KILL TYPE replica");
            writeLarge(ours, 0, 200);
            ours.ask("FT.CREATE late PREFIX 1 doc: SCHEMA n NUMERIC");
            ours.ask("BF.ADD filter y");
            isStopped.set(true);

            assertThat(running.get()).as("nothing is left out").isTrue();
            assertThat(Tools.content(to.port(0))).containsExactlyEntriesOf(Tools.content(from.port(0)));
            assertThat(theirs.ask("FT._LIST")).contains("late");
        }
    }
}
