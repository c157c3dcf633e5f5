package io.ringtail.server.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The lines of a configuration file, with one {@code char} for each byte: comments may be in any encoding, and are
 * written back as they were. Pure.
 *
 * <p>A byte-order mark of UTF-8 is no part of the first line. Other encodings are refused by name.
 */
final class ConfigurationText {
    /** Bytes of one file. */
    static final int SIZE_MAX = 1 << 20;

    private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";

    private ConfigurationText() {}

    /**
     * The lines without their ends.
     *
     * @throws ConfigurationException when the bytes are no text that could be read
     */
    static List<String> lines(byte[] bytes) {
        if (bytes.length > SIZE_MAX) {
            throw new ConfigurationException("has more than " + SIZE_MAX + " bytes, which no configuration has");
        }
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        if (text.startsWith("\u00ff\u00fe") || text.startsWith("\u00fe\u00ff")) {
            throw new ConfigurationException("is UTF-16 text; save it as UTF-8");
        }
        if (text.indexOf('\0') >= 0) {
            throw new ConfigurationException("holds zero bytes, as UTF-16 text and binary files do; save it as UTF-8 text");
        }
        List<String> lines = new ArrayList<>(List.of(withoutMark(text).split("\r?\n|\r(?!\n)", -1)));
        if (lines.getLast().isEmpty()) {
            lines.removeLast();
        }
        return lines;
    }

    private static String withoutMark(String text) {
        return text.startsWith(UTF_8_MARK) ? text.substring(UTF_8_MARK.length()) : text;
    }

    /** The bytes of a file of such lines, which ends its lines, and begins, as {@code before} does. */
    static byte[] bytes(List<String> lines, byte[] before) {
        String old = new String(before, StandardCharsets.ISO_8859_1);
        String end = old.contains("\r\n") ? "\r\n" : "\n";
        String mark = old.startsWith(UTF_8_MARK) ? UTF_8_MARK : "";
        return (mark + String.join(end, lines) + end).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** A line of text in the form of the others. */
    static String line(String text) {
        return new String(ByteText.bytes(text), StandardCharsets.ISO_8859_1);
    }
}
