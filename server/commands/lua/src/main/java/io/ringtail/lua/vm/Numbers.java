package io.ringtail.lua.vm;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads and writes numbers as the C library does on Linux x86-64, where most scripts were written. */
public final class Numbers {
    /** The significant digits of {@code tostring}. */
    public static final int DIGITS = 14;

    private static final int EXACT_DIGITS = 18;

    private Numbers() {}

    /** The integer part; the smallest long for all that does not fit. */
    public static long toLong(double number) {
        return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }

    public static long toUnsignedLong(double number) {
        return number >= 0x1p63 ? toLong(number - 0x1p63) ^ Long.MIN_VALUE : toLong(number);
    }

    /** Also true for a zero and for a NaN that have a sign. */
    public static boolean isNegative(double number) {
        return Double.doubleToRawLongBits(number) < 0;
    }

    public static String toString(double number) {
        return isShortInteger(number) ? Long.toString((long) number) : withDigits(number, DIGITS);
    }

    public static String toString(double number, Budget budget) {
        budget.step(isShortInteger(number) ? 1 : formatSteps(number));
        budget.allocateString(DIGITS);
        return toString(number);
    }

    /** What it costs to write a number that may have a fraction. */
    public static int formatSteps(double number) {
        return 50 + (number == 0 ? 0 : Math.abs(Math.getExponent(number)));
    }

    private static boolean isShortInteger(double number) {
        return number == Math.rint(number) && Math.abs(number) < 1e14 && (number != 0 || !isNegative(number));
    }

    /** The conversion {@code %.<digits>g}. */
    public static String withDigits(double number, int digits) {
        return (isNegative(number) ? "-" : "") + magnitude(number, 'g', digits, false);
    }

    /** The conversion {@code %e}, {@code %f} or {@code %g}, without the sign. {@code alternate} is the flag #. */
    public static String magnitude(double number, char style, int precision, boolean alternate) {
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "nan" : "inf";
        }
        BigDecimal exact = new BigDecimal(Math.abs(number));
        if (style == 'f') {
            return fixed(exact, precision, alternate);
        }
        int digits = style == 'e' ? precision + 1 : Math.max(precision, 1);
        BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        int exponent = rounded.precision() - rounded.scale() - 1;
        boolean isPlain = style == 'g' && exponent >= -4 && exponent < digits;
        BigDecimal shown = isPlain ? rounded : rounded.scaleByPowerOfTen(-exponent);
        String text = style == 'g' && !alternate
                ? shown.stripTrailingZeros().toPlainString()
                : fixed(shown, digits - 1 - (isPlain ? exponent : 0), alternate);
        int power = Math.abs(exponent);
        return isPlain ? text : text + (exponent < 0 ? "e-" : "e+") + (power < 10 ? "0" : "") + power;
    }

    private static String fixed(BigDecimal number, int decimals, boolean alternate) {
        String text = number.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
        return alternate && decimals == 0 ? text + "." : text;
    }

    /** The number that a string spells between white space, or null. */
    public static @Nullable Double parse(String text) {
        long integer = plainDigits(text, 0, text.length());
        if (integer >= 0) {
            return (double) integer;
        }
        int from = skipSpace(text, 0);
        int to = end(text, from);
        return to == from || Strings.at(text, skipSpace(text, to)) > 0 ? null : parse(text, from, to);
    }

    /** The value of the numeral {@code [from, to)}, which {@link #end} has found. */
    public static double parse(String text, int from, int to) {
        int start = skipSign(text, from);
        long integer = plainDigits(text, start, to);
        double value = integer >= 0 ? (double) integer : unsigned(text.substring(start, to).toLowerCase(Locale.ROOT));
        return text.charAt(from) == '-' ? -value : value;
    }

    /** The value of a short run of decimal digits; -1 for all other text. */
    private static long plainDigits(String text, int from, int to) {
        long value = from == to || to - from > EXACT_DIGITS ? -1 : 0;
        for (int at = from; at < to && value >= 0; at++) {
            char c = text.charAt(at);
            value = Strings.isDigit(c) ? value * 10 + c - '0' : -1;
        }
        return value;
    }

    private static double unsigned(String numeral) {
        return switch (numeral) {
            case "inf", "infinity" -> Double.POSITIVE_INFINITY;
            case "nan" -> Double.NaN;
            default -> Double.parseDouble(numeral.contains("x") && !numeral.contains("p") ? numeral + "p0" : numeral);
        };
    }

    /** The end of the longest numeral at {@code from}, exclusive; {@code from} if there is none. */
    public static int end(String text, int from) {
        int start = skipSign(text, from);
        if (Strings.isLetter(Strings.at(text, start))) {
            for (String word : List.of("infinity", "inf", "nan")) {
                if (text.regionMatches(true, start, word, 0, word.length())) {
                    return start + word.length();
                }
            }
        }
        if (Strings.at(text, start) == '0' && (Strings.at(text, start + 1) | 0x20) == 'x') {
            return Math.max(start + 1, unsignedEnd(text, start + 2, 16, 'p'));
        }
        return Math.max(from, unsignedEnd(text, start, 10, 'e'));
    }

    private static int unsignedEnd(String text, int start, int radix, char exponentMark) {
        int end = skipDigits(text, start, radix);
        boolean hasPoint = Strings.at(text, end) == '.';
        if (hasPoint) {
            end = skipDigits(text, end + 1, radix);
        }
        if (end - start == (hasPoint ? 1 : 0)) {
            return -1;
        }
        if ((Strings.at(text, end) | 0x20) != exponentMark) {
            return end;
        }
        int exponent = skipSign(text, end + 1);
        return Strings.isDigit(Strings.at(text, exponent)) ? skipDigits(text, exponent, 10) : end;
    }

    /** The unsigned 64-bit integer that a string spells in a radix, or null. A minus sign wraps around. */
    public static @Nullable Double parseUnsigned(String text, int radix) {
        int sign = skipSpace(text, 0);
        int from = skipSign(text, sign);
        if (radix == 16 && text.regionMatches(true, from, "0x", 0, 2)) {
            from += 2;
        }
        int to = skipDigits(text, from, radix);
        if (to == from || Strings.at(text, skipSpace(text, to)) > 0) {
            return null;
        }
        try {
            long value = Long.parseUnsignedLong(text, from, to, radix);
            return ofUnsigned(text.charAt(sign) == '-' ? -value : value);
        } catch (NumberFormatException tooLarge) {
            return 0x1p64;
        }
    }

    public static double ofUnsigned(long value) {
        return value >= 0 ? (double) value : 2 * (double) ((value >>> 1) | (value & 1));
    }

    private static int skipSign(String text, int at) {
        return Strings.at(text, at) == '-' || Strings.at(text, at) == '+' ? at + 1 : at;
    }

    private static int skipSpace(String text, int at) {
        while (Strings.isSpace(Strings.at(text, at))) {
            at++;
        }
        return at;
    }

    private static int skipDigits(String text, int at, int radix) {
        while (at < text.length() && Character.digit(text.charAt(at), radix) >= 0) {
            at++;
        }
        return at;
    }
}
