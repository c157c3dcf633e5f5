package io.ringtail.search.expression;

import io.ringtail.search.error.Allowance;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes expressions over the values of one row. Confined to the thread that runs the request.
 *
 * <p>A missing property makes the whole expression missing, so APPLY sets nothing and FILTER drops the row. The
 * exceptions are {@code exists}, {@code format}, an operand that is never reached, and an {@code ||} whose other
 * side is true.
 */
public final class Evaluator {
    /** What a comparison makes of operands that do not fit each other. */
    enum Comparisons {
        /** The rule of aggregations, which {@link InfixOperator} describes. */
        CONVERTING,
        /** The rule of an index's FILTER: an absent operand gives false, and a number has no order with other text. */
        STRICT
    }

    private final WorkMeter meter;
    private final Comparisons comparisons;

    public Evaluator(Allowance allowance) {
        this(allowance, Comparisons.CONVERTING);
    }

    Evaluator(Allowance allowance, Comparisons comparisons) {
        meter = new WorkMeter(allowance);
        this.comparisons = comparisons;
    }

    /** Columns beyond the end of the row are missing. Throws a SearchException if an operand has the wrong type. */
    public Datum evaluate(ExpressionNode expression, Datum[] row) {
        Datum result = switch (expression) {
            case ExpressionNode.Literal(Datum value) -> value;
            case ExpressionNode.Property(int column) -> column < row.length ? row[column] : Datum.Absent.MISSING;
            case ExpressionNode.Negation(ExpressionNode operand) -> negate(evaluate(operand, row));
            case ExpressionNode.OperatorChain chain -> chain(chain, row);
            case ExpressionNode.FunctionCall call ->
                call.function() == ExpressionFunction.CASE ? choose(call.arguments(), row) : call(call, row);
        };
        // The user of a result may read all of it.
        meter.allowance.spend(result.heapBytes());
        return result;
    }

    private static Datum negate(Datum value) {
        return value == Datum.Absent.MISSING ? value : Datum.of(!value.isTrue());
    }

    private Datum chain(ExpressionNode.OperatorChain chain, Datum[] row) {
        Datum left = evaluate(chain.first(), row);
        for (ExpressionNode.Link link : chain.links()) {
            InfixOperator operator = link.operator();
            if (operator == InfixOperator.OR && left.isTrue()) {
                left = Datum.of(true);
            } else if (operator == InfixOperator.AND && !left.isTrue()) {
                left = left == Datum.Absent.MISSING ? left : Datum.of(false);
            } else {
                left = apply(operator, left, evaluate(link.operand(), row));
            }
        }
        return left;
    }

    private Datum apply(InfixOperator operator, Datum left, Datum right) {
        if (operator == InfixOperator.OR && right.isTrue()) {
            return Datum.of(true);
        }
        if (left == Datum.Absent.MISSING || right == Datum.Absent.MISSING) {
            return Datum.Absent.MISSING;
        }
        if (comparisons == Comparisons.STRICT && operator.isComparison()) {
            if (left instanceof Datum.Absent || right instanceof Datum.Absent) {
                return Datum.of(false);
            }
            boolean hasNumber = left instanceof Datum.Numeric || right instanceof Datum.Numeric;
            if (hasNumber && !(InfixOperator.isNumeric(left) && InfixOperator.isNumeric(right))) {
                return Datum.of(operator == InfixOperator.UNEQUAL);
            }
        }
        return operator.apply(left, right);
    }

    private Datum choose(List<ExpressionNode> arguments, Datum[] row) {
        Datum condition = evaluate(arguments.getFirst(), row);
        return condition == Datum.Absent.MISSING ? condition : evaluate(arguments.get(condition.isTrue() ? 1 : 2), row);
    }

    private Datum call(ExpressionNode.FunctionCall call, Datum[] row) {
        List<Datum> arguments = new ArrayList<>(call.arguments().size());
        for (ExpressionNode argument : call.arguments()) {
            Datum value = evaluate(argument, row);
            if (value == Datum.Absent.MISSING && !call.function().takesMissing()) {
                return value;
            }
            arguments.add(value);
        }
        return call.function().apply(arguments, meter);
    }
}
