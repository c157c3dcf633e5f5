package io.ringtail.server.command.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.dump.RdbInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Commands as append-only files and the replication stream have them: arrays of bulk strings. Stateless. */
public final class Words {
    private static final int OPTION_SIZE_MAX = 32;

    private Words() {}

    /** The next command; empty for an empty line or a comment. */
    public static List<byte[]> read(RdbInput in) throws IOException {
        in.mark();
        List<byte[]> words = new ArrayList<>();
        if (in.peek() == '#' || in.peek() == '\n') {
            while (in.u8() != '\n') {
                in.mark();
            }
            return words;
        }
        for (long left = readCount(in, '*'); left > 0; left--) {
            words.add(in.bytes(readCount(in, '$')));
            require(in, in.u8() == '\r' && in.u8() == '\n');
        }
        return words;
    }

    private static long readCount(RdbInput in, char kind) throws IOException {
        require(in, in.u8() == kind);
        long count = 0;
        for (int digit = in.u8(); digit != '\r'; digit = in.u8()) {
            require(in, digit >= '0' && digit <= '9' && count < Integer.MAX_VALUE);
            count = 10 * count + digit - '0';
        }
        require(in, in.u8() == '\n');
        return count;
    }

    private static void require(RdbInput in, boolean isRight) throws IOException {
        if (!isRight) {
            throw in.damage("neither an RDB file nor a command");
        }
    }

    /** @throws CommandException if there are too few words */
    public static byte[] at(List<byte[]> words, int index) {
        if (index < 0 || index >= words.size()) {
            throw CommandException.SYNTAX;
        }
        return words.get(index);
    }

    public static String upperCase(List<byte[]> words, int index) {
        byte[] word = at(words, index);
        return new String(word, 0, Math.min(word.length, OPTION_SIZE_MAX), US_ASCII).toUpperCase(Locale.ROOT);
    }

    /** One character for each byte. */
    public static String text(byte[] word) {
        return new String(word, ISO_8859_1);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    /** The key that a command changes, for a report; the command's name if it has no arguments. */
    public static byte[] subject(List<byte[]> words) {
        String name = upperCase(words, 0);
        return words.get(Math.min(name.equals("BITOP") || name.equals("XGROUP") ? 2 : 1, words.size() - 1));
    }

    public static long number(List<byte[]> words, int index) {
        return Numbers.parseLong(at(words, index), 0, at(words, index).length);
    }

    /** The index of an option, at or behind {@code from}; -1 if it is not there. */
    public static int find(List<byte[]> words, int from, String option) {
        return IntStream.range(from, words.size())
                .filter(index -> upperCase(words, index).equals(option))
                .findFirst()
                .orElse(-1);
    }
}
