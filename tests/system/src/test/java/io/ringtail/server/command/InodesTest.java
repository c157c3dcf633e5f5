package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.cluster.watch.KeySizes;
import io.ringtail.engine.KeyListener;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Large collections with a hash tag, which are kept apart from their names. */
final class InodesTest {
    private static final int COUNT = BulkWrites.LONG_COUNT + 100;
    private static final int BATCH = 1000;

    /** How a type gets its elements, and how it is counted and read. */
    enum Type {
        SET("SADD", "m#", "SCARD", "SISMEMBER % m7", ":1"),
        HASH("HSET", "m# v#", "HLEN", "HGET % m7", "\"v7\""),
        LIST("RPUSH", "m#", "LLEN", "LINDEX % 7", "\"m7\""),
        ZSET("ZADD", "# m#", "ZCARD", "ZRANK % m7", ":7");

        final String add;
        final String element;
        final String count;
        final String read;
        final String answer;

        Type(String add, String element, String count, String read, String answer) {
            this.add = add;
            this.element = element;
            this.count = count;
            this.read = read;
            this.answer = answer;
        }

        String adding(String key, int from, int to) {
            return IntStream.range(from, to)
                    .mapToObj(i -> element.replace("#", Integer.toString(i)))
                    .collect(Collectors.joining(" ", add + " " + key + " ", ""));
        }
    }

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

    private static void fill(RespSocket client, Type type, String key) throws IOException {
        for (int from = 0; from < COUNT; from += BATCH) {
            assertThat(client.ask(type.adding(key, from, Math.min(COUNT, from + BATCH))))
                    .startsWith(":");
        }
    }

