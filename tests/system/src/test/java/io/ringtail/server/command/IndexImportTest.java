package io.ringtail.server.command;

import static io.ringtail.server.command.ScriptedMaster.words;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.migrate.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What import and export do with search indexes. The replies of Redis have the form that its manual shows. */
final class IndexImportTest {
    /** Data of the module type {@code ft_index0}, the hash {@code doc:1} with {@code a x}, and no checksum. */
    private static final byte[] SNAPSHOT = Words.bytes("REDIS0011"
            + hex("f7" + "81" + "7edfe29dd7b1d018" + "0201" + "0201" + "050169" + "00")
            + "\4\5doc:1\1\1a\1x"
            + hex("ff" + "00".repeat(8)));

    @TempDir
    static Path directory;

    private static final Clients CLIENTS = new Clients();
    private static LocalCluster cluster;
    private RespSocket ours;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, 1, "partitions", "16");
    }

    @AfterAll
    static void stop() throws IOException {
        CLIENTS.close();
        cluster.close();
    }

    @BeforeEach
    void empty() throws IOException {
        ours = CLIENTS.open(cluster.port(0), "FLUSHALL");
    }

    private static String hex(String digits) {
        return Words.text(HexFormat.of().parseHex(digits));
    }

    private static List<Object> info(String keyType, String... fields) {
        return List.of(
                "+index_options",
                List.of(),
                "+index_definition",
                List.of(
                        "+key_type",
                        keyType,
                        "+prefixes",
                        List.of("doc:"),
                        "+default_score",
                        "1",
                        "+indexes_all",
                        "+false"),
                "+attributes",
                Stream.of(fields).map(ScriptedMaster::words).toList());
    }

    private ToolRun follow(Map<String, Object> replies, String... logged) throws IOException {
        try (ScriptedMaster master = new ScriptedMaster(SNAPSHOT, List.of(logged), replies)) {
            return ToolRun.of("import", master.url(), "--once", "-p", ours.port());
        }
    }

    private static String definition(RespSocket client, String index) throws IOException {
        String info = client.ask("FT.INFO " + index);
        assertThat(info).contains("num_docs");
        return info.replaceAll("(?s)num_docs.*index_total|segments.*", "");
    }

    @Test
    void indexesOfARunningRedisAreMadeOrNamed() throws IOException {
        ToolRun run = follow(Map.of(
                "FT._LIST", words("+tags +json +shapes +old +gone"),
                "FT.INFO tags", info("HASH", "+identifier a +attribute a +type +TAG +SEPARATOR ; +SORTABLE +UNF"),
                "FT.ALIASLIST tags", List.of("alias"),
                "FT.INFO json",
                        info(
                                "JSON",
                                "identifier $.t attribute t type TAG SEPARATOR  CASESENSITIVE",
                                "identifier $.v attribute v type VECTOR algorithm HNSW data_type FLOAT32 dim :3"
                                        + " distance_metric L2 M :20 ef_construction :90 INDEXMISSING"),
                "FT.INFO shapes", info("HASH", "identifier g attribute g type GEOSHAPE coord_system SPHERICAL"),
                "FT.INFO old", info("HASH", "identifier v attribute v type VECTOR"),
                "FT.INFO gone", "-Unknown index name"));

        assertThat(run.exitCode()).as(run.output()).isEqualTo(3);
        assertThat(run.output())
                .containsPattern("left out: the index \"shapes\" in database 0: .*GEOSHAPE")
                .containsPattern("left out: the index \"old\" in database 0: .*dimensions")
                .containsPattern("left out: the index \"gone\" in database 0: .*Unknown index")
                .contains("left out: aliases of indexes", "3 left out");
        Clients.await(ours, "FT.SEARCH alias @a:{x} NOCONTENT", "[:1 \"doc:1\"]");
        assertThat(definition(ours, "json")).contains("CASESENSITIVE", "M :20 ef_construction :90", "INDEXMISSING");
    }

    @Test
    void loggedChangesAreAppliedThoughSomeAreThereAlready() throws IOException {
        ToolRun run = follow(
                Map.of(
                        "FT._LIST", List.of("tags"),
                        "FT.INFO tags",
                                info(
                                        "HASH",
                                        "identifier a attribute a type TAG",
                                        "identifier n attribute n type NUMERIC"),
                        "FT.ALIASLIST tags", List.of("alias")),
                "FT._DROPINDEXIFX earlier _FORCEKEEPDOCS",
                "FT._ALIASDELIFX earlier",
                "FT._CREATEIFNX tags PREFIX 1 doc: SCHEMA a TAG",
                "FT._ALTERIFNX tags SCHEMA ADD n NUMERIC",
                "FT._ALIASADDIFNX alias tags",
                "FT._ALTERIFNX tags SCHEMA ADD later TEXT",
                "_FT.CREATE dropped SCHEMA a TAG",
                "FT._DROPIFX dropped _FORCEKEEPDOCS",
                "HSET other:1 a x",
                "FT.CREATE emptied PREFIX 1 other: SCHEMA a TAG",
                "FT.DROPINDEX emptied DD");

        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(ours.ask("FT._LIST")).isEqualTo("[\"tags\"]");
        assertThat(ours.ask("KEYS *")).isEqualTo("[\"doc:1\"]");
        assertThat(definition(ours, "alias")).contains("later");
    }

    @Test
    void loggedCommandsThatRingtailRefusesAreNamed() throws IOException {
        ToolRun run = follow(
                Map.of("FT._LIST", "-NOPERM no"),
                "FT._CREATEIFNX short TEMPORARY 9 SCHEMA a TAG",
                "FT.SYNUPDATE doc:1 group a b",
                "FT._ALIASADDIFNX");

        assertThat(run.exitCode()).as(run.output()).isEqualTo(3);
        assertThat(run.output())
                .contains("TEMPORARY", "FT.SYNUPDATE", "FT._ALIASADDIFNX", "FT._LIST was answered NOPERM");
        assertThat(ours.ask("HGET doc:1 a")).isEqualTo("\"x\"");
    }

    @Test
    void aLoggedDropDeletesNoKeysThatWereHereBefore() throws IOException {
        ours.ask("HSET mine a x");
        ToolRun run = follow(Map.of(), "FT.CREATE all SCHEMA a TAG", "FT.DROP all");

        assertThat(run.output()).contains("--allow-flush");
        assertThat(ours.ask("EXISTS mine")).isEqualTo(":1");
    }

    @Test
    void aFileBringsItsKeysAndSaysThatItsIndexesAreLeftOut() throws IOException {
        ToolRun run = ToolRun.of("import", Files.write(directory.resolve("dump.rdb"), SNAPSHOT), "-p", ours.port());

        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(run.output()).contains("left out: search indexes", "--only-indexes");
        assertThat(ours.ask("HGET doc:1 a")).isEqualTo("\"x\"");
    }

    @Test
    void anExportNamesTheIndexesAndAnImportFetchesThem(@TempDir Path empty) throws IOException {
        try (LocalCluster other = LocalCluster.start(empty, 1, "partitions", "16")) {
            RespSocket theirs = CLIENTS.open(
                    other.port(0),
                    "FT.CREATE plain STOPWORDS 0 SCHEMA a TAG",
                    "FT.ALIASADD alias plain",
                    "SELECT 2",
                    "FT.CREATE \377 ON JSON PREFIX 2 a: \376 FILTER @n>1 LANGUAGE german LANGUAGE_FIELD $.l SCORE 0.5"
                        + " NOHL STOPWORDS 2 der das SCHEMA $.t AS t TEXT WEIGHT 2.5 NOSTEM SORTABLE UNF"
                        + " WITHSUFFIXTRIE $.g AS g TAG INDEXEMPTY $.s AS s TAG SEPARATOR ; CASESENSITIVE SORTABLE $.n"
                        + " AS n NUMERIC SORTABLE NOINDEX $.p GEO INDEXMISSING $.v AS v VECTOR HNSW 10 TYPE FLOAT16"
                        + " DIM 4 DISTANCE_METRIC IP EF_RUNTIME 33 EPSILON 0.2 $.f AS f VECTOR FLAT 6 TYPE FLOAT64 DIM"
                        + " 2 DISTANCE_METRIC COSINE INDEXMISSING");

            ToolRun export = ToolRun.of("export", empty.resolve("out.rdb"), "-p", theirs.port());
            assertThat(export.exitCode()).isEqualTo(3);
            assertThat(export.output()).contains("the index \"plain\" in database 0", "\"\\xff\" in database 2");

            ToolRun run =
                    ToolRun.of("import", "redis://127.0.0.1:" + theirs.port(), "--only-indexes", "-p", ours.port());
            assertThat(run.exitCode()).as(run.output()).isZero();
            assertThat(definition(ours, "alias")).contains("stopwords_list []");
            ours.ask("SELECT 2");
            assertThat(definition(ours, "\377")).isEqualTo(definition(theirs, "\377"));
        }
    }
}
