package io.ringtail.bench.mixes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Commands with placeholders, such as {@code HSET user:{uniform:1000} name {text:24}; EXPIRE user:{same} 60}. A word is
 * a constant, a text, or one number between two constants. All constants are encoded beforehand, so that expanding
 * allocates nothing. Immutable.
 */
final class Template {
    private static final Pattern PLACEHOLDER = Pattern.compile("(.*)\\{([a-z]+)(?::([^{},]*))?(?:,([0-9]+))?}(.*)");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
    private static final int DIGITS_MAX = 19;
    /** A dollar sign, a length and two line ends. */
    private static final int FRAME_BYTES_MAX = 16;

    /** A piece of the encoded request. */
    private sealed interface Piece {}

    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Constant(byte[] bytes) implements Piece {}

    private record Text(int size) implements Piece {}

    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Numbered(byte[] prefix, ToLongFunction<Draws> number, int digitsMin, byte[] suffix)
            implements Piece {}

    private final String source;
    private final Piece[] pieces;
    private final int piecesThroughKey;
    private final int commandCount;
    private final int sizeMax;

    /** @throws IllegalArgumentException when a command is empty or a placeholder is wrong */
    Template(String text) {
        source = text;
        List<Piece> parsed = new ArrayList<>();
        int throughKey = Integer.MAX_VALUE;
        String[] commands = text.split(";", -1);
        for (String command : commands) {
            if (command.isBlank()) {
                throw new IllegalArgumentException("a command is missing");
            }
            String[] words = WORD.matcher(command)
                    .results()
                    .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                    .toArray(String[]::new);
            if (words[0].equals("inline") && words.length > 1) {
                add(
                        parsed,
                        new Constant(bytes(
                                command.strip().substring("inline".length()).strip() + "\r\n")));
                continue;
            }
            add(parsed, new Constant(bytes("*" + words.length + "\r\n")));
            for (int i = 0; i < words.length; i++) {
                add(parsed, parseWord(words[i]));
                throughKey = i == 1 ? Math.min(throughKey, parsed.size()) : throughKey;
            }
        }
        pieces = parsed.toArray(Piece[]::new);
        piecesThroughKey = Math.min(throughKey, pieces.length);
        commandCount = commands.length;
        sizeMax = parsed.stream().mapToInt(Template::sizeMaxOf).sum();
    }

    /** Joins neighbouring constants, so that one copy writes them. */
    private static void add(List<Piece> pieces, Piece piece) {
        if (piece instanceof Constant(byte[] next)
                && !pieces.isEmpty()
                && pieces.getLast() instanceof Constant(byte[] last)) {
            pieces.removeLast();
            pieces.add(new Constant(ByteBuffer.allocate(last.length + next.length)
                    .put(last)
                    .put(next)
                    .array()));
        } else {
            pieces.add(piece);
        }
    }

    private static Piece parseWord(String word) {
        Matcher parts = PLACEHOLDER.matcher(word);
        if (!parts.matches()) {
            return bulk(bytes(word));
        }
        String prefix = parts.group(1);
        String name = parts.group(2);
        String argument = parts.group(3);
        int digitsMin = parts.group(4) == null ? 1 : Math.min(DIGITS_MAX, positive(parts.group(4)));
        String suffix = parts.group(5);
        if (PLACEHOLDER.matcher(prefix).matches()) {
            throw new IllegalArgumentException(word + " has more than one placeholder");
        }
        if (name.equals("hex") && argument != null && (prefix + suffix).isEmpty()) {
            return bulk(HexFormat.of().parseHex(argument));
        }
        if (name.equals("text") && argument != null) {
            if (!(prefix + suffix).isEmpty() || positive(argument) > Draws.TEXT_BYTES_MAX) {
                throw new IllegalArgumentException(
                        word + " must be a whole word of up to " + Draws.TEXT_BYTES_MAX + " bytes");
            }
            return new Text(positive(argument));
        }
        return new Numbered(
                bytes(prefix),
                argument == null ? number(name) : number(name, positive(argument)),
                digitsMin,
                bytes(suffix));
    }

