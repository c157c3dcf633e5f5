package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people bring from Redis and its relatives, and what editors make of it. */
class RedisConfTest {
    /** What is not a comment in the redis.conf of Debian's redis-server 7.0. */
    private static final String DEBIAN =
            """
            bind 127.0.0.1 -::1
            protected-mode yes
            port 6379
            tcp-backlog 511
            timeout 0
            tcp-keepalive 300
            daemonize yes
            pidfile /run/redis/redis-server.pid
            loglevel notice
            logfile /var/log/redis/redis-server.log
            databases 16
            always-show-logo no
            set-proc-title yes
            proc-title-template "{title} {listen-addr} {server-mode}"
            stop-writes-on-bgsave-error yes
            rdbcompression yes
            rdbchecksum yes
            dbfilename dump.rdb
            rdb-del-sync-files no
            dir /var/lib/redis
            replica-serve-stale-data yes
            replica-read-only yes
            repl-diskless-sync yes
            repl-diskless-sync-delay 5
            repl-diskless-sync-max-replicas 0
            repl-diskless-load disabled
            repl-disable-tcp-nodelay no
            replica-priority 100
            acllog-max-len 128
            lazyfree-lazy-eviction no
            lazyfree-lazy-expire no
            lazyfree-lazy-server-del no
            replica-lazy-flush no
            lazyfree-lazy-user-del no
            lazyfree-lazy-user-flush no
            oom-score-adj no
            oom-score-adj-values 0 200 800
            disable-thp yes
            appendonly no
            appendfilename "appendonly.aof"
            appenddirname "appendonlydir"
            appendfsync everysec
            no-appendfsync-on-rewrite no
            auto-aof-rewrite-percentage 100
            auto-aof-rewrite-min-size 64mb
            aof-load-truncated yes
            aof-use-rdb-preamble yes
            aof-timestamp-enabled no
            slowlog-log-slower-than 10000
            slowlog-max-len 128
            latency-monitor-threshold 0
            notify-keyspace-events ""
            hash-max-listpack-entries 512
            hash-max-listpack-value 64
            list-max-listpack-size -2
            list-compress-depth 0
            set-max-intset-entries 512
            zset-max-listpack-entries 128
            zset-max-listpack-value 64
            hll-sparse-max-bytes 3000
            stream-node-max-bytes 4096
            stream-node-max-entries 100
            activerehashing yes
            client-output-buffer-limit normal 0 0 0
            client-output-buffer-limit replica 256mb 64mb 60
            client-output-buffer-limit pubsub 32mb 8mb 60
            hz 10
            dynamic-hz yes
            aof-rewrite-incremental-fsync yes
            rdb-save-incremental-fsync yes
            jemalloc-bg-thread yes
            """;

