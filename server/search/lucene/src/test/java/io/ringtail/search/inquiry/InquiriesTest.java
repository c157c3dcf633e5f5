package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.index.IndexHome;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the commands reply. */
class InquiriesTest {
    private static final String VECTOR = "VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

    private static SampleCluster shop(int nodes) throws IOException {
        String schema = "SCHEMA name TEXT SORTABLE kind TAG price NUMERIC SORTABLE v " + VECTOR;
        SampleCluster shop = new SampleCluster(
                IndexDefinition.parse("idx", SampleCluster.words(schema)), nodes, IndexHome.inMemory());
        shop.hash("pear", "name Pear kind fruit price 3 v f32:3,0");
        shop.hash("apple", "name `apple apple pie` kind fruit,cake price 3 v f32:0.5,0");
        shop.nodes.getFirst().refresh();
        shop.hash("leek", "name `Leek and apple soup pot` kind green v f32:2,0");
        shop.hash("fig", "name fig kind fruit price 1.50");
        return shop;
    }

    @Test
    void rowsAreSortedPagedAndProjected() throws IOException {
        try (SampleCluster shop = shop(3)) {
            shop.expect("""
                SEARCH * NOCONTENT -> [4 pear apple leek fig]
                SEARCH * LIMIT 0 0 -> [4]
                SEARCH * LIMIT 3 5 -> [4 fig [name fig kind fruit price 1.50]]
                SEARCH * LIMIT 9 5 -> [4]
                SEARCH apple RETURN 0 -> [2 apple leek]
                SEARCH `apple | (@kind:{green})=>{$weight: 9}` NOCONTENT -> [2 leek apple]
                SEARCH * SORTBY price NOCONTENT -> [4 fig pear apple leek]
                SEARCH * SORTBY price DESC NOCONTENT WITHSORTKEYS -> [4 apple #3 pear #3 fig #1.5 leek nil]
                SEARCH * SORTBY name NOCONTENT WITHSORTKEYS LIMIT 3 1 -> [4 pear $pear]
                SEARCH @kind:{green} RETURN 5 kind AS k price nosuch WITHSCORES WITHPAYLOADS -> [1 leek 1 nil [k green]]
                SEARCH * SORTBY nosuch -> -Property `nosuch` not loaded nor in schema
                SEARCH * LIMIT 0 1000001 -> -LIMIT exceeds maximum of 1000000
                AGGREGATE * ADDSCORES SCORER BM25STD.NORM -> -BM25STD.NORM with ADDSCORES is not supported
                SEARCH * DIALECT 5 -> -DIALECT requires a non negative integer >=1 and <= 4
                SEARCH * WHAT -> -Unknown argument `WHAT` at position 1 for <main>
                TAGVALS kind -> [cake fruit green]
                TAGVALS price -> -Not a tag field
                """);
            shop.protocolVersion = 3;
            assertThat(shop.run("SEARCH @kind:{green} RETURN 1 kind WITHSCORES"))
                    .isEqualTo("{attributes=[] format=STRING results=[{id=leek score=1 extra_attributes={kind=green}"
                            + " values=[]}] total_results=1 warning=[]}");
        }
    }

    @Test
    void theNearestAreThoseOfAllNodes() throws IOException {
        try (SampleCluster shop = shop(3)) {
            shop.expect("""
                SEARCH `*=>[KNN 2 @v $q]` RETURN 1 __v_score @ -> [2 apple [__v_score 0.25] leek [__v_score 4]]
                SEARCH `*=>[KNN 9 @v $q]` LIMIT 0 0 @ -> [3]
                SEARCH `*=>[KNN 2 @v $q AS d]` SORTBY name DESC NOCONTENT @ -> [2 leek apple]
                SEARCH `(@kind:{fruit}) => [KNN 2 @v $q EF_RUNTIME 5]` LIMIT 1 1 NOCONTENT @ -> [2 pear]
                SEARCH `*=>[KNN 1 @v $q]=>{$YIELD_DISTANCE_AS: d}` RETURN 1 d @ -> [1 apple [d 0.25]]
                SEARCH `@v:[VECTOR_RANGE 4 $q]=>{$yield_distance_as: d}` SORTBY d DESC RETURN 1 d @ \
                -> [2 leek [d 4] apple [d 0.25]]
                SEARCH `*=>[KNN 1 @v $q AS price]` @ -> -Property `price` already exists in schema
                AGGREGATE `*=>[KNN 2 @v $q AS d]` GROUPBY 0 REDUCE SUM 1 @d AS s @ -> [1 [s 4.25]]
                AGGREGATE * GROUPBY 1 @price REDUCE COUNT 0 AS c SORTBY 2 @c DESC MAX 1 @ -> [3 [price 3 c 2]]
                AGGREGATE * LOAD 1 @__key WITHCURSOR COUNT 2 -> [4 [__key pear] [__key apple]]
                """.replace(" @ ", " PARAMS 2 q f32:0,0 DIALECT 2 "));
            String ranked =
                    shop.run("AGGREGATE `(~pot)=>[KNN 3 @v $q]` ADDSCORES LOAD 1 @__key SORTBY 2 @__score DESC MAX 1"
                            + " PARAMS 2 q f32:0,0 DIALECT 2");
            assertThat(ranked).contains("__key leek");
        }
    }

