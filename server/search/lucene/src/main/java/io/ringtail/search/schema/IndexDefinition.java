package io.ringtail.search.schema;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import io.ringtail.search.text.Synonyms;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What FT.CREATE has said, with the fields that FT.ALTER has added. The words of the command are its stored form.
 *
 * <p>Immutable. Loads no class of Lucene.
 *
 * @param words {@link #parse} turns them into the same definition. They are stored, so later versions must read them
 * @param indexed what the indexer has to read of a key. The syntax of JSON paths is not checked here
 * @param synonyms change queries, and no document
 */
public record IndexDefinition(
        String name,
        List<byte[]> words,
        IndexSettings settings,
        List<SchemaField> fields,
        List<SchemaField> textFields,
        Map<String, SchemaField> fieldsByName,
        Selection indexed,
        Synonyms synonyms) {
    private static final int BYTES_MAX = 256 << 10;

    /**
     * Throws a SearchException if the words are malformed.
     *
     * @param words of FT.CREATE behind the name of the index
     */
    public static IndexDefinition parse(String name, List<byte[]> words) {
        if (words.stream().mapToLong(word -> word.length + 1L).sum() > BYTES_MAX) {
            throw new SearchException("The definition of an index may have at most " + BYTES_MAX + " bytes");
        }
        ClauseWords rest = new ClauseWords(words);
        IndexSettings settings = new SettingsParser(rest).parse();
        Map<String, SchemaField> byName = FieldParser.parse(rest, settings.isOnJson());
        List<SchemaField> fields = List.copyOf(byName.values());
        List<SchemaField> texts = fields.stream()
                .filter(field -> field.type() instanceof SchemaField.Text)
                .toList();
        Selection indexed = Selection.of(settings.isOnJson(), indexedIdentifiers(settings, byName));
        return new IndexDefinition(
                name, List.copyOf(words), settings, fields, texts, byName, indexed, new Synonyms(List.of()));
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
        SequencedMap<String, SchemaField> addedFields = FieldParser.parse(new ClauseWords(added), isOnJson());

        IndexDefinition altered = parse(
                name, Stream.concat(wordsWithoutSkip().stream(), added.stream()).toList());
        String firstAdded = addedFields.firstEntry().getValue().identifier();
        if (altered.fields.size() != fields.size() + addedFields.size()
                || !altered.fields.get(fields.size()).identifier().equals(firstAdded)) {
            throw new SearchException("Field `" + firstAdded + "` is named like an option of the field before it");
        }
        return altered;
    }

    /** The words without SKIPINITIALSCAN. */
    public List<byte[]> wordsWithoutSkip() {
        return IntStream.range(0, words.size())
                .filter(index -> !settings.skipWords().get(index))
                .mapToObj(words::get)
                .toList();
    }

    public IndexDefinition with(Synonyms others) {
        return new IndexDefinition(name, words, settings, fields, textFields, fieldsByName, indexed, others);
    }

    /** Whether the words have an option that nodes of protocol 13 cannot parse. */
    public boolean isExtended() {
        return settings.language() == Language.CHINESE
                || fields.stream()
                        .anyMatch(field -> field.type() instanceof SchemaField.Vector vector && vector.isVamana());
    }

    public boolean isOnJson() {
        return settings.isOnJson();
    }

    /** At least one; the empty prefix stands for all keys. */
    public List<byte[]> prefixes() {
        return settings.prefixes();
    }

    public boolean skipsInitialScan() {
        return !settings.skipWords().isEmpty();
    }

    public StopWords stopWords() {
        return Objects.requireNonNullElse(settings.stopWords(), StopWords.DEFAULT);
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
        return identifier(name, field(name), isOnJson());
    }

    private static @Nullable String identifier(String name, @Nullable SchemaField field, boolean isOnJson) {
        if (field != null) {
            return field.identifier();
        }
        return !isOnJson || name.startsWith(Selection.ROOT_PATH) ? name : null;
    }

    /** The field of the hash or the JSON path that an option names, or null. */
    public @Nullable String identifier(IndexSettings.SpecialField option) {
        String field = settings.specialFields().get(option);
        return field == null ? null : identifier(field);
    }

    private static List<String> indexedIdentifiers(IndexSettings settings, Map<String, SchemaField> fields) {
        List<String> names = new ArrayList<>(fields.keySet());
        if (settings.filter() != null) {
            names.addAll(settings.filter().condition().properties());
        }
        Stream.of(IndexSettings.SpecialField.LANGUAGE_FIELD, IndexSettings.SpecialField.SCORE_FIELD)
                .flatMap(option -> Stream.ofNullable(settings.specialFields().get(option)))
                .forEachOrdered(names::add);
        return names.stream()
                .flatMap(name -> Stream.ofNullable(identifier(name, fields.get(name), settings.isOnJson())))
                .toList();
    }
}
