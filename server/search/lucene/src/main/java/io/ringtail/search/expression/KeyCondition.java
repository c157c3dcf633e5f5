package io.ringtail.search.expression;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The FILTER of an index, which says whether a key belongs to the index. Immutable.
 *
 * @param properties those that the condition reads beside the key
 */
public record KeyCondition(ExpressionNode expression, List<String> properties) {
    /** The property that holds the name of the key. */
    public static final String KEY_PROPERTY = "__key";

    private static final int CHECKS_MAX = 1024;

    /** Throws a SearchException if the text is no expression. */
    public static KeyCondition parse(byte[] text) {
        Map<String, Integer> columns = new LinkedHashMap<>();
        columns.put(KEY_PROPERTY, 0);
        ExpressionNode expression =
                ExpressionParser.parse(text, name -> columns.computeIfAbsent(name, _ -> columns.size()), _ -> null);
        return new KeyCondition(expression, columns.keySet().stream().skip(1).toList());
    }

    /**
     * As in Redis, a key for which the expression fails does not belong to the index.
     *
     * @param values one for each of the {@link #properties}, which may be missing
     */
    public boolean accepts(byte[] key, List<Datum> values) {
        Datum[] row = new Datum[1 + values.size()];
        row[0] = Datum.of(key);
        for (int i = 0; i < values.size(); i++) {
            // A null does not spread through the expression, so `!(@a == 1)` holds for a key without the property.
            row[1 + i] = values.get(i) == Datum.Absent.MISSING ? Datum.Absent.NULL : values.get(i);
        }
        Evaluator evaluator = new Evaluator(fixedWork(), Evaluator.Comparisons.STRICT);
        try {
            return evaluator.evaluate(expression, row).isTrue();
        } catch (SearchException failed) {
            return false;
        }
    }

    /** Bounds the work and not the time, so that all replicas decide alike. */
    private static Allowance fixedWork() {
        int[] checks = {0};
        return Allowance.timeOnly(() -> {
            if (++checks[0] > CHECKS_MAX) {
                throw new SearchException("The FILTER of the index takes too long");
            }
        });
    }
}
