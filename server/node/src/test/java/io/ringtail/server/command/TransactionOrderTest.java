package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction answers and leaves what its commands would one by one, or it is refused and does nothing. */
class TransactionOrderTest {
    private static final String CREATE = "FT.CREATE i PREFIX 1 d: SCHEMA t TAG";
    private static final String SEARCH = "FT.SEARCH i * LIMIT 0 0";
    private static final String LOAD =
            "FUNCTION LOAD \"#!lua name=l\\nredis.register_function('f', function() return 7 end)\"";
    private static final String SHA = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    private static final String FEED = "RT.FEED CREATE f PREFIX fed: STREAM s FROM NOW";
    private static final String SET_UP = "FLUSHALL; FUNCTION FLUSH; SCRIPT FLUSH; " + CREATE + "; HSET d:old t a";
    private static final String LOOK = "SELECT 0; EXISTS d:old; EXISTS d:new; GET n; FT._LIST; FUNCTION LIST";

    private static final List<String> ORDERED = List.of(
            "INCR n; FT.DROPINDEX i DD; " + CREATE + "; HSET d:new t b; " + SEARCH + "; INCR n",
            "HSET d:new t b; FT.DROPINDEX i DD; INCR n",
            "FT.DROP i; EXISTS d:old",
            "FT.CREATE j SCHEMA t TAG; FT.ALIASADD a i; FT.ALIASUPDATE a j; FT.ALIASLIST j; FT.ALIASDEL a; FLUSHDB",
            "FT.ALTER i SCHEMA ADD u TAG; FT._LIST; FT.CURSOR DEL i 1; FT.INFO none; FLUSHALL; " + CREATE,
            "FLUSHDB; HSET d:old t a; " + CREATE + "; HSET d:new t b",
            "FT.DROPINDEX i; FT.CREATE i SKIPINITIALSCAN SCHEMA t TAG; HSET d:new t b; " + SEARCH,
            "FT.TAGVALS i t; FT.AGGREGATE i * LOAD 1 t; HELLO 9; " + SEARCH + "; HSET d:new t b; " + SEARCH,
            "FT.SYNUPDATE i g a b; FT.SYNDUMP i; FT.EXPLAIN i a; FT.EXPLAINCLI i *; FLUSHDB",
            "FT.SPELLCHECK i ab TERMS INCLUDE w; FT.DICTADD w abc; FT.SPELLCHECK i ab TERMS INCLUDE w",
            "FT.SUGADD w one 1; " + SEARCH + "; FT.SUGADD w two 1",
            "FT.ALIASADD a i; FT.DROPINDEX a DD; EVAL return(redis.call(ARGV[1],KEYS[1])) 1 d:old EXISTS",
            "HSET d:new t b; SELECT 1; " + CREATE + "; FT.DROPINDEX i DD; HSET d:new t b; DBSIZE",
            "FUNCTION LIST; FUNCTION STATS; FUNCTION DUMP; INCR n; " + LOAD + "; FCALL f 0; FUNCTION DELETE l",
            LOAD + "; FUNCTION RESTORE none; FUNCTION FLUSH; FCALL f 0",
            "SCRIPT FLUSH; SCRIPT EXISTS " + SHA + "; SCRIPT LOAD 'return 1'; SCRIPT EXISTS " + SHA,
            "EVAL return(1) 0; SCRIPT FLUSH; FT.CREATE j SCHEMA t TAG; FT._LIST; EVAL return(2) 0",
            "SCRIPT LOAD 'return 1'; SCRIPT FLUSH; SCRIPT EXISTS " + SHA,
            "FT.CREATE j PREFIX 1 j: SCHEMA t TAG; HSET j:1 t a; " + SEARCH + "; HSET j:2 t a",
            "HSET d:new t b; " + SEARCH + "; EXPIRE d:new 600; INCR d:n; ZADD d:z 1 a; LPUSH d:old a",
            "CLUSTER COUNTKEYSINSLOT 3432; CLUSTER GETKEYSINSLOT 3432 1; INCR n",
            "RT.FEED LIST; " + FEED + "; XGROUP CREATE s g 0; RT.FEED DROP f");

