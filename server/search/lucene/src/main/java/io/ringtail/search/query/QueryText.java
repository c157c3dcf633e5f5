package io.ringtail.search.query;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.NumberSpelling;
import io.ringtail.search.text.WordSplitter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The bytes of a query and the offset up to which they are read. There is no separate lexer, because the same bytes
 * mean different things within braces, brackets and quotes. Confined to the thread that parses.
 */
final class QueryText {
    /** What {@link #peek} returns behind the last byte. */
    static final int END = -1;

    /** Of the query, with each parameter counted wherever the query names it. */
    private static final int BYTES_MAX = 4 << 20;

    /** Punctuation that the grammar does not use, and that separates words like a blank. */
    private static final String SEPARATORS = "!#&+,./<=>?^`";

    private static final int QUOTED_BYTES_MAX = 64;

    private final byte[] bytes;
    private final QueryOptions options;
    private int offset;
    private long size;

    QueryText(byte[] bytes, QueryOptions options) {
        this.bytes = bytes;
        this.options = options;
        count(bytes);
    }

    int offset() {
        return offset;
    }

    void seek(int offset) {
        this.offset = offset;
    }

    /** The next byte, unsigned, or {@link #END}. */
    int peek() {
        return peek(0);
    }

    int peek(int ahead) {
        return offset + ahead < bytes.length ? bytes[offset + ahead] & 0xFF : END;
    }

