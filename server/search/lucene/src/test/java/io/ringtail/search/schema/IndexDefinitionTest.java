package io.ringtail.search.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.search.content.Selection;
import io.ringtail.search.error.SearchException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IndexDefinitionTest {
    private static List<byte[]> words(String line) {
        return Stream.of(line.split(" "))
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    private static IndexDefinition parse(String line) {
        return IndexDefinition.parse("idx", words(line));
    }

    @Test
    void malformedAndUnsupportedWordsAreRefused() {
        """
        ON HASH -> No schema found
        SCHEMA -> Fields arguments are missing
        ON LIST SCHEMA a TEXT -> Invalid rule type
        WHAT SCHEMA a TEXT -> Unknown argument `WHAT`
        PREFIX 9 a SCHEMA a TEXT -> Bad arguments for PREFIX: Expected an argument, but none provided
        LANGUAGE klingon SCHEMA a TEXT -> Invalid language
        LANGUAGE Klingon SCHEMA a TEXT -> Invalid language
        SCORE 2 SCHEMA a TEXT -> Invalid score
        TEMPORARY 5 SCHEMA a TEXT -> TEMPORARY is not supported
        SCHEMA a -> Field `a` does not have a type
        SCHEMA a BLOB -> Invalid field type for field `a`
        SCHEMA a TEXT b AS a TAG -> Duplicate field in schema - a
        SCHEMA a TEXT NOSTEM PHONETIC dm:en -> PHONETIC is not supported
        SCHEMA a GEOSHAPE -> GEOSHAPE is not supported
        SCHEMA a TAG SEPARATOR ab -> Tag separator must be a single character. Got `ab`
        SCHEMA a VECTOR SVS-VAMANA 2 WHAT 1 -> Bad arguments for algorithm HNSW: WHAT
        SCHEMA a VECTOR FLAT 2 M 4 -> Bad arguments for algorithm FLAT: M
        SCHEMA a VECTOR HNSW 2 TYPE INT8 \
        -> Missing mandatory parameter: cannot create HNSW index without specifying DIM argument
        """.lines().map(line -> line.split(" -> ")).forEach(parts -> assertThatThrownBy(() -> parse(parts[0]))
                .isInstanceOf(SearchException.class)
                .hasMessage(parts[1]));
    }

    @Test
    void theIndexerReadsEachIdentifierOnce() {
        IndexDefinition definition = parse(
                "ON json PREFIX 1 p: FILTER @n>1 SCORE_FIELD $.s SCHEMA $.a AS t TEXT $.a AS g TAG $.n AS n NUMERIC");
        assertThat(definition.indexed()).isEqualTo(new Selection(false, List.of("$.a", "$.n", "$.s")));
    }

    @Test
    void anAlteredIndexScansAllKeysAgain() {
        IndexDefinition original = parse("SKIPINITIALSCAN SCHEMA a TEXT");
        assertThat(original.skipsInitialScan()).isTrue();
        assertThat(original.altered(words("SCHEMA ADD b TAG")).words())
                .containsExactlyElementsOf(words("SCHEMA a TEXT b TAG"));
        assertThatThrownBy(() -> original.altered(words("SCHEMA ADD a TAG")))
                .hasMessage("Duplicate field in schema - a");
        assertThatThrownBy(() -> original.altered(words("SCHEMA ADD sortable AS text TEXT")))
                .isInstanceOf(SearchException.class);
    }
}
