package io.ringtail.search.expression;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** The string functions of expressions. They count bytes and not characters, as Redis does. Pure but for the meter. */
final class TextFunctions {
    private static final byte[] NULL_TEXT = "(null)".getBytes(StandardCharsets.US_ASCII);
    private static final int LETTERS = 26;

    private TextFunctions() {}

    /** Maps the ASCII alphabet that begins at one letter to the other alphabet. Anything but a string gives null. */
    static Datum changeCase(Datum value, char from, char to, WorkMeter meter) {
        if (!(value instanceof Datum.Text(byte[] source))) {
            return Datum.Absent.NULL;
        }
        meter.build(source.length);
        byte[] changed = source.clone();
        for (int i = 0; i < changed.length; i++) {
            if (changed[i] >= from && changed[i] < from + LETTERS) {
                changed[i] = (byte) (changed[i] - from + to);
            }
        }
        return Datum.of(changed);
    }

    static boolean startsWith(byte[] text, byte[] prefix) {
        return prefix.length <= text.length && Arrays.equals(text, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Occurrences do not overlap. The empty string occurs before each byte and at the end. */
    static int occurrences(byte[] text, byte[] part, Allowance allowance) {
        int count = 0;
        int offset = 0;
        while (offset <= text.length - part.length) {
            int mismatch = Arrays.mismatch(text, offset, offset + part.length, part, 0, part.length);
            // The search is quadratic at worst, so each comparison counts as work.
            allowance.spend(1L + (mismatch < 0 ? part.length : mismatch));
            count += mismatch < 0 ? 1 : 0;
            offset += mismatch < 0 ? Math.max(1, part.length) : 1;
        }
        return count;
    }

    /** A negative offset counts from the end. A negative count leaves that many bytes out at the end. */
    static Datum substring(byte[] text, int offset, int count, WorkMeter meter) {
        long from = offset < 0 ? (long) text.length + offset : offset;
        long to = count < 0 ? (long) text.length + count : Math.min(text.length, from + count);
        return from < 0 || from >= to ? Datum.of(new byte[0]) : copy(text, (int) from, (int) to, meter);
    }

    /** @param arguments of the function, so the first is the format */
    static Datum format(byte[] format, List<Datum> arguments, WorkMeter meter) {
        meter.build(format.length);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        int used = 1;
        for (int offset = 0; offset < format.length; offset++) {
            if (format[offset] != '%') {
                text.write(format[offset]);
            } else if (++offset == format.length) {
                throw new SearchException("Bad format string!");
            } else if (format[offset] == '%') {
                text.write('%');
            } else if (format[offset] != 's') {
                throw new SearchException("Unknown format specifier passed");
            } else if (used == arguments.size()) {
                throw new SearchException("Not enough arguments for format");
            } else {
                byte[] argument = printed(arguments.get(used++));
                meter.build(argument.length);
                text.writeBytes(argument);
            }
        }
        return Datum.of(text.toByteArray());
    }

    /** What {@code %s} makes of a value. */
    static byte[] printed(Datum value) {
        return switch (value) {
            case Datum.Text text -> text.bytes();
            case Datum.Numeric number -> NumberSpelling.format(number.value());
            case Datum.Absent _ -> NULL_TEXT;
            case Datum.Items _ -> new byte[0];
        };
    }

    /** Cuts at each of the separators, strips both ends of each piece, and leaves empty pieces out. */
    static Datum split(byte[] text, byte[] separators, byte[] stripped, WorkMeter meter) {
        BitSet isSeparator = setOf(separators);
        BitSet isStripped = setOf(stripped);
        List<Datum> pieces = new ArrayList<>();
        int start = 0;
        for (int end = 0; end <= text.length; end++) {
            if (end < text.length && !isSeparator.get(text[end] & 0xFF)) {
                continue;
            }
            int from = start;
            int to = end;
            while (from < to && isStripped.get(text[from] & 0xFF)) {
                from++;
            }
            while (from < to && isStripped.get(text[to - 1] & 0xFF)) {
                to--;
            }
            if (from < to) {
                pieces.add(copy(text, from, to, meter));
            }
            start = end + 1;
        }
        return new Datum.Items(pieces);
    }

    private static BitSet setOf(byte[] bytes) {
        BitSet set = new BitSet();
        for (byte member : bytes) {
            set.set(member & 0xFF);
        }
        return set;
    }

    private static Datum copy(byte[] text, int from, int to, WorkMeter meter) {
        meter.build((long) Datum.OVERHEAD_BYTES + to - from);
        return Datum.of(Arrays.copyOfRange(text, from, to));
    }
}
