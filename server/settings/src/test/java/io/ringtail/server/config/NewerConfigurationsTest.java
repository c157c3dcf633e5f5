package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of today's Redis and Valkey, and of versions that do not exist yet. */
class NewerConfigurationsTest {
    private final Configuration configuration = new Configuration();
    private final SettingsReader reader = new SettingsReader(configuration);

    private void read(String text) {
        reader.text("redis.conf", text.getBytes(StandardCharsets.UTF_8));
        reader.finish();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis-8.8.conf", "valkey-9.1.conf"})
    void everySettingOfTodaysServersIsKnown(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(name))) {
            read(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks()).noneMatch(remark -> remark.contains("unknown"));
        assertThat(configuration.text(Settings.NODE_PORT)).isEqualTo("auto");
        assertThat(configuration.text(Settings.ANNOUNCE_ADDRESS)).isEqualTo("auto");
    }

    @Test
    void clusterPortIsTheNodePort() {
        read("cluster-port 17000\n");
        assertThat(configuration.text(Settings.NODE_PORT)).isEqualTo("17000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "trie-node-size 4096",
                "turbo yes",
                "search.reader-threads 8",
                "repl-sync-burst 1 2",
                "cluster-allow-detours no",
                "tls-later-file \"\"",
                "slowlog-max-age 60"
            })
    void unknownLineIsSaidAndPassedOver(String line) {
        read(line + "\ntimeout 5\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks())
                .containsExactly("redis.conf, line 1: unknown setting '" + line.split(" ", -1)[0] + "' is passed over");
        assertThat(configuration.integer(Settings.TIMEOUT)).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        requirepas hidden;            did you mean 'requirepass'
        require-pass hidden;          did you mean 'requirepass'
        REQUIRE_PASS hidden;          did you mean 'requirepass'
        bnid 10.0.0.1;                did you mean 'bind'
        ts-port 6380;                 did you mean 'tls-port'
        uesr app on >hidden;          did you mean 'user'
        inclde hidden.conf;           did you mean 'include'
        apendfsync always;            did you mean 'appendfsync'
        rename-comand CONFIG hidden;  did you mean 'rename-command'
        --timeout 5;                  did you mean 'timeout'
        requirepassword hidden;       security
        admin-password hidden;        security
        tls-revoked hidden.crl;       security
        acl-default-deny yes;         security
        data-encryption yes;          security
        ip-allowlist 10.0.0.0/8;      security
        disable-commands FLUSHALL;    security
        durability sync;              durability
        aof-fsync-before-reply yes;   durability
        min-replicas-to-ack 2;        durability
        [section];                    a name and a value
        turbo = yes;                  separated by a blank
        turbo yes requirepass hidden; 'requirepass' stands among its values
        hz 10 requirepass hidden;     'requirepass' stands among its values
        save 60 1 requirepass hidden; 'requirepass' stands among its values
        """)
    void dangerousLineStopsTheStart(String line, String reason) {
        read(line + "\n");
        assertThat(reader.problems())
                .singleElement()
                .asString()
                .contains("line 1", reason)
                .doesNotContain("hidden");
    }

    @Test
    void ignoredLinesMayHaveWordsOfTheirOwn() {
        read("shutdown-on-sigterm save now\nloadmodule search.so TIMEOUT 500\nhz 10 # no timeout\nsyslog-ident user\n");
        assertThat(reader.problems()).isEmpty();
    }

    @Test
    void fileKeepsAllLettersOfEvents() {
        read("notify-keyspace-events KEAaocSTIV\n");
        assertThat(reader.remarks()).isEmpty();
        assertThat(configuration.text(Settings.NOTIFY_KEYSPACE_EVENTS)).isEqualTo("AaocKESTIV");
    }

    @ParameterizedTest
    @CsvSource({
        "data-directory ./elsewhere, data-dir", "storage_path /data, data-dir", "dbpath /data, data-dir",
        "seeds 10.0.0.1:16379, join", "seed-nodes 10.0.0.1:16379, join", "peers 10.0.0.1:16379, join",
        "retry_join 10.0.0.1, join", "cluster-size 3, bootstrap-expect", "copies 5, replication-factor"
    })
    void otherNameForWhereDataOrClusterAreStopsANewNode(String line, String meant) {
        read(line + "\n");
        assertThat(reader.problems()).singleElement().asString().contains("line 1", "did you mean '" + meant + "'");
    }

    @Test
    void nodeThatHasRunWithSuchANameStartsAgain(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve("manifest-000000000001"));
        read("seeds 10.0.0.1:16379\ndata-dir " + directory + "\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks()).singleElement().asString().endsWith("is passed over; did you mean 'join'?");
    }

    @Test
    void suchANameBesideTheRightOneIsPassedOver() {
        read("seeds 10.0.0.1:16379\njoin 10.0.0.1:16379\n");
        assertThat(reader.problems()).isEmpty();
    }

    @Test
    void unknownOptionIsAMistake() {
        reader.option("trie-node-size", List.of("4096"));
        reader.setting("trie-node-size", "4096");
        assertThat(reader.problems()).hasSize(2);
    }

    @Test
    void valuesBeyondWhatThereIsHereAreLoweredAndSaid() {
        read("databases 1000\nproto-max-bulk-len 4gb\ntcp-backlog 65536\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks()).hasSize(3);
        assertThat(configuration.integer(Settings.DATABASES)).isEqualTo(255);
        RedisValues.CEILINGS.forEach((setting, ceiling) -> {
            assertThat(setting.parse(ceiling.toString())).isEqualTo(ceiling.toString());
            assertThatThrownBy(() -> setting.parse(Long.toString(ceiling + 1))).hasMessageContaining("between");
        });
    }
}
