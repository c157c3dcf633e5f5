package io.ringtail.search.text;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Splits a text into words in lower case. White space, control characters and all ASCII punctuation but the underscore
 * separate words. A backslash makes the next byte a part of the word. No word contains a zero byte.
 *
 * <p>Chinese has no blanks. There each ideograph is a word, and a query asks for its ideographs as a phrase.
 *
 * <p>Confined to one thread.
 *
 * <p>Lucene's filters for Chinese and for synonyms are not used, because they need characters, and words here are
 * bytes.
 */
public final class WordSplitter {
    private final byte[] text;
    private final boolean isChinese;
    private int offset;
    private int start;

    /** Where the run of word bytes ends in which the offset lies. */
    private int runEnd;

    public WordSplitter(byte[] text, Language language) {
        this.text = text;
        isChinese = language == Language.CHINESE;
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
    public static byte[] unescape(byte[] text, int from, int to, IntPredicate isEscapable) {
        byte[] word = new byte[to - from];
        int size = 0;
        int offset = from;
        while (offset < to) {
            offset += text[offset] == '\\' && offset + 1 < to && isEscapable.test(text[offset + 1]) ? 1 : 0;
            word[size++] = text[offset++];
        }
        return size == word.length ? word : Arrays.copyOf(word, size);
    }

    /** The next word, or null at the end of the text. */
    public byte @Nullable [] next() {
        while (offset < text.length) {
            start = offset;
            runEnd = start < runEnd ? runEnd : endOfWord(text, start);
            offset = isChinese ? endBeforeWide() : runEnd;
            if (offset > start) {
                return LowerCase.of(unescape(text, start, offset, _ -> true));
            }
            int wide = wideAt(start);
            offset += wide == 0 ? 1 : Character.isBmpCodePoint(wide) ? 3 : 4;
            if (Character.isIdeographic(wide)) {
                return Arrays.copyOfRange(text, start, offset);
            }
        }
        return null;
    }

    /** The offset of the last word. */
    public int start() {
        return start;
    }

    /** The offset behind the last word. */
    public int end() {
        return offset;
    }

    private int endBeforeWide() {
        int end = start;
        while (end < runEnd && wideAt(end) == 0) {
            end++;
        }
        return end;
    }

    /** The ideograph or the punctuation of three or four bytes at an offset, or else 0. */
    private int wideAt(int at) {
        if ((text[at] & 0xE0) != 0xE0) {
            return 0;
        }
        int character = new String(text, at, Math.min(4, text.length - at), StandardCharsets.UTF_8).codePointAt(0);
        boolean isMalformed = character == 0xFFFD;
        return !isMalformed && (Character.isIdeographic(character) || !Character.isLetterOrDigit(character))
                ? character
                : 0;
    }
}
