package io.ringtail.search.query;

import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.LowerCase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Builds the criteria for words and tags with wildcards. Pure. */
final class Patterns {
    /** As in Redis, a shorter prefix, suffix or infix matches nothing. */
    private static final int AFFIX_BYTES_MIN = 2;

    private Patterns() {}

    /** A text with a star before it, behind it, or both. */
    static Criterion affix(List<SchemaField> fields, boolean hasLeadingStar, byte[] text, boolean hasTrailingStar) {
        if (text.length < AFFIX_BYTES_MIN) {
            return Criterion.Constant.NOTHING;
        }
        return expansion(fields, text, each -> {
            IntStream.Builder elements = IntStream.builder();
            if (hasLeadingStar) {
                elements.add(TermPattern.Glob.ANY_TEXT);
            }
            for (byte value : each) {
                elements.add(value & 0xFF);
            }
            return hasTrailingStar ? elements.add(TermPattern.Glob.ANY_TEXT) : elements;
        });
    }

    /** The text between the quotes of {@code w'...'}, with its backslashes. */
    static Criterion wildcard(List<SchemaField> fields, byte[] text) {
        return expansion(fields, text, Patterns::unescape);
    }

    /** The forms in which some fields may have indexed a text. */
    static List<byte[]> spellings(List<SchemaField> fields, byte[] text) {
        boolean mindsCase = fields.stream().anyMatch(field -> field.has(SchemaField.Flag.CASESENSITIVE));
        return mindsCase ? List.of(text) : LowerCase.spellings(LowerCase.of(text));
    }

    private static Criterion expansion(
            List<SchemaField> fields, byte[] text, Function<byte[], IntStream.Builder> glob) {
        List<Criterion> all = new ArrayList<>();
        for (byte[] spelling : spellings(fields, text)) {
            int[] elements = glob.apply(spelling).build().toArray();
            all.add(new Criterion.Expansion(fields, new TermPattern.Glob(elements)));
        }
        return all.size() == 1 ? all.getFirst() : new Criterion.Or(all);
    }

    private static IntStream.Builder unescape(byte[] text) {
        IntStream.Builder elements = IntStream.builder();
        int offset = 0;
        while (offset < text.length) {
            byte next = text[offset++];
            if (next == '\\' && offset < text.length) {
                elements.add(text[offset++] & 0xFF);
            } else if (next == '*') {
                elements.add(TermPattern.Glob.ANY_TEXT);
            } else {
                elements.add(next == '?' ? TermPattern.Glob.ANY_CHARACTER : next & 0xFF);
            }
        }
        return elements;
    }
}
