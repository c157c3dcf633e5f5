package io.ringtail.search.schema;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import io.ringtail.search.text.Synonyms;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What FT.CREATE has said, with the fields that FT.ALTER has added. The words of the command are its stored form.
 *
 * <p>Immutable. Loads no class of Lucene.
 */
public final class IndexDefinition {
    private static final int BYTES_MAX = 256 << 10;

    private final String name;
    private final List<byte[]> words;
    private final IndexSettings settings;
    private final BitSet skipWords;
    private final List<SchemaField> fields;
    private final List<SchemaField> textFields;
    private final Map<String, SchemaField> fieldsByName = new HashMap<>();
    private final Selection indexed;
    private final Synonyms synonyms;

    private IndexDefinition(String name, List<byte[]> words, Synonyms synonyms) {
        this.synonyms = synonyms;
        this.name = name;
        this.words = words;
        ClauseWords rest = new ClauseWords(words);
        SettingsParser parser = new SettingsParser(rest);
        settings = parser.parse();
        skipWords = parser.skipWords();
        fields = FieldParser.parse(rest, settings.isOnJson());
        fields.forEach(field -> fieldsByName.put(field.name(), field));
        textFields = fields.stream()
                .filter(field -> field.type() instanceof SchemaField.Text)
                .toList();
        indexed = Selection.of(settings.isOnJson(), indexedIdentifiers());
    }

    /**
     * Throws a SearchException if the words are malformed.
     *
     * @param words of FT.CREATE behind the name of the index
     */
    public static IndexDefinition parse(String name, List<byte[]> words) {
        if (words.stream().mapToLong(word -> word.length + 1L).sum() > BYTES_MAX) {
            throw new SearchException("The definition of an index may have at most " + BYTES_MAX + " bytes");
        }
        return new IndexDefinition(name, List.copyOf(words), new Synonyms(List.of()));
    }

    /**
     * The definition with more fields. It never skips the initial scan, because all keys are read again. Throws a
     * SearchException if the words are malformed.
     *
     * @param words of FT.ALTER behind the name of the index
     */
    public IndexDefinition altered(List<byte[]> words) {
        ClauseWords rest = new ClauseWords(words);
        if (rest.takes("SKIPINITIALSCAN")) {
            throw SearchException.unsupported("SKIPINITIALSCAN in FT.ALTER");
        }
        if (!rest.takes("SCHEMA")) {
            throw new SearchException("ALTER must be followed by SCHEMA");
        }
        if (!rest.takes("ADD")) {
            throw new SearchException("Unknown action passed to ALTER SCHEMA");
        }
        List<byte[]> added = rest.rest();
        List<SchemaField> addedFields = FieldParser.parse(new ClauseWords(added), isOnJson());

        IndexDefinition altered = parse(
                name, Stream.concat(wordsWithoutSkip().stream(), added.stream()).toList());
        String firstAdded = addedFields.getFirst().identifier();
        if (altered.fields.size() != fields.size() + addedFields.size()
                || !altered.fields.get(fields.size()).identifier().equals(firstAdded)) {
            throw new SearchException("Field `" + firstAdded + "` is named like an option of the field before it");
        }
        return altered;
    }

    /** Words that {@link #parse} turns into an equal definition. They are stored, so later versions must read them. */
    public List<byte[]> words() {
        return words;
    }

    /** The words without SKIPINITIALSCAN. */
    public List<byte[]> wordsWithoutSkip() {
        return IntStream.range(0, words.size())
                .filter(index -> !skipWords.get(index))
                .mapToObj(words::get)
                .toList();
    }

    public IndexDefinition with(Synonyms others) {
        return new IndexDefinition(name, words, others);
    }

    /** They change queries, and no document. */
    public Synonyms synonyms() {
        return synonyms;
    }

    /** Whether the words have an option that nodes of protocol 13 cannot parse. */
    public boolean isExtended() {
        return settings.language() == Language.CHINESE
                || fields.stream()
                        .anyMatch(field -> field.type() instanceof SchemaField.Vector vector && vector.isVamana());
    }

    public String name() {
        return name;
    }

    public IndexSettings settings() {
        return settings;
    }

    public boolean isOnJson() {
        return settings.isOnJson();
    }

    /** At least one; the empty prefix stands for all keys. */
    public List<byte[]> prefixes() {
        return settings.prefixes();
    }

    public boolean skipsInitialScan() {
        return !skipWords.isEmpty();
    }

    public StopWords stopWords() {
        return Objects.requireNonNullElse(settings.stopWords(), StopWords.DEFAULT);
    }

    public List<SchemaField> fields() {
        return fields;
    }

    public List<SchemaField> textFields() {
        return textFields;
    }

    /** The field that queries know by this name, or null. */
    public @Nullable SchemaField field(String name) {
        return fieldsByName.get(name);
    }

    /**
     * The field of the hash or the JSON path that a request means by a name. It need not be in the schema. Null if no
     * key of this index can have such a value.
     */
    public @Nullable String identifier(String name) {
        SchemaField field = field(name);
        if (field != null) {
            return field.identifier();
        }
        return !isOnJson() || name.startsWith(Selection.ROOT_PATH) ? name : null;
    }

    /** The field of the hash or the JSON path that an option names, or null. */
    public @Nullable String identifier(IndexSettings.SpecialField option) {
        String field = settings.specialFields().get(option);
        return field == null ? null : identifier(field);
    }

    /** What the indexer has to read of a key. The syntax of JSON paths is not checked here. */
    public Selection indexed() {
        return indexed;
    }

    private List<String> indexedIdentifiers() {
        List<@Nullable String> identifiers = new ArrayList<>();
        fields.forEach(field -> identifiers.add(field.identifier()));
        if (settings.filter() != null) {
            settings.filter().condition().properties().forEach(property -> identifiers.add(identifier(property)));
        }
        identifiers.add(identifier(IndexSettings.SpecialField.LANGUAGE_FIELD));
        identifiers.add(identifier(IndexSettings.SpecialField.SCORE_FIELD));
        return identifiers.stream().filter(Objects::nonNull).toList();
    }
}
