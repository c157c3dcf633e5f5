package io.ringtail.server.command;

import static io.ringtail.server.command.Clients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real server gets the changed elements of large keys, and always ends with the whole keys. */
class FollowerElementsTest {

    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());
    private static final int ROUNDS = Integer.getInteger("ringtail.rounds", 6);
    private static final List<String> KEYS = List.of("l", "{t}l", "s", "{t}s", "h", "{t}h", "z", "{t}z", "x", "{t}x");

    /** k is the key, e an element, n and m numbers, i an id, g a group, c a consumer. What follows … is repeated. */
    private static final Map<Character, List<String>> CHANGES = Map.of(
            'l',
                    List.of(
                            "RPUSH k … e",
                            "LPUSH k … e",
                            "LPOP k m",
                            "RPOP k m",
                            "LSET k n e",
                            "LREM k 0 e",
                            "LINSERT k BEFORE e e",
                            "LINSERT k AFTER e e",
                            "LMOVE k k LEFT RIGHT"),
            's', List.of("SADD k … e", "SREM k … e", "SADD k e"),
            'h',
                    List.of(
                            "HSET k … e n",
                            "HDEL k … e",
                            "HINCRBY k e n",
                            "HPEXPIREAT k 9999999999999 FIELDS 1 e",
                            "HPEXPIRE k 1 FIELDS 1 e"),
            'z', List.of("ZADD k … n e", "ZREM k … e", "ZINCRBY k 0.5 e", "ZADD k -inf e", "ZPOPMIN k m"),
            'x',
                    List.of(
                            "XADD k 1-* f e",
                            "XADD k 1-* f e",
                            "XADD k 1-* … f n",
                            "XDEL k i",
                            "XTRIM k MAXLEN n",
                            "XGROUP CREATE k g 0",
                            "XGROUP CREATE k g 0",
                            "XREADGROUP GROUP g c COUNT m STREAMS k >",
                            "XREADGROUP GROUP g c COUNT m STREAMS k >",
                            "XACK k g … i",
                            "XAUTOCLAIM k g c 0 i COUNT 3",
                            "XGROUP DELCONSUMER k g c",
                            "XGROUP SETID k g i"));

    private static final List<String> RARE =
            List.of("DEL k", "PEXPIREAT k 9999999999999", "PERSIST k", "COPY o k REPLACE", "XGROUP DESTROY k g");

    private final Clients clients = new Clients();
    private final Random random = new Random(SEED);

    @TempDir
    Path directory;

    @AfterEach
    void close() throws IOException {
        clients.close();
    }

    private LocalCluster start(int nodes) throws IOException {
        return LocalCluster.start(directory.resolve("ours"), nodes, "write-timeout", "30000", "read-timeout", "30000");
    }

    private int drawCount() {
        return 1 + random.nextInt(random.nextInt(12) == 0 ? 2_500 : 5);
    }

    private List<String> command(String form, String key, int repeats) {
        String[] parts = form.split(" …", -1);
        return Stream.of((parts[0] + (parts.length > 1 ? parts[1].repeat(repeats) : "")).split(" ", -1))
                .map(word -> switch (word) {
                    case "k" -> key;
                    case "o" -> KEYS.get(KEYS.indexOf(key) ^ 1);
                    case "e" ->
                        new Random(random.nextInt(6_000))
                                .longs(10)
                                .mapToObj(Long::toHexString)
                                .collect(Collectors.joining());
                    case "n" -> "" + random.nextInt(6_000);
                    case "m" -> "" + drawCount();
                    case "i" -> "1-" + random.nextInt(2_000);
                    case "g", "c" -> word + random.nextInt(2);
                    default -> word;
                })
                .toList();
    }

    private static List<String> changesOf(String key) {
        return Objects.requireNonNull(CHANGES.get(key.charAt(key.length() - 1)));
    }

    private void fill(RespSocket ours, String key) throws IOException {
        var _ = ours.askAll(Stream.generate(() -> command(changesOf(key).getFirst(), key, 2_500))
                .limit(key.endsWith("x") ? 1_800 : 2)
                .toList());
    }

    /** What the digest of a stream leaves out. The times of consumers, and the lag, depend on the server. */
    private static List<String> groups(RespSocket server, String key) throws IOException {
        String full = server.ask("XINFO STREAM " + key + " FULL COUNT 0");
        return List.of(
                Pattern.compile("(last-generated-id|max-deleted-entry-id|entries-added)\\W+[\\d-]+")
                        .matcher(full)
                        .results()
                        .map(each -> each.group())
                        .toList()
                        .toString(),
                full.substring(Math.max(0, full.indexOf("groups")))
                        .replaceAll(".(seen-time|active-time|lag|nacked-count). \\S+ ", ""));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void randomChangesLeaveEqualKeys(int nodes) throws Exception {
        try (LocalCluster cluster = start(nodes);
                RealRedis redis = nodes == 1 ? RealRedis.start(directory) : NewerServer.REDIS_8_8.start(directory)) {
            System.out.println("-Dringtail.seed=" + SEED);
            RespSocket ours = clients.open(cluster.port(0));
            RespSocket writer = clients.open(cluster.port(nodes - 1));
            for (String key : KEYS) {
                fill(writer, key);
            }
            RespSocket theirs = clients.open(redis.port(), "REPLICAOF 127.0.0.1 " + cluster.port(0));
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = 0; i < 150; i++) {
                    String key = KEYS.get(random.nextInt(KEYS.size()));
                    List<String> forms = random.nextInt(30) == 0 ? RARE : changesOf(key);
                    String form = forms.get(random.nextInt(forms.size()));
                    // An older server cannot show that a field expires.
                    writer.ask(
                            command(nodes == 1 && form.startsWith("HPEXPIRE") ? "HDEL k e" : form, key, drawCount()));
                    if (form.equals("DEL k") && random.nextBoolean()) {
                        fill(writer, key);
                    }
                }
                await(ours, "INFO replication", "state=online");
                assertThat(ours.ask("RT.SWITCHOVER 127.0.0.1:" + redis.port() + " TIMEOUT 60000"))
                        .isEqualTo("OK");
                assertThat(Tools.content(redis.port()))
                        .as("seed %d, round %d", SEED, round)
                        .containsExactlyEntriesOf(Tools.content(ours.port()));
                for (String key : List.of("x", "{t}x")) {
                    assertThat(groups(theirs, key))
                            .as("seed %d, round %d, %s", SEED, round, key)
                            .isEqualTo(groups(ours, key));
                }
                assertThat(ours.ask("RT.SWITCHOVER ABORT")).isEqualTo("OK");
            }
            List<String> log = Files.readAllLines(directory.resolve("redis.log"));
            assertThat(log)
                    .noneMatch(line -> line.contains("CRITICAL"))
                    .filteredOn(line -> line.contains("Full resync from"))
                    .hasSize(1);
        }
    }

    @Test
    void aChangeCostsItsElementsAndAStreamMayOutgrowDump() throws Exception {
        try (LocalCluster alone = start(1);
                RealRedis redis = RealRedis.start(directory)) {
            RespSocket ours = clients.open(alone.port(0), "CONFIG SET proto-max-bulk-len 1mb");
            for (String key : List.of("l", "s", "h", "z", "x", "x", "x", "x")) {
                fill(ours, key);
            }
            ours.ask("XGROUP CREATE x g 0");
            ours.ask("XREADGROUP GROUP g c COUNT 9 STREAMS x >");
            ours.ask("XDEL x 1-3");
            assertThat(ours.ask("DUMP x")).contains("too large");
            RespSocket theirs = clients.open(redis.port(), "REPLICAOF 127.0.0.1 " + alone.port(0));
            await(ours, "INFO replication", "behind=0,left_out=0");
            for (String change : List.of(
                    "LPUSH l a",
                    "RPOP l",
                    "SADD s a",
                    "HSET h a 1",
                    "ZADD z 1 a",
                    "XADD x MAXLEN 7199 * f a",
                    "XREADGROUP GROUP g d COUNT 1 STREAMS x >",
                    "XACK x g 1-5")) {
                ours.ask(change);
            }
            await(ours, "INFO replication", "behind=0,left_out=0");

            assertThat(offset(ours)).isLessThan(8_000);
            assertThat(Tools.content(redis.port())).as("seed %d", SEED).isEqualTo(Tools.content(ours.port()));
            assertThat(groups(theirs, "x")).isEqualTo(groups(ours, "x"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLargeStringIsNeverTornAndLeavesNoStagingKey(int nodes) throws Exception {
        try (LocalCluster cluster = start(nodes);
                RealRedis redis = NewerServer.REDIS_8_8.start(directory)) {
            RespSocket ours = clients.open(cluster.port(0), "SELECT 3");
            RespSocket theirs = clients.open(redis.port(), "REPLICAOF 127.0.0.1 " + cluster.port(0));
            await(ours, "INFO replication", "behind=0");
            theirs.ask("SELECT 3");
            int size = 12 << 20;
            char letter = 'a';
            for (String change : List.of(
                    "DEL k",
                    "FLUSHDB",
                    "SET k small",
                    "PEXPIREAT k 1",
                    "RENAME k other",
                    "APPEND k more",
                    "SETBIT k 120000000 1",
                    "PEXPIREAT k 9999999999999",
                    "CLIENT KILL TYPE master")) {
                String fill = "" + letter++;
                ours.ask(List.of("SET", "k", fill.repeat(size)));
                // The change comes while the string is staged, unless this thread misses that time.
                await(
                        theirs,
                        "EVAL_RO"
                                + " return{redis.call('getrange','k',0,0)==ARGV[1]"
                                + "or#redis.call('keys','ringtail-staging-*')>0}"
                                + " 0 "
                                + fill,
                        ":1");
                assertThat(theirs.ask("EVAL_RO"
                                + " return{redis.call('getrange','k',9,9)==redis.call('getrange','k',ARGV[1],ARGV[1])}"
                                + " 0 "
                                + (size - 1)))
                        .as("the string is whole")
                        .contains(":1");
                assertThat((change.startsWith("CLIENT") ? theirs : ours).ask(change))
                        .doesNotStartWith("-");
                await(ours, "INFO replication", "behind=0");
                assertSameStrings(ours, theirs, change);
            }
            long before = offset(ours);
            ours.ask("BITFIELD k SET u8 0 1 SET u8 90000000 1");
            await(ours, "INFO replication", "behind=0");
            assertThat(offset(ours) - before).isLessThan(8_000);
            assertSameStrings(ours, theirs, "two blocks");

            ours.ask(List.of("SET", "k", ("" + --letter).repeat(size / 2)));
            assertThat(ours.ask("RT.SWITCHOVER 127.0.0.1:" + redis.port() + " TIMEOUT 60000"))
                    .isEqualTo("OK");
            theirs.ask("REPLICAOF NO ONE");
            assertSameStrings(ours, theirs, "a shorter value");
            ours.ask("RT.SWITCHOVER ABORT");
            assertThat(Files.readString(directory.resolve("redis.log")))
                    .doesNotContain("CRITICAL")
                    .containsOnlyOnce("Full resync from");
        }
    }

    private static void assertSameStrings(RespSocket ours, RespSocket theirs, String change) throws IOException {
        for (String read : List.of("KEYS ringtail*", "DEBUG DIGEST-VALUE k other", "PEXPIRETIME k")) {
            assertThat(theirs.ask(read)).as("%s after %s", read, change).isEqualTo(ours.ask(read));
        }
    }

    private static long offset(RespSocket ours) throws IOException {
        return Long.parseLong(ours.ask("INFO replication").replaceFirst("(?s).*,offset=(\\d+).*", "$1"));
    }

    @Test
    void aSwitchOverHoldsAllWritersAndRefusesWhatIsLeftOut() throws Exception {
        try (LocalCluster three = start(3);
                RealRedis redis = RealRedis.start(directory)) {
            RespSocket ours = clients.open(three.port(0));
            RespSocket writer = clients.open(three.port(1));
            RespSocket theirs = clients.open(redis.port(), "REPLICAOF 127.0.0.1 " + three.port(0));
            Assumptions.assumeTrue(theirs.ask("JSON.TYPE j").contains("unknown command"), "the server has JSON");
            String switchOver = "RT.SWITCHOVER 127.0.0.1:" + redis.port() + " TIMEOUT 60000";
            await(ours, "INFO replication", "behind=0");
            writer.ask("JSON.SET j $ 1");
            assertThat(ours.ask(switchOver)).startsWith("-ERR the follower lacks 1 ");
            writer.ask("INCR n");
            assertThat(ours.ask(switchOver + " LEFTOUT 1")).isEqualTo("OK");
            assertThat(theirs.ask("GET n")).isEqualTo(ours.ask("GET n"));
            writer.send("INCR n");
            await(clients.open(three.port(1)), "INFO clients", "blocked_clients:1");
            assertThat(ours.ask("RT.SWITCHOVER ABORT")).isEqualTo("OK");
            await(theirs, "GET n", "2");

            three.stop(2);
            assertThat(ours.ask(switchOver + " LEFTOUT 1")).startsWith("-NOREPLICAS these members");
            assertThat(ours.ask(switchOver + " LEFTOUT 1 DOWN 1")).isEqualTo("OK");
        }
    }

    @Test
    void aFailedSwitchOverLeavesAnEarlierPauseAndBlockedClientsHoldUpNone() throws Exception {
        try (LocalCluster three = start(3);
                RealRedis redis = RealRedis.start(directory)) {
            RespSocket ours = clients.open(three.port(0));
            RespSocket other = clients.open(three.port(1));
            RespSocket theirs = clients.open(redis.port(), "REPLICAOF 127.0.0.1 " + three.port(0));
            String switchOver = "RT.SWITCHOVER 127.0.0.1:" + redis.port() + " TIMEOUT 20000";
            clients.open(three.port(1)).send("BLPOP idle 0");
            clients.open(three.port(1)).send("BLPOP woken 0");
            await(other, "INFO clients", "blocked_clients:2");
            other.ask("CLIENT PAUSE 600000 WRITE");
            ours.ask("RPUSH woken job");
            await(ours, "INFO replication", "behind=0");

            assertThat(ours.ask(switchOver)).isEqualTo("OK");
            three.stop(2);
            assertThat(ours.ask(switchOver)).startsWith("-NOREPLICAS");

            clients.open(three.port(0)).send("DEL woken");
            await(ours, "INFO clients", "blocked_clients:1");
            assertThat(ours.ask("LLEN woken"))
                    .isEqualTo(theirs.ask("LLEN woken"))
                    .endsWith("1");
            // A node that stops would wait for the paused clients.
            ours.ask("CLIENT UNPAUSE");
            other.ask("CLIENT UNPAUSE");
        }
    }

    @Test
    void aSwitchOverWaitsForAPopThatIsOnItsWayToTheLeader() throws Exception {
        try (LocalCluster three = start(3);
                RealRedis redis = RealRedis.start(directory)) {
            three.awaitLeaders();
            int leader = three.leaderOf("jobs");
            RespSocket ours = clients.open(three.port((leader + 1) % 3));
            RespSocket distant = clients.open(three.port((leader + 2) % 3));
            RespSocket theirs = clients.open(redis.port(), "REPLICAOF 127.0.0.1 " + ours.port());
            ours.ask("RPUSH jobs first second");
            await(ours, "INFO replication", "behind=0");
            assertThat(distant.ask("DEBUG PEER DELAY " + three.id(leader) + " 700"))
                    .isEqualTo("OK");
            // The node takes both commands in one turn.
            distant.send("PING\r\nBLPOP jobs 0");
            assertThat(distant.read()).isEqualTo("PONG");

            assertThat(ours.ask("RT.SWITCHOVER 127.0.0.1:" + redis.port() + " TIMEOUT 60000"))
                    .isEqualTo("OK");
            theirs.ask("REPLICAOF NO ONE");

            assertThat(distant.read()).contains("first");
            assertThat(theirs.ask("LLEN jobs")).isEqualTo(":1");
            ours.ask("RT.SWITCHOVER ABORT");
        }
    }
}