    private static final List<String> REFUSED = List.of(
            "MULTI; HSET d:old t b; FT.DROPINDEX i DD; HSET d:new t b",
            "MULTI; HSET d:new t b; " + SEARCH + "; DEL d:old",
            "MULTI; HSET d:new t b; " + SEARCH + "; EXPIRE d:old 0",
            "MULTI; HSET d:new t b; " + SEARCH + "; SET d:old a",
            "MULTI; HSET d:new t b; " + SEARCH + "; SUNIONSTORE d:old none",
            "MULTI; FT.ALIASADD a i; HSET d:new t b; FT.SEARCH a *; DEL d:old",
            "WATCH n; MULTI; FT.DROPINDEX i DD; HSET d:new t b");

    private static List<String> send(RespSocket client, String lines) throws IOException {
        List<String> replies = new ArrayList<>();
        client.send(lines.replace("; ", "\r\n"));
        for (String _ : lines.split("; ", -1)) {
            replies.add(client.read());
        }
        return replies;
    }

    private static void tryWatchedScriptsAndFunctions(RespSocket client) throws IOException {
        String aborted = "WATCH n; INCR n; MULTI; SCRIPT FLUSH; EVAL return(2) 0; EXEC";
        assertThat(send(client, "SCRIPT LOAD 'return 1'; " + aborted + "; EVALSHA " + SHA + " 0"))
                .endsWith("nil", client.ask("EVAL return(1) 0"));
        send(client, LOAD);
        String again = "WATCH n; MULTI; " + LOAD.replace("LOAD", "LOAD REPLACE") + "; FCALL f 0; EXEC";
        assertThat(send(client, again).getLast()).endsWith("7]");
        assertThat(send(client, again.replace('7', '8')).getLast()).startsWith("-EXECABORT");
        String deleting = "MULTI; FCALL f 0; FUNCTION DELETE l; FCALL f 0; EXEC";
        assertThat(send(client, deleting).getLast()).startsWith("-EXECABORT");
        assertThat(send(client, deleting.replace(" l;", " other;")).getLast()).endsWith("7]");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void commandsTakeEffectInTheirOrder(int nodes, @TempDir Path directory) throws IOException {
        try (LocalCluster cluster =
                        LocalCluster.start(directory, nodes, "write-timeout", "30000", "read-timeout", "30000");
                RespSocket client = new RespSocket(cluster.port(0))) {
            assertThat(cluster.server(0).services().table().indexed().stream()
                            .filter(command -> command.concern() != null)
                            .map(command -> command.fullName().replace('|', ' ').toUpperCase(Locale.ROOT)))
                    .allMatch(ORDERED.toString()::contains, "is tried here");
            for (String lines : ORDERED) {
                send(client, SET_UP);
                String oneByOne = "[" + String.join(" ", send(client, lines)) + "]" + send(client, LOOK);
                send(client, SET_UP);
                assertThat(send(client, "MULTI; " + lines + "; EXEC").getLast() + send(client, LOOK))
                        .as(lines)
                        .isEqualTo(oneByOne);
            }
            send(client, SET_UP);
            List<String> before = send(client, LOOK);
            for (String lines : REFUSED) {
                assertThat(send(client, lines + "; EXEC").getLast())
                        .startsWith("-EXECABORT")
                        .contains("between");
                assertThat(send(client, LOOK)).as(lines).isEqualTo(before);
            }
            assertThat(send(client, "WATCH n; INCR n; MULTI; " + SEARCH + "; DEL d:old; EXEC")
                            .getLast())
                    .isEqualTo("nil");
            tryWatchedScriptsAndFunctions(client);
            send(client, "MULTI; FT.DROPINDEX i DD; HSET d:new t b");
            client.ask("SET " + "k".repeat(70_000) + " v");
            assertThat(client.ask("EXEC"))
                    .as("a commit that fails after a step")
                    .matches("\\[OK -ERR .* -ERR .*]");
        }
    }
}
