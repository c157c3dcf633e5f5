package io.ringtail.protocol;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes text of users safe for a log, a terminal or a page. Characters that steer a terminal, end a line or turn the
 * direction of writing become {@code \xNN}, one for each of their bytes in UTF-8. Escaping twice changes nothing more.
 * Pure.
 */
public final class Printable {
    private static final String HIDDEN = "\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}";
    private static final Pattern IN_LINE = Pattern.compile("[" + HIDDEN + "]");
    private static final Pattern IN_LINES = Pattern.compile("[" + HIDDEN + "&&[^\\n\\t]]");
    private static final HexFormat BYTES = HexFormat.of().withPrefix("\\x");

    private Printable() {}

    /** The text as one line. */
    public static String line(String text) {
        return escape(IN_LINE, text);
    }

    /** The text with its line feeds and tabs. */
    public static String lines(String text) {
        return escape(IN_LINES, text);
    }

    /** JSON without whitespace between its tokens, with the same meaning: it has escapes of its own. */
    public static String json(String json) {
        return IN_LINE.matcher(json).replaceAll(found -> {
            StringBuilder escapes = new StringBuilder();
            found.group().chars().forEach(c -> escapes.append("\\\\u").append(BYTES.toHexDigits((char) c)));
            return escapes.toString();
        });
    }

    private static String escape(Pattern hidden, String text) {
        return hidden.matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(BYTES.formatHex(found.group().getBytes(StandardCharsets.UTF_8))));
    }
}
