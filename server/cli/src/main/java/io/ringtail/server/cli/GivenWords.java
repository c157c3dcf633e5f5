package io.ringtail.server.cli;

import io.ringtail.server.config.ByteText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;

/**
 * The words of the command line as they were typed. Java reads them in the encoding of the locale, and what that does
 * not have, with {@code LC_ALL=C} every letter outside ASCII, is lost: so a password would be another one. Linux has
 * the bytes. Pure but for that file.
 */
final class GivenWords {
    private GivenWords() {}

    /** {@code arguments} of {@code main}, each as {@link ByteText}; as they are where that cannot be told. */
    static String[] of(String[] arguments) {
        // Java puts a question mark where it cannot hand a letter to the server in the background.
        boolean isAllThere = Arrays.stream(arguments).allMatch(argument -> ascii(argument).length() == argument.length());
        if (isAllThere) {
            return arguments;
        }
        try {
            return of(arguments, Files.readAllBytes(Background.typedCommand()));
        } catch (IOException e) {
            if (Background.isThisProcess()) {
                throw new UncheckedIOException("the command in the foreground is gone, and with it what was typed", e);
            }
            return arguments;
        }
    }

    /** @param command all words of the process, those of the JVM first, a zero byte behind each */
    static String[] of(String[] arguments, byte[] command) {
        String[] words = new String(command, StandardCharsets.ISO_8859_1).split("\0", -1);
        // There is nothing behind the last zero.
        int first = words.length - 1 - arguments.length;
        if (first < 0) {
            return arguments;
        }
        String[] given = new String[arguments.length];
        for (int i = 0; i < given.length; i++) {
            given[i] = ByteText.of(words[first + i].getBytes(StandardCharsets.ISO_8859_1));
            if (!ascii(given[i]).equals(ascii(arguments[i]))) {
                // A file of arguments was read in between: these are not the words that were typed.
                return arguments;
            }
        }
        return given;
    }

    /** What no encoding changes. */
    private static String ascii(String text) {
        return text.replaceAll("[^\\x00-\\x7F]|\\?", "");
    }
}
