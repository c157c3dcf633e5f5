package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexHome;
import io.ringtail.search.match.Scope;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.text.Language;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Excerpts, Chinese, spelling, scorers and the explanation of queries. */
class SearchBoxTest {
    @Test
    void onlyTheWordsThatAQueryAsksOfAFieldAreTagged() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCHEMA a TEXT b AS c TEXT")) {
            cluster.hash("k", "a `Dogs run, the dog of war` b war");
            cluster.expect("""
                SEARCH dog HIGHLIGHT TAGS ( ) -> [1 k [a (Dogs) run, the (dog) of war b war]]
                SEARCH `@c:war ru* -cat` HIGHLIGHT TAGS ( ) -> [1 k [a Dogs (run), the dog of war b (war)]]
                SEARCH `"dog war"` HIGHLIGHT TAGS ( ) -> [1 k [a Dogs run, the (dog) of (war) b (war)]]
                SEARCH %wax% HIGHLIGHT FIELDS 1 c RETURN 1 c -> [1 k [c <b>war</b>]]
                SEARCH run SUMMARIZE LEN 2 SEPARATOR | -> [1 k [a run, the| b war]]
                SEARCH run SUMMARIZE FIELDS 1 x -> -Property `x` is not in schema
                """);
        }
    }

    @Test
    void aSummaryHasTheBestPassagesInTheOrderOfTheText() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCHEMA a TEXT")) {
            cluster.hash("k", "a `" + String.join(" distant words ", "", "1 x 1", "2 x 2", "3 x x 3", "") + "`");
            cluster.expect("SEARCH x SUMMARIZE FRAGS 2 LEN 2 -> [1 k [a 1 x 1... 3 x x 3... ]]");
        }
    }

    @Test
    void chineseWordsAreFoundWithinSentences() throws IOException {
        try (SampleCluster cluster = new SampleCluster("LANGUAGE chinese SCHEMA a TEXT")) {
            cluster.hash("k", "a 我在北京大学，学习Databases。");
            cluster.hash("other", "a 南京的北边");
            cluster.expectKeys("", "北京 -> k\n京 -> k other\n北京* -> k\ndatabase -> k\n京北 -> none");
            assertThat(new String(
                            cluster.run("SEARCH 大学 HIGHLIGHT").getBytes(StandardCharsets.ISO_8859_1),
                            StandardCharsets.UTF_8))
                    .contains("北京<b>大学</b>，学习");
        }
    }

    @Test
    void aKeyThatNamesChineseIsFoundByAQueryInAnyLanguage() throws IOException {
        try (SampleCluster cluster = new SampleCluster("LANGUAGE_FIELD language SCHEMA a TEXT")) {
            cluster.hash("named", "language chinese a `你好 世界`");
            cluster.hash("plain", "a `你好 世界`");

            cluster.expectKeys("", "你好 -> named plain\n你好* -> named plain\n好你 -> none");
        }
    }

    @Test
    void aNegationNeedsTheFirstOfItsFields() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCHEMA a TEXT b TEXT c TAG")) {
            assertThat(Stream.of("@c:{x}", "-x", "`x -@b:x`", "`-(x|@c:{x})`")
                            .map(query -> cluster.parse("SEARCH", SampleCluster.words(query))
                                    .fieldsNegated()))
                    .containsExactly(0, 1, 2, 3);
        }
    }

    @Test
    void spellingCountsEachLiveDocumentOnce() throws IOException {
        try (SampleCluster cluster = new SampleCluster(
                IndexDefinition.parse("idx", SampleCluster.words("SCHEMA a TEXT b TEXT")), 3, IndexHome.inMemory())) {
            cluster.hash("one", "a lorem b lorem");
            cluster.hash("two", "a lorm");
            cluster.expect("SPELLCHECK lorm -> []");
            cluster.hash("two", "a valid");
            cluster.expect("""
                SPELLCHECK `lorm valid vlis` -> [[TERM lorm [[0.5 lorem]]] [TERM vlis []]]
                SPELLCHECK vlis DISTANCE 2 -> [[TERM vlis [[0.5 valid]]]]
                SPELLCHECK lorm TERMS INCLUDE slang -> [[TERM lorm [[0.5 lorem] [0 lore] [0 lorm]]]]
                SPELLCHECK lorm TERMS EXCLUDE slang -> []
                """);
            cluster.protocolVersion = 3;
            cluster.expect("SPELLCHECK lorm -> {results={lorm=[{lorem=0.5}]}}");
        }
    }

    @Test
    void scorersAreFollowedAndQueriesExplained() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCORE 0.5 SCHEMA a TEXT n NUMERIC")) {
            cluster.hash("k", "a `x x x y`");
            cluster.expect("""
                SEARCH x|y NOCONTENT WITHSCORES SCORER DOCSCORE -> [1 k 0.5]
                SEARCH x|y NOCONTENT WITHSCORES SCORER DISMAX -> [1 k 1.5]
                SEARCH x|y NOCONTENT WITHSCORES SCORER TFIDF -> [1 k 2]
                SEARCH x NOCONTENT WITHSCORES SCORER TFIDF.DOCNORM -> [1 k 0.375]
                EXPLAIN * -> [<WILDCARD> ]
                EXPLAIN `do* -@n:[1 2]` -> [INTERSECT {   WILDCARD{do*}   NOT {     NUMERIC {1 <= @n <= 2}   } } ]
                """);
        }
    }

    @Test
    void bothSmallSigmasFindTheCapitalOne() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCHEMA a TEXT t TAG t AS exact TAG CASESENSITIVE")) {
            cluster.hash("small", "a `οδος αθηνας` t `οδος σωκρατους`");
            cluster.hash("capital", "a `ΟΔΟΣ ΑΘΗΝΑΣ` t `ΟΔΟΣ ΣΩΚΡΑΤΟΥΣ`");

            cluster.expectKeys("", """
                ΟΔΟΣ -> capital small
                οδος -> capital small
                "ΟΔΟΣ αθηνας" -> capital small
                ΟΔΟΣ* -> capital small
                *δος -> capital small
                @t:{ΟΔΟΣ ΣΩΚΡΑΤΟΥΣ} -> capital small
                @t:{οδος σωκρατους} -> capital small
                @exact:{οδοσ σωκρατουσ} -> none
                """);
        }
    }

    @Test
    void everyLanguageHasAStemmer() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCHEMA a TEXT")) {
            cluster.hash("k", "a word");

            for (Language language : Language.values()) {
                cluster.expectKeys("LANGUAGE " + language, "word -> k");
            }
        }
    }

    @Test
    void payloadsAndTheHighestScoreCountAcrossNodes() throws IOException {
        IndexDefinition definition =
                IndexDefinition.parse("idx", SampleCluster.words("PAYLOAD_FIELD p SCORE_FIELD s SCHEMA a TEXT"));
        try (SampleCluster cluster = new SampleCluster(definition, 3, IndexHome.inMemory())) {
            for (int i = 0; i < 20; i++) {
                cluster.hash("short" + i, "a y p hex:ff");
            }
            cluster.hash("far", "a x s 0.5 p hex:f800");
            cluster.hash("near", "a x s 0.125 p hex:ff01");

            cluster.expect("""
                SEARCH * NOCONTENT WITHSCORES SCORER HAMMING PAYLOAD hex:ff00 LIMIT 0 3 \
                -> [22 near 0.5 far 0.25 short0 0]
                SEARCH x NOCONTENT WITHSCORES SCORER BM25STD.NORM -> [2 far 1 near 0.25]
                SEARCH x NOCONTENT WITHSCORES SCORER BM25STD.NORM LIMIT 1 1 -> [2 near 0.25]
                SEARCH x WITHSCORES SCORER BM25STD.NORM SORTBY a \
                -> -BM25STD.NORM with WITHSCORES in another order is not supported
                """);
        }
    }

    @Test
    void theTermsOfStatisticsCountAsMemoryOfTheRequest() throws IOException {
        try (SampleCluster cluster = new SampleCluster("SCHEMA a TEXT b TEXT c TEXT")) {
            AtomicLong taken = new AtomicLong();
            Allowance counting = new Allowance() {
                @Override
                public void checkTime() {}

                @Override
                public void take(long bytes) {
                    taken.addAndGet(bytes);
                }
            };
            Inquiry inquiry = cluster.parse("SEARCH", SampleCluster.words("x".repeat(10_000) + " VERBATIM"));
            Scope scope = new Scope(null, cluster, counting, 1, 3, List.of(), null);

            cluster.nodes.getFirst().read(snapshot -> inquiry.statistics(snapshot, scope));

            assertThat(taken).hasValueGreaterThan(3 * 10_000);
        }
    }
}
