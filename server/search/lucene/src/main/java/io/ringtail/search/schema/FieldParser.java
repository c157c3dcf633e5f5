package io.ringtail.search.schema;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.SchemaField.Flag;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;

/** Parses the fields behind the word SCHEMA. The options of a field may come in any order. Pure. */
final class FieldParser {
    static final int FIELDS_MAX = 1024;

    /** Keeps the product of all weights within a float. */
    private static final double WEIGHT_MAX = 1e9;

    private static final Set<Flag> TEXT_FLAGS = EnumSet.complementOf(EnumSet.of(Flag.CASESENSITIVE, Flag.UNF));
    private static final Set<Flag> TAG_FLAGS = EnumSet.complementOf(EnumSet.of(Flag.NOSTEM, Flag.UNF));
    private static final Set<Flag> NUMBER_FLAGS = EnumSet.of(Flag.SORTABLE, Flag.NOINDEX, Flag.INDEXMISSING);
    private static final Set<Flag> VECTOR_FLAGS = EnumSet.of(Flag.INDEXMISSING);

    private FieldParser() {}

    /** Takes all words that are left, and returns the fields by their names. */
    static SequencedMap<String, SchemaField> parse(ClauseWords words, boolean isOnJson) {
        if (!words.hasNext()) {
            throw new SearchException("Fields arguments are missing");
        }
        SequencedMap<String, SchemaField> fields = new LinkedHashMap<>();
        while (words.hasNext()) {
            if (fields.size() == FIELDS_MAX) {
                throw new SearchException("Schema is limited to " + FIELDS_MAX + " fields");
            }
            SchemaField field = field(words, fields.size(), isOnJson);
            if (fields.put(field.name(), field) != null) {
                throw new SearchException("Duplicate field in schema - " + field.name());
            }
        }
        return Collections.unmodifiableSequencedMap(fields);
    }

    private static SchemaField field(ClauseWords words, int index, boolean isOnJson) {
        String identifier = words.name("SCHEMA");
        String name = words.takes("AS") ? words.name("AS") : identifier;
        if (!words.hasNext()) {
            throw new SearchException("Field `" + name + "` does not have a type");
        }
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        SchemaField.Type type = switch (words.keyword("SCHEMA")) {
            case "TEXT" -> text(words, flags);
            case "TAG" -> tag(words, flags, isOnJson);
            case "NUMERIC" -> withFlags(new SchemaField.Numeric(), words, NUMBER_FLAGS, flags);
            case "GEO" -> withFlags(new SchemaField.Geo(), words, NUMBER_FLAGS, flags);
            case "VECTOR" -> withFlags(VectorParser.parse(words), words, VECTOR_FLAGS, flags);
            case "GEOSHAPE" -> throw SearchException.unsupported("GEOSHAPE");
            default -> throw new SearchException("Invalid field type for field `" + name + "`");
        };
        // Redis sorts only the text of hashes by its lower case, and FT.INFO shows UNF for the rest.
        if (flags.contains(Flag.SORTABLE)
                && (isOnJson || type instanceof SchemaField.Numeric || flags.contains(Flag.CASESENSITIVE))) {
            flags.add(Flag.UNF);
        }
        return new SchemaField(index, identifier, name, type, Collections.unmodifiableSet(flags));
    }

    private static SchemaField.Type text(ClauseWords words, Set<Flag> flags) {
        double weight = 1;
        readFlags(words, TEXT_FLAGS, flags);
        while (words.takes("WEIGHT")) {
            weight = words.number("WEIGHT");
            if (weight < 0 || weight > WEIGHT_MAX) {
                throw ClauseWords.badArguments("WEIGHT", "Value is outside acceptable bounds");
            }
            readFlags(words, TEXT_FLAGS, flags);
        }
        if (words.takes("PHONETIC")) {
            throw SearchException.unsupported("PHONETIC");
        }
        return new SchemaField.Text(weight);
    }

    private static SchemaField.Type tag(ClauseWords words, Set<Flag> flags, boolean isOnJson) {
        int separator = isOnJson ? SchemaField.Tag.NO_SEPARATOR : ',';
        readFlags(words, TAG_FLAGS, flags);
        while (words.takes("SEPARATOR")) {
            byte[] word = words.bytes("SEPARATOR");
            if (word.length != 1) {
                throw new SearchException("Tag separator must be a single character. Got `"
                        + new String(word, StandardCharsets.UTF_8) + "`");
            }
            separator = word[0] & 0xFF;
            readFlags(words, TAG_FLAGS, flags);
        }
        return new SchemaField.Tag(separator);
    }

    private static SchemaField.Type withFlags(
            SchemaField.Type type, ClauseWords words, Set<Flag> allowed, Set<Flag> flags) {
        readFlags(words, allowed, flags);
        return type;
    }

    private static void readFlags(ClauseWords words, Set<Flag> allowed, Set<Flag> flags) {
        int before;
        do {
            before = words.index();
            for (Flag flag : allowed) {
                if (words.takes(flag.name())) {
                    flags.add(flag);
                }
            }
            if (flags.contains(Flag.SORTABLE) && words.takes("UNF")) {
                flags.add(Flag.UNF);
            }
        } while (words.index() > before);
    }
}
