package io.ringtail.search.expression;

import java.util.List;

/**
 * A parsed expression, or a part of one. {@link ExpressionParser} builds it, and {@link Evaluator} runs it. Immutable.
 */
public sealed interface ExpressionNode {
    record Literal(Datum value) implements ExpressionNode {}

    /** The value that a row has in a column. */
    record Property(int column) implements ExpressionNode {}

    record Negation(ExpressionNode operand) implements ExpressionNode {}

    /** Operators that apply from left to right. They are a list, so that a thousand alternatives need no deep stack. */
    record OperatorChain(ExpressionNode first, List<Link> links) implements ExpressionNode {}

    record Link(InfixOperator operator, ExpressionNode operand) {}

    record FunctionCall(ExpressionFunction function, List<ExpressionNode> arguments) implements ExpressionNode {}
}
