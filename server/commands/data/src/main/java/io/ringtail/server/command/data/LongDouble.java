package io.ringtail.server.command.data;

import io.ringtail.server.command.CommandException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A number of the x87 80-bit format (64 bits of mantissa, 15 of exponent), which is what C calls {@code long double}
 * where Redis usually runs; so {@code INCRBYFLOAT} answers the digits that Redis does.
 *
 * <p>Held as the exact decimal expansion, rounded half to even to that format after each operation. Immutable. Work is
 * bounded: text is at most {@link #MAX_TEXT_SIZE} bytes, and exponents beyond the format are refused before anything is
 * computed with them.
 *
 * @param value of an infinity only the sign counts
 */
record LongDouble(BigDecimal value, boolean isFinite) {
    /** Bytes of the longest text that is read as a number. */
    static final int MAX_TEXT_SIZE = 5 * 1024 - 1;

    static final LongDouble ZERO = new LongDouble(BigDecimal.ZERO, true);
    private static final LongDouble INFINITE = new LongDouble(BigDecimal.ONE, false);

    private static final int MANTISSA_BITS = 64;
    /** All values are below 2 to this. */
    private static final int EXPONENT_LIMIT = 16384;
    /** The smallest value is 2 to minus this. */
    private static final int MAX_FRACTION_BITS = 16445;
    /** No number of this format has more decimal digits before its point, nor more zeros behind it. */
    private static final int MAX_DECIMAL_EXPONENT = 5000;

    private static final int FRACTION_DIGITS_SHOWN = 17;

    // The groups are the digits before the point, those behind it, and the exponent.
    private static final Pattern DECIMAL = Pattern.compile("(?i)(\\d*+)\\.?+(\\d*+)(?:e([+-]?\\d++))?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("(?i)0x([\\da-f]*+)\\.?+([\\da-f]*+)(?:p([+-]?\\d++))?");

    static final LongDouble LARGEST = new LongDouble(
            new BigDecimal(BigInteger.ONE.shiftLeft(MANTISSA_BITS).subtract(BigInteger.ONE)
                    .shiftLeft(EXPONENT_LIMIT - MANTISSA_BITS)),
            true);

    LongDouble plus(LongDouble other) {
        return isFinite && other.isFinite ? ofDecimal(value.add(other.value)) : INFINITE;
    }

    LongDouble negated() {
        return new LongDouble(value.negate(), isFinite);
    }

    boolean isBelow(LongDouble other) {
        return isFinite && other.isFinite
                ? value.compareTo(other.value) < 0
                : (isFinite ? 0 : value.signum()) < (other.isFinite ? 0 : other.value.signum());
    }

    /** As Redis shows it: 17 digits behind the point, zeros at the end cut off, never an exponent. */
    String toText() {
        BigDecimal shown = value.setScale(FRACTION_DIGITS_SHOWN, RoundingMode.HALF_EVEN);
        return shown.signum() == 0 ? "0" : shown.stripTrailingZeros().toPlainString();
    }

    /**
     * Reads what C's {@code strtold} reads: decimal or hexadecimal, with or without an exponent, or {@code inf}; all of
     * the bytes.
     *
     * @throws CommandException {@link CommandException#NOT_A_FLOAT}, also for numbers too great or too small for the
     * format
     */
    static LongDouble parse(byte[] array, int offset, int size) {
        if (size == 0 || size > MAX_TEXT_SIZE) {
            throw CommandException.NOT_A_FLOAT;
        }
        String text = new String(array, offset, size, StandardCharsets.ISO_8859_1);
        char sign = text.charAt(0);
        String magnitude = sign == '-' || sign == '+' ? text.substring(1) : text;
        if (magnitude.equalsIgnoreCase("inf") || magnitude.equalsIgnoreCase("infinity")) {
            return sign == '-' ? INFINITE.negated() : INFINITE;
        }
        boolean hexadecimal = magnitude.regionMatches(true, 0, "0x", 0, 2);
        LongDouble parsed = ofNumeral((hexadecimal ? HEXADECIMAL : DECIMAL).matcher(magnitude), hexadecimal);
        return sign == '-' ? parsed.negated() : parsed;
    }

    /** Reads one number without a sign. */
    private static LongDouble ofNumeral(Matcher numeral, boolean hexadecimal) {
        String digits = numeral.matches() ? numeral.group(1) + numeral.group(2) : "";
        if (digits.isEmpty()) {
            throw CommandException.NOT_A_FLOAT;
        }
        BigInteger mantissa = new BigInteger(digits, hexadecimal ? 16 : 10);
        if (mantissa.signum() == 0) {
            return ZERO;
        }
        int fractionDigits = numeral.group(2).length();
        // The exponent is clamped far outside of what the format holds.
        long exponent = numeral.group(3) == null ? 0 : (long) Math.clamp(Double.valueOf(numeral.group(3)), -1e6, 1e6);
        LongDouble number = hexadecimal
                ? ofBinary(mantissa, exponent - 4L * fractionDigits)
                : ofDecimalParts(mantissa, exponent - fractionDigits);
        if (!number.isFinite || number.value.signum() == 0) {
            throw CommandException.NOT_A_FLOAT;
        }
        return number;
    }

    private static LongDouble ofDecimalParts(BigInteger mantissa, long exponent) {
        BigDecimal exact = new BigDecimal(mantissa);
        long leading = exact.precision() + exponent;
        if (leading > MAX_DECIMAL_EXPONENT || leading < -MAX_DECIMAL_EXPONENT) {
            throw CommandException.NOT_A_FLOAT;
        }
        return ofDecimal(exact.scaleByPowerOfTen((int) exponent));
    }

    private static LongDouble ofBinary(BigInteger mantissa, long exponent) {
        long leading = mantissa.bitLength() + exponent;
        if (leading > EXPONENT_LIMIT || leading < -MAX_FRACTION_BITS) {
            throw CommandException.NOT_A_FLOAT;
        }
        return exponent >= 0
                ? ofRatio(mantissa.shiftLeft((int) exponent), BigInteger.ONE)
                : ofRatio(mantissa, BigInteger.ONE.shiftLeft((int) -exponent));
    }

    private static LongDouble ofDecimal(BigDecimal exact) {
        if (exact.signum() == 0) {
            return ZERO;
        }
        BigInteger unscaled = exact.unscaledValue().abs();
        int scale = exact.scale();
        LongDouble rounded = scale >= 0
                ? ofRatio(unscaled, BigInteger.TEN.pow(scale))
                : ofRatio(unscaled.multiply(BigInteger.TEN.pow(-scale)), BigInteger.ONE);
        return exact.signum() < 0 ? rounded.negated() : rounded;
    }

    /** The number of the format nearest to {@code numerator / denominator}, both positive. */
    private static LongDouble ofRatio(BigInteger numerator, BigInteger denominator) {
        // The quotient of numbers of m and n bits has m - n or m - n + 1 bits.
        int fractionBits = MANTISSA_BITS - (numerator.bitLength() - denominator.bitLength());
        BigInteger[] parts = divide(numerator, denominator, fractionBits);
        if (parts[0].bitLength() > MANTISSA_BITS) {
            fractionBits--;
            parts = divide(numerator, denominator, fractionBits);
        }
        if (fractionBits > MAX_FRACTION_BITS) {
            fractionBits = MAX_FRACTION_BITS;
            parts = divide(numerator, denominator, fractionBits);
        }
        BigInteger mantissa = parts[0];
        BigInteger divisor = fractionBits < 0 ? denominator.shiftLeft(-fractionBits) : denominator;
        int half = parts[1].shiftLeft(1).compareTo(divisor);
        if (half > 0 || (half == 0 && mantissa.testBit(0))) {
            mantissa = mantissa.add(BigInteger.ONE);
        }
        if (mantissa.bitLength() - fractionBits > EXPONENT_LIMIT) {
            return INFINITE;
        }
        BigDecimal value = fractionBits > 0
                ? new BigDecimal(mantissa.multiply(BigInteger.valueOf(5).pow(fractionBits)), fractionBits)
                : new BigDecimal(mantissa.shiftLeft(-fractionBits));
        return new LongDouble(value, true);
    }

    private static BigInteger[] divide(BigInteger numerator, BigInteger denominator, int fractionBits) {
        return fractionBits >= 0
                ? numerator.shiftLeft(fractionBits).divideAndRemainder(denominator)
                : numerator.divideAndRemainder(denominator.shiftLeft(-fractionBits));
    }
}
