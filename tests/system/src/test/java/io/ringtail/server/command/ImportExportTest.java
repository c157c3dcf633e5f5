package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringtail.protocol.client.RequestEncoder;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.FaultyRelay.Fault;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Import and export where servers differ, and where requests fail. The logged commands, and what becomes of them, are
 * those of Redis 8.8 and Valkey 9.1. The node has no port for cluster clients.
 */
class ImportExportTest {
    private static final String LIBRARY = "#!lua~name=l\nredis.register_function('f',function()return(7)end)";

    @TempDir
    static Path directory;

    private static final Clients CLIENTS = new Clients();
    private static LocalCluster cluster;
    private static RealRedis process;
    private static RespSocket ours;

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(directory, 1, "cluster-client-port", "off");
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
        ours.ask("FLUSHALL");
        ours.ask("FUNCTION FLUSH");
    }

    private static RespSocket redis() throws Exception {
        process = process == null ? RealRedis.start(directory) : process;
        return CLIENTS.open(process.port(), "FLUSHALL", "CONFIG SET repl-diskless-sync-delay 0");
    }

    /** The tilde of a library stands for a space. */
    private static Path log(String... commands) throws IOException {
        ByteBuf log = Unpooled.buffer();
        for (String command : commands) {
            RequestEncoder.encode(
                    log,
                    Stream.of(command.split(" "))
                            .map(word -> word.replace("#!lua~", "#!lua ").getBytes(ISO_8859_1))
                            .toList());
        }
        return Files.write(directory.resolve("log.aof"), ByteBufUtil.getBytes(log));
    }

    private static String imported(String... commands) throws IOException {
        return succeeded(ToolRun.of("import", log(commands), "-p", ours.port()));
    }

    private static String succeeded(ToolRun run) {
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    private static ToolRun through(Function<String, Fault> faults, String tool, Path file) throws IOException {
        try (FaultyRelay relay = new FaultyRelay(ours.port(), faults)) {
            return ToolRun.of(tool, file, "-p", relay.port());
        }
    }

    private static Function<String, Fault> once(String beginning, Fault fault) {
        AtomicBoolean isOver = new AtomicBoolean();
        return request -> request.startsWith(beginning) && !isOver.getAndSet(true) ? fault : Fault.NONE;
    }

    /** The first parts of the ids in a reply. */
    private static String ids(String command) throws IOException {
        return String.join(
                " ",
                Stream.of(ours.ask(command).split("\""))
                        .filter(word -> word.endsWith("-0"))
                        .map(id -> id.replace("-0", ""))
                        .toList());
    }

    @Test
    void aRepeatedIdempotentAddIsNoEntryAndNoTrim() throws IOException {
        String output = imported(
                "XADD s IDMP p i 1-0 a 1",
                "XADD s IDMP p i * a 1",
                "XADD s IDMPAUTO p 2-0 a 2",
                "XADD s MAXLEN ~ 0 IDMPAUTO p * a 2",
                "XCFGSET s IDMP-DURATION 50",
                "XIDMPRECORD s p i 1-0",
                "XADD s NOMKSTREAM IDMP p j MAXLEN = 3 LIMIT 9 3-0 a 3");
        assertThat(ids("XRANGE s - +")).isEqualTo("1 2 3");
        assertThat(output).contains("nothing left out");
    }

    @Test
    void producersAreRememberedThoughTheirEntriesAreTrimmed() throws IOException {
        imported("XADD s MAXLEN = 0 IDMP p i 9999999999999-1 a 1", "XADD s IDMPAUTO p 9999999999999-2 a 1 b 2");
        assertThat(ours.ask("XADD s IDMP p i * a 1")).isEqualTo("\"9999999999999-1\"");
        assertThat(ours.ask("XADD s IDMPAUTO p * b 2 a 1")).isEqualTo("\"9999999999999-2\"");
        assertThat(ours.ask("XLEN s")).isEqualTo(":1");
    }

    @ParameterizedTest
    @CsvSource({"redis-8.8, REDIS0014, nothing left out, :1", "valkey-9.1, REDIS0010, state of IDMP and XNACK, :2"})
    void anExportHasTheProducersIfItsTargetReadsThem(String target, String magic, String told, String length)
            throws IOException {
        Path file = directory.resolve(target + ".rdb");
        ours.ask("XADD s IDMP p i * a 1");
        ToolRun export = ToolRun.of("export", file, "-p", ours.port(), "--target", target);
        assertThat(export.exitCode()).isZero();
        assertThat(export.output()).contains(told);
        assertThat(Files.readString(file, ISO_8859_1)).startsWith(magic);
        succeeded(ToolRun.of("import", file, "-p", ours.port()));
        ours.ask("XADD s IDMP p i * a 1");
        assertThat(ours.ask("XLEN s")).isEqualTo(length);
    }

    @Test
    void aDumpedStreamOfRedis88KeepsItsCounts() throws IOException {
        String dumped = "1b0110000001a2b131d62500000000000000001c1c0000000a0001010001010181610200010201000100010101"
                + "0401ff0181000001a2b131d6250081000001a2b131d62500000001004064406401017001016981000001a2b131d625"
                + "0001000e007060712bd9169700";
        byte[] ofRedis88 = HexFormat.of().parseHex(dumped);
        imported("RESTORE q 0 " + new String(ofRedis88, ISO_8859_1));
        assertThat(ours.ask("XINFO STREAM q")).contains("\"length\" :1", "\"iids-added\" :1");
    }

    /** Entries 1 to 4 of five are delivered to the group g, and 1 and 3 are pending. */
    @ParameterizedTest
    @CsvSource({
        "XADD s DELREF 6 a b, 1 2 3 4 5 6, 1 3",
        "XADD s DELREF MAXLEN = 4 6 a b, 3 4 5 6, 3",
        "XADD s MAXLEN = 4 ACKED 6 a b, 1 3 5 6, 1 3",
        "XTRIM s MINID = 4-0 LIMIT 1 DELREF, 4 5, ''",
        "XTRIM s ACKED MINID 9, 1 3 5, 1 3",
        "XDELEX s IDS 2 1 2 DELREF, 3 4 5, 3",
        "XDELEX s IDS 1 1 KEEPREF, 2 3 4 5, 1 3",
        "XDELEX s ACKED IDS 3 1 2 5, 1 3 4 5, 1 3",
        "XACKDEL s g IDS 2 1 2 ACKED, 2 3 4 5, 3",
        "XNACK s g FAIL IDS 2 2 9 FORCE, 1 2 3 4 5, 1 2 3"
    })
    void deletionsMindConsumerGroups(String command, String entries, String pending) throws IOException {
        IntStream.rangeClosed(1, 5).forEach(id -> askUnchecked("XADD s " + id + " a b"));
        CLIENTS.open(ours.port(), "XGROUP CREATE s g 0", "XREADGROUP GROUP g c COUNT 4 STREAMS s >", "XACK s g 2 4");
        imported(command);
        assertThat(ids("XRANGE s - +")).isEqualTo(entries);
        assertThat(ids("XPENDING s g - + 9")).isEqualTo(pending);
    }

    private static String askUnchecked(String command) {
        try {
            return ours.ask(command);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void optionsOfHashesMayFollowTheFields() throws IOException {
        imported(
                "HSETEX h FIELDS 1 prolonged 1 PXAT 1000",
                "HPERSIST h FIELDS 1 prolonged",
                "HSETEX h FIELDS 2 PXAT 1 b 2 FNX",
                "HSETEX h FIELDS 1 a 1 FNX EXAT 9999999999",
                "HPEXPIREAT h 9999999998000 FIELDS 2 a b XX");
        assertThat(ours.ask("HPEXPIRETIME h FIELDS 4 prolonged PXAT a b")).isEqualTo("[:-1 :-1 :9999999998000 :-1]");
    }

    @Test
    void whatHasNoEquivalentIsNamedByItsKey() throws IOException {
        ToolRun run = ToolRun.of("import", log("BITOP NOSUCH result a b", "ARSET list 0 a"), "-p", ours.port());
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.output()).contains("left out: \"result\"", "left out: \"list\"", "left out: users");
    }

    /**
     * The source has changed {@code x} in a way that Ringtail refuses. Each line runs twice: while its commands are
     * under way behind the refusal, and when the refusal is known before they are sent.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // before the refusal | after it | keys that exist | keys that are left out
                "BF.ADD x a | BF.ADD x b | | x",
                "CMS.INITBYDIM x 9 2; CMS.INITBYDIM y 9 2 | CMS.MERGE y 1 x; CMS.INCRBY y a 1; SET z 1 | z | x y",
                "TDIGEST.CREATE x; TDIGEST.CREATE z | TDIGEST.MERGE y 2 z x; TDIGEST.ADD y 1 | z | x y",
                "TDIGEST.CREATE z | CMS.MERGE y 1 none; TOPK.ADD t a | z | x y t",
                "BF.RESERVE y 0.001 1 NONSCALING | BF.MADD y a b c | | x y",
                "SET y 1 | RENAME x y; APPEND y 2; SET x 3; APPEND x 4 | x | y",
                "SET y 1 | RENAME x y; RPUSH x a | x | y",
                "SET y 1; SET x 1 | COPY x y REPLACE; COPY y z; INCR z | | x y z",
                "SET x 1 | MOVE x 1; SELECT 1; INCR x; SELECT 0; INCR x | x | 1x",
                "SET x 1 | SWAPDB 0 1; INCR x; SELECT 1; INCR x | x | 1x",
                "SADD x a; SADD z b | SUNIONSTORE y z x; SMOVE z x b; SADD z c | | x y z",
                "ZADD z 1 a | ZUNIONSTORE y 2 z x; ZRANGESTORE t y 0 -1; ZUNIONSTORE x 1 z | x z | y t",
                "RPUSH y a b | LMOVE x y LEFT LEFT; DEL x; RPUSH x a | x | y",
                "SET z a | BITOP OR y z x; PFMERGE t y; MSET x 1 y 2 | x y z | t",
                "RPUSH z x | SORT z BY nosort GET * STORE y; SORT z ALPHA STORE t | z t | x y",
                "GEOADD x 1 1 a | GEORADIUS x 1 1 9 km STORE y; GEOSEARCHSTORE z x FROMMEMBER a BYRADIUS 1 m | | x y z",
                "SET y 1 | EVAL return(1) 2 x y | | x y",
                "SADD y a | MULTI; SINTERSTORE y y x; SET z 1; EXEC | z | x y",
                "SET y 1 | FT.CREATE y SCHEMA a TEXT; FLUSHDB; INCR x | x |",
                "SET y 1 | FT.CREATE y SCHEMA a TEXT; LPUSH y a; RESTORE z 0 short; INCR z | y | x z",
                "SET y 1 | RENAME y x; INCR x | x |",
                "JSON.SET y $ 1 | JSON.SET y $ [; JSON.NUMINCRBY y $ 1; JSON.SET y $ 2 | y | x",
                "JSON.SET y $ 1 | JSON.SET y $ [; PEXPIREAT y 9999999999000; JSON.SET y $ 2 | | x y",
            })
    void whatBuildsOnALeftOutKeyIsLeftOutToo(String before, String after, String present, String leftOut)
            throws IOException {
        // The import waits for all replies before it loads a script.
        for (String pause : List.of("", "SCRIPT LOAD return(1); ")) {
            empty();
            Path file = log((before + "; NOSUCH x; " + pause + after).split("; "));
            ToolRun run = ToolRun.of("import", file, "-p", ours.port());
            assertThat(run.exitCode()).as(run.output()).isEqualTo(3);
            assertThat(Tools.content(ours.port()).keySet())
                    .as(pause + run.output())
                    .hasSameElementsAs(names(present).map(name -> "0 " + name).toList());
            names(leftOut)
                    .map(name -> "\"" + name.replace("1", "") + "\" in database " + (name.startsWith("1") ? 1 : 0))
                    .forEach(name -> assertThat(run.output())
                            .contains("left out: " + name)
                            .doesNotContain("sound again: " + name));
        }
    }

    private static Stream<String> names(String list) {
        return list == null ? Stream.of() : Stream.of(list.split(" "));
    }

    /** Where the source has run SADD, some logs have a command that Ringtail refuses. Some requests fail besides. */
    @Test
    void afterRefusalsEachKeyIsRightOrIsMissingAndNamed() throws IOException {
        long seed = Long.getLong("ringtail.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<String> forms = List.of(
                "SADD K V",
                "SADD K V",
                "SADD K refusedV",
                "DEL K",
                "SUNIONSTORE K K K",
                "SDIFFSTORE K K K",
                "PING",
                "RENAME K K",
                "COPY K K REPLACE",
                "SMOVE K K V",
                "PEXPIREAT K 999999999900V",
                "SCRIPT LOAD return(1)");
        for (int round = 0; round < Integer.getInteger("ringtail.rounds", 25); round++) {
            empty();
            String[] logged = Stream.generate(() -> Pattern.compile("\\bK\\b|V\\b")
                            .matcher(forms.get(random.nextInt(forms.size())))
                            .replaceAll(found -> found.group().replace("K", "k").replace("V", "") + random.nextInt(4)))
                    .limit(20)
                    .filter(command -> !askUnchecked(command).matches("-.*|:0") || command.contains("STORE"))
                    .map(command -> command.contains("refused") ? command.replace("SADD", "NOSUCH") : command)
                    .toArray(String[]::new);
            Map<String, String> right = Tools.content(ours.port());
            empty();
            String failing = logged[random.nextInt(logged.length)];
            ToolRun run = through(once(failing, Fault.REFUSED), "import", log(logged));
            if (run.exitCode() != 1) {
                right.keySet()
                        .removeIf(name -> run.output().contains("left out: \"" + name.substring(2))
                                && !run.output().contains("sound again: \"" + name.substring(2)));
                assertThat(Tools.content(ours.port()))
                        .as("%s, failed: %s%n%s", List.of(logged), failing, run.output())
                        .isEqualTo(right);
            }
        }
    }

    @Test
    void aSnapshotMayEndWithTheMarkThatRedisCliLeaves() throws IOException {
        Path file = directory.resolve("piped.rdb");
        ours.ask("SET a 1");
        succeeded(ToolRun.of("export", file, "-p", ours.port()));
        ours.ask("FLUSHALL");
        Files.writeString(file, "828a8c53d19f823020026099599b0f779982042b", APPEND);
        succeeded(ToolRun.of("import", file, "-p", ours.port()));
        assertThat(ours.ask("GET a")).isEqualTo("\"1\"");
        Files.writeString(file, "0", APPEND);
        assertThat(ToolRun.of("import", file, "-p", ours.port()).exitCode()).isOne();
    }

    @Test
    void changesOfFunctionsAndReadsAreRepeated() throws IOException {
        Set<String> seen = new HashSet<>();
        Path file = log(
                "FUNCTION LOAD " + LIBRARY,
                "FUNCTION DELETE l",
                "FUNCTION LOAD " + LIBRARY,
                "FLUSHDB",
                "SET a 1 PXAT 1000",
                "PERSIST a",
                "HSET h a 1",
                "HPEXPIREAT h 9999999999000 FIELDS 1 a");
        Function<String, Fault> eachOnce =
                request -> !request.startsWith("SELECT") && seen.add(request) ? Fault.LOST_REPLY : Fault.NONE;
        succeeded(through(eachOnce, "import", file));
        Map<String, String> content = Tools.content(ours.port());
        assertThat(content).hasSize(2);
        seen.clear();
        succeeded(through(eachOnce, "export", directory.resolve("again.rdb")));
        empty();
        succeeded(through(once("FUNCTION LOAD", Fault.LOST_REPLY), "import", directory.resolve("again.rdb")));
        assertThat(Tools.content(ours.port())).isEqualTo(content);
        assertThat(ours.ask("FCALL f 0")).isEqualTo(":7");
    }

    @Test
    void anIncrementIsRepeatedOnlyIfItHasNotRun() throws IOException {
        Path file = log("INCR n", "SET other 1");
        succeeded(through(once("INCR", Fault.QUEUE_FULL), "import", file));
        succeeded(through(once("INCR", Fault.REFUSED), "import", file));
        ToolRun run = through(once("INCR", Fault.LOST_REPLY), "import", file);
        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains("stopped at \"n\"");
        assertThat(ours.ask("GET n")).isEqualTo("\"3\"");
    }

    @Test
    void aLargeListIsBuiltAnewAfterATimeout() throws IOException {
        Random random = new Random(1);
        ours.askAll(IntStream.range(0, 6000)
                .mapToObj(_ -> List.of("RPUSH", "l", noise(random, 30)))
                .toList());
        ours.ask(List.of("RPUSH", "l", "last"));
        Map<String, String> content = Tools.content(ours.port());
        Path file = directory.resolve("list.rdb");
        succeeded(ToolRun.of("export", file, "-p", ours.port()));
        succeeded(through(once("RPUSH", Fault.LOST_REQUEST), "import", file));
        assertThat(Tools.content(ours.port())).isEqualTo(content);
    }

    @Test
    void anImportWithFaultsStopsOrEndsWithTheRightData() throws IOException {
        long seed = Long.getLong("ringtail.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<String> forms = List.of(
                "SET sK V",
                "INCR sK",
                "DEL sK hK",
                "MSET s0 V s1 V",
                "HSET hK fV V",
                "HDEL hK fV",
                "PEXPIREAT hK 999999999900V",
                "RPUSH lK V",
                "DEL lK",
                "SUNIONSTORE e0 e1",
                "SADD eK V");
        List<Fault> faults = List.of(Fault.LOST_REPLY, Fault.LOST_REQUEST, Fault.REFUSED);
        int rounds = Integer.getInteger("ringtail.rounds", 40);
        int finished = 0;
        for (int round = 0; round < rounds; round++) {
            String[] tried = Stream.generate(() -> forms.get(random.nextInt(forms.size()))
                            .replaceAll("(?<=[a-z])K", "" + random.nextInt(2))
                            .replace("V", "" + random.nextInt(2)))
                    .limit(14)
                    .toArray(String[]::new);
            ours.ask("FLUSHALL");
            // Redis logs no expiry of a key that does not exist.
            String[] commands = Stream.of(tried)
                    .filter(command -> !(askUnchecked(command).equals(":0") && command.startsWith("PEXPIREAT")))
                    .toArray(String[]::new);
            Map<String, String> right = Tools.content(ours.port());
            ours.ask("FLUSHALL");
            Random ofRelay = new Random(random.nextLong());
            List<String> failed = new ArrayList<>();
            Function<String, Fault> some = request -> {
                boolean fails = List.of(commands).contains(request) && ofRelay.nextInt(5) == 0 && failed.size() < 3;
                return fails && failed.add(request) ? faults.get(ofRelay.nextInt(faults.size())) : Fault.NONE;
            };
            if (through(some, "import", log(commands)).exitCode() != 1) {
                assertThat(Tools.content(ours.port()))
                        .as("%s, failed: %s", List.of(commands), failed)
                        .isEqualTo(right);
                finished++;
            }
        }
        assertThat(finished).isGreaterThan(rounds / 4);
    }

    /** It does not compress, so the end of its listpack stands in a file as it is. */
    private static String noise(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource({
        "16378, redis-8.6.2, 00ffff", "16378, valkey-9.0, 00ffff", "16378, redis-8.8, 7fff", "16378, valkey-9.1, 7fff",
        "2097146, redis-7.0, 00ffffff", "2097146, redis-10.0, 7fffff", "16377, redis-7.0, 7ffe", "122, redis-7.0, 7c"
    })
    void anExportHasTheBackLengthOfItsTarget(int size, String target, String backLength) throws IOException {
        String value = noise(new Random(size), size);
        ours.ask(List.of("XADD", "x", "1", "f", value));
        Map<String, String> content = Tools.content(ours.port());
        Path file = directory.resolve("stream.rdb");
        succeeded(ToolRun.of("export", file, "-p", ours.port(), "--target", target));
        String end = value.substring(size - 8) + new String(HexFormat.of().parseHex(backLength + "0401ff"), ISO_8859_1);
        assertThat(Files.readString(file, ISO_8859_1).contains(end)).isTrue();
        ours.ask("FLUSHALL");
        succeeded(ToolRun.of("import", file, "-p", ours.port()));
        assertThat(Tools.content(ours.port())).isEqualTo(content);
    }

    @ParameterizedTest
    @CsvSource({"narrow, 7fff", "wide, 00ffff"})
    void dumpHasTheBackLengthOfItsSetting(String setting, String backLength) throws IOException {
        ours.ask(List.of("XADD", "x", "1", "f", noise(new Random(1), 16378)));
        CLIENTS.open(ours.port(), "CONFIG SET dump-back-length " + setting);
        try (RemoteServer server = RemoteServer.connect(Tools.endpoint(ours.port()))) {
            byte[] payload = Replies.bytes(server.call("DUMP", "x"));
            assertThat(HexFormat.of().formatHex(payload)).contains(backLength + "0401ff");
            server.call("RESTORE", "y", 0, payload);
            assertThat(ours.ask("XRANGE y - +")).isEqualTo(ours.ask("XRANGE x - +"));
        } finally {
            ours.ask("CONFIG SET dump-back-length wide");
        }
    }

    @Test
    void anExportForNoTargetHasNothingThatCrashesOne() throws IOException {
        CLIENTS.open(ours.port(), "XADD x 1 " + "f".repeat(16378) + " v", "XADD y 1 f " + "v".repeat(16379));
        ToolRun run = ToolRun.of("export", directory.resolve("any.rdb"), "-p", ours.port());
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.output()).contains("left out: \"x\"", "--target", "done: 1 keys");
    }

    @Test
    void theExpiryOfFieldsIsWrittenAsTheTargetReadsIt() throws IOException {
        CLIENTS.open(ours.port(), "HSET h a 1 b 2", "HPEXPIREAT h 9999999999000 FIELDS 1 a");
        Path file = directory.resolve("fields.rdb");
        assertThat(ToolRun.of("export", file, "-p", ours.port(), "--target", "valkey-8.1")
                        .exitCode())
                .isEqualTo(3);
        assertThat(Files.readString(file, ISO_8859_1)).startsWith("REDIS0010");
        succeeded(ToolRun.of("export", file, "-p", ours.port(), "--target", "valkey-9.1"));
        assertThat(Files.readString(file, ISO_8859_1)).startsWith("VALKEY080");
        ours.ask("FLUSHALL");
        succeeded(ToolRun.of("import", file, "-p", ours.port()));
        assertThat(ours.ask("HPEXPIRETIME h FIELDS 2 a b")).isEqualTo("[:9999999999000 :-1]");
    }

    @Test
    void migrateLetsTheTargetWriteItsOwnBackLengths() throws Exception {
        RespSocket redis = redis();
        CLIENTS.open(
                ours.port(),
                "XADD x 1 f " + "v".repeat(16378),
                "XGROUP CREATE x g 0",
                "XREADGROUP GROUP g c STREAMS x >",
                "EXPIRE x 900");
        String entries = ours.ask("XRANGE x - +");
        Function<String, Fault> crash = request ->
                request.startsWith("RESTORE") && request.contains("vv") ? new Fault(false, "-ERR crash") : Fault.NONE;
        try (FaultyRelay relay = new FaultyRelay(redis.port(), crash)) {
            String migrate = "MIGRATE 127.0.0.1 " + relay.port() + " x 0 60000";
            assertThat(ours.ask(migrate + " COPY")).isEqualTo("OK");
            assertThat(ours.ask(migrate)).contains("BUSYKEY");
            assertThat(ours.ask(migrate + " REPLACE")).isEqualTo("OK");
        }
        assertThat(redis.ask("XRANGE x - +")).isEqualTo(entries);
        assertThat(redis.ask("XPENDING x g")).startsWith("[:1 ");
        assertThat(redis.ask("TTL x")).doesNotStartWith(":-");
        assertThat(ours.ask("EXISTS x")).isEqualTo(":0");
    }

    @Test
    void usersAreCopiedAndNoneIsReplacedUnasked() throws Exception {
        RespSocket redis = redis();
        redis.ask("ACL SETUSER shop on >pw ~shop:* &news +@read (~log +append)");
        redis.ask("ACL SETUSER ann on >theirs +@all ~*");
        ours.ask("ACL SETUSER ann on >ours +@all ~*");
        String source = "redis://127.0.0.1:" + redis.port();
        assertThat(succeeded(ToolRun.of("import", source, "--once", "-p", ours.port())))
                .contains("copied: the user \"shop\"", "left out: the user \"ann\"", "besides users")
                .doesNotContain("\"default\"");
        RespSocket shop = CLIENTS.open(ours.port(), "AUTH ann ours", "AUTH shop pw", "GET shop:1", "APPEND log a");
        assertThat(shop.ask("SET shop:1 a")).startsWith("-NOPERM");
        ours.ask("ACL SETUSER shop maxrate=9999");
        ours.ask("ACL SETUSER ann maxclients=99");
        assertThat(succeeded(ToolRun.of("import", source, "--once", "-p", ours.port(), "--users", "all")))
                .endsWith("nothing left out\n")
                .doesNotContain("\"shop\"");
        CLIENTS.open(ours.port(), "AUTH ann theirs");
        assertThat(ours.ask("ACL LIST")).contains("maxrate=9999", "maxclients=99");
    }

    @Test
    void aPlainPortIsNoClustersPortEvenIfThereIsNoOther() throws IOException {
        assertThat(ours.ask("INFO")).contains("redis_mode:standalone", "cluster_enabled:0");
        assertThat(ours.ask("HELLO 2")).contains("standalone");
        assertThat(ours.ask("CONFIG GET cluster-enabled")).contains("\"no\"");
        assertThat(ours.ask("CLUSTER SLOTS")).contains(":" + ours.port());
    }

    @Test
    void anOlderNodeThatCallsItsPlainPortAClustersIsExported() throws IOException {
        Fault older = new Fault(false, "$18\r\nredis_mode:cluster");
        succeeded(through(once("INFO", older), "export", directory.resolve("older.rdb")));
    }

    @ParameterizedTest
    @CsvSource({
        "backup gs://bucket/x",
        "backup nas:backups",
        "backup me@nas:/srv",
        "backup [::1]:x",
        "backup ~/x",
        "backup sftp://key:never-printed@bucket --list",
        "restore gs://bucket/x",
        "restore x --data-dir nfs://a/b",
        "export -",
        "export file:///tmp/x",
        "export host1:dump.rdb",
        "import https://host/dump.rdb",
        "import 10.0.0.1:6379",
        "import x --spool-dir hdfs:/tmp",
        "check --data-dir node01:6379",
        "sstable dump \\\\server\\share",
        "server --port 0 --data-dir s3://bucket/x"
    })
    void aPlaceOnAnotherMachineIsRefused(String line) {
        ToolRun run = ToolRun.of((Object[]) line.split(" "));
        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains("Only paths on this machine").doesNotContain("never-printed");
    }
}
