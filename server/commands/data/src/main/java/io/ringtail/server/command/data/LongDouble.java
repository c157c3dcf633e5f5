package io.ringtail.server.command.data;

import io.ringtail.server.command.CommandException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A number of the x87 80-bit format (64 bits of mantissa, 15 of exponent), which is what C calls {@code long double}
 * where Redis usually runs; so {@code INCRBYFLOAT} answers the digits that Redis does.
 *
 * <p>It is {@code mantissa × 2^exponent}, rounded half to even to that format after each operation. Immutable. Work is
 * bounded: text is at most {@link #MAX_TEXT_SIZE} bytes, and exponents beyond the format are refused before anything is
 * computed with them.
 *
 * @param mantissa of an infinity only the sign counts
 */
record LongDouble(BigInteger mantissa, int exponent, boolean isFinite) {
    /** Bytes of the longest text that is read as a number. */
    static final int MAX_TEXT_SIZE = 5 * 1024 - 1;

    static final LongDouble ZERO = new LongDouble(BigInteger.ZERO, 0, true);
    private static final LongDouble INFINITE = new LongDouble(BigInteger.ONE, 0, false);

    private static final int MANTISSA_BITS = 64;
    /** All values are below 2 to this. */
    private static final int EXPONENT_LIMIT = 16384;
    /** The smallest value is 2 to minus this. */
    private static final int MAX_FRACTION_BITS = 16445;
    /** No number of this format has more decimal digits before its point, nor more zeros behind it. */
    private static final int MAX_DECIMAL_EXPONENT = 5000;

    private static final int FRACTION_DIGITS_SHOWN = 17;
    private static final BigInteger SHOWN_SCALE = BigInteger.TEN.pow(FRACTION_DIGITS_SHOWN);

    // The groups are the digits before the point, those behind it, and the exponent.
    private static final Pattern DECIMAL = Pattern.compile("(?i)(\\d*+)\\.?+(\\d*+)(?:e([+-]?\\d++))?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("(?i)0x([\\da-f]*+)\\.?+([\\da-f]*+)(?:p([+-]?\\d++))?");

    static final LongDouble LARGEST = new LongDouble(
            BigInteger.ONE.shiftLeft(MANTISSA_BITS).subtract(BigInteger.ONE), EXPONENT_LIMIT - MANTISSA_BITS, true);

    LongDouble plus(LongDouble other) {
        return isFinite && other.isFinite ? nearest(exactSum(other), Math.min(exponent, other.exponent)) : INFINITE;
    }

    /** Its mantissa for the lesser of both exponents. */
    private BigInteger exactSum(LongDouble other) {
        int least = Math.min(exponent, other.exponent);
        return mantissa.shiftLeft(exponent - least).add(other.mantissa.shiftLeft(other.exponent - least));
    }

    LongDouble negated() {
        return new LongDouble(mantissa.negate(), exponent, isFinite);
    }

    boolean isBelow(LongDouble other) {
        return isFinite && other.isFinite
                ? exactSum(other.negated()).signum() < 0
                : (isFinite ? 0 : mantissa.signum()) < (other.isFinite ? 0 : other.mantissa.signum());
    }

    /** As Redis shows it: 17 digits behind the point, zeros at the end cut off, never an exponent. */
    String toText() {
        BigInteger shown = shiftRounding(mantissa.multiply(SHOWN_SCALE), -exponent);
        String text = new BigDecimal(shown, FRACTION_DIGITS_SHOWN).toPlainString();
        int end = text.length();
        while (text.charAt(end - 1) == '0') {
            end--;
        }
        return text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end);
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
        if (!number.isFinite || number.mantissa.signum() == 0) {
            throw CommandException.NOT_A_FLOAT;
        }
        return number;
    }

    private static LongDouble ofDecimalParts(BigInteger mantissa, long exponent) {
        long leading = new BigDecimal(mantissa).precision() + exponent;
        if (leading > MAX_DECIMAL_EXPONENT || leading < -MAX_DECIMAL_EXPONENT) {
            throw CommandException.NOT_A_FLOAT;
        }
        BigInteger power = BigInteger.TEN.pow(Math.abs((int) exponent));
        if (exponent >= 0) {
            return nearest(mantissa.multiply(power), 0);
        }
        // The quotient gets two more bits than are kept. Its last bit also says whether there is a remainder.
        int shift = Math.max(0, MANTISSA_BITS + 2 + power.bitLength() - mantissa.bitLength());
        BigInteger[] parts = mantissa.shiftLeft(shift).divideAndRemainder(power);
        return nearest(parts[1].signum() == 0 ? parts[0] : parts[0].setBit(0), -shift);
    }

    private static LongDouble ofBinary(BigInteger mantissa, long exponent) {
        long leading = mantissa.bitLength() + exponent;
        if (leading > EXPONENT_LIMIT || leading < -MAX_FRACTION_BITS) {
            throw CommandException.NOT_A_FLOAT;
        }
        return nearest(mantissa, (int) exponent);
    }

    private static LongDouble nearest(BigInteger mantissa, int exponent) {
        int cutBits = Math.max(0, Math.max(mantissa.abs().bitLength() - MANTISSA_BITS, -MAX_FRACTION_BITS - exponent));
        BigInteger rounded = shiftRounding(mantissa, cutBits);
        return new LongDouble(
                rounded, exponent + cutBits, rounded.abs().bitLength() + exponent + cutBits <= EXPONENT_LIMIT);
    }

    /** Divides by a power of two, and rounds half to even. */
    private static BigInteger shiftRounding(BigInteger number, int bits) {
        BigInteger floor = number.shiftRight(bits);
        boolean isHalfOrMore = bits > 0 && number.testBit(bits - 1);
        return isHalfOrMore && (floor.testBit(0) || number.getLowestSetBit() < bits - 1)
                ? floor.add(BigInteger.ONE)
                : floor;
    }
}
