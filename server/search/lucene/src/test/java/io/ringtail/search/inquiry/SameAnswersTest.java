package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexHome;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An answer depends on the keys, and not on an index's history or on the way in which rows are read. */
class SameAnswersTest {
    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());
    private static final String VECTOR = " VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

    private final Random random = new Random(SEED);

    @ParameterizedTest
    @ValueSource(strings = {"", " v" + VECTOR})
    void tiesAndScoresAreThoseOfANewIndex(String more) throws IOException {
        try (SampleCluster old = new SampleCluster("SCHEMA a TEXT" + more);
                SampleCluster fresh = new SampleCluster("SCHEMA a TEXT" + more)) {
            SequencedMap<String, String> last = new LinkedHashMap<>();
            for (int i = 0; i < 230; i++) {
                String key = "k" + random.nextInt(60);
                last.putLast(key, "v f32:1,1 a " + (random.nextBoolean() ? "dogs" : "dog,cat,cat"));
                old.hash(key, last.get(key));
                if (i % 100 == 0) {
                    old.nodes.getFirst().refresh();
                }
                old.run("SEARCH dog");
            }
            for (Map.Entry<String, String> each : last.entrySet()) {
                fresh.hash(each.getKey(), each.getValue());
            }
            for (String query : List.of("*", "dog|cat", "* SORTBY a", "`*=>[KNN 9 @v $q]` PARAMS 2 q f32:0,0")) {
                String line = "SEARCH " + query + " NOCONTENT WITHSCORES LIMIT 0 99 DIALECT 2";
                assertThat(old.run(line)).as("%s, seed %d", query, SEED).isEqualTo(fresh.run(line));
            }
        }
    }

    @Test
    void columnsGiveWhatTheKeysHave() throws IOException {
        try (SampleCluster hashes = new SampleCluster("SCHEMA t TAG SORTABLE u TAG n NUMERIC");
                SampleCluster json =
                        new SampleCluster("ON JSON SCHEMA $.t AS t TAG SORTABLE $.u AS u TAG $.n AS n NUMERIC")) {
            hashes.hash("a", "t Up u Up n 1.50");
            hashes.hash("b", "t a,b");
            hashes.expect("AGGREGATE * GROUPBY 3 @t @u @n -> [2 [t up u Up n 1.5] [t a,b u nil n nil]]");
            assertThat(hashes.reads).isZero();
            hashes.hash("c", "u " + "x".repeat(300));
            for (String each :
                    List.of("{t:Up,n:1}", "{t:[a,b]}", "{t:true}", "{t:null}", "{n:[2]}", "{n:null}", "{u:[]}")) {
                json.json(each, each);
            }
            for (SampleCluster cluster : List.of(hashes, json)) {
                for (String steps : List.of("LOAD 3 t u n", "SORTBY 3 @t @u @n MAX 3")) {
                    assertThat(cluster.run("AGGREGATE * " + steps))
                            .isEqualTo(cluster.run("AGGREGATE * LOAD 1 $.none " + steps));
                }
            }
        }
    }

    @Test
    void theNearestVectorOfADocumentCounts() throws IOException {
        try (SampleCluster cluster = new SampleCluster("ON JSON SCHEMA $.t AS t TAG $.v[*] AS v" + VECTOR)) {
            cluster.json("many", "{t:a,v:[[9,9],[0,1],[0,2]]}");
            cluster.json("one", "{t:b,v:[[0,3]]}");
            cluster.json("far", "{t:b,v:[[0,4],[0,5]]}");
            cluster.json("halves", "{v:[[0],[0]]}");
            for (int round = 0; round < 2; round++) {
                cluster.expectKeys("PARAMS 2 q f32:0,0 DIALECT 2", """
                    *=>[KNN 1 @v $q] -> many
                    *=>[KNN 9 @v $q] -> far many one
                    @t:{b}=>[KNN 1 @v $q] -> one
                    @v:[VECTOR_RANGE 1 $q] -> many
                    """);
                cluster.restart(0);
            }
        }
    }

    @Test
    void batchesOfACursorHaveEachRowOnce() throws IOException {
        try (SampleCluster cluster = new SampleCluster(
                IndexDefinition.parse("idx", SampleCluster.words("SCHEMA n NUMERIC SORTABLE")),
                2,
                IndexHome.inMemory())) {
            for (int i = 0; i < 10_000; i++) {
                cluster.hash("k" + i, "n " + i + " body " + "x".repeat(i < 60 ? 100_000 : 1));
            }
            String large = " LOAD 1 body LIMIT 0 99999 APPLY 0 AS body";
            assertThat(export(cluster, "* FILTER @n%1000==0")).hasSize(10).doesNotHaveDuplicates();
            assertThat(export(cluster, "* LOAD 1 n LIMIT 5 9000")).hasSize(9000).doesNotHaveDuplicates();
            assertThat(export(cluster, "`@n:[0 59]` LOAD 1 n" + large))
                    .hasSize(60)
                    .doesNotHaveDuplicates();
            assertThat(export(cluster, "* SORTBY 1 @n" + large))
                    .isEqualTo(IntStream.range(0, 10_000).boxed().toList());
            assertThat(export(cluster, "* LOAD 1 n" + large)).hasSize(10_000).doesNotHaveDuplicates();
        }
    }

    @Test
    void aBatchThatKeepsFewRowsGoesOverSeveralPagesOfMatches() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCHEMA n NUMERIC SORTABLE")) {
            for (int i = 0; i < 35_000; i++) {
                cluster.hash("k" + i, "n " + i);
            }

            assertThat(export(cluster, "`@n:[100 inf]` FILTER @n%100==0"))
                    .hasSize(349)
                    .doesNotHaveDuplicates();
        }
    }

    /** Some keys are written again between the batches. */
    private List<Integer> export(SampleCluster cluster, String request) throws IOException {
        Inquiry inquiry = cluster.parse("AGGREGATE", SampleCluster.words(request + " WITHCURSOR COUNT 7"));
        var pages =
                (SearchResult.Paged) inquiry.combine(cluster.answers(inquiry, new byte[0]), true, Allowance.UNLIMITED);
        StringBuilder rows = new StringBuilder();
        int batches = 1;
        while (pages.rows().hasMore()) {
            assertThat(pages.rows().bytes()).isLessThan(3 << 20);
            if (pages.rows().lacking(0) instanceof byte[] start) {
                for (int i = 100; i < 200; i++) {
                    cluster.hash("k" + i, "n " + i);
                }
                pages.rows().add(cluster.answers(inquiry, start), Allowance.UNLIMITED);
                batches++;
            } else {
                rows.append(cluster.text(pages));
            }
        }
        assertThat(batches).isGreaterThan(1);
        return Pattern.compile("n (\\d+)")
                .matcher(rows)
                .results()
                .map(each -> Integer.valueOf(each.group(1)))
                .toList();
    }
}
