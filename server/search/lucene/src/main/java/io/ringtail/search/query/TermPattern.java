package io.ringtail.search.query;

import io.ringtail.search.error.SearchException;
import java.util.Arrays;

/** A set of words or tags that a query describes and does not list. Immutable; nobody changes the arrays. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public sealed interface TermPattern {
    /** The terms within a Levenshtein distance of a word, which is counted in characters. */
    record Fuzzy(byte[] word, int distance) implements TermPattern {}

    /**
     * A wildcard pattern, which also serves for prefixes, suffixes and infixes.
     *
     * @param elements unsigned bytes, {@link #ANY_TEXT} and {@link #ANY_CHARACTER}
     */
    record Glob(int[] elements) implements TermPattern {
        static final int ANY_TEXT = -1;
        static final int ANY_CHARACTER = -2;

        /** Of the part behind the first wildcard. Matching takes this many steps for each byte of a term, at worst. */
        static final int TAIL_ELEMENTS_MAX = 1024;

        public Glob {
            if (elements.length - prefixSize(elements) > TAIL_ELEMENTS_MAX) {
                throw new SearchException(
                        "A pattern may have at most " + TAIL_ELEMENTS_MAX + " bytes from its first wildcard on");
            }
        }

        /** With a star or a question mark for each wildcard. */
        public byte[] text() {
            byte[] text = new byte[elements.length];
            for (int i = 0; i < text.length; i++) {
                text[i] = (byte) (elements[i] == ANY_TEXT ? '*' : elements[i] == ANY_CHARACTER ? '?' : elements[i]);
            }
            return text;
        }

        /** The bytes that all matches begin with. */
        public byte[] prefix() {
            return Arrays.copyOf(text(), prefixSize(elements));
        }

        /** Whether the bytes in {@code [from, to)} match. After a mismatch only the latest star takes more text. */
        public boolean matches(byte[] term, int from, int to) {
            int element = 0;
            int offset = from;
            int afterStar = -1;
            int starEnd = from;
            while (offset < to) {
                boolean hasElement = element < elements.length;
                if (hasElement && elements[element] == ANY_TEXT) {
                    afterStar = ++element;
                    starEnd = offset;
                } else if (hasElement && elements[element] == ANY_CHARACTER) {
                    element++;
                    offset = endOfCharacter(term, offset, to);
                } else if (hasElement && elements[element] == (term[offset] & 0xFF)) {
                    element++;
                    offset++;
                } else if (afterStar >= 0) {
                    element = afterStar;
                    starEnd = endOfCharacter(term, starEnd, to);
                    offset = starEnd;
                } else {
                    return false;
                }
            }
            while (element < elements.length && elements[element] == ANY_TEXT) {
                element++;
            }
            return element == elements.length;
        }

        private static int prefixSize(int[] elements) {
            int size = 0;
            while (size < elements.length && elements[size] >= 0) {
                size++;
            }
            return size;
        }
    }

    /** Where the character of UTF-8 that begins at an offset ends. A byte that begins no character counts as one. */
    static int endOfCharacter(byte[] text, int offset, int to) {
        int leadingOnes = Integer.numberOfLeadingZeros(~text[offset] << 24);
        int limit = Math.min(to, offset + (leadingOnes <= Integer.BYTES ? leadingOnes : 1));
        int end = offset + 1;
        while (end < limit && (text[end] & 0xC0) == 0x80) {
            end++;
        }
        return end;
    }
}
