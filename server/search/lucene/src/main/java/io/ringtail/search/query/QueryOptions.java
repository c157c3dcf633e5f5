package io.ringtail.search.query;

import io.ringtail.protocol.Decimal;
import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The options that decide what a query means, which FT.SEARCH and FT.AGGREGATE share. The parser of the command fills
 * them, and nothing changes afterwards.
 */
public final class QueryOptions {
    private static final int DIALECT_MAX = 4;
    private static final int PARAMETER_WORDS_MAX = 65_536;
    private static final int KEYS_MAX = 1_000_000;
    private static final int FILTERS_MAX = 1024;

    private final IndexDefinition definition;
    private final Map<String, byte[]> parameters = new HashMap<>();
    private final List<Criterion> filters = new ArrayList<>();
    private List<SchemaField> textFields;
    private Language language;
    private int dialect = 1;
    private Scoring scoring = Scoring.BM25;
    private byte[] payload = {};
    private boolean stems = true;
    private boolean usesSynonyms = true;
    private int slop = Proximity.ANY_SLOP;
    private boolean isInOrder;

    private boolean keepsStopWords;
    private long timeoutMillis = -1;

    public QueryOptions(IndexDefinition definition) {
        this.definition = definition;
        textFields = definition.textFields();
        language = definition.settings().language();
    }

    /** Takes the next option. Throws unless it is one of the shared ones. */
    public void read(ClauseWords words) {
        if (words.takes("PARAMS")) {
            readParameters(words.counted("PARAMS", PARAMETER_WORDS_MAX));
        } else if (words.takes("DIALECT")) {
            readDialect(words.bytes("DIALECT"));
        } else if (words.takes("TIMEOUT")) {
            timeoutMillis = words.count("TIMEOUT");
        } else if (words.takes("SCORER")) {
            scoring = Scoring.parse(words.keyword("SCORER"));
        } else if (words.takes("PAYLOAD")) {
            payload = words.bytes("PAYLOAD");
        } else if (words.takes("FORMAT")) {
            String format = words.keyword("FORMAT");
            if (!format.equals("STRING")) {
                throw SearchException.unsupported("FORMAT " + format);
            }
        } else if (words.takes("WITHCOUNT") || words.takes("WITHOUTCOUNT")) {
            // The count is always exact, so these two change nothing.
        } else if (!readTextOption(words) && !readFilter(words)) {
            int position = words.index();
            throw new SearchException(
                    "Unknown argument `" + words.name("<main>") + "` at position " + position + " for <main>");
        }
    }

    private boolean readTextOption(ClauseWords words) {
        if (words.takes("VERBATIM")) {
            stems = false;
            usesSynonyms = false;
        } else if (words.takes("EXPANDER")) {
            switch (words.keyword("EXPANDER")) {
                case "SYNONYM" -> stems = false;
                case "SBSTEM" -> usesSynonyms = false;
                case "DEFAULT" -> {}
                case String other -> throw SearchException.unsupported("EXPANDER " + other);
            }
        } else if (words.takes("NOSTOPWORDS")) {
            keepsStopWords = true;
        } else if (words.takes("LANGUAGE")) {
            language = Language.parse(words.name("LANGUAGE"), "No such language");
        } else if (words.takes("SLOP")) {
            slop = words.takes("-1") ? Proximity.ANY_SLOP : words.count("SLOP");
        } else if (words.takes("INORDER")) {
            isInOrder = true;
        } else if (words.takes("INFIELDS")) {
            Set<String> names =
                    Set.copyOf(words.counted("INFIELDS", PARAMETER_WORDS_MAX).properties("INFIELDS"));
            textFields = definition.textFields().stream()
                    .filter(field -> names.isEmpty() || names.contains(field.name()))
                    .toList();
        } else if (words.takes("EXPLAINSCORE")) {
            throw SearchException.unsupported("EXPLAINSCORE");
        } else {
            return false;
        }
        return true;
    }

    /** FT.AGGREGATE has a FILTER of its own, and takes that word before it asks here. */
    private boolean readFilter(ClauseWords words) {
        if (words.takes("FILTER")) {
            SchemaField field = definition.field(words.name("FILTER"));
            Criterion range = Ranges.between(
                    field, Ranges.Bound.parse(words.bytes("FILTER")), Ranges.Bound.parse(words.bytes("FILTER")));
            filters.add(range);
        } else if (words.takes("GEOFILTER")) {
            filters.add(Ranges.circle(
                    definition.field(words.name("GEOFILTER")),
                    words.number("<lon>"),
                    words.number("<lat>"),
                    words.number("<radius>"),
                    words.name("GEOFILTER")));
        } else if (words.takes("INKEYS")) {
            List<byte[]> keys = words.counted("INKEYS", KEYS_MAX).rest();
            filters.add(new Criterion.Keys(keys.stream().map(ByteBuffer::wrap).collect(Collectors.toSet())));
        } else {
            return false;
        }
        if (filters.size() > FILTERS_MAX) {
            throw new SearchException("A request may have at most " + FILTERS_MAX + " filters");
        }
        return true;
    }

    private void readParameters(ClauseWords words) {
        if (!parameters.isEmpty()) {
            throw new SearchException("Multiple PARAMS are not allowed. Parameters can be defined only once");
        }
        while (words.hasNext()) {
            String name = words.name("PARAMS");
            if (!words.hasNext()) {
                throw new SearchException("Parameters must be specified in PARAM VALUE pairs");
            }
            if (parameters.put(name, words.bytes("PARAMS")) != null) {
                throw new SearchException("Duplicate parameter `" + name + "`");
            }
        }
    }

    private void readDialect(byte[] word) {
        long version = Decimal.parse(word, 0, word.length);
        if (version < 1 || version > DIALECT_MAX) {
            throw new SearchException("DIALECT requires a non negative integer >=1 and <= " + DIALECT_MAX);
        }
        dialect = (int) version;
    }

    /** What TIMEOUT says: 0 for no limit, and negative if the request has none. */
    public long timeoutMillis() {
        return timeoutMillis;
    }

    /** Whether the value of a JSON path is the array of all its matches, and not the first match. */
    public boolean returnsAllMatches() {
        return dialect >= 3;
    }

    /** The value that PARAMS gives to a name, or null. */
    public byte @Nullable [] parameter(String name) {
        return parameters.get(name);
    }

    public IndexDefinition definition() {
        return definition;
    }

    boolean isFirstDialect() {
        return dialect == 1;
    }

    /** The fields in which a word without a field is looked for. */
    List<SchemaField> textFields() {
        return textFields;
    }

    /** Null if words are not stemmed. */
    @Nullable
    Language stemmingLanguage() {
        return stems ? language : null;
    }

    Language language() {
        return language;
    }

    public Scoring scoring() {
        return scoring;
    }

    public byte[] payload() {
        return payload;
    }

    /** See {@code Synonyms.of}. */
    Map<String, Long> synonymsOf(byte[] word) {
        return usesSynonyms ? definition.synonyms().of(word) : Map.of();
    }

    StopWords stopWords() {
        return keepsStopWords ? StopWords.NONE : definition.stopWords();
    }

    @Nullable
    Proximity proximity() {
        return Proximity.of(slop, isInOrder);
    }

    /** What each match must fulfil beside the query. */
    List<Criterion> filters() {
        return filters;
    }
}