    /** From redis.conf of Redis 6.0 and 8.4, and from valkey.conf of Valkey 9, what 7.0 does not have. */
    private static final String OTHERS =
            """
            gopher-enabled no
            hash-max-ziplist-entries 512
            hash-max-ziplist-value 64
            list-max-ziplist-size -2
            zset-max-ziplist-entries 128
            zset-max-ziplist-value 64
            set-max-listpack-entries 128
            set-max-listpack-value 64
            lua-time-limit 5000
            io-threads-do-reads no
            loadmodule ./modules/redisbloom/redisbloom.so
            search-default-dialect 1
            ts-num-threads 3
            bf-error-rate 0.01
            cf-bucket-size 2
            replica-full-sync-buffer-limit 256mb
            repl-diskless-sync-period 0
            lazyexpire-nested-arbitrary-keys yes
            tcp-keepalive-probes 3
            commandlog-execution-slower-than 20000
            commandlog-slow-execution-max-len 99
            commandlog-request-larger-than 1048576
            primaryauth ""
            tls-port 0
            replicaof no one
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private final Configuration configuration = new Configuration();
    private final SettingsReader reader = new SettingsReader(configuration);

    private void read(String text) {
        reader.text("redis.conf", text.getBytes(StandardCharsets.UTF_8));
        reader.finish();
    }

    @Test
    void debiansFileIsTakenWithOneRemarkOnWhatHasNoEffect() {
        read(DEBIAN);
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks()).singleElement().asString().contains("hz, ", "appendonly no", "list-compress-depth").doesNotContain("tcp-backlog", " dir");
        assertThat(configuration.text(Settings.DATA_DIR)).isEqualTo("/var/lib/redis");
        assertThat(configuration.text(Settings.DIR)).isEqualTo("/var/lib/redis");
        assertThat(configuration.text(Settings.PIDFILE)).isEqualTo("/run/redis/redis-server.pid");
        assertThat(configuration.text(Settings.LOGFILE)).isEqualTo("/var/log/redis/redis-server.log");
        assertThat(configuration.isYes(Settings.DAEMONIZE)).isTrue();
        assertThat(configuration.words(Settings.BIND)).containsExactly("127.0.0.1", "-::1");
        assertThat(configuration.outputLimitBytes("normal")).isEqualTo(Long.MAX_VALUE);
        // What it really does, whatever the file would like.
        assertThat(configuration.text(Settings.APPENDONLY)).isEqualTo("yes");
    }

    @Test
    void filesOfOtherVersionsAreTaken() {
        read(OTHERS);
        assertThat(reader.problems()).isEmpty();
        assertThat(configuration.number(Settings.SLOWLOG_LOG_SLOWER_THAN)).isEqualTo(20_000);
        assertThat(configuration.number(Settings.SLOWLOG_MAX_LEN)).isEqualTo(99);
    }

    @Test
    void everyPromiseThatWouldBeBrokenStopsTheStartWithItsLine() {
        read("""
                port 7000
                rename-command CONFIG ""
                masterauth secret
                replicaof 10.0.0.1 6379
                sentinel monitor mymaster 127.0.0.1 6379 2
                """);
        assertThat(reader.problems()).hasSize(4);
        for (int line = 2; line <= 5; line++) {
            assertThat(reader.problems().get(line - 2)).startsWith("redis.conf, line " + line + ": ").contains("cannot be ignored");
        }
        assertThat(String.join("", reader.problems())).doesNotContain("secret ");
    }

    @Test
    void portZeroWithAUnixSocketOpensNoPortThatIsNotNamed() {
        read("port 0\nunixsocket redis.sock\nunixsocketperm 0770\ndir /var/lib/redis\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks()).isEmpty();
        assertThat(configuration.isSocketOnly()).isTrue();
        assertThat(configuration.hasNodePort()).isFalse();
        assertThat(configuration.text(Settings.UNIXSOCKETPERM)).isEqualTo("770");
        assertThat(configuration.outputFile(Settings.UNIXSOCKET)).isEqualTo("/var/lib/redis/redis.sock");
        read("join 10.0.0.1:16379\n");
        assertThat(reader.problems()).singleElement().asString().contains("give 'node-port'");
    }

    @Test
    void mistakeAboutTheSocketStopsOnlyAServerThatHasNoOtherAddress() {
        read("unixsocket /run/redis.sock\nunixsocketperm 780\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks()).singleElement().asString().contains("line 2", "octal", "without a Unix socket");
        assertThat(configuration.text(Settings.UNIXSOCKET)).isEmpty();

        SettingsReader second = new SettingsReader(new Configuration());
        second.text("redis.conf", "port 0\nunixsocket /run/two words\n".getBytes(StandardCharsets.UTF_8));
        second.finish();
        assertThat(second.problems()).singleElement().asString().contains("takes one value");
    }

    @Test
    void maxmemoryIsMemoryLimitUnlessThatIsGiven() {
        read("maxmemory 2gb\nmaxmemory-policy noeviction\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.saysMemoryLimit()).isTrue();
        assertThat(configuration.number(Settings.MEMORY_LIMIT)).isEqualTo(2L << 30);
        assertThat(String.join("; ", reader.remarks())).contains("memory-limit, 2048mb", "nothing is refused");

        Configuration both = new Configuration();
        SettingsReader second = new SettingsReader(both);
        second.text("redis.conf", "memory-limit 1gb\nmaxmemory 100\n".getBytes(StandardCharsets.UTF_8));
        second.finish();
        assertThat(both.number(Settings.MEMORY_LIMIT)).isEqualTo(1L << 30);

        Configuration none = new Configuration();
        SettingsReader third = new SettingsReader(none);
        third.text("redis.conf", "maxmemory 0\n".getBytes(StandardCharsets.UTF_8));
        third.finish();
        assertThat(third.saysMemoryLimit()).isFalse();
        assertThat(third.remarks()).isEmpty();
    }

    @Test
    void commentBehindAValueIsRefusedAndNotTakenForAPartOfIt() {
        read("""
                requirepass s3cret # boss
                data-dir /tmp/x # here
                bind 127.0.0.1 # local
                bind # nothing
                client-output-buffer-limit normal 0 0 0 # all
                data-dir /tmp/two words
                requirepass #one
                data-dir "/tmp/a # b"
                """);
        assertThat(reader.problems()).hasSize(6);
        assertThat(reader.problems().getFirst()).startsWith("redis.conf, line 1: there is a comment behind the value of 'requirepass'").doesNotContain("s3cret");
        assertThat(reader.problems().get(5)).contains("'data-dir' takes one value, and there are 2");
        assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo("#one");
        assertThat(configuration.text(Settings.DATA_DIR)).isEqualTo("/tmp/a # b");
    }

    @Test
    void escapesMeanBytesAndQuotesBeginAnywhere() {
        read("requirepass \"\\xc3\\xa4\\t\\\"\"\r\ndata-dir\t/tmp/\"a b\"\r\nrack 'it\\'s'\r\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo("\u00e4\t\"");
        assertThat(configuration.text(Settings.DATA_DIR)).isEqualTo("/tmp/a b");
        assertThat(configuration.text(Settings.RACK)).isEqualTo("it's");
    }

    @Test
    void encodingsOtherThanUtf8AreNamedAsTheCause() {
        read("\ufeffport 7001\n# plain\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(configuration.integer(Settings.PORT)).isEqualTo(7001);
        for (Charset charset : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE, Charset.forName("UTF-32"))) {
            SettingsReader wide = new SettingsReader(new Configuration());
            wide.text("wide.conf", "port 7001\n".getBytes(charset));
            assertThat(wide.problems()).as(charset.name()).singleElement().asString().startsWith("wide.conf ").contains("UTF-16", "UTF-8");
        }
        SettingsReader latin = new SettingsReader(new Configuration());
        latin.text("latin.conf", "# gr\u00fcn\ndata-dir gr\u00fcn\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(latin.problems()).containsExactly("latin.conf, line 2: not UTF-8 text; save the file as UTF-8");
    }

    @Test
    void blanksAndQuotesOfWebPagesAreNamed() {
        read("port\u00a07000\nrequirepass \u201csecret\u201d\nport=7000\nport: 7000\nport = 7000\n");
        assertThat(reader.problems()).hasSize(5);
        assertThat(reader.problems().get(0)).contains("U+00A0");
        assertThat(reader.problems().get(1)).contains("U+201C");
        assertThat(reader.problems().subList(2, 5)).allMatch(problem -> problem.contains("separated by a blank"));
    }

    @Test
    void includedFilesAreReadInTheirPlace() throws IOException {
        Path parts = Files.createDirectory(directory.resolve("parts"));
        Files.writeString(parts.resolve("b.conf"), "timeout 2\n");
        Files.writeString(parts.resolve("a.conf"), "timeout 1\ntimeuot 1\n");
        Files.writeString(parts.resolve("none.txt"), "timeout 9\n");
        read("timeout 5\ninclude " + parts + "/*.conf\ninclude " + parts + "/*.nothing\ninclude " + parts + "/missing\n");
        assertThat(configuration.integer(Settings.TIMEOUT)).isEqualTo(2);
        assertThat(reader.problems())
                .containsExactly(
                        parts + "/a.conf, line 2: unknown setting 'timeuot': did you mean 'timeout'?",
                        "redis.conf, line 4: cannot read configuration file " + parts + "/missing: no such file or directory");

        Path circle = directory.resolve("circle.conf");
        Files.writeString(circle, "include " + circle + "\n");
        SettingsReader endless = new SettingsReader(new Configuration());
        endless.file(circle);
        assertThat(endless.problems()).singleElement().asString().contains("16 deep");
    }
}
