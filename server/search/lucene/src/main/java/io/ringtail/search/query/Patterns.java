package io.ringtail.search.query;

import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.LowerCase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** Builds the criteria for words and tags with wildcards. Pure. */
final class Patterns {
    /** As in Redis, a shorter prefix, suffix or infix matches nothing. */
    private static final int AFFIX_BYTES_MIN = 2;

    private Patterns() {}

    /** A text with a star before it, behind it, or both. */
    static Criterion affix(List<SchemaField> fields, boolean hasLeadingStar, byte[] text, boolean hasTrailingStar) {
        if (spellings(fields, text).getFirst().length < AFFIX_BYTES_MIN) {
            return Criterion.Constant.NOTHING;
        }
        String escaped = new String(text, StandardCharsets.ISO_8859_1).replaceAll("[*?\\\\]", "\\\\$0");
        String pattern = (hasLeadingStar ? "*" : "") + escaped + (hasTrailingStar ? "*" : "");
        return wildcard(fields, pattern.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The text between the quotes of {@code w'...'}, with its backslashes. */
    static Criterion wildcard(List<SchemaField> fields, byte[] text) {
        List<Criterion> all = spellings(fields, text).stream()
                .<Criterion>map(each -> new Criterion.Expansion(fields, glob(each)))
                .toList();
        return all.size() == 1 ? all.getFirst() : new Criterion.Or(all);
    }

    /** The forms in which some fields may have indexed a text. */
    static List<byte[]> spellings(List<SchemaField> fields, byte[] text) {
        boolean mindsCase = fields.stream().anyMatch(field -> field.has(SchemaField.Flag.CASESENSITIVE));
        return mindsCase ? List.of(text) : LowerCase.spellings(LowerCase.of(text));
    }

    private static TermPattern glob(byte[] text) {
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
        return new TermPattern.Glob(elements.build().toArray());
    }
}
