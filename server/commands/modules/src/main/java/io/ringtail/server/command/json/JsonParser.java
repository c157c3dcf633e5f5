package io.ringtail.server.command.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.engine.record.MemberKeys;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns JSON from a client (RFC 8259) into {@linkplain JsonText canonical text} by recursive descent. It copies bytes
 * and builds no objects for strings, so a value needs its own size in memory once. Made for one value; confined to its
 * thread.
 *
 * <p>Gson is not used: it refuses some valid numbers, and needs several times the memory of a long string.
 */
final class JsonParser {
    /** Of the name of a member, with its quotes. A name may become the key of an entry. */
    static final int NAME_SIZE_MAX = 64 << 10;

    private static final int BYTES_OF_STEP = 8;
    private static final int MAPPED_MEMBER_BYTES = 128;
    private static final int END = -1;
    private static final long[] NO_HASHES = {};

    private final byte[] source;
    private final int offset;
    private final int end;
    private final @Nullable FloatPrecision precision;
    private final Budget budget;
    private final TextBuffer out;

    /** The hashes of the names of all open objects. They find a repeated name with 8 bytes for each member. */
    private long[] nameHashes = NO_HASHES;

    private int nameCount;
    private int greatestDepth;
    private int at;

    private JsonParser(byte[] source, int offset, int size, @Nullable FloatPrecision precision, Budget budget) {
        this.source = source;
        this.offset = offset;
        this.end = offset + size;
        this.precision = precision;
        this.budget = budget;
        this.out = new TextBuffer(budget, size);
        this.at = offset;
    }

    /** @param precision null to leave arrays of numbers as they are */
    static ParsedJson parse(byte[] source, int offset, int size, @Nullable FloatPrecision precision, Budget budget) {
        budget.spendFreely(size / BYTES_OF_STEP);
        return new JsonParser(source, offset, size, precision, budget).parse();
    }

    static ParsedJson parse(byte[] source, Budget budget) {
        return parse(source, 0, source.length, null, budget);
    }

    private ParsedJson parse() {
        boolean hasByteOrderMark = peek(0) == 0xEF && peek(1) == 0xBB && peek(2) == 0xBF;
        at += hasByteOrderMark ? 3 : 0;
        value(0);
        if (nextToken() != END) {
            throw invalid("more follows the value");
        }
        return new ParsedJson(out.finish(), greatestDepth);
    }

    private void value(int depth) {
        switch (nextToken()) {
            case '{' -> object(enter(depth));
            case '[' -> array(enter(depth));
            case '"' -> string();
            case 't' -> word(JsonText.TRUE);
            case 'f' -> word(JsonText.FALSE);
            case 'n' -> word(JsonText.NULL);
            default -> number();
        }
    }

    private int enter(int depth) {
        ParsedJson.checkDepth(depth + 1);
        greatestDepth = Math.max(greatestDepth, depth + 1);
        return depth + 1;
    }

    // ---- scalars

    private void word(byte[] word) {
        for (byte letter : word) {
            if (!take(letter)) {
                throw unexpected();
            }
        }
        out.add(word);
    }

    private void number() {
        int start = at;
        boolean ignored = take('-');
        if (!take('0')) {
            digits();
        }
        if (take('.')) {
            digits();
        }
        if (take('e') || take('E')) {
            boolean ignoredSign = take('+') || take('-');
            digits();
        }
        JsonNumbers.addCanonical(source, start, at, out);
    }

    private void digits() {
        int start = at;
        while (at < end && source[at] >= '0' && source[at] <= '9') {
            at++;
        }
        if (at == start) {
            throw unexpected();
        }
    }

    private void string() {
        int copied = at++;
        for (int character = peek(0); character != '"'; character = peek(0)) {
            if (character < ' ') {
                throw unexpected();
            } else if (character == '\\') {
                out.add(source, copied, at++);
                escape();
                copied = at;
            } else {
                at += character < 0x80 ? 1 : encodedSize(character);
            }
        }
        out.add(source, copied, ++at);
    }

    /** Checks a character beyond ASCII. Overlong forms and surrogates are not UTF-8 (RFC 3629). */
    private int encodedSize(int first) {
        int size = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
        int leastSecond = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
        int greatestSecond = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
        boolean isValid = first >= 0xC2 && first <= 0xF4 && peek(1) >= leastSecond && peek(1) <= greatestSecond;
        for (int i = 2; i < size; i++) {
            isValid &= (peek(i) & 0xC0) == 0x80;
        }
        if (!isValid) {
            throw new CommandException("ERR invalid JSON: the text is not UTF-8");
        }
        return size;
    }

