package io.ringtail.search.expression;

import io.ringtail.search.error.SearchException;
import java.util.Arrays;
import java.util.function.BinaryOperator;

/** The binary operators, with their precedence and their conversions. Pure. */
enum InfixOperator {
    // A symbol stands before the symbols that are its prefixes, because the parser takes the first match.
    OR("||", 1, (left, right) -> Datum.of(left.isTrue() || right.isTrue())),
    AND("&&", 2, (left, right) -> Datum.of(left.isTrue() && right.isTrue())),
    EQUAL("==", 3, (left, right) -> Datum.of(compare(left, right) == 0)),
    UNEQUAL("!=", 3, (left, right) -> Datum.of(compare(left, right) != 0)),
    AT_MOST("<=", 3, (left, right) -> Datum.of(compare(left, right) <= 0)),
    AT_LEAST(">=", 3, (left, right) -> Datum.of(compare(left, right) >= 0)),
    LESS("<", 3, (left, right) -> Datum.of(compare(left, right) < 0)),
    GREATER(">", 3, (left, right) -> Datum.of(compare(left, right) > 0)),
    PLUS("+", 4, (left, right) -> Datum.of(number(left) + number(right))),
    MINUS("-", 4, (left, right) -> Datum.of(number(left) - number(right))),
    TIMES("*", 5, (left, right) -> Datum.of(number(left) * number(right))),
    DIVIDE("/", 5, (left, right) -> Datum.of(quotient(number(left), number(right)))),
    MODULO("%", 5, (left, right) -> Datum.of(remainder(number(left), number(right)))),
    POWER("^", 6, (left, right) -> Datum.of(power(number(left), number(right))));

    final String symbol;

    /** A higher precedence binds tighter. */
    final int precedence;

    @SuppressWarnings("ImmutableEnumChecker") // the operations are pure
    private final BinaryOperator<Datum> operation;

    InfixOperator(String symbol, int precedence, BinaryOperator<Datum> operation) {
        this.symbol = symbol;
        this.precedence = precedence;
        this.operation = operation;
    }

    boolean isComparison() {
        return precedence == EQUAL.precedence;
    }

    /** Neither operand is missing. */
    Datum apply(Datum left, Datum right) {
        return operation.apply(left, right);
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
