package io.ringtail.search.query;

import io.ringtail.search.schema.SchemaField;
import java.util.List;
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
        IntStream.Builder elements = IntStream.builder();
        if (hasLeadingStar) {
            elements.add(TermPattern.Glob.ANY_TEXT);
        }
        for (byte value : text) {
            elements.add(value & 0xFF);
        }
        if (hasTrailingStar) {
            elements.add(TermPattern.Glob.ANY_TEXT);
        }
        return new Criterion.Expansion(
                fields, new TermPattern.Glob(elements.build().toArray()));
    }

    /** The text between the quotes of {@code w'...'}, with its backslashes. */
    static Criterion wildcard(List<SchemaField> fields, byte[] text) {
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
        return new Criterion.Expansion(
                fields, new TermPattern.Glob(elements.build().toArray()));
    }
}
