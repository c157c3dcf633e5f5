package io.ringtail.server.command.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Numbers;
import java.math.BigDecimal;
import java.math.BigInteger;

/** The canonical spelling of numbers, and arithmetic on it. An integer has 64 bits; all others are doubles. Pure. */
final class JsonNumbers {
    /** Doubles with at most so many digits before the point, or zeros behind it, are spelt without an exponent. */
    private static final int PLAIN_DIGITS_MAX = 16;

    private static final int PLAIN_ZEROS_MAX = 4;
    private static final int DIGITS_THAT_FIT = 18;
    private static final int INTEGER_SIZE_MAX = 20;

    /** No two decimals of so many significant digits are the same double. So each is the shortest spelling of its own. */
    private static final int DISTINCT_DIGITS = 15;

    private static final BigInteger LEAST_INTEGER = BigInteger.valueOf(Long.MIN_VALUE);

    enum Operation {
        ADD,
        MULTIPLY,
        POWER;

        private double apply(double left, double right) {
            return switch (this) {
                case ADD -> left + right;
                case MULTIPLY -> left * right;
                case POWER -> StrictMath.pow(left, right);
            };
        }

        private long applyExactly(long left, long right) {
            return switch (this) {
                case ADD -> Math.addExact(left, right);
                case MULTIPLY -> Math.multiplyExact(left, right);
                // Beyond 64 only the powers of -1, 0 and 1 fit, and those depend only on whether the exponent is odd.
                case POWER -> Math.powExact(left, (int) Math.min(right, Long.SIZE + (right & 1)));
            };
        }
    }

    private JsonNumbers() {}

    /** Adds the number {@code source[start, end)}, which is valid JSON of any length. */
    static void addCanonical(byte[] source, int start, int end, TextBuffer out) {
        if (isShortAndCanonical(source, start, end)) {
            out.add(source, start, end);
        } else {
            out.add(canonical(new String(source, start, end - start, US_ASCII)));
        }
    }

    /** Most numbers are, and so need not be converted to a double and back. */
    private static boolean isShortAndCanonical(byte[] source, int start, int end) {
        int first = source[start] == '-' ? start + 1 : start;
        int point = -1;
        int significant = end;
        for (int at = end - 1; at >= first; at--) {
            if (source[at] > '9') {
                return false;
            }
            point = source[at] == '.' ? at : point;
            significant = source[at] > '0' ? at : significant;
        }
        if (point < 0) {
            return end - first <= DIGITS_THAT_FIT && (first == start || significant < end);
        }
        return end - significant <= DISTINCT_DIGITS
                && significant - point - 1 <= PLAIN_ZEROS_MAX
                && (source[end - 1] != '0' || point == end - 2);
    }

    private static byte[] canonical(String number) {
        boolean isWhole = number.indexOf('.') < 0 && number.indexOf('e') < 0 && number.indexOf('E') < 0;
        if (isWhole && !number.equals("-0") && number.length() <= INTEGER_SIZE_MAX && fits(new BigInteger(number))) {
            return JsonText.ascii(number);
        }
        double value = Double.parseDouble(number);
        if (Double.isInfinite(value)) {
            throw new CommandException("ERR invalid JSON: a number is out of range");
        }
        return spell(Double.toString(value));
    }

    /** Whether it is a signed or an unsigned integer of 64 bits. */
    private static boolean fits(BigInteger integer) {
        return integer.compareTo(LEAST_INTEGER) >= 0 && integer.bitLength() <= Long.SIZE;
    }

    /** @param shortest as {@link Double#toString} or {@link Float#toString} spell a finite number */
    static byte[] spell(String shortest) {
        if (shortest.indexOf('E') < 0) {
            return JsonText.ascii(shortest);
        }
        BigDecimal decimal = new BigDecimal(shortest).stripTrailingZeros();
        int wholeDigits = decimal.precision() - decimal.scale();
        if (wholeDigits >= -PLAIN_ZEROS_MAX && wholeDigits <= PLAIN_DIGITS_MAX) {
            return JsonText.ascii(decimal.setScale(Math.max(1, decimal.scale())).toPlainString());
        }
        BigDecimal mantissa = new BigDecimal(decimal.unscaledValue(), decimal.precision() - 1);
        return JsonText.ascii(mantissa.toPlainString() + "e" + (wholeDigits - 1));
    }

    static double real(byte[] number) {
        return Double.parseDouble(new String(number, US_ASCII));
    }

    static boolean isLong(byte[] number) {
        return Numbers.isLong(number, 0, number.length);
    }

    static long integer(byte[] number) {
        return Numbers.parseLong(number, 0, number.length);
    }

    /** Compares by value, so that 1 equals 1.0. */
    static int compare(byte[] left, byte[] right) {
        return isLong(left) && isLong(right)
                ? Long.compare(integer(left), integer(right))
                : new BigDecimal(new String(left, US_ASCII)).compareTo(new BigDecimal(new String(right, US_ASCII)));
    }

    /** The result is an integer if both numbers are signed integers, unless it is a negative power. */
    static byte[] apply(Operation operation, byte[] left, byte[] right) {
        if (isLong(left) && isLong(right) && (operation != Operation.POWER || integer(right) >= 0)) {
            try {
                return JsonText.ascii(Long.toString(operation.applyExactly(integer(left), integer(right))));
            } catch (ArithmeticException e) {
                throw new CommandException("ERR numeric overflow");
            }
        }
        double result = operation.apply(real(left), real(right));
        if (!Double.isFinite(result)) {
            throw new CommandException("ERR result is not a number");
        }
        return spell(Double.toString(result));
    }
}
