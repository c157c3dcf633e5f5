package io.ringtail.server.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A name and its values, cut out of a line of a configuration file as Redis cuts it: words are parted by blanks, quotes
 * may begin anywhere in a word, double ones know escapes.
 *
 * <p>Immutable; pure. A line is given with one {@code char} for each byte, so that escapes such as {@code \xC3} mean
 * bytes; what comes out is text.
 *
 * @param commentIndex of the first value that looks like a comment behind the others, or -1: it has no quotes and
 * begins with {@code #}
 * @param isOption whether it is one of the command line, and not of a file
 */
record Directive(String name, List<String> values, int commentIndex, boolean isOption) {
    /** What text copied from web pages and word processors has in the place of blanks and quotes. */
    private static final String LOOK_ALIKES = "\u00a0\u2007\u202f\u200b\ufeff\u201c\u201d\u201e\u2018\u2019";

    /** One of the command line, which was cut into words already. */
    static Directive option(String name, List<String> values) {
        return new Directive(name, List.copyOf(values), -1, true);
    }

    /**
     * The directive of a line; null for a comment or a blank line.
     *
     * @throws ConfigurationException saying what is wrong with the line
     */
    static @Nullable Directive parse(String line) {
        List<String> words = new ArrayList<>();
        int commentIndex = -1;
        int at = 0;
        while (true) {
            while (at < line.length() && isBlank(line.charAt(at))) {
                at++;
            }
            if (at == line.length() || (words.isEmpty() && line.charAt(at) == '#')) {
                break;
            }
            if (line.charAt(at) == '#' && commentIndex < 0) {
                commentIndex = words.size() - 1;
            }
            StringBuilder word = new StringBuilder();
            boolean hasQuotes = line.charAt(at) == '"' || line.charAt(at) == '\'';
            at = word(line, at, word);
            byte[] bytes = word.toString().getBytes(StandardCharsets.ISO_8859_1);
            boolean isSecret = !words.isEmpty() && isSecret(words.getFirst());
            String text = isSecret ? ByteText.of(bytes) : utf8(bytes);
            words.add(hasQuotes ? text : withoutLookAlikes(text));
        }
        return words.isEmpty() ? null : new Directive(words.getFirst(), List.copyOf(words.subList(1, words.size())), commentIndex, false);
    }

    private static boolean isBlank(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    /** Appends the word that begins at {@code from}, without its quotes; returns the index behind it. */
    private static int word(String line, int from, StringBuilder into) {
        char quote = 0;
        for (int at = from; at < line.length(); at++) {
            char c = line.charAt(at);
            if (quote == 0) {
                if (isBlank(c)) {
                    return at;
                }
                if (c == '"' || c == '\'') {
                    quote = c;
                } else {
                    into.append(c);
                }
            } else if (c == quote) {
                if (at + 1 < line.length() && !isBlank(line.charAt(at + 1))) {
                    throw new ConfigurationException("unbalanced quotes: a blank must follow the closing one");
                }
                return at + 1;
            } else if (c == '\\' && at + 1 < line.length() && (quote == '"' || line.charAt(at + 1) == '\'')) {
                at = escape(line, at + 1, into);
            } else {
                into.append(c);
            }
        }
        if (quote != 0) {
            throw new ConfigurationException("unbalanced quotes");
        }
        return line.length();
    }

    /** Appends what the escape whose letter stands at {@code at} means; returns the index of its last character. */
    private static int escape(String line, int at, StringBuilder into) {
        char c = line.charAt(at);
        if (c == 'x' && at + 2 < line.length()) {
            int high = Character.digit(line.charAt(at + 1), 16);
            int low = Character.digit(line.charAt(at + 2), 16);
            if (high >= 0 && low >= 0) {
                into.append((char) (high * 16 + low));
                return at + 2;
            }
        }
        into.append(
                switch (c) {
                    case 'n' -> '\n';
                    case 'r' -> '\r';
                    case 't' -> '\t';
                    case 'b' -> '\b';
                    case 'a' -> (char) 7;
                    default -> c;
                });
        return at;
    }

    /** Passwords are what clients send, in whatever encoding. */
    private static boolean isSecret(String name) {
        return name.equalsIgnoreCase("user")
                || name.equalsIgnoreCase(Settings.REQUIREPASS.name())
                || name.equalsIgnoreCase(Settings.CLUSTER_SECRET.name());
    }

    private static String utf8(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new ConfigurationException("not UTF-8 text; save the file as UTF-8");
        }
    }

    private static String withoutLookAlikes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (LOOK_ALIKES.indexOf(text.charAt(i)) >= 0) {
                throw new ConfigurationException(String.format(
                        Locale.ROOT,
                        "there is a character U+%04X, which looks like a plain blank or quote and is none; type it anew, or put the value into plain quotes",
                        (int) text.charAt(i)));
            }
        }
        return text;
    }

    /** A value as it has to stand in a line, with quotes if it needs them. */
    static String quoted(String text) {
        boolean plain = !text.isEmpty()
                && text.charAt(0) != '#'
                && text.chars().allMatch(c -> c > ' ' && c != '"' && c != '\'' && c != '\\' && LOOK_ALIKES.indexOf(c) < 0);
        if (plain) {
            return text;
        }
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> out.append(c);
            }
        }
        return out.append('"').toString();
    }
}
