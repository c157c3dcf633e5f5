package io.ringtail.search.aggregate;

import io.ringtail.search.aggregate.NumberReducers.NumberSummary;
import io.ringtail.search.aggregate.ValueReducers.DistinctValues;
import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

/**
 * Finds a reducer by its name, and checks its arguments. Confined to the thread that plans.
 *
 * @param columns gives the column of a property, or throws a SearchException
 */
record ReducerCatalog(String function, List<String> arguments, ToIntFunction<String> columns) {
    static final int SAMPLE_SIZE_MAX = 1000;

    Reducer reducer() {
        return switch (function.toUpperCase(Locale.ROOT)) {
            case "COUNT" -> {
                requireArguments(0, 0);
                yield _ -> new NumberReducers.RowCount();
            }
            case "SUM" -> ofColumn((column, _) -> new NumberSummary(column, all -> all.sum));
            case "MIN" -> ofColumn((column, _) -> new NumberSummary(column, all -> all.min));
            case "MAX" -> ofColumn((column, _) -> new NumberSummary(column, all -> all.max));
            case "AVG" -> ofColumn((column, _) -> new NumberSummary(column, all -> all.sum / all.count));
            case "STDDEV" -> ofColumn((column, _) -> new NumberReducers.Deviation(column));
            case "QUANTILE" -> quantile();
            case "COUNT_DISTINCT" ->
                ofColumn((column, budget) -> new DistinctValues(column, ValueReducers.Outcome.COUNT, budget));
            case "TOLIST" ->
                ofColumn((column, budget) -> new DistinctValues(column, ValueReducers.Outcome.LIST, budget));
            case "COUNT_DISTINCTISH" -> ofColumn(DistinctSketch::new);
            case "FIRST_VALUE" -> firstValue();
            case "RANDOM_SAMPLE" -> randomSample();
            default -> throw new SearchException("No such reducer `" + function + "`");
        };
    }

    private Reducer ofColumn(BiFunction<Integer, RowBudget, MergeableState<Datum>> state) {
        int column = column(1, 1);
        return budget -> state.apply(column, budget);
    }

    /** A third argument is the resolution of Redis' estimate. It has no effect on an exact quantile. */
    private Reducer quantile() {
        int column = column(2, 3);
        double share = number(1);
        if (!(share >= 0 && share <= 1)) {
            throw new SearchException("Percentage must be between 0.0 and 1.0");
        }
        return budget -> new NumberReducers.Quantile(column, share, budget);
    }

    private Reducer firstValue() {
        int column = column(1, 4);
        if (arguments.size() == 1) {
            return ValueReducers.firstValue(column, null);
        }
        boolean isDescending = arguments.size() == 4 && arguments.get(3).equalsIgnoreCase("DESC");
        boolean isAscending = arguments.size() == 3 || arguments.getLast().equalsIgnoreCase("ASC");
        if (arguments.size() == 2 || !arguments.get(1).equalsIgnoreCase("BY") || !(isAscending || isDescending)) {
            throw ClauseWords.badArguments(function, "Expected property [BY property [ASC|DESC]]");
        }
        TopRows.SortKey by = new TopRows.SortKey(columns.applyAsInt(arguments.get(2)), isDescending);
        return ValueReducers.firstValue(column, by);
    }

    private Reducer randomSample() {
        int column = column(2, 2);
        double size = number(1);
        if (!(size >= 0 && size <= SAMPLE_SIZE_MAX && size == Math.rint(size))) {
            throw ClauseWords.badArguments(function, "The sample size must be between 0 and " + SAMPLE_SIZE_MAX);
        }
        return ValueReducers.randomSample(column, (int) size);
    }

    /** Checks the number of arguments, and resolves the first one. */
    private int column(int argumentsMin, int argumentsMax) {
        requireArguments(argumentsMin, argumentsMax);
        return columns.applyAsInt(arguments.getFirst());
    }

    private void requireArguments(int min, int max) {
        if (arguments.size() < min || arguments.size() > max) {
            throw ClauseWords.badArguments(function, "Wrong number of arguments");
        }
    }

    private double number(int index) {
        return Datum.of(arguments.get(index).getBytes(StandardCharsets.UTF_8)).toNumber();
    }
}
