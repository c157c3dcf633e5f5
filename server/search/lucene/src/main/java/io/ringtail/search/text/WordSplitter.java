package io.ringtail.search.text;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a text into words in lower case. White space, control characters and all ASCII punctuation but the underscore
 * separate words. A backslash makes the next byte a part of the word. No word contains a zero byte.
 *
 * <p>Confined to one thread.
 */
public final class WordSplitter {
    private final byte[] text;
    private int offset;

    public WordSplitter(byte[] text) {
        this.text = text;
    }

    /** All bytes beyond ASCII are parts of words, so a character of UTF-8 is never split. */
    public static boolean isWordByte(byte value) {
        return value < 0
                || (value >= 'a' && value <= 'z')
                || (value >= 'A' && value <= 'Z')
                || (value >= '0' && value <= '9')
                || value == '_';
    }

    public static boolean isBlank(byte value) {
        return value == ' ' || (value >= '\t' && value <= '\r');
    }

    /** Where the word that begins at an offset ends, or that offset if no word begins there. */
    public static int endOfWord(byte[] text, int from) {
        int end = from;
        while (end < text.length) {
            if (text[end] == '\\' && end + 1 < text.length && text[end + 1] != 0) {
                end += 2;
            } else if (isWordByte(text[end])) {
                end++;
            } else {
                break;
            }
        }
        return end;
    }

    /** The bytes in {@code [from, to)} without the backslashes that escape. */
    public static byte[] unescape(byte[] text, int from, int to) {
        byte[] word = new byte[to - from];
        int size = 0;
        int offset = from;
        while (offset < to) {
            offset += text[offset] == '\\' && offset + 1 < to ? 1 : 0;
            word[size++] = text[offset++];
        }
        return size == word.length ? word : Arrays.copyOf(word, size);
    }

    /** The next word, or null at the end of the text. */
    public byte @Nullable [] next() {
        for (; offset < text.length; offset++) {
            int end = endOfWord(text, offset);
            if (end > offset) {
                byte[] word = unescape(text, offset, end);
                offset = end;
                return LowerCase.of(word);
            }
        }
        return null;
    }
}