    private void escape() {
        int letter = peek(0);
        if (take('u')) {
            int codePoint = escapedCodePoint();
            if (codePoint < 0x80) {
                JsonText.addQuoted(codePoint, out);
            } else {
                out.add(Character.toString(codePoint).getBytes(UTF_8));
            }
        } else if (take('/')) {
            out.add('/');
        } else if (JsonText.ESCAPE_LETTERS.indexOf(letter) >= 0) {
            out.add('\\').add(source[at++]);
        } else {
            throw unexpected();
        }
    }

    private int escapedCodePoint() {
        char first = hexadecimal();
        if (!Character.isSurrogate(first)) {
            return first;
        }
        char second = take('\\') && take('u') ? hexadecimal() : 0;
        if (!Character.isSurrogatePair(first, second)) {
            throw invalid("a string has half of a surrogate pair");
        }
        return Character.toCodePoint(first, second);
    }

    private char hexadecimal() {
        int value = 0;
        for (int i = 0; i < 4; i++) {
            if (!HexFormat.isHexDigit(peek(0))) {
                throw unexpected();
            }
            value = value << 4 | HexFormat.fromHexDigit(source[at++]);
        }
        return (char) value;
    }

    // ---- containers

    private void array(int depth) {
        int start = out.size();
        boolean hasOnlyNumbers = true;
        copy('[');
        if (nextToken() != ']') {
            do {
                int first = nextToken();
                hasOnlyNumbers &= first == '-' || (first >= '0' && first <= '9');
                value(depth);
            } while (maybeCopy(','));
        }
        copy(']');
        if (hasOnlyNumbers && precision != null) {
            precision.addRounded(JsonValue.detached(out.cut(start)), out);
        }
    }

    private void object(int depth) {
        int start = out.size();
        int firstName = nameCount;
        copy('{');
        if (nextToken() != '}') {
            do {
                name();
                copy(':');
                value(depth);
            } while (maybeCopy(','));
        }
        copy('}');
        if (mayRepeatName(firstName)) {
            keepLastValues(JsonValue.detached(out.cut(start)));
        }
        nameCount = firstName;
    }

    private void name() {
        if (nextToken() != '"') {
            throw unexpected();
        }
        int start = out.size();
        string();
        Call.checkSize("the name of a member", out.size() - start, NAME_SIZE_MAX);
        if (nameCount == nameHashes.length) {
            nameHashes = Arrays.copyOf(nameHashes, Math.max(16, 2 * nameCount));
        }
        nameHashes[nameCount++] = MemberKeys.hash(out.array(), start, out.size() - start);
    }

    private boolean mayRepeatName(int firstName) {
        Arrays.sort(nameHashes, firstName, nameCount);
        for (int i = firstName + 1; i < nameCount; i++) {
            if (nameHashes[i] == nameHashes[i - 1]) {
                return true;
            }
        }
        return false;
    }

    /** A repeated name keeps its first place and its last value. */
    private void keepLastValues(JsonValue object) {
        Map<ByteBuffer, JsonValue> members = new LinkedHashMap<>();
        budget.spendOnText(object.size());
        for (JsonValue each = object.firstPacked(); each != null; each = each.nextPacked()) {
            if (members.put(ByteBuffer.wrap(each.name()), each) == null) {
                budget.hold(MAPPED_MEMBER_BYTES);
            }
        }
        out.add('{');
        members.values()
                .forEach(each -> each.addTo(out.separate().add(each.name()).add(':')));
        out.add('}');
        budget.release((long) MAPPED_MEMBER_BYTES * members.size());
    }

    // ---- characters

    private int peek(int ahead) {
        return ahead < end - at ? source[at + ahead] & 0xFF : END;
    }

    private boolean take(int character) {
        boolean isNext = peek(0) == character;
        at += isNext ? 1 : 0;
        return isNext;
    }

    /** Skips white space, and returns the character behind it. */
    private int nextToken() {
        while (JsonText.isBlank(peek(0))) {
            at++;
        }
        return peek(0);
    }

    private boolean maybeCopy(char token) {
        boolean isNext = nextToken() == token;
        if (isNext) {
            out.add(source[at++]);
        }
        return isNext;
    }

    private void copy(char token) {
        if (!maybeCopy(token)) {
            throw unexpected();
        }
    }

    private CommandException unexpected() {
        return invalid(at == end ? "the text ends too early" : "unexpected character");
    }

    private CommandException invalid(String reason) {
        int line = 1;
        int column = 1;
        for (int i = offset; i < at; i++) {
            boolean beginsCharacter = (source[i] & 0xC0) != 0x80;
            line += source[i] == '\n' ? 1 : 0;
            column = source[i] == '\n' ? 1 : column + (beginsCharacter ? 1 : 0);
        }
        return new CommandException("ERR invalid JSON: " + reason + " at line " + line + " column " + column);
    }
}