    @Test
    void onlyReturnedFieldsAreReadAtRest() throws IOException {
        try (SampleCluster shop = shop(1)) {
            shop.run("SEARCH * SORTBY kind NOCONTENT");
            shop.run("SEARCH `*=>[KNN 2 @v $q AS d]` RETURN 1 d PARAMS 2 q f32:0,0 DIALECT 2");
            assertThat(shop.reads).isZero();
            shop.run("SEARCH * LIMIT 0 2");
            assertThat(shop.reads).isEqualTo(2);
        }
    }

    @Test
    void changedRowsAreTestedAgainAndThePageIsFilled() throws IOException {
        try (SampleCluster shop = shop(1)) {
            shop.isAhead = true;
            shop.hash("pear", "name `Pear tree` kind green price 3 v f32:1,0");
            shop.hash("apple", "name `apple pie` kind fruit price 1");
            shop.delete("leek");
            shop.expect("""
                SEARCH @kind:{fruit} RETURN 1 price LIMIT 0 1 -> [2 apple [price 1]]
                SEARCH `@price:[1 2] | "apple pie"` RETURN 1 price SORTBY price DIALECT 2 \
                -> [2 apple [price 1] fig [price 1.50]]
                SEARCH `*=>[KNN 1 @v $q AS d]` RETURN 2 d kind PARAMS 2 q f32:0,0 DIALECT 2 -> [1 pear [d 1 kind green]]
                AGGREGATE @kind:{fruit} LOAD 2 @price @unindexed -> [2 [price 1] [price 1.5]]
                """);
        }
    }

    @Test
    void sortableTextOfJsonKeepsItsCase() throws IOException {
        try (SampleCluster index = new SampleCluster("ON JSON SCHEMA $.t AS t TEXT SORTABLE")) {
            index.json("lower", "{'t':'apple'}");
            index.json("upper", "{'t':'Pear'}");
            index.expect("SEARCH * NOCONTENT SORTBY t -> [2 upper lower]");
        }
    }

    @Test
    void jsonPathsMayMatchManyValues() throws IOException {
        try (SampleCluster index = new SampleCluster(
                "ON JSON SCHEMA $.t[*] AS t TEXT $.g AS g TAG INDEXMISSING" + " $.n AS n NUMERIC $.v AS v " + VECTOR)) {
            index.json("a", "{'t':['red fox','old \"dog\"'],'g':['x,y',true,null],'n':[7,2],'v':[1,2]}");
            index.json("b", "{'g':null,'n':9007199254740993,'ok':false}");
            index.json("numberAsTag", "{'g':1}");
            index.json("textAsNumber", "{'n':'1'}");
            index.json("twoVectors", "{'v':[[1,2],[3,4]]}");
            index.expectKeys("DIALECT 2", """
                * -> a b
                fox dog -> a
                "fox old" -> none
                @g:{x\\,y} @g:{true} -> a
                @n:[2 2] @n:[7 7] -> a
                ismissing(@g) -> b
                """);
            index.expect("""
                SEARCH * RETURN 4 t n $.ok g \
                -> [2 a [t red fox n [7,2] g ["x,y",true,null]] b [n 9007199254740993 $.ok 0]]
                SEARCH fox RETURN 1 t DIALECT 3 -> [1 a [t ["red fox","old \\"dog\\""]]]
                SEARCH * SORTBY n DESC LIMIT 0 1 \
                -> [2 b [n 9007199254740993 $ {"g":null,"n":9007199254740993,"ok":false}]]
                """);
            assertThat(index.nodes.getFirst().statistics().failures()).isEqualTo(3);
            assertThat(index.parse("SEARCH", SampleCluster.words("* RETURN 3 n $.ok $"))
                            .selection()
                            .names())
                    .containsExactly("$.n", "$.ok");
        }
    }

