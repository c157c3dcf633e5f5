package io.ringtail.server.command.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.net.RawClient;
import io.ringtail.server.net.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What clients expect of a server that calls itself Redis 7.4. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class Redis74Test {
    private TestServer server;
    private RawClient client;

    @BeforeAll
    void start() throws IOException {
        server = new TestServer();
        client = new RawClient(server.port);
    }

    @AfterAll
    void stop() throws IOException {
        client.close();
        server.close();
    }

    private String ask(String line) throws IOException {
        return client.ask(line.split(" ", -1));
    }

    private String eval(String script) throws IOException {
        return client.ask("EVAL", script, "0");
    }

    @Test
    void versionIsTheSameEverywhere() throws IOException {
        assertThat(ask("HELLO")).contains("$7.4.0");
        assertThat(ask("INFO")).contains("redis_version:7.4.0", "evicted_scripts:0");
        assertThat(eval("return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}"))
                .isEqualTo("[$7.4.0, :459776]");
    }

    @Test
    void scriptsHaveAClockAndNothingElseOfTheSystem() throws IOException {
        assertThat(eval("local t = os.clock() while os.clock() - t < 0.001 do end return 1"))
                .isEqualTo(":1");
        assertThat(eval("local n = {} for k in pairs(os) do n[#n + 1] = k end return n"))
                .isEqualTo("[$clock]");
        assertThat(eval("os.clock = nil")).contains("readonly");
    }

    @Test
    void readWithBlockAnswersAtOnceInAScript() throws IOException {
        String read = "return redis.call('xread', 'block', 0, 'streams', 'waited', '+') or 'nothing'";
        assertThat(eval(read)).isEqualTo("$nothing");
        ask("XADD waited 1-1 a b");
        assertThat(eval(read)).isEqualTo("[[$waited, [[$1-1, [$a, $b]]]]]");
    }

    @Test
    void clientLineCountsWatchedKeys() throws IOException {
        ask("WATCH a b");
        assertThat(ask("CLIENT INFO")).contains(" multi=-1 watch=2 qbuf=");
        ask("UNWATCH");
        assertThat(ask("CLIENT INFO")).contains(" watch=0 ");
    }

    @Test
    void newOptionsAreRefusedInRedisWords() throws IOException {
        ask("SADD set a");
        for (String scan : new String[] {"SCAN", "SSCAN set"}) {
            assertThat(ask(scan + " 0 NOVALUES")).isEqualTo("-ERR NOVALUES option can only be used in HSCAN");
        }
        assertThat(ask("CLIENT KILL MAXAGE 0")).isEqualTo("-ERR maxage should be greater than 0");
        ask("XGROUP CREATE stream g $ MKSTREAM");
        assertThat(ask("XREADGROUP GROUP g c STREAMS stream +")).startsWith("-ERR The + ID is meaningless");
    }

    @Test
    void smallHashWithAnExpiringFieldHasItsOwnEncoding() throws IOException {
        ask("HSET hash a 1 b 2");
        assertThat(ask("OBJECT ENCODING hash")).isEqualTo("$listpack");
        ask("HEXPIRE hash 1000 FIELDS 1 a");
        assertThat(ask("OBJECT ENCODING hash")).isEqualTo("$listpackex");
    }

    @Test
    void documentedFieldsRepeatInsideTheirBlock() {
        var arguments = CommandSyntax.parse("key FIELDS numfields field [field ...]");
        assertThat(arguments).hasSize(2);
        assertThat(arguments.getLast().token()).isEqualTo("FIELDS");
        assertThat(arguments.getLast().arguments())
                .extracting(CommandArgument::multiple)
                .containsExactly(false, true);
    }
}
