package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.protocol.client.RequestEncoder;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.ModuleWriter;
import io.ringtail.server.command.dump.RdbWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What all types have that Redis has as modules, shown with filters on a single node. */
class ModuleTypesTest {
    @TempDir
    static Path directory;

    private static final Clients CLIENTS = new Clients();
    private static LocalCluster node;
    private static RespSocket client;

    @BeforeAll
    static void start() throws IOException {
        node = LocalCluster.start(directory, 1, "notify-keyspace-events", "Ed");
        client = CLIENTS.open(node.port(0));
    }

    @AfterAll
    static void stop() throws IOException {
        CLIENTS.close();
        node.close();
    }

    @BeforeEach
    void empty() throws IOException {
        client.ask("FLUSHALL");
    }

    @Test
    void commandsForAnyTypeKnowThem() throws IOException {
        client.ask("BF.INSERT bloom CAPACITY 1 EXPANSION 1 ITEMS a b c d e");
        client.ask("CF.INSERT cuckoo ITEMS a b c d e f g");
        ModuleTypeChecks.check(client, "bloom", CollectionType.BLOOM, "BF.MADD %s a x y", "BF.INFO %s");
        ModuleTypeChecks.check(
                client, "cuckoo", CollectionType.CUCKOO, "CF.INSERT %s ITEMS a x", "CF.DEL %s b", "CF.INFO %s");
        assertThat(client.ask("SWAPDB 0 1")).isEqualTo("OK");
        assertThat(CLIENTS.open(node.port(0), "SELECT 1").ask("BF.CARD bloom")).isEqualTo(":5");
    }

    @Test
    void longCommandsAreAnswered() throws IOException {
        FilterItems.checkLongCommands(client);
    }

    @Test
    void clientsAreToldOfTheirModules() throws IOException {
        String entry = "[\"name\" \"bf\" \"ver\" :80800 \"path\" \"\" \"args\" []]";
        assertThat(client.ask("MODULE LIST")).contains(entry);
        assertThat(client.ask("HELLO")).contains(entry);
        assertThat(client.ask("INFO modules")).contains("module:name=bf,ver=80800,");
    }

    @Test
    void theirEventsAreOfTheClassD() throws IOException {
        try (RespSocket listener = new RespSocket(node.port(0))) {
            listener.ask("PSUBSCRIBE __keyevent@0__:*");
            client.askAll(Stream.of("BF.ADD f a", "BF.ADD f a", "DEL f", "CF.ADD g a")
                    .map(line -> List.of(line.split(" ")))
                    .toList());
            assertThat(listener.read()).endsWith(":bf.add\" \"f\"]");
            assertThat(listener.read()).endsWith(":cf.add\" \"g\"]");
        }
    }

    @Test
    void eachHasAnAclCategory() throws IOException {
        assertThat(client.ask("ACL SETUSER reader on nopass ~* +@bloom -@write"))
                .isEqualTo("OK");
        assertThat(client.ask("ACL DRYRUN reader BF.EXISTS f a")).isEqualTo("OK");
        assertThat(client.ask("ACL DRYRUN reader BF.ADD f a")).contains("no permissions");
        assertThat(client.ask("ACL DRYRUN reader CF.EXISTS f a")).contains("no permissions");
    }

    @Test
    void aScriptThatMeetsALimitLeavesAResidentFilterAsItWas() throws IOException {
        client.ask("BF.INSERT f CAPACITY 9 EXPANSION 1 ITEMS a b c d e f g h i");
        client.ask("CF.INSERT g ITEMS a b c d e f g h i");
        client.ask("CF.ADD g resident");
        String before = client.ask("DEBUG DIGEST-VALUE f g");
        String script = "redis.call('BF.MADD', 'f', 'x', 'y') redis.call('CF.DEL', 'g', 'a')"
                + " redis.call('SET', ('k'):rep(100000), 1)";
        assertThat(client.ask(List.of("EVAL", script, "0"))).contains("key is too long");
        assertThat(client.ask("DEBUG DIGEST-VALUE f g")).isEqualTo(before);
    }

    @Test
    void onlyAnExportForRingtailHasSketches() throws IOException {
        client.ask("BF.MADD bloom a b");
        client.ask("PEXPIREAT bloom 9000000000000");
        Path file = directory.resolve("dump.rdb");
        ToolRun forRedis = ToolRun.of("export", file, "-p", client.port(), "--target", "redis-8.8");
        assertThat(forRedis.output()).contains("left out: \"bloom\"", "MBbloom--", "done: 0 keys");
        assertThat(forRedis.exitCode()).isEqualTo(3);

        assertThat(ToolRun.of("export", file, "-p", client.port(), "--target", "ringtail")
                        .exitCode())
                .isZero();
        client.ask("FLUSHALL");
        assertThat(ToolRun.of("import", file, "-p", client.port()).exitCode()).isZero();
        assertThat(client.ask("BF.MEXISTS bloom a b c")).isEqualTo("[:1 :1 :0]");
        assertThat(client.ask("PEXPIRETIME bloom")).isEqualTo(":9000000000000");
    }

    private static byte[] filterOfRedis() {
        ModuleWriter out = new ModuleWriter(new ModuleId("MBbloom--", 4));
        out.unsigned(1);
        out.string(new byte[100]);
        RdbWriter payload = out.finish();
        return Arrays.copyOf(payload.array(), payload.size());
    }

    @Test
    void aFilterOfRedisIsRefusedByName() throws IOException {
        assertThat(HexFormat.of().formatHex(filterOfRedis())).startsWith("07813016e5a289bef804");
        assertThat(client.ask(List.of("RESTORE", "f", "0", new String(filterOfRedis(), ISO_8859_1))))
                .endsWith("not supported (module type MBbloom--, version 4)");
    }

    @Test
    void anImportMakesNoPartOfAFilterThatItHasLeftOut() throws IOException {
        byte[] payload = filterOfRedis();
        ByteBuf file = Unpooled.buffer();
        file.writeBytes("REDIS0011\7\3old".getBytes(ISO_8859_1));
        file.writeBytes(payload, 1, payload.length - 11).writeByte(0xFF).writeLong(0);
        Stream.of("BF.ADD old a", "COPY old copy", "RENAME old moved", "BF.ADD moved b", "BF.ADD copy b")
                .forEach(line -> log(file, line));
        Stream.of("DEL copy", "BF.ADD copy c", "BF.ADD old d").forEach(line -> log(file, line));
        Path path = Files.write(directory.resolve("appendonly.aof"), ByteBufUtil.getBytes(file));

        ToolRun run = ToolRun.of("import", path, "-p", client.port());
        assertThat(run.output()).contains("left out: \"old\"", "type MBbloom--");
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(client.ask("EXISTS moved")).isEqualTo(":0");
        assertThat(client.ask("BF.MEXISTS copy b c")).isEqualTo("[:0 :1]");
        assertThat(client.ask("BF.MEXISTS old a d")).isEqualTo("[:0 :1]");
    }

    private static void log(ByteBuf file, String line) {
        RequestEncoder.encode(
                file,
                Stream.of(line.split(" "))
                        .map(word -> word.getBytes(ISO_8859_1))
                        .toList());
    }
}
