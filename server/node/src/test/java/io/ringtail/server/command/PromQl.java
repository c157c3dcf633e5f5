package io.ringtail.server.command;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Evaluates as much of PromQL as the alert rules use, and fails on all else. A rate is taken between two scrapes. A
 * series is its labels, with the metric's name as {@code __name__}. Made for one expression.
 */
final class PromQl {
    private static final String NAME = "__name__";
    private static final Pattern TOKEN = Pattern.compile("[\\w.]+|\\{[^}]*}|\\[\\w+]|==|\\S");
    /** The operators, from the weakest to the strongest. */
    private static final List<Set<String>> LEVELS =
            List.of(Set.of("or"), Set.of("and"), Set.of("==", ">", "<"), Set.of("+"), Set.of("*", "/"));
    /** The labels of a plain number, which match all others. */
    private static final Map<String, String> SCALAR = Map.of("", "");

    private final ArrayDeque<String> tokens = new ArrayDeque<>();
    private final Map<Map<String, String>, Double> before;
    private final Map<Map<String, String>, Double> now;

    private PromQl(Map<Map<String, String>, Double> before, Map<Map<String, String>, Double> now) {
        this.before = before;
        this.now = now;
    }

    static Map<Map<String, String>, Double> evaluate(
            String expression, Map<Map<String, String>, Double> before, Map<Map<String, String>, Double> now) {
        PromQl query = new PromQl(before, now);
        TOKEN.matcher(expression).results().map(MatchResult::group).forEach(query.tokens::add);
        query.tokens.add(";");
        Map<Map<String, String>, Double> result = query.binary(0);
        query.expect(";");
        return result;
    }

    /** Reads a name, and labels such as {@code a="b",c="d"}. */
    static Map<String, String> series(String name, String labels) {
        Map<String, String> series = new HashMap<>(Map.of(NAME, name));
        Pattern.compile("(\\w+)=\"([^\"]*)\"")
                .matcher(labels)
                .results()
                .forEach(label -> series.put(label.group(1), label.group(2)));
        return series;
    }

    private void expect(String token) {
        String found = tokens.remove();
        if (!found.equals(token)) {
            throw new IllegalArgumentException(found + " where " + token + " belongs");
        }
    }

    private Map<Map<String, String>, Double> binary(int level) {
        if (level == LEVELS.size()) {
            return operand();
        }
        Map<Map<String, String>, Double> left = binary(level + 1);
        while (LEVELS.get(level).contains(tokens.element())) {
            left = apply(tokens.remove(), left, binary(level + 1));
        }
        return left;
    }

    private static Map<Map<String, String>, Double> apply(
            String operator, Map<Map<String, String>, Double> left, Map<Map<String, String>, Double> right) {
        Map<Map<String, String>, Double> result = new HashMap<>();
        if (operator.equals("or")) {
            result.putAll(right);
            result.putAll(left);
            return result;
        }
        left.forEach((labels, a) -> right.forEach((others, b) -> {
            boolean match = labels.equals(others) || labels.equals(SCALAR) || others.equals(SCALAR);
            double value = switch (operator) {
                case "+" -> a + b;
                case "*" -> a * b;
                case "/" -> a / b;
                case ">" -> a > b ? a : Double.NaN;
                case "<" -> a < b ? a : Double.NaN;
                case "==" -> a.doubleValue() == b.doubleValue() ? a : Double.NaN;
                default -> a;
            };
            if (match && !Double.isNaN(value)) {
                result.put(labels.equals(SCALAR) ? others : labels, value);
            }
        }));
        return result;
    }

    private Map<Map<String, String>, Double> operand() {
        String word = tokens.remove();
        return switch (word) {
            case "min" -> aggregate(Math::min);
            case "max" -> aggregate(Math::max);
            case "sum" -> aggregate(Double::sum);
            case "abs" -> {
                Map<Map<String, String>, Double> values = new HashMap<>(inParentheses());
                values.replaceAll((_, value) -> Math.abs(value));
                yield values;
            }
            case "rate", "increase" -> increase();
            default -> {
                if (Character.isDigit(word.charAt(0))) {
                    yield Map.of(SCALAR, Double.parseDouble(word));
                }
                yield select(now, series(word, tokens.element().startsWith("{") ? tokens.remove() : ""));
            }
        };
    }

    private Map<Map<String, String>, Double> inParentheses() {
        expect("(");
        Map<Map<String, String>, Double> inner = binary(0);
        expect(")");
        return inner;
    }

    private Map<Map<String, String>, Double> aggregate(BinaryOperator<Double> join) {
        expect("by");
        List<String> kept = new ArrayList<>();
        while (!tokens.remove().equals(")")) {
            kept.add(tokens.remove());
        }
        Map<Map<String, String>, Double> groups = new HashMap<>();
        inParentheses().forEach((labels, value) -> {
            Map<String, String> group = new HashMap<>(labels);
            group.keySet().retainAll(kept);
            groups.merge(group, value, join);
        });
        return groups;
    }

    /** As in Prometheus, a series that has just appeared has no rate. */
    private Map<Map<String, String>, Double> increase() {
        expect("(");
        Map<String, String> wanted = series(tokens.remove(), "");
        tokens.remove();
        expect(")");
        Map<Map<String, String>, Double> increases = new HashMap<>();
        Map<Map<String, String>, Double> last = select(now, wanted);
        select(before, wanted).forEach((labels, first) -> {
            Double value = last.get(labels);
            if (value != null) {
                increases.put(labels, value < first ? value : value - first);
            }
        });
        return increases;
    }

    private static Map<Map<String, String>, Double> select(
            Map<Map<String, String>, Double> scrape, Map<String, String> wanted) {
        Map<Map<String, String>, Double> found = new HashMap<>();
        scrape.forEach((series, value) -> {
            if (series.entrySet().containsAll(wanted.entrySet())) {
                Map<String, String> labels = new HashMap<>(series);
                labels.remove(NAME);
                found.put(labels, value);
            }
        });
        return found;
    }
}
