package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/**
 * Any words give a definition, a reply or a refusal, and so does any answer of another node. The first byte of an input
 * chooses the command, and line feeds separate its words. Runs over its corpus; with {@code JAZZER_FUZZ=1} it looks for
 * new inputs.
 */
class InquiriesFuzzTest {
    private static SampleCluster index;

    @BeforeAll
    static void load() throws IOException {
        index = new SampleCluster("SCHEMA t TEXT INDEXEMPTY g TAG INDEXMISSING n NUMERIC SORTABLE p GEO"
                + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
        index.hash("a", "t `red foxes run` g x,y n 1 p 1,2 v f32:1");
        index.hash("b", "t `old red dog` n 2 v f32:2");
        index.nodes.getFirst().refresh();
        // The rows of this key are tested again.
        index.isAhead = true;
        index.hash("b", "t `old fox` g z n 3 p 3,4 v f32:3");
    }

    @AfterAll
    static void close() throws IOException {
        index.close();
    }

    @FuzzTest(maxDuration = "30s")
    void anyWordsAreAnsweredOrRefused(byte[] input) throws IOException {
        List<byte[]> words = Stream.of(new String(input, StandardCharsets.ISO_8859_1).split("\n", -1))
                .skip(1)
                .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
        try {
            switch (input.length == 0 ? 0 : input[0]) {
                case 'C' -> assertStored(IndexDefinition.parse("idx", words));
                case 'L' -> assertStored(index.definition.altered(words));
                case 'A' -> index.run(index.parse("AGGREGATE", words));
                case 'N' -> combine(Arrays.copyOfRange(input, 1, input.length));
                default -> index.run(index.parse("SEARCH", words));
            }
        } catch (SearchException refused) {
            assertThat(refused.getMessage()).isNotEmpty();
        }
    }

    private static void assertStored(IndexDefinition definition) {
        IndexDefinition stored = IndexDefinition.parse(definition.name(), definition.words());
        assertThat(stored.words()).containsExactlyElementsOf(definition.words());
        assertThat(stored.fields()).isEqualTo(definition.fields());
    }

    private static void combine(byte[] answer) {
        Inquiry inquiry = switch (answer.length % 3) {
            case 0 -> index.parse("SEARCH", SampleCluster.words("* SORTBY n WITHSORTKEYS"));
            case 1 -> index.parse("TAGVALS", SampleCluster.words("g"));
            default -> index.parse("INFO", List.of());
        };
        index.text(inquiry.combine(List.of(answer, answer), false, Allowance.UNLIMITED));
    }
}