    private static Record read(Store store, Key key) {
        try (StoreSession data = store.session()) {
            Record record = new Record();
            return data.get(key, record, true) == Lookup.FOUND ? record : record.clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Key inodeOf(LocalCluster cluster, String name) {
        Key key = new Key().set(0, name.getBytes(StandardCharsets.UTF_8));
        cluster.await("the pointer", () -> read(cluster.store(0), key).isPointer());
        return Inodes.target(read(cluster.store(0), key));
    }

    private static void awaitFreed(LocalCluster cluster, Key inode) {
        cluster.await(
                "the end of the inode",
                () -> !read(cluster.store(0), inode).isLive(0)
                        && !read(cluster.store(0), Inodes.backPointerKey(inode)).isLive(0));
    }

    @Test
    void anInodeOutlastsABackupAndIsStillFreedAfterIt(@TempDir Path directory) throws IOException {
        try (LocalCluster node = LocalCluster.start(directory, 1, "warm-up-max", "0");
                RespSocket client = new RespSocket(node.port(0))) {
            fill(client, Type.ZSET, "{3}next");
            client.ask("RENAME {3}next {3}live");
            client.ask(Type.ZSET.adding("{3}live", COUNT, COUNT + 1));
            node.store(0).flush();
            ToolRun backup = ToolRun.of("backup", directory.resolve("backups"), "-p", node.port(0));
            assertThat(backup.exitCode()).as(backup.output()).isZero();
        }
        Path restored = directory.resolve("restored/node0");
        ToolRun restore = ToolRun.of("restore", directory.resolve("backups"), "--data-dir", restored);
        assertThat(restore.exitCode()).as(restore.output()).isZero();
        ToolRun check = ToolRun.of("check", "--data-dir", restored);
        assertThat(check.exitCode()).as(check.output()).isZero();
        try (LocalCluster node = LocalCluster.start(restored.getParent(), 1, "warm-up-max", "0");
                RespSocket client = new RespSocket(node.port(0))) {
            assertThat(client.ask("ZCARD {3}live")).isEqualTo(":" + (COUNT + 1));
            Key inode = inodeOf(node, "{3}live");
            client.ask("FLUSHDB");
            awaitFreed(node, inode);
        }
    }

    @Test
    void collectionsThatGrowInStepMoveAtDifferentTimes(@TempDir Path directory) throws IOException {
        List<String> names =
                IntStream.range(0, 24).mapToObj(i -> "{" + i + "}set").toList();
        int step = 32;
        try (LocalCluster node = LocalCluster.start(directory, 1, "warm-up-max", "0");
                RespSocket client = new RespSocket(node.port(0))) {
            long movedCount = 0;
            for (int count = 0; count <= BulkWrites.LONG_COUNT; count += step) {
                long before = movedCount;
                movedCount = 0;
                for (String name : names) {
                    assertThat(client.ask(Type.SET.adding(name, count, count + step)))
                            .isEqualTo(":" + step);
                    Key key = new Key().set(0, name.getBytes(StandardCharsets.UTF_8));
                    movedCount += read(node.store(0), key).isPointer() ? 1 : 0;
                }
                assertThat(movedCount - before).as("moves behind " + count).isLessThan(names.size() / 3);
            }
            assertThat(movedCount).isEqualTo(names.size());
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {
        private final int nodes;
        private final Clients clients = new Clients();
        private LocalCluster cluster;
        private RespSocket client;
        private RespSocket other;

        Cases(int nodes) {
            this.nodes = nodes;
        }

        @BeforeAll
        void start(@TempDir Path directory) throws IOException {
            String settings = "read-timeout 60000 write-timeout 60000 peer-timeout 60000 warm-up-max 0";
            cluster = LocalCluster.start(directory, nodes, settings.split(" ", -1));
            if (nodes > 1) {
                cluster.awaitLeaders();
            }
            client = clients.open(cluster.port(0));
            other = clients.open(cluster.port(nodes - 1));
        }

        @AfterAll
        void stop() throws IOException {
            clients.close();
            cluster.close();
        }

        private void assertHolds(Type type, String key, int count) throws IOException {
            assertThat(other.ask(type.count + " " + key)).isEqualTo(":" + count);
            assertThat(other.ask(type.read.replace("%", key))).isEqualTo(type.answer);
        }

        @ParameterizedTest
        @EnumSource
        void renameMovesNoElementAndLeavesTheOldNameFree(Type type) throws IOException {
            String next = "{" + type + "}next";
            String live = "{" + type + "}live";
            client.ask(type.adding(next, 0, 1));
            client.ask("EXPIRE " + next + " 10000");
            client.ask(type.adding(next, 1, COUNT / 2));
            client.ask(type.adding(next, COUNT / 2, COUNT));
            Key inode = inodeOf(cluster, next);
            assertThat(client.ask("RENAME " + next + " " + live)).isEqualTo("OK");
            assertThat(inodeOf(cluster, live).isSame(inode)).isTrue();
            assertThat(client.ask("SET " + next + " text")).isEqualTo("OK");
            assertThat(client.ask("DEL " + next)).isEqualTo(":1");
            client.ask(type.adding(next, 0, COUNT + 1));
            assertHolds(type, live, COUNT);
            assertThat(other.ask("TYPE " + live)).isEqualTo(type.name().toLowerCase(Locale.ROOT));
            assertThat(other.ask("TTL " + live)).matches(":\\d{4,5}");

            assertThat(client.ask("RENAME " + next + " " + live)).isEqualTo("OK");
            awaitFreed(cluster, inode);
            assertHolds(type, live, COUNT + 1);
            assertThat(other.ask("TTL " + live)).isEqualTo(":-1");
            assertThat(other.ask("KEYS {" + type + "}*")).isEqualTo("[\"" + live + "\"]");
        }

        @Test
        void aStoredResultHasAnInodeAndACopyHasItsOwn() throws IOException {
            fill(client, Type.SET, "plain");
            client.ask("SUNIONSTORE {s}set plain");
            client.ask("ZUNIONSTORE {s}zset 1 {s}set");
            client.ask("COPY {s}set {s}copy");
            Key sorted = inodeOf(cluster, "{s}zset");
            assertThat(inodeOf(cluster, "{s}copy").isSame(inodeOf(cluster, "{s}set")))
                    .isFalse();
            client.ask("SREM {s}set m7");
            assertThat(client.ask("MOVE {s}copy 1")).isEqualTo(":1");
            assertThat(client.ask("RENAME {s}zset far")).isEqualTo("OK");
            awaitFreed(cluster, sorted);
            assertThat(other.ask("ZCARD far")).isEqualTo(":" + COUNT);
            assertThat(clients.open(cluster.port(0), "SELECT 1").ask("SISMEMBER {s}copy m7"))
                    .isEqualTo(":1");
        }

        @Test
        void onlyAnOrphanIsCollected() throws IOException {
            fill(client, Type.LIST, "{o}first");
            Key inode = inodeOf(cluster, "{o}first");
            client.ask("RENAME {o}first {o}second");
            String inodeName = new String(inode.userKey(), StandardCharsets.ISO_8859_1);
            for (String name : List.of("{o}first", "{o}second")) {
                assertThat(client.ask(List.of("RT.COLLECT", name, inodeName))).isEqualTo(":0");
            }
            assertHolds(Type.LIST, "{o}second", COUNT);
            client.ask("PEXPIRE {o}second 1");
            awaitFreed(cluster, inode);
        }

        @Test
        void watchSeesAChangeOfTheElementsAndNothingElse() throws IOException {
            fill(client, Type.ZSET, "{w}");
            client.ask("ZUNIONSTORE {w}twice 2 {w} {w}");
            client.ask(Type.ZSET.adding("{w}twice", COUNT, 2 * COUNT));
            for (String command :
                    List.of("ZADD {w}twice NX 0 m7", "ZADD {w}twice -1 m7", "ZREMRANGEBYRANK {w}twice 0 " + COUNT)) {
                other.ask("WATCH {w}twice");
                client.ask(command);
                other.ask("MULTI");
                assertThat(other.ask("EXEC").equals("[]")).as(command).isEqualTo(command.contains("NX"));
            }
            assertThat(other.ask("ZCARD {w}twice")).isEqualTo(":" + (COUNT - 1));
        }

        @ParameterizedTest
        @EnumSource
        void aTransactionWritesThePointerOnceAndReadsItsOwnChanges(Type type) throws IOException {
            String key = "{once}:" + type;
            fill(client, type, key);
            Key name = new Key().set(0, key.getBytes(StandardCharsets.UTF_8));
            Key ignored = inodeOf(cluster, key);
            List<String> lines = new ArrayList<>(List.of("MULTI"));
            IntStream.range(COUNT, COUNT + 20).forEach(i -> lines.add(type.adding(key, i, i + 1)));
            lines.addAll(List.of(type.count + " " + key, "EXEC"));
            AtomicInteger writes = new AtomicInteger();
            cluster.store(0).addKeyListener(new KeyListener() {
                @Override
                public void changed(Key changed, Record written) {
                    writes.addAndGet(changed.isSame(name) ? 1 : 0);
                }

                @Override
                public void changedInPlace(Key changed, long hlc, long actor) {}

                @Override
                public void cleared(int database) {}
            });

            List<String> replies = client.askAll(
                    lines.stream().map(line -> List.of(line.split(" ", -1))).toList());

            assertThat(replies.getLast()).endsWith(":" + (COUNT + 20) + "]");
            assertHolds(type, key, COUNT + 20);
            cluster.await("the new pointer", () -> writes.get() > 0);
            assertThat(writes.get())
                    .as("with the last write of the fill, if that was late")
                    .isLessThanOrEqualTo(2);
        }

        @Test
        void fieldsExpireUnderTheNewName() throws IOException {
            fill(client, Type.HASH, "{e}old");
            client.ask("RENAME {e}old {e}new");
            Key inode = inodeOf(cluster, "{e}new");
            client.ask("CONFIG SET notify-keyspace-events Kh");
            RespSocket listener = clients.open(cluster.port(0));
            listener.ask("PSUBSCRIBE __keyspace@*{e}*");
            client.ask("HPEXPIRE {e}new 200 FIELDS 1 m1");
            assertThat(listener.read()).contains("\"__keyspace@0__:{e}new\" \"hexpire\"");
            assertThat(listener.read()).contains("\"__keyspace@0__:{e}new\" \"hexpired\"");
            client.ask("CONFIG SET notify-keyspace-events K");
            client.ask(IntStream.range(0, COUNT)
                    .mapToObj(i -> "m" + i)
                    .collect(Collectors.joining(" ", "HPEXPIRE {e}new 200 FIELDS " + COUNT + " ", "")));
            awaitFreed(cluster, inode);
            assertThat(other.ask("KEYS {e}*")).isEqualTo("[]");
        }

        @Test
        void aWriterWithoutALeaderFollowsThePointer() throws IOException {
            fill(client, Type.SET, "{l}old");
            Key inode = inodeOf(cluster, "{l}old");
            RespSocket weak = clients.open(cluster.port(0), "RT.CONSISTENCY WRITE ONE", "RT.CONSISTENCY READ ALL");
            assertThat(weak.ask("SADD {l}old m7 more")).isEqualTo(":1");
            assertThat(weak.ask("SCARD {l}old")).isEqualTo(":" + (COUNT + 1));
            assertThat(weak.ask("RENAME {l}old {l}new")).isEqualTo("OK");
            assertThat(weak.ask("SCARD {l}new")).isEqualTo(":" + (COUNT + 1));
            assertThat(weak.ask("DEL {l}new")).isEqualTo(":1");
            awaitFreed(cluster, inode);
        }

        @Test
        void theSizeOfAnInodeIsThatOfItsName() throws IOException {
            fill(client, Type.HASH, "{z}old");
            client.ask("RENAME {z}old {z}new");
            Key inode = inodeOf(cluster, "{z}new");
            Map<String, Long> sizes = new HashMap<>();
            int stretch = inode.slot() * KeySizes.STRETCHES / HashSlot.COUNT;
            cluster.node(0).keySizes().walk(stretch, System.currentTimeMillis(), () -> false, (key, _, bytes) -> {
                sizes.put(new String(key.userKey(), StandardCharsets.ISO_8859_1), bytes);
            });
            assertThat(sizes.keySet())
                    .filteredOn(name -> name.startsWith("{z}"))
                    .containsExactly("{z}new");
            assertThat(sizes.get("{z}new")).isGreaterThan(10L * COUNT);
        }
    }
}
