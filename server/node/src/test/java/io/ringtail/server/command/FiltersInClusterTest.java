package io.ringtail.server.command;

import static io.ringtail.server.command.FilterItems.ones;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bloom and Cuckoo filters on three nodes. */
class FiltersInClusterTest {
    private static final int ITEMS = 2000;

    @TempDir
    static Path directory;

    private static final Clients CLIENTS = new Clients();
    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, 3, "keyspace", "cut: quorum sloppy");
    }

    @AfterAll
    static void stop() throws IOException {
        CLIENTS.close();
        cluster.close();
    }

    private static Function<List<String>, String> client(int node, String level) throws IOException {
        RespSocket socket = CLIENTS.open(cluster.port(node), "RT.CONSISTENCY READ " + level + " WRITE " + level);
        return words -> {
            try {
                return socket.ask(words);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    private static String ask(Function<List<String>, String> client, String line) {
        return client.apply(List.of(line.split(" ")));
    }

    @Test
    void noItemOfEitherSideOfACutIsLost() throws IOException {
        Function<List<String>, String> all = client(0, "ALL");
        Function<List<String>, String> left = client(0, "QUORUM");
        Function<List<String>, String> right = client(2, "QUORUM");
        ask(all, "BF.RESERVE cut:bloom 0.000001 3000");
        ask(all, "CF.RESERVE cut:cuckoo 4096 EXPANSION 2");
        ask(all, "CF.ADD cut:removed a");
        List<String> additions = List.of("BF.MADD cut:bloom", "CF.INSERT cut:cuckoo ITEMS", "BF.MADD cut:deleted");
        additions.forEach(addition -> ones(all, addition, "before", ITEMS));

        cluster.cutOff(2);
        assertThat(ask(left, "BF.RESERVE cut:mixed 0.000001 5000")).isEqualTo("OK");
        assertThat(ask(left, "CF.RESERVE cut:mixed-cuckoo 5000")).isEqualTo("OK");
        for (String addition :
                List.of(additions.get(0), additions.get(1), "BF.MADD cut:mixed", "CF.INSERT cut:mixed-cuckoo ITEMS")) {
            ones(left, addition, "left", ITEMS);
            ones(right, addition, "right", ITEMS);
        }
        assertThat(ask(left, "DEL cut:deleted")).isEqualTo(":1");
        assertThat(ask(right, "BF.ADD cut:deleted new")).isEqualTo(":1");
        assertThat(ask(left, "CF.DEL cut:removed a")).isEqualTo(":1");
        assertThat(ask(right, "CF.DEL cut:removed a")).isEqualTo(":1");
        cluster.mend();

        checkMerged(client(2, "ALL"), 0);
        // These changes store the merges.
        for (String key : List.of("bloom", "mixed", "deleted")) {
            assertThat(ask(all, "BF.ADD cut:" + key + " after")).isEqualTo(":1");
        }
        assertThat(ask(all, "CF.ADD cut:cuckoo after")).isEqualTo(":1");
        checkMerged(client(1, "ALL"), 1);
        assertThat(ask(all, "CF.DEL cut:mixed-cuckoo right7")).isEqualTo(":1");
        assertThat(ask(all, "CF.EXISTS cut:mixed-cuckoo right7")).isEqualTo(":0");
        for (String key : List.of("bloom", "mixed", "deleted", "cuckoo", "mixed-cuckoo", "removed")) {
            String dump = ask(all, "DUMP cut:" + key);
            assertThat(all.apply(List.of("RESTORE", key, "0", dump.substring(1, dump.length() - 1))))
                    .as(key)
                    .isEqualTo("OK");
        }
    }

    private static void checkMerged(Function<List<String>, String> client, int addedAfter) {
        for (String lookup : List.of(
                "BF.MEXISTS cut:bloom",
                "CF.MEXISTS cut:cuckoo",
                "BF.MEXISTS cut:mixed",
                "CF.MEXISTS cut:mixed-cuckoo")) {
            assertThat(ones(client, lookup, "left", ITEMS)).as(lookup).isEqualTo(ITEMS);
            assertThat(ones(client, lookup, "right", ITEMS)).as(lookup).isEqualTo(ITEMS);
            assertThat(ones(client, lookup, "other", ITEMS)).as(lookup).isLessThan(ITEMS / 50);
        }
        assertThat(ones(client, "BF.MEXISTS cut:bloom", "before", ITEMS)).isEqualTo(ITEMS);
        assertThat(ask(client, "BF.CARD cut:bloom")).isEqualTo(":" + (3 * ITEMS + addedAfter));
        assertThat(ask(client, "CF.INFO cut:cuckoo")).contains("inserted :" + (3 * ITEMS + addedAfter) + " ");
        assertThat(ask(client, "CF.COUNT cut:cuckoo before1")).isEqualTo(":1");
        assertThat(ask(client, "CF.INFO cut:removed")).contains("inserted :0 ");
        assertThat(ask(client, "BF.EXISTS cut:deleted new")).isEqualTo(":1");
        assertThat(ones(client, "BF.MEXISTS cut:deleted", "before", ITEMS)).isLessThan(ITEMS / 10);
    }

    @Test
    void longCommandsAreAnswered() throws IOException {
        FilterItems.checkLongCommands(CLIENTS.open(cluster.port(1)));
    }

    @Test
    void commandsForAnyTypeKnowFiltersOfManyPages() throws IOException {
        ones(client(0, "QUORUM"), "BF.INSERT pages CAPACITY 5000 ITEMS", "item", 200);
        ModuleTypeChecks.check(cluster, "pages", CollectionType.BLOOM, "BF.MADD %s a b");
    }
}
