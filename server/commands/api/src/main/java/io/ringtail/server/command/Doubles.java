package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads doubles as Redis does: in C's notation, with nothing around them. NaN stands for "no number". Pure. */
public final class Doubles {
    /** So many digits, and their power of ten, are exact in a double. */
    private static final int EXACT_DIGITS = 15;

    private static final int TEXT_SIZE_MAX = 5 << 10;
    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)(e[+-]?\\d++)?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("[+-]?0x([\\da-f]++\\.?[\\da-f]*+|\\.[\\da-f]++)(p[+-]?\\d++)?");
    private static final Pattern INFINITE = Pattern.compile("[+-]?inf(inity)?");
    private static final Pattern ZERO = Pattern.compile("[0.]*+");

    private Doubles() {}

    /** A number that is too large or too small for a double is none. */
    public static double parse(byte[] array, int offset, int size) {
        double plain = parsePlain(array, offset, size);
        return Double.isNaN(plain) ? parseText(array, offset, size, true) : plain;
    }

    /** For bounds and weights: spaces may come first, no text is 0, and what does not fit is rounded. */
    public static double parseLeniently(byte[] array, int offset, int size) {
        int from = offset;
        while (from < offset + size && Character.isWhitespace(array[from])) {
            from++;
        }
        double plain = size == 0 ? 0 : parsePlain(array, offset, size);
        return Double.isNaN(plain) ? parseText(array, from, offset + size - from, false) : plain;
    }

    /** A few digits with or without a point, which is what nearly all scores are. */
    private static double parsePlain(byte[] array, int offset, int size) {
        boolean isNegative = size > 0 && array[offset] == '-';
        long number = 0;
        long divisor = 0;
        int digits = 0;
        for (int i = isNegative ? offset + 1 : offset; i < offset + size; i++) {
            if (array[i] == '.' && divisor == 0) {
                divisor = 1;
            } else if (array[i] >= '0' && array[i] <= '9' && digits++ < EXACT_DIGITS) {
                number = 10 * number + array[i] - '0';
                divisor *= 10;
            } else {
                return Double.NaN;
            }
        }
        double value = digits == 0 ? Double.NaN : (double) number / Math.max(1, divisor);
        return isNegative ? -value : value;
    }

    private static double parseText(byte[] array, int offset, int size, boolean mustFit) {
        String text = size > TEXT_SIZE_MAX ? "" : new String(array, offset, size, US_ASCII).toLowerCase(Locale.ROOT);
        if (INFINITE.matcher(text).matches()) {
            return text.charAt(0) == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        boolean isHexadecimal = text.contains("x");
        Matcher parts = (isHexadecimal ? HEXADECIMAL : DECIMAL).matcher(text);
        if (!parts.matches()) {
            return Double.NaN;
        }
        double value = Double.parseDouble(isHexadecimal && parts.group(2) == null ? text + "p0" : text);
        boolean fits = value == 0 ? ZERO.matcher(parts.group(1)).matches() : Double.isFinite(value);
        return fits || !mustFit ? value : Double.NaN;
    }
}