    private static Constant bulk(byte[] word) {
        ByteBuffer out = ByteBuffer.allocate(FRAME_BYTES_MAX + word.length);
        putLength(out, word.length);
        putLineEnd(out.put(word));
        return new Constant(Arrays.copyOf(out.array(), out.position()));
    }

    private static ToLongFunction<Draws> number(String name) {
        return switch (name) {
            case "same" -> Draws::lastKey;
            case "again" -> Draws::lastNumber;
            case "index" -> Draws::index;
            case "now" -> Draws::nowMillis;
            default -> throw new IllegalArgumentException("there is no placeholder {" + name + "}");
        };
    }

    private static ToLongFunction<Draws> number(String name, int argument) {
        return switch (name) {
            case "uniform" -> draws -> draws.uniformKey(argument);
            case "zipf" -> draws -> draws.zipfKey(argument);
            case "random" -> draws -> draws.number(argument);
            case "plus" -> draws -> draws.lastKey() + argument;
            case "mod" -> draws -> draws.index() % argument;
            case "div" -> draws -> draws.index() / argument;
            case "ago" -> draws -> draws.nowMillis() - argument;
            default -> throw new IllegalArgumentException("there is no placeholder {" + name + ":N}");
        };
    }

    static int positive(String text) {
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException("'" + text + "' must be a number from 1 to 999999999");
        }
        return Integer.parseInt(text);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static int sizeMaxOf(Piece piece) {
        return switch (piece) {
            case Constant constant -> constant.bytes.length;
            case Text text -> FRAME_BYTES_MAX + text.size;
            case Numbered word -> FRAME_BYTES_MAX + word.prefix.length + DIGITS_MAX + word.suffix.length;
        };
    }

    @Override
    public String toString() {
        return source;
    }

    int commandCount() {
        return commandCount;
    }

    /** No expansion has more bytes. */
    int sizeMax() {
        return sizeMax;
    }

    /** Appends the encoded commands to {@code out}. */
    void expand(Draws draws, ByteBuffer out) {
        expand(0, pieces.length, draws, out);
    }

    /**
     * Stops behind the first key and returns false if that key is in none of the slots. In a large cluster most draws
     * end so, and must cost little.
     *
     * @param slots null for all
     */
    boolean expandIn(@Nullable BitSet slots, Draws draws, ByteBuffer out) {
        int start = out.position();
        expand(0, piecesThroughKey, draws, out);
        if (slots != null && !slots.get(EncodedCommands.firstSlot(out, start))) {
            return false;
        }
        expand(piecesThroughKey, pieces.length, draws, out);
        return true;
    }

    private void expand(int first, int end, Draws draws, ByteBuffer out) {
        for (int i = first; i < end; i++) {
            switch (pieces[i]) {
                case Constant constant -> out.put(constant.bytes);
                case Text text -> {
                    putLength(out, text.size);
                    draws.putText(out, text.size);
                    putLineEnd(out);
                }
                case Numbered word -> {
                    long number = word.number.applyAsLong(draws);
                    int digits = Math.max(word.digitsMin, digitCount(number));
                    putLength(out, word.prefix.length + digits + word.suffix.length);
                    putDigits(out.put(word.prefix), number, digits);
                    putLineEnd(out.put(word.suffix));
                }
            }
        }
    }

    private static void putLength(ByteBuffer out, int length) {
        putDigits(out.put((byte) '$'), length, digitCount(length));
        putLineEnd(out);
    }

    private static void putLineEnd(ByteBuffer out) {
        out.put((byte) '\r').put((byte) '\n');
    }

    private static void putDigits(ByteBuffer out, long number, int digits) {
        int end = out.position() + digits;
        long rest = number;
        for (int at = end - 1; at >= out.position(); at--) {
            out.put(at, (byte) ('0' + rest % 10));
            rest /= 10;
        }
        out.position(end);
    }

    private static int digitCount(long number) {
        int count = 1;
        for (long rest = number; rest >= 10; rest /= 10) {
            count++;
        }
        return count;
    }
}
