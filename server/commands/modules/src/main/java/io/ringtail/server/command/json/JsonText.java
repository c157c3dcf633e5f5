package io.ringtail.server.command.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * Scans and spells <i>canonical</i> text: valid JSON in UTF-8 without white space, in which each string and each
 * number has one spelling, and no object has a name twice. Documents are stored and answered in this form, so a read
 * copies bytes and builds no objects. Names are compared in their quoted form.
 *
 * <p>The scanning methods check nothing: only text from {@link JsonParser} may be given to them. Pure.
 */
final class JsonText {
    static final byte[] NULL = ascii("null");
    static final byte[] TRUE = ascii("true");
    static final byte[] FALSE = ascii("false");
    static final byte[] ZERO = ascii("0");
    static final byte[] EMPTY_ARRAY = ascii("[]");
    static final byte[] EMPTY_OBJECT = ascii("{}");

    private static final String ESCAPED = "\"\\\b\f\n\r\t";

    /** What follows the backslash for each character that has a short escape. */
    static final String ESCAPE_LETTERS = "\"\\bfnrt";

    private JsonText() {}

    static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    /** Whether it is white space, which a client's text and paths may have between tokens. */
    static boolean isBlank(int character) {
        return character == ' ' || character == '\t' || character == '\n' || character == '\r';
    }

    /** The offset behind the value that begins at {@code start}. */
    static int end(byte[] text, int start) {
        int first = text[start];
        if (first == '"') {
            return stringEnd(text, start);
        }
        if (first == '{' || first == '[') {
            return containerEnd(text, start);
        }
        int at = start + 1;
        while (at < text.length && text[at] != ',' && text[at] != '}' && text[at] != ']') {
            at++;
        }
        return at;
    }

    static int stringEnd(byte[] text, int start) {
        for (int at = start + 1; ; at++) {
            if (text[at] == '"') {
                return at + 1;
            }
            if (text[at] == '\\') {
                at++;
            }
        }
    }

    private static int containerEnd(byte[] text, int start) {
        int at = start + 1;
        for (int depth = 1; depth > 0; ) {
            int character = text[at];
            at = character == '"' ? stringEnd(text, at) : at + 1;
            if (character == '{' || character == '[') {
                depth++;
            } else if (character == '}' || character == ']') {
                depth--;
            }
        }
        return at;
    }

    static JsonKind kind(byte[] text, int start, int end) {
        return switch (text[start]) {
            case '{' -> JsonKind.OBJECT;
            case '[' -> JsonKind.ARRAY;
            case '"' -> JsonKind.STRING;
            case 't', 'f' -> JsonKind.BOOLEAN;
            case 'n' -> JsonKind.NULL;
            default -> isInteger(text, start, end) ? JsonKind.INTEGER : JsonKind.NUMBER;
        };
    }

    private static boolean isInteger(byte[] text, int start, int end) {
        for (int at = start; at < end; at++) {
            if (text[at] == '.' || text[at] == 'e') {
                return false;
            }
        }
        return true;
    }

    /** Adds a string, given in UTF-8, in quotes. */
    static TextBuffer quote(byte[] string, TextBuffer out) {
        out.add('"');
        for (byte each : string) {
            addQuoted(each & 0xFF, out);
        }
        return out.add('"');
    }

    /** Adds one byte of a string, with an escape if it needs one. */
    static void addQuoted(int character, TextBuffer out) {
        int known = ESCAPED.indexOf(character);
        if (known >= 0) {
            out.add('\\').add(ESCAPE_LETTERS.charAt(known));
        } else if (character < ' ') {
            out.add('\\').add(ascii("u00" + HexFormat.of().toHexDigits((byte) character)));
        } else {
            out.add(character);
        }
    }

    /** The UTF-8 of the quoted string {@code text[start, end)}. */
    static byte[] unquote(byte[] text, int start, int end) {
        byte[] string = new byte[end - start - 2];
        int size = 0;
        for (int at = start + 1; at < end - 1; at++) {
            if (text[at] != '\\') {
                string[size++] = text[at];
            } else if (text[++at] == 'u') {
                at += 4;
                string[size++] = (byte) (HexFormat.fromHexDigit(text[at - 1]) << 4 | HexFormat.fromHexDigit(text[at]));
            } else {
                string[size++] = (byte) ESCAPED.charAt(ESCAPE_LETTERS.indexOf(text[at]));
            }
        }
        return size == string.length ? string : Arrays.copyOf(string, size);
    }

    static byte[] unquote(byte[] quoted) {
        return unquote(quoted, 0, quoted.length);
    }
}
