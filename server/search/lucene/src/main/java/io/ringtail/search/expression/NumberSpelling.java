package io.ringtail.search.expression;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Numbers as the replies of a search spell them, and as expressions read them. Pure. */
public final class NumberSpelling {
    private static final MathContext DIGITS = new MathContext(12, RoundingMode.HALF_EVEN);
    private static final int PLAIN_EXPONENT_MIN = -4;

    /** A longer text is no number. The exact decimal form of every double is shorter. */
    private static final int SIZE_MAX = 1100;

    private NumberSpelling() {}

    /** All digits of a whole number that fits 64 bits, and else what C prints for {@code %.12g}. */
    public static byte[] format(double number) {
        return spell(number).getBytes(StandardCharsets.US_ASCII);
    }

    private static String spell(double number) {
        if (Double.isNaN(number)) {
            return "nan";
        }
        if (Double.isInfinite(number)) {
            return number > 0 ? "inf" : "-inf";
        }
        if (number == Math.rint(number) && number >= -0x1p63 && number < 0x1p63) {
            return Long.toString((long) number);
        }
        BigDecimal rounded = new BigDecimal(number).round(DIGITS).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= PLAIN_EXPONENT_MIN && exponent < DIGITS.getPrecision()) {
            return rounded.toPlainString();
        }
        return rounded.scaleByPowerOfTen(-exponent).toPlainString() + String.format(Locale.ROOT, "e%+03d", exponent);
    }

    /** The decimal number or infinity in {@code [from, to)}, or NaN if the bytes spell anything else. */
    public static double parse(byte[] bytes, int from, int to) {
        if (from == to || to - from > SIZE_MAX || end(bytes, from, to) != to) {
            return Double.NaN;
        }
        if (Character.isLetter(bytes[to - 1])) {
            return bytes[from] == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        return Double.parseDouble(new String(bytes, from, to - from, StandardCharsets.US_ASCII));
    }

    /** Two numbers with commas or blanks between them. At least one is NaN if the text is anything else. */
    public static double[] parsePair(byte[] text) {
        int end = end(text, 0, text.length);
        int second = end;
        while (second < text.length && (text[second] == ',' || text[second] == ' ')) {
            second++;
        }
        return new double[] {parse(text, 0, end), second == end ? Double.NaN : parse(text, second, text.length)};
    }

    /** Where the longest number that begins at {@code from} ends, or {@code from} if no number begins there. */
    public static int end(byte[] bytes, int from, int to) {
        int start = afterSign(bytes, from, to);
        if (hasWord(bytes, start, to, "inf")) {
            return start + (hasWord(bytes, start, to, "infinity") ? "infinity" : "inf").length();
        }
        int end = afterDigits(bytes, start, to);
        boolean hasPoint = end < to && bytes[end] == '.';
        if (hasPoint) {
            end = afterDigits(bytes, end + 1, to);
        }
        if (end - start == (hasPoint ? 1 : 0)) {
            return from;
        }
        if (!hasWord(bytes, end, to, "e")) {
            return end;
        }
        int exponentStart = afterSign(bytes, end + 1, to);
        int exponentEnd = afterDigits(bytes, exponentStart, to);
        return exponentEnd > exponentStart ? exponentEnd : end;
    }

    private static int afterSign(byte[] bytes, int offset, int to) {
        return offset < to && (bytes[offset] == '+' || bytes[offset] == '-') ? offset + 1 : offset;
    }

    private static int afterDigits(byte[] bytes, int from, int to) {
        int offset = from;
        while (offset < to && bytes[offset] >= '0' && bytes[offset] <= '9') {
            offset++;
        }
        return offset;
    }

    private static boolean hasWord(byte[] bytes, int offset, int to, String lowerCase) {
        for (int i = 0; i < lowerCase.length(); i++) {
            if (offset + i >= to || (bytes[offset + i] | 0x20) != lowerCase.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