    @Test
    void settingsDecideMembershipLanguageAndScore() throws IOException {
        try (SampleCluster index = new SampleCluster("FILTER @age>16 LANGUAGE_FIELD lang SCORE 0.5 SCORE_FIELD rank"
                + " PAYLOAD_FIELD load STOPWORDS 1 Und SCHEMA t TEXT age NUMERIC")) {
            index.hash("child", "t the age 9");
            index.hash("english", "t `the Kindern` age 20 load p");
            index.hash("german", "t `und Kindern` age 30 lang german rank 0.75");
            index.expect("""
                SEARCH * WITHSCORES NOCONTENT -> [2 german 0.75 english 0.5]
                SEARCH Kindes LANGUAGE german NOCONTENT -> [1 german]
                SEARCH the WITHPAYLOADS -> [1 english p [t the Kindern age 20]]
                SEARCH und -> [0]
                """);
        }
    }

    @Test
    void anyBytesAreIndexedOrCounted() throws IOException {
        try (SampleCluster index = new SampleCluster("SCHEMA t TEXT SORTABLE g TAG n NUMERIC")) {
            String huge = "x".repeat(40_000);
            index.hash("binary", "t hex:ff00fe g hex:c3ff41 hex:80 hex:81");
            index.hash("long", "t " + huge + " g " + huge + "a");
            index.hash(huge, "t fine");
            index.hash("nan", "n nan");
            index.expect("""
                SEARCH @g:{$p} PARAMS 2 p hex:c3ff61 NOCONTENT -> [1 binary]
                SEARCH hex:fe -> [1 binary [t \u00ff\0\u00fe g \u00c3\u00ffA \u0080 \u0081]]
                SEARCH `HUGE @g:{HUGEa} -@g:{HUGEb}` NOCONTENT -> [1 long]
                """.replace("HUGE", huge));
            assertThat(index.run("INFO"))
                    .contains("num_docs 2 ", "hash_indexing_failures 2 ", "last indexing error key nan");
        }
    }

    @Test
    void infoHasItsFiguresWhereClientsLookForThem() throws IOException {
        try (SampleCluster shop = shop(3)) {
            shop.hash("bad", "price x");
            String info = shop.run("INFO");
            assertThat(info)
                    .startsWith("[index_name idx index_options [] index_definition [key_type HASH prefixes []"
                            + " default_score 1] attributes [[identifier name attribute name type TEXT WEIGHT 1"
                            + " SORTABLE] [identifier kind attribute kind type TAG SEPARATOR ,] [identifier price"
                            + " attribute price type NUMERIC SORTABLE UNF] [identifier v attribute v type VECTOR"
                            + " algorithm HNSW data_type FLOAT32 dim 2 distance_metric L2 M 16 ef_construction 200"
                            + " ef_runtime 10 epsilon 0.01]] num_docs 4 ");
            List<String> fromEighth =
                    List.of(info.substring(info.indexOf("num_docs")).split(" "));
            assertThat(fromEighth.subList(38 - 8, 45 - 8))
                    .containsExactly(
                            "hash_indexing_failures", "1", "indexing", "0", "percent_indexed", "1", "gc_stats");
            shop.protocolVersion = 3;
            assertThat(shop.run("INFO"))
                    .contains("{identifier=name attribute=name type=TEXT WEIGHT=1 flags=[SORTABLE]}");
        }
    }

    @Test
    void timeAndMemoryComeFromTheAllowance() throws IOException {
        try (SampleCluster shop = shop(1)) {
            shop.allowance = new Allowance() {
                @Override
                public void checkTime() {
                    throw new SearchException("late");
                }

                @Override
                public void take(long bytes) {}
            };
            assertThat(shop.run("SEARCH apple NOCONTENT")).isEqualTo("-late");
            shop.hash("large", "name big more " + "x".repeat(100_000));
            shop.allowance = new Allowance() {
                @Override
                public void checkTime() {}

                @Override
                public void take(long bytes) {
                    if (bytes > 100_000) {
                        throw new SearchException("full");
                    }
                }
            };
            shop.expect("SEARCH big NOCONTENT -> [1 large]\nSEARCH big -> -full\n");
        }
    }

    @Test
    void aFurtherVectorCountsBesideAGraph() throws IOException {
        String schema = "ON JSON SCHEMA $.v[*] AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
        try (SampleCluster cluster = new SampleCluster(schema)) {
            cluster.json("far", "{v: [[9000], [0.25]]}");
            cluster.json("both", "{v: [[0.75], [0.5]]}");
            cluster.json("gone", "{v: [[9000], [0]]}");
            for (int i = 1; i < 2500; i++) {
                cluster.json("k" + i, "{v: [[" + i + "]]}");
            }
            cluster.nodes.getFirst().rest();
            cluster.delete("gone");
            cluster.nodes.getFirst().refresh();
            assertThat(cluster.nodes.getFirst().statistics().vectorsOutsideGraphs())
                    .isZero();

            cluster.expect("SEARCH `*=>[KNN 3 @v $v]` PARAMS 2 v f32:0 DIALECT 2 NOCONTENT -> [3 far both k1]");
        }
    }
}
