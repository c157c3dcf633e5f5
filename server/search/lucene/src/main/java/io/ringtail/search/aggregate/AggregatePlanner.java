package io.ringtail.search.aggregate;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.ExpressionNode;
import io.ringtail.search.expression.ExpressionParser;
import io.ringtail.search.query.ParsedQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the clauses of one request, and cuts them into stages. Confined to the thread that plans.
 *
 * <p>As in Redis, a SORTBY and the LIMITs next to it are one step, in whatever order they stand. That step sorts first.
 * It keeps what its last LIMIT says, or else MAX rows, or else ten.
 */
final class AggregatePlanner {
    private static final int SORTED_ROWS_DEFAULT = 10;

    record Reduce(String function, List<String> arguments, String alias) {}

    record SortProperty(String name, boolean isDescending) {}

    private final ParsedQuery query;
    final ColumnNames names;
    private final List<PipelineStage> stages = new ArrayList<>();

    // The parts of the stage that is still open.
    private final List<PipelineStage.RowStep> steps = new ArrayList<>();
    private @Nullable List<TopRows.SortKey> sortKeys;
    private int sortedRowsMax;
    private TopRows.@Nullable Window limit;

    AggregatePlanner(ParsedQuery query, boolean addsScores) {
        this.query = query;
        names = new ColumnNames(query, addsScores);
        if (query.knn() instanceof ParsedQuery.Knn knn) {
            int distance = names.key(knn.distance().name());
            endStage(new TopRows.Window(List.of(new TopRows.SortKey(distance, false)), 0, knn.count()), true);
        }
    }

    AggregatePlan finish(@Nullable CursorOptions cursor) {
        endWindow();
        if (stages.isEmpty() || !steps.isEmpty()) {
            endStage(TopRows.Window.ALL, false);
        }
        return new AggregatePlan(query, names.loader(), List.copyOf(stages), names.layout(), cursor);
    }

    void addLimit(TopRows.Window last) {
        limit = last;
    }

    /** @param alias that an APPLY writes; null for a FILTER */
    void addStep(byte[] text, @Nullable String alias) {
        ExpressionNode expression = ExpressionParser.parse(text, names::operand, query.options()::parameter);
        int column = alias == null ? PipelineStage.RowStep.FILTER : names.target(alias);
        endWindow();
        steps.add(new PipelineStage.RowStep(expression, column));
    }

    void addGroups(List<String> properties, List<Reduce> reduces) {
        endWindow();
        List<Integer> keyColumns = properties.stream().map(names::key).toList();
        List<Reducer> reducers = new ArrayList<>();
        List<String> outputs = new ArrayList<>(properties);
        for (Reduce reduce : reduces) {
            reducers.add(new ReducerCatalog(reduce.function(), reduce.arguments(), names::key).reducer());
            outputs.add(reduce.alias());
        }
        names.regroup(outputs);
        endStage(budget -> new GroupTable(keyColumns, reducers, budget), true);
    }

    /** @param max 0 if the clause has no MAX */
    void addSort(List<SortProperty> properties, int max) {
        if (sortKeys != null) {
            throw new SearchException("Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
        }
        sortKeys = properties.stream()
                .map(property -> new TopRows.SortKey(names.key(property.name()), property.isDescending()))
                .toList();
        sortedRowsMax = max == 0 ? SORTED_ROWS_DEFAULT : max;
    }

    /** Ends the open stage if it has a SORTBY or a LIMIT. */
    private void endWindow() {
        if (limit != null) {
            endStage(new TopRows.Window(sortKeys == null ? List.of() : sortKeys, limit.offset(), limit.count()), false);
        } else if (sortKeys != null) {
            endStage(new TopRows.Window(sortKeys, 0, sortedRowsMax), false);
        }
        limit = null;
        sortKeys = null;
    }

    private void endStage(Function<RowBudget, MergeableState<List<AggregateRow>>> collector, boolean setsTotal) {
        stages.add(new PipelineStage(List.copyOf(steps), collector, setsTotal));
        steps.clear();
    }
}
