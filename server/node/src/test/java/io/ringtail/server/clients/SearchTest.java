package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.net.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Search on one node, as clients see it. The module {@code search} tests the language of queries. */
class SearchTest {
    @TempDir
    Path directory;

    private LocalCluster cluster;
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        cluster = LocalCluster.start(directory, 1);
        client = new RawClient(cluster.port(0));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        cluster.close();
    }

    private String ask(String line) throws IOException {
        return client.ask(line.split(" "));
    }

    private void run(String... lines) throws IOException {
        for (String line : lines) {
            assertThat(ask(line)).as(line).doesNotStartWith("-");
        }
    }

    private String keys(String query) throws IOException {
        return client.ask("FT.SEARCH", "i", query, "NOCONTENT", "SORTBY", "n");
    }

    private void createIndex() throws IOException {
        run("FT.CREATE i PREFIX 1 d: SCHEMA t TAG n NUMERIC SORTABLE");
    }

    @Test
    void findsKeysFromBeforeTheIndexAndFollowsEachKindOfChange() throws IOException {
        run("HSET d:1 t a n 1", "HSET other t a n 0", "SET d:string a");
        createIndex();
        run("HSET d:2 t a n 2 more " + "x".repeat(5000));
        assertThat(keys("@t:{a}")).isEqualTo("[:2, $d:1, $d:2]");

        run("HSET d:2 t b", "HINCRBY d:1 n 5", "COPY d:1 d:3", "RENAME other d:0");
        assertThat(keys("@t:{a} @n:[0 5]")).isEqualTo("[:1, $d:0]");
        assertThat(keys("@t:{b}")).isEqualTo("[:1, $d:2]");

        run("RENAME d:0 other", "SET d:1 a", "HDEL d:3 t", "DEL d:2");
        assertThat(ask("FT.SEARCH i *")).isEqualTo("[:1, $d:3, [$n, $6]]");
    }

    @Test
    void followsChangesInPlaceOfALargeDocument() throws IOException {
        run("FT.CREATE i ON JSON SCHEMA $.n AS n NUMERIC $.list[-1] AS last TAG");
        String list = IntStream.range(0, 3000).mapToObj(i -> "\"e" + i + "\"").collect(Collectors.joining(","));
        run("JSON.SET doc $ {\"n\":0,\"list\":[" + list + "]}");
        for (int i = 1; i <= 3; i++) {
            run("JSON.NUMINCRBY doc $.n 1", "JSON.ARRAPPEND doc $.list \"v" + i + "\"");
            assertThat(keys("@n:[" + i + " " + i + "] @last:{v" + i + "}")).isEqualTo("[:1, $doc]");
        }
        assertThat(ask("FT.CREATE j ON JSON SCHEMA $.[ AS n TAG")).startsWith("-Invalid JSONPath");
        // No key matches, so only the check of the request can refuse these paths.
        assertThat(ask("FT.SEARCH i @last:{none} RETURN 1 $.[")).startsWith("-");
        assertThat(ask("FT.AGGREGATE i @last:{none} LOAD 1 $.[")).startsWith("-");
    }

    @Test
    void aValueOfTheWrongTypeKeepsItsKeyOutAndFailsNoWrite() throws IOException {
        createIndex();
        assertThat(ask("HSET d:1 t a n many")).isEqualTo(":2");
        assertThat(keys("*")).isEqualTo("[:0]");
        String info = ask("FT.INFO i");
        assertThat(info.substring(info.indexOf("hash_indexing_failures"))).startsWith("hash_indexing_failures, :1,");
    }

    @Test
    void keysAndFieldsLeaveTheIndexWhenTheyExpire() throws IOException {
        createIndex();
        run("HSET d:1 t a n 1", "HSET d:2 t a n 2", "HSET d:3 t a n 3", "EXPIRE d:3 1000");
        assertThat(keys("@t:{a}")).startsWith("[:3");
        run("PEXPIRE d:1 30", "HPEXPIRE d:2 30 FIELDS 1 t");
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> ask("HEXISTS d:2 t").equals(":0"));
        assertThat(keys("@t:{a}")).isEqualTo("[:1, $d:3]");
        assertThat(keys("*")).isEqualTo("[:2, $d:2, $d:3]");
    }

    @Test
    void theOlderCommandDeletesAKey() throws IOException {
        createIndex();
        run("HSET d:1 t a n 1", "HSET d:2 t a n 2");
        assertThat(ask("FT.DEL other d:1")).isEqualTo("-Unknown index name");
        assertThat(ask("FT.DEL i d:1")).isEqualTo(":1");
        assertThat(ask("FT.DEL i d:1 DD")).isEqualTo(":0");
        assertThat(keys("*")).isEqualTo("[:1, $d:2]");
        assertThat(ask("FT.MGET i d:2")).endsWith("search does not support it");
    }

    @Test
    void skipInitialScanLeavesOlderKeysOut() throws IOException {
        run("HSET d:1 n 1", "FT.CREATE i SKIPINITIALSCAN SCHEMA n NUMERIC", "HSET d:2 n 2");
        assertThat(keys("*")).isEqualTo("[:1, $d:2]");
    }

    @Test
    void definitionsHaveTheErrorsThatProgramsCompare() throws IOException {
        createIndex();
        assertThat(ask("FT.CREATE i SCHEMA t TAG")).isEqualTo("-Index already exists");
        assertThat(ask("FT.DROPINDEX j")).isEqualTo("-Unknown Index name");
        assertThat(ask("FT.INFO j")).isEqualTo("-Unknown index name");
        assertThat(ask("FT.SEARCH j *")).isEqualTo("-j: no such index");
        assertThat(ask("FT.SEARCH i @t:{")).startsWith("-Syntax error");
        assertThat(ask("FT.HYBRID a b 1")).contains("FT.HYBRID", "does not support");
        assertThat(client.ask("EVAL", "return redis.call('FT.SEARCH', 'i', '*')", "0"))
                .contains("not allowed");
    }

    @Test
    void aliasesFollowAnAlteredIndexAndEndWithIt() throws IOException {
        createIndex();
        run("HSET d:1 t a n 1 u x", "FT.ALIASADD a i", "FT.ALTER a SCHEMA ADD u TAG");
        assertThat(ask("FT.SEARCH a @u:{x} NOCONTENT")).isEqualTo("[:1, $d:1]");
        assertThat(ask("FT.ALIASADD a i")).isEqualTo("-Alias already exists");
        run("FT.CREATE j PREFIX 1 e: SCHEMA t TAG", "FT.ALIASUPDATE a j");
        assertThat(ask("FT.SEARCH a *")).isEqualTo("[:0]");
        run("FT.DROPINDEX j");
        assertThat(ask("FT.ALIASDEL a")).isEqualTo("-Alias does not exist");
    }

    @Test
    void droppingWithDocumentsDeletesOnlyTheKeysOfTheIndex() throws IOException {
        createIndex();
        for (int i = 0; i < 300; i++) {
            run("HSET d:" + i + " n " + i);
        }
        run("SET d:string a", "HSET other n 1", "FT.DROPINDEX i DD");
        assertThat(ask("DBSIZE")).isEqualTo(":2");
        assertThat(ask("FT._LIST")).isEqualTo("[]");
    }

    @Test
    void anIndexBelongsToItsDatabaseAndGoesWithItsFlush() throws IOException {
        createIndex();
        run("SELECT 1");
        assertThat(ask("FT._LIST")).isEqualTo("[]");
        createIndex();
        run("HSET d:1 n 1", "FLUSHDB");
        assertThat(ask("FT._LIST")).isEqualTo("[]");
        createIndex();
        assertThat(keys("*")).isEqualTo("[:0]");
        run("SELECT 0");
        assertThat(ask("FT._LIST")).isEqualTo("[$i]");
        run("FLUSHALL");
        cluster.await(
                "void indexes to leave the catalog",
                () -> cluster.node(0).catalog().current().entries().isEmpty());
    }

    @Test
    void inATransactionASearchKeepsItsPlace() throws IOException {
        run("MULTI", "FT.CREATE i SCHEMA n NUMERIC", "FT.SEARCH i * NOCONTENT", "HSET d:1 n 1", "FT.INFO j", "PING");
        assertThat(ask("EXEC")).isEqualTo("[+OK, [:0], :1, -Unknown index name, +PONG]");
    }

    @Test
    void aPipelineKeepsItsOrder() throws IOException {
        createIndex();
        client.send("HSET d:1 n 1\r\nFT.SEARCH i * NOCONTENT\r\nDEL d:1\r\nFT.SEARCH i * NOCONTENT\r\n");
        assertThat(List.of(client.reply(), client.reply(), client.reply(), client.reply()))
                .containsExactly(":1", "[:1, $d:1]", ":1", "[:0]");
    }

    @Test
    void aUserNeedsAllKeysOfAnIndex() throws IOException {
        createIndex();
        run("FT.CREATE all SCHEMA n NUMERIC", "FT.CREATE part PREFIX 1 e: SCHEMA n NUMERIC", "FT.ALIASADD a all");
        run("ACL SETUSER reader on nopass +@search +auth %R~d* ~e: ~e:1* ~e:\\*", "AUTH reader x");
        assertThat(keys("*")).isEqualTo("[:0]");
        assertThat(ask("FT._LIST")).isEqualTo("[$i]");
        for (String line : List.of(
                "FT.SEARCH all *",
                "FT.SEARCH a *",
                "FT.INFO part",
                "FT.DROPINDEX all",
                "FT.DROPINDEX i DD",
                "FT.ALIASUPDATE a i",
                "FT.CREATE j SCHEMA n NUMERIC",
                "FT.CURSOR READ all 1")) {
            assertThat(ask(line)).as(line).startsWith("-NOPERM");
        }
    }

    @Test
    void nobodyTakesTheNamesOfAnotherUsersIndex() throws IOException {
        createIndex();
        run("FT.ALIASADD a i", "ACL SETUSER rival on nopass +@all %R~* ~own:*", "AUTH rival x");
        run("FT.CREATE own PREFIX 1 own: SCHEMA n NUMERIC", "FT.ALIASADD b own", "FT.ALIASDEL b");
        assertThat(ask("FT.CREATE a PREFIX 1 own: SCHEMA n NUMERIC")).startsWith("-NOPERM");
        run("FT.ALIASADD c own", "FT.CREATE c PREFIX 1 own: SCHEMA n NUMERIC", "FT.ALIASDEL c");
        for (String line : List.of("FT.ALIASUPDATE a own", "FT.ALIASADD i own", "FT.ALIASUPDATE i own")) {
            assertThat(ask(line)).as(line).startsWith("-NOPERM");
        }
        assertThat(ask("FT.ALIASLIST i")).isEqualTo("[$a]");
    }

    private void restart(List<String> lost) throws IOException {
        stop();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (lost.stream()
                        .anyMatch(part -> directory.relativize(file).toString().contains(part))) {
                    Files.write(file, new byte[100]);
                }
            }
        }
        start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "search/", "changes/", "search-indexed"})
    void anIndexOutlivesARestartAndDamagedFiles(String lost) throws IOException {
        createIndex();
        run("HSET d:1 t a n 1", "HSET d:2 t a n 2");
        assertThat(keys("@t:{a}")).startsWith("[:2");
        run("DEL d:1", "HSET d:3 t a n 3");
        restart(List.of(lost));
        assertThat(keys("@t:{a}")).isEqualTo("[:2, $d:2, $d:3]");
    }

    @Test
    void suggestionsAreRankedByWeightAndNearness() throws IOException {
        run("FT.SUGADD s Redis 2 PAYLOAD p", "FT.SUGADD s Redux 1", "FT.SUGADD s other 9", "ZADD z 1 a");
        assertThat(ask("FT.SUGGET s rE WITHSCORES")).isEqualTo("[$Redis, $1, $Redux, $0.5]");
        assertThat(ask("FT.SUGGET s re WITHPAYLOADS MAX 1")).isEqualTo("[$Redis, $p]");
        assertThat(ask("FT.SUGADD s Redux 1.5 INCR")).isEqualTo(":3");
        for (String typed : List.of("red", "ed", "rxed", "rad")) {
            assertThat(ask("FT.SUGGET s " + typed + " FUZZY")).isEqualTo("[$Redux, $Redis]");
        }
        assertThat(ask("FT.SUGGET none rad")).isEqualTo(ask("GET none"));
        assertThat(ask("FT.SUGGET s rad")).isEqualTo("[]");
        assertThat(ask("FT.SUGADD s Redux inf")).isEqualTo("-ERR invalid score");
        assertThat(ask("FT.SUGDEL s Red")).isEqualTo(":0");
        assertThat(ask("FT.SUGDEL s Redis")).isEqualTo(":1");
        assertThat(ask("FT.SUGLEN s")).isEqualTo(":2");
        assertThat(ask("FT.SUGADD z a 1")).startsWith("-WRONGTYPE");
    }

    @Test
    void synonymsAndDictionariesNeedTheRightsToTheirKeys() throws IOException {
        run("FT.CREATE i PREFIX 1 d: SCHEMA t TEXT n NUMERIC", "HSET d:1 t boy n 1", "HSET d:2 t baby n 2");
        run("FT.SYNUPDATE i g Boy child", "FT.SYNUPDATE i g SKIPINITIALSCAN baby", "HSET d:3 t baby n 3");
        run("FT.ALTER i SCHEMA ADD u TAG", "FT.DICTADD secret bay");
        assertThat(keys("child")).isEqualTo("[:2, $d:1, $d:3]");
        assertThat(ask("FT.SEARCH i child VERBATIM")).isEqualTo("[:0]");
        assertThat(ask("FT.SPELLCHECK i bax TERMS INCLUDE secret")).isEqualTo("[[$TERM, $bax, [[$0, $bay]]]]");
        assertThat(ask("FT.SPELLCHECK i bax TERMS INCLUDE none")).isEqualTo("-Dict does not exist: none");
        run("ACL SETUSER reader on >word %R~d:* +@search", "AUTH reader word");
        assertThat(ask("FT.SYNDUMP i")).isEqualTo("[$boy, [$g], $child, [$g], $baby, [$g]]");
        for (String line :
                List.of("FT.SPELLCHECK i bax TERMS INCLUDE secret", "FT.SYNUPDATE i g x", "FT.CONFIG SET TIMEOUT 1")) {
            assertThat(ask(line)).as(line).startsWith("-NOPERM");
        }
    }

    @Test
    void aCursorFailsIfItsIndexIsAlteredBetweenTwoBatches() throws IOException {
        run("FT.CREATE i PREFIX 1 d: SCHEMA t TAG");
        for (int i = 0; i < 60; i++) {
            run("HSET d:" + i + " t a price " + i + " body " + "x".repeat(100_000));
        }
        String page = ask("FT.AGGREGATE i * LOAD 2 price body SORTBY 1 @price MAX 99 WITHCURSOR COUNT 1");
        String cursor = page.substring(page.lastIndexOf(':') + 1, page.length() - 1);
        run("FT.ALTER i SCHEMA ADD price NUMERIC");

        while (page.endsWith(cursor + "]")) {
            page = ask("FT.CURSOR READ i " + cursor);
        }

        assertThat(page).startsWith("-ERR the index was altered");
    }

    @Test
    void theDefaultDialectCanBeSet() throws IOException {
        createIndex();
        run("FT.CONFIG SET DEFAULT_DIALECT 2", "FT.SEARCH i @n>1");
        assertThat(ask("FT.SEARCH i @n>1 DIALECT 1")).startsWith("-Syntax error");
        assertThat(ask("FT.CONFIG GET default_dialect")).isEqualTo("[[$DEFAULT_DIALECT, $2]]");
        assertThat(ask("FT.CONFIG SET ON_TIMEOUT return")).isEqualTo("-ON_TIMEOUT is always fail");
    }
}
