package io.ringtail.lua.vm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Lua's strings are bytes. Here they are Java strings with a character for each byte, which Java stores as bytes. */
public final class Strings {
    private Strings() {}

    public static String of(byte[] array, int offset, int size) {
        return new String(array, offset, size, ISO_8859_1);
    }

    public static byte[] bytes(String string) {
        return string.getBytes(ISO_8859_1);
    }

    /** The text that the bytes spell in UTF-8. */
    public static String toText(String string) {
        return new String(bytes(string), UTF_8);
    }

    /** The byte at an index, or -1 behind the end. */
    public static int at(String string, int index) {
        return index < string.length() ? string.charAt(index) : -1;
    }

    /** What a function of C sees of the string. */
    public static String beforeZero(String string) {
        int zero = string.indexOf(0);
        return zero < 0 ? string : string.substring(0, zero);
    }

    public static String trimLineEnds(String string) {
        int from = 0;
        int to = string.length();
        while (from < to && isLineEnd(string.charAt(from))) {
            from++;
        }
        while (from < to && isLineEnd(string.charAt(to - 1))) {
            to--;
        }
        return string.substring(from, to);
    }

    public static boolean isLineEnd(int c) {
        return c == '\r' || c == '\n';
    }

    public static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    public static boolean isLetter(int c) {
        return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
    }

    /** The hash that decides the order of a table's keys in Redis. */
    static int hash(String string) {
        int hash = string.length();
        for (int i = string.length() - 1; i >= 0; i--) {
            hash ^= (hash << 5) + (hash >>> 2) + string.charAt(i);
        }
        return hash;
    }
}