    /** Whether some ASCII text comes next, in any case. */
    boolean isAt(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (peek(i) != text.charAt(i) && peek(i) != Character.toLowerCase(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    boolean isAtWord() {
        return offset < bytes.length && (WordSplitter.isWordByte(bytes[offset]) || (peek() == '\\' && peek(1) > 0));
    }

    /** Takes a byte if it comes next, without skipping blanks. */
    boolean takesAtOnce(char expected) {
        boolean isThere = peek() == expected;
        offset += isThere ? 1 : 0;
        return isThere;
    }

    /** Skips blanks, and takes some text if it comes next. Letters must be given in upper case, and match any case. */
    boolean takes(String expected) {
        skipBlanks();
        boolean isThere = isAt(expected);
        offset += isThere ? expected.length() : 0;
        return isThere;
    }

    void expect(String expected) {
        if (!takes(expected)) {
            throw syntaxError();
        }
    }

    void skipBlanks() {
        while (offset < bytes.length && WordSplitter.isBlank(bytes[offset])) {
            offset++;
        }
    }

    /** Skips all that means nothing between the operands of a query, and returns the byte behind it. */
    int skipSeparators() {
        while (offset < bytes.length && !isAtWord() && !isAt("=>") && isSeparator(peek())) {
            offset++;
        }
        return peek();
    }

    private boolean isSeparator(int next) {
        return next <= ' '
                || next == 0x7F
                || next == '\\'
                || SEPARATORS.indexOf(next) >= 0
                || (next == '\'' && (options.isFirstDialect() || endOfQuoted() < 0));
    }

    /** Takes a word, and returns it without its escapes. */
    byte[] word() {
        int start = offset;
        offset = WordSplitter.endOfWord(bytes, start);
        if (offset == start) {
            throw syntaxError();
        }
        return WordSplitter.unescape(bytes, start, offset, _ -> true);
    }

    /** Takes the name of a field or of a distance. Unlike a word it may contain dots. */
    String name() {
        StringBuilder name = new StringBuilder(new String(word(), StandardCharsets.UTF_8));
        while (takesAtOnce('.')) {
            name.append('.').append(new String(word(), StandardCharsets.UTF_8));
        }
        return name.toString();
    }

    /** Takes {@code $name}, and returns its value. */
    byte[] parameter() {
        expect("$");
        String name = new String(word(), StandardCharsets.UTF_8);
        byte[] value = options.parameter(name);
        if (value == null) {
            throw new SearchException("No such parameter `" + name + "`");
        }
        count(value);
        return value;
    }

    /** Skips blanks, and takes a parameter or a name. */
    String nameOrParameter() {
        skipBlanks();
        return peek() == '$' ? new String(parameter(), StandardCharsets.UTF_8) : name();
    }

    /** Skips blanks, and takes a number or a parameter, each with an optional sign. */
    double number() {
        skipBlanks();
        if (peek() == '$' || ((peek() == '-' || peek() == '+') && peek(1) == '$')) {
            double sign = takesAtOnce('-') ? -1 : 1;
            takesAtOnce('+');
            byte[] value = parameter();
            double number = NumberSpelling.parse(value, 0, value.length);
            if (Double.isNaN(number)) {
                throw new SearchException(
                        "Invalid numeric value (" + quote(value, 0, value.length) + ") for a parameter");
            }
            return sign * number;
        }
        int end = NumberSpelling.end(bytes, offset, bytes.length);
        double number = NumberSpelling.parse(bytes, offset, end);
        if (Double.isNaN(number)) {
            throw syntaxError();
        }
        offset = end;
        return number;
    }

    /** Takes a whole number that is not negative. A larger one than an int holds becomes the largest int. */
    int count() {
        skipBlanks();
        int start = offset;
        double number = number();
        if (number < 0 || number != Math.rint(number)) {
            throw syntaxErrorAt(start);
        }
        return (int) number;
    }

    /** Where the number that comes next ends, or the offset if there is none or if a word goes on behind it. */
    int endOfNumber() {
        int first = peek(peek() == '-' ? 1 : 0);
        if (first < '0' || first > '9') {
            return offset;
        }
        int end = NumberSpelling.end(bytes, offset, bytes.length);
        end -= bytes[end - 1] == '.' ? 1 : 0;
        return WordSplitter.endOfWord(bytes, end) > end ? offset : end;
    }

    /** The offset of the quote that closes the one that comes next, or -1. */
    int endOfQuoted() {
        int end = offset + 1;
        while (end < bytes.length && bytes[end] != bytes[offset]) {
            end += bytes[end] == '\\' ? 2 : 1;
        }
        return end < bytes.length ? end : -1;
    }

    /** Takes quotes, and returns the bytes between them with their escapes. */
    byte[] quoted() {
        int end = endOfQuoted();
        if (end < 0) {
            throw syntaxError();
        }
        offset++;
        byte[] inner = takeUpTo(end);
        offset++;
        return inner;
    }

    /** Takes {@code w'...'}, and returns the pattern or the parameter that it names. */
    byte[] wildcard() {
        offset++;
        if (peek(1) != '$') {
            return quoted();
        }
        offset++;
        byte[] pattern = parameter();
        expect("'");
        return pattern;
    }

    boolean isAtWildcard() {
        return !options.isFirstDialect() && peek() == 'w' && peek(1) == '\'';
    }

    byte[] takeUpTo(int end) {
        byte[] taken = Arrays.copyOfRange(bytes, offset, end);
        offset = end;
        return taken;
    }

    SearchException syntaxError() {
        return syntaxErrorAt(offset);
    }

    /** An error that quotes the word at an offset, or else the last word before it. */
    SearchException syntaxErrorAt(int at) {
        int start = at;
        while (start > 0 && (start >= bytes.length || !WordSplitter.isWordByte(bytes[start]))) {
            start--;
        }
        while (start > 0 && WordSplitter.isWordByte(bytes[start - 1])) {
            start--;
        }
        return new SearchException(
                "Syntax error at offset " + at + " near " + quote(bytes, start, WordSplitter.endOfWord(bytes, start)));
    }

    private static String quote(byte[] text, int from, int to) {
        return new String(text, from, Math.min(to - from, QUOTED_BYTES_MAX), StandardCharsets.UTF_8);
    }

    private void count(byte[] text) {
        size += text.length;
        if (size > BYTES_MAX) {
            throw new SearchException("A query may have at most " + BYTES_MAX + " bytes, with its parameters");
        }
    }
}
