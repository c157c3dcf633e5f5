package io.ringtail.search.expression;

import io.ringtail.search.error.SearchException;
import java.util.Arrays;

/** The binary operators, with their precedence and their conversions. Pure. */
enum InfixOperator {
    // A symbol stands before the symbols that are its prefixes, because the parser takes the first match.
    OR("||", 1),
    AND("&&", 2),
    EQUAL("==", 3),
    UNEQUAL("!=", 3),
    AT_MOST("<=", 3),
    AT_LEAST(">=", 3),
    LESS("<", 3),
    GREATER(">", 3),
    PLUS("+", 4),
    MINUS("-", 4),
    TIMES("*", 5),
    DIVIDE("/", 5),
    MODULO("%", 5),
    POWER("^", 6);

    final String symbol;

    /** A higher precedence binds tighter. */
    final int precedence;

    InfixOperator(String symbol, int precedence) {
        this.symbol = symbol;
        this.precedence = precedence;
    }

    boolean isComparison() {
        return precedence == EQUAL.precedence;
    }

    /** Neither operand is missing. */
    Datum apply(Datum left, Datum right) {
        return switch (this) {
            case OR -> Datum.of(left.isTrue() || right.isTrue());
            case AND -> Datum.of(left.isTrue() && right.isTrue());
            case EQUAL -> Datum.of(compare(left, right) == 0);
            case UNEQUAL -> Datum.of(compare(left, right) != 0);
            case AT_MOST -> Datum.of(compare(left, right) <= 0);
            case AT_LEAST -> Datum.of(compare(left, right) >= 0);
            case LESS -> Datum.of(compare(left, right) < 0);
            case GREATER -> Datum.of(compare(left, right) > 0);
            case PLUS -> Datum.of(number(left) + number(right));
            case MINUS -> Datum.of(number(left) - number(right));
            case TIMES -> Datum.of(number(left) * number(right));
            case DIVIDE -> Datum.of(quotient(number(left), number(right)));
            case MODULO -> Datum.of(remainder(number(left), number(right)));
            case POWER -> Datum.of(power(number(left), number(right)));
        };
    }

    /** Whether a value is a number or spells one. */
    static boolean isNumeric(Datum value) {
        return value instanceof Datum.Numeric || !Double.isNaN(value.toNumber());
    }

    static double number(Datum value) {
        double number = value.toNumber();
        if (Double.isNaN(number) && !(value instanceof Datum.Numeric)) {
            throw new SearchException("Could not convert value to a number");
        }
        return number;
    }

    /**
     * A number makes the other operand a number if it can. Two strings compare as bytes, even if both spell numbers.
     */
    private static int compare(Datum left, Datum right) {
        if (left instanceof Datum.Absent || right instanceof Datum.Absent) {
            return Boolean.compare(right instanceof Datum.Absent, left instanceof Datum.Absent);
        }
        if ((left instanceof Datum.Numeric && isNumeric(right))
                || (right instanceof Datum.Numeric && isNumeric(left))) {
            double a = left.toNumber();
            double b = right.toNumber();
            // As in Redis, NaN equals every number.
            return a < b ? -1 : a > b ? 1 : 0;
        }
        if (left instanceof Datum.Items && right instanceof Datum.Items) {
            return Datum.compare(left, right);
        }
        // Redis compares an array with a scalar as if the array were the empty string.
        return Arrays.compareUnsigned(TextFunctions.printed(left), TextFunctions.printed(right));
    }

    /** Redis Stack answers NaN to every division by zero, and never an infinity. */
    private static double quotient(double dividend, double divisor) {
        return divisor == 0 ? Double.NaN : dividend / divisor;
    }

    /** Redis Stack drops the fractions of both operands. */
    private static double remainder(double dividend, double divisor) {
        return (dividend - dividend % 1) % (Double.isInfinite(divisor) ? divisor : divisor - divisor % 1);
    }

    /** C answers 1 in two cases where Java answers NaN. StrictMath gives the same digits on every node. */
    private static double power(double base, double exponent) {
        return base == 1 || (base == -1 && Double.isInfinite(exponent)) ? 1 : StrictMath.pow(base, exponent);
    }
}
