package io.ringtail.search.inquiry;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.query.QueryOptions;
import io.ringtail.search.schema.IndexDefinition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The options of FT.SPELLCHECK. Immutable. Loads no class of Lucene.
 *
 * @param included the keys of the dictionaries whose words are suggested too
 * @param excluded the keys of the dictionaries whose words count as right
 */
public record SpellingOptions(QueryOptions query, int distance, List<String> included, List<String> excluded) {
    private static final int DISTANCE_MAX = 4;
    private static final int DICTIONARIES_MAX = 16;

    /** @param all the query, and the words behind it. Keys get one character for each byte */
    public static SpellingOptions parse(IndexDefinition definition, List<byte[]> all) {
        QueryOptions query = new QueryOptions(definition);
        query.read(new ClauseWords(List.of("VERBATIM".getBytes(StandardCharsets.US_ASCII))));
        ClauseWords words = new ClauseWords(all);
        words.bytes("FT.SPELLCHECK");
        List<String> included = new ArrayList<>();
        List<String> excluded = new ArrayList<>();
        int distance = 1;
        while (words.hasNext()) {
            if (words.takes("DISTANCE")) {
                distance = words.count("DISTANCE");
            } else if (words.takes("TERMS")) {
                List<String> keys = switch (words.keyword("TERMS")) {
                    case "INCLUDE" -> included;
                    case "EXCLUDE" -> excluded;
                    default -> throw ClauseWords.badArguments("TERMS", "Expected INCLUDE or EXCLUDE");
                };
                keys.add(new String(words.bytes("TERMS"), StandardCharsets.ISO_8859_1));
            } else if (words.takes("DIALECT") || words.takes("PARAMS") || words.takes("TIMEOUT")) {
                words.skip(-1);
                query.read(words);
            } else {
                throw new SearchException("Unknown argument `" + words.name("FT.SPELLCHECK") + "`");
            }
        }
        if (distance < 1 || distance > DISTANCE_MAX) {
            throw ClauseWords.badArguments("DISTANCE", "It must be from 1 to " + DISTANCE_MAX);
        }
        if (included.size() + excluded.size() > DICTIONARIES_MAX) {
            throw ClauseWords.badArguments("TERMS", "At most " + DICTIONARIES_MAX + " dictionaries are allowed");
        }
        return new SpellingOptions(query, distance, included, excluded);
    }

    public List<String> dictionaries() {
        return Stream.concat(included.stream(), excluded.stream()).distinct().toList();
    }
}
