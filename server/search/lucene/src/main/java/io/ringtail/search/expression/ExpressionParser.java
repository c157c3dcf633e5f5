package io.ringtail.search.expression;

import io.ringtail.search.error.SearchException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Parses one expression by precedence climbing. Confined to one call of {@link #parse}.
 *
 * <pre>
 * expression = operand { operator operand }
 * operand    = number | string | "@" name | "$" name | "!" operand | "(" expression ")"
 *            | name "(" expression { "," expression } ")"
 * </pre>
 *
 * {@link InfixOperator} has the precedences. Only {@code ^} groups from the right. A sign belongs to its number.
 */
public final class ExpressionParser {
    /** Of all expressions of one request. The tree takes some tens of bytes for each byte of text. */
    public static final int TEXT_BYTES_MAX = 256 << 10;

    static final int DEPTH_MAX = 128;
    private static final int QUOTED_BYTES_MAX = 40;
    private static final List<InfixOperator> OPERATORS = List.of(InfixOperator.values());

    private final byte[] text;
    private final ToIntFunction<String> columns;
    private final Function<String, byte @Nullable []> parameters;
    private int offset;
    private int depth;

    private ExpressionParser(
            byte[] text, ToIntFunction<String> columns, Function<String, byte @Nullable []> parameters) {
        this.text = text;
        this.columns = columns;
        this.parameters = parameters;
    }

    /**
     * @param columns gives the column of a property, or throws a SearchException
     * @param parameters gives the value of a parameter, or null if there is none of that name
     */
    public static ExpressionNode parse(
            byte[] text, ToIntFunction<String> columns, Function<String, byte @Nullable []> parameters) {
        if (text.length > TEXT_BYTES_MAX) {
            throw new SearchException("An expression may have at most " + TEXT_BYTES_MAX + " bytes");
        }
        ExpressionParser parser = new ExpressionParser(text, columns, parameters);
        ExpressionNode expression = parser.expression(0);
        if (parser.offset < text.length) {
            throw parser.syntaxError();
        }
        return expression;
    }

    /** Reads operators of a precedence or a higher one, and the blanks behind the last operand. */
    private ExpressionNode expression(int precedenceMin) {
        descend();
        ExpressionNode first = operand();
        List<ExpressionNode.Link> links = new ArrayList<>();
        InfixOperator operator;
        while ((operator = peekOperator()) != null && operator.precedence >= precedenceMin) {
            offset += operator.symbol.length();
            int tighter = operator == InfixOperator.POWER ? operator.precedence : operator.precedence + 1;
            links.add(new ExpressionNode.Link(operator, expression(tighter)));
        }
        depth--;
        return links.isEmpty() ? first : new ExpressionNode.OperatorChain(first, List.copyOf(links));
    }

    private ExpressionNode operand() {
        if (takes('(')) {
            ExpressionNode inner = expression(0);
            expect(')');
            return inner;
        }
        if (takes('!')) {
            descend();
            ExpressionNode negation = new ExpressionNode.Negation(operand());
            depth--;
            return negation;
        }
        if (takes('@')) {
            return new ExpressionNode.Property(columns.applyAsInt(name()));
        }
        if (takes('$')) {
            return parameter();
        }
        if (takes('"') || takes('\'')) {
            return string(text[offset - 1]);
        }
        int end = NumberSpelling.end(text, offset, text.length);
        return end > offset ? number(end) : call();
    }

    private ExpressionNode number(int end) {
        double number = NumberSpelling.parse(text, offset, end);
        if (Double.isNaN(number)) {
            throw syntaxError();
        }
        offset = end;
        return new ExpressionNode.Literal(Datum.of(number));
    }

    private ExpressionNode parameter() {
        int start = offset;
        byte[] value = parameters.apply(name());
        if (value == null) {
            throw new SearchException("No such parameter `" + quoted(start, offset) + "`");
        }
        return new ExpressionNode.Literal(Datum.of(value));
    }

    private ExpressionNode string(byte quote) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (offset < text.length && text[offset] != quote) {
            bytes.write(unescaped());
        }
        expect((char) quote);
        return new ExpressionNode.Literal(Datum.of(bytes.toByteArray()));
    }

    private ExpressionNode call() {
        int start = offset;
        String name = name();
        String quoted = quoted(start, offset);
        if (!takes('(')) {
            throw new SearchException("Unknown symbol '" + quoted + "'");
        }
        ExpressionFunction function = ExpressionFunction.named(name);
        if (function == null) {
            throw new SearchException(
                    name.equalsIgnoreCase("matched_terms")
                            ? "The function matched_terms is not supported"
                            : "Unknown function name '" + quoted + "'");
        }
        List<ExpressionNode> arguments = new ArrayList<>();
        if (!takes(')')) {
            do {
                arguments.add(expression(0));
            } while (takes(','));
            expect(')');
        }
        if (!function.takes(arguments.size())) {
            throw new SearchException("Invalid number of arguments for function '" + quoted + "'");
        }
        return new ExpressionNode.FunctionCall(function, List.copyOf(arguments));
    }

    private String name() {
        ByteArrayOutputStream name = new ByteArrayOutputStream();
        while (offset < text.length && isInName(text[offset])) {
            name.write(unescaped());
        }
        if (name.size() == 0) {
            throw syntaxError();
        }
        return name.toString(StandardCharsets.UTF_8);
    }

    /** Negative bytes are parts of characters beyond ASCII. */
    private static boolean isInName(byte next) {
        return next < 0 || Character.isLetterOrDigit(next) || next == '_' || next == '.' || next == '\\';
    }

    /** Takes the next byte. A backslash escapes punctuation and blanks, and else stands for itself. */
    private byte unescaped() {
        if (text[offset] == '\\'
                && offset + 1 < text.length
                && text[offset + 1] > 0
                && !Character.isLetterOrDigit(text[offset + 1])) {
            offset++;
        }
        return text[offset++];
    }

    private @Nullable InfixOperator peekOperator() {
        skipBlanks();
        for (InfixOperator operator : OPERATORS) {
            String symbol = operator.symbol;
            int last = offset + symbol.length() - 1;
            if (last < text.length && text[offset] == symbol.charAt(0) && text[last] == symbol.charAt(last - offset)) {
                return operator;
            }
        }
        return null;
    }

    private boolean takes(char expected) {
        skipBlanks();
        boolean isThere = offset < text.length && text[offset] == expected;
        offset += isThere ? 1 : 0;
        return isThere;
    }

    private void expect(char expected) {
        if (!takes(expected)) {
            throw syntaxError();
        }
    }

    private void skipBlanks() {
        while (offset < text.length && Character.isWhitespace(text[offset])) {
            offset++;
        }
    }

    private void descend() {
        if (++depth > DEPTH_MAX) {
            throw new SearchException("An expression may be nested at most " + DEPTH_MAX + " deep");
        }
    }

    private SearchException syntaxError() {
        return new SearchException("Syntax error at offset " + offset + " near '" + quoted(offset, text.length) + "'");
    }

    private String quoted(int from, int to) {
        return new String(text, from, Math.min(to - from, QUOTED_BYTES_MAX), StandardCharsets.UTF_8);
    }
}
