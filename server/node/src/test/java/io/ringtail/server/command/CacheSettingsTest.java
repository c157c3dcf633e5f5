package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationFile;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SettingsReader;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redis' {@code maxmemory} and {@code maxmemory-policy}, from the settings and from {@code CONFIG SET}. */
final class CacheSettingsTest {
    private static final String[] CACHE = {
        "maxmemory", "100k", "maxmemory-policy", "allkeys-lru", "write-timeout", "30000", "read-timeout", "30000"
    };

    private final Clients clients = new Clients();

    @TempDir
    Path directory;

    @AfterEach
    void closeClients() throws IOException {
        clients.close();
    }

    private static void write300Kilobytes(RespSocket at) throws IOException {
        assertThat(at.askAll(IntStream.range(0, 300)
                        .mapToObj(i -> List.of("SET", "k" + i, "v".repeat(1000)))
                        .toList()))
                .containsOnly("OK");
    }

    private static void awaitEviction(RespSocket at) {
        Awaitility.await()
                .pollInSameThread()
                .atMost(Patience.LIMIT)
                .until(() -> Long.parseLong(at.ask("DBSIZE").substring(1)) < 120);
    }

    private static void assertTold(RespSocket at, long bytes, String policy) throws IOException {
        assertThat(at.ask("CONFIG GET maxmemory")).contains("\"" + bytes + "\"");
        assertThat(at.ask("CONFIG GET maxmemory-policy")).contains(policy);
        assertThat(at.ask("INFO memory")).contains("maxmemory:" + bytes, "maxmemory_policy:" + policy);
    }

    private static SettingsReader read(String text, Configuration into) {
        SettingsReader reader = new SettingsReader(into);
        reader.text("redis.conf", text.getBytes(StandardCharsets.UTF_8));
        reader.finish();
        assertThat(reader.problems()).isEmpty();
        return reader;
    }

    @Test
    void aNewClusterIsACacheAndAnyNodeChangesThatForAll() throws IOException {
        try (LocalCluster two = LocalCluster.start(directory, 2, CACHE)) {
            RespSocket first = clients.open(two.port(0));
            RespSocket second = clients.open(two.port(1));
            assertTold(second, 100_000, "allkeys-lru");
            write300Kilobytes(first);
            awaitEviction(second);

            assertThat(second.ask("CONFIG SET maxmemory-policy volatile-ttl")).isEqualTo("OK");
            two.await(
                    "the epoch",
                    () -> two.node(0).ring().epoch() == two.node(1).ring().epoch());
            assertTold(first, 100_000, "volatile-ttl");
        }
    }

    @Test
    void aStoreThatExistsEvictsOnlyWhenToldAndKeepsThat() throws IOException {
        try (LocalCluster before = LocalCluster.start(directory, 1)) {
            write300Kilobytes(clients.open(before.port(0)));
        }
        try (LocalCluster again = LocalCluster.start(directory, 1, CACHE)) {
            RespSocket client = clients.open(again.port(0));
            assertTold(client, 0, "noeviction");
            assertThat(client.ask("CONFIG SET maxmemory 90k")).isEqualTo("OK");
            assertTold(client, 90_000, "noeviction");
            assertThat(client.ask("CONFIG SET maxmemory-policy allkeys-lfu timeout x"))
                    .startsWith("-ERR");
            assertThat(client.ask("CONFIG SET maxmemory-policy oldest")).contains("must be one of");
            assertThat(again.server(0).services().eviction().isOn()).isFalse();
            assertThat(client.ask("DBSIZE")).isEqualTo(":300");

            assertThat(client.ask("CONFIG SET maxmemory-policy allkeys-lfu")).isEqualTo("OK");
            awaitEviction(client);
        }
        try (LocalCluster plain = LocalCluster.start(directory, 1)) {
            RespSocket client = clients.open(plain.port(0));
            assertTold(client, 90_000, "allkeys-lfu");
            assertThat(client.ask("CONFIG SET maxmemory-policy noeviction")).isEqualTo("OK");
            assertThat(plain.server(0).services().eviction().isOn()).isFalse();
            assertThat(client.ask("CONFIG SET maxmemory-policy allkeys-random")).isEqualTo("OK");
            assertTold(client, 90_000, "allkeys-random");
        }
    }

    @Test
    void aRewrittenFileHasTheLimitInForceAndTheSameMemoryLimit() throws IOException {
        Path file = Files.writeString(directory.resolve("redis.conf"), "maxmemory 64mb\n");
        try (LocalCluster alone = LocalCluster.start(directory, 1)) {
            alone.server(0).services().configuration().file(new ConfigurationFile(file, List.of()));
            RespSocket client = clients.open(alone.port(0));
            assertThat(client.askAll(List.of(
                            List.of("RT.KEYSPACE", "SET", "", "maxmemory", "50gb", "maxmemory-policy", "volatile-lru"),
                            List.of("CONFIG", "REWRITE"))))
                    .containsOnly("OK");
        }
        Configuration next = new Configuration();
        read(Files.readString(file), next);
        assertThat(next.number(Settings.MAXMEMORY)).isEqualTo(50L << 30);
        assertThat(next.text(Settings.MAXMEMORY_POLICY)).isEqualTo("volatile-lru");
        assertThat(next.number(Settings.MEMORY_LIMIT)).isEqualTo(64L << 20);
    }

    @Test
    void aPolicyOfAnotherServerDoesNotStopTheStart() {
        Configuration newer = new Configuration();
        assertThat(read("maxmemory-policy allkeys-lrm", newer).remarks()).anyMatch(line -> line.contains("lrm"));
        assertThat(newer.text(Settings.MAXMEMORY_POLICY)).isEqualTo("allkeys-lru");
        Configuration unknown = new Configuration();
        assertThat(read("maxmemory-policy oldest", unknown).remarks()).anyMatch(line -> line.contains("oldest"));
        assertThat(unknown.text(Settings.MAXMEMORY_POLICY)).isEqualTo("noeviction");
    }
}
