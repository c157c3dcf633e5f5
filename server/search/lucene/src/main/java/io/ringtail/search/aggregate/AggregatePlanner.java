package io.ringtail.search.aggregate;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.ExpressionNode;
import io.ringtail.search.expression.ExpressionParser;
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

    private final AggregateSource source;
    private final ColumnNames names;
    private final List<PipelineStage> stages = new ArrayList<>();

    // The parts of the stage that is still open.
    private final List<PipelineStage.RowStep> steps = new ArrayList<>();
    private @Nullable List<TopRows.SortKey> sortKeys;
    private int sortedRowsMax;
    private AggregateClause.@Nullable Limit limit;

    AggregatePlanner(AggregateSource source, boolean addsScores) {
        this.source = source;
        names = new ColumnNames(source, addsScores);
    }

    AggregatePlan plan(List<AggregateClause> clauses, @Nullable CursorOptions cursor) {
        AggregateSource.Nearest nearest = source.nearest();
        if (nearest != null) {
            TopRows.SortKey distance = new TopRows.SortKey(names.key(nearest.distanceName()), false);
            endStage(new TopRows.Window(List.of(distance), 0, nearest.count()), true);
        }
        clauses.forEach(this::add);
        endWindow();
        if (stages.isEmpty() || !steps.isEmpty()) {
            endStage(TopRows.Window.ALL, false);
        }
        return new AggregatePlan(names.loader(), List.copyOf(stages), names.layout(), cursor);
    }

    private void add(AggregateClause clause) {
        switch (clause) {
            case AggregateClause.LoadAll _ -> names.loadAll();
            case AggregateClause.Load load -> names.load(load.field(), load.alias());
            case AggregateClause.Apply apply -> addStep(parse(apply.expression()), names.target(apply.alias()));
            case AggregateClause.Filter filter -> addStep(parse(filter.expression()), PipelineStage.RowStep.FILTER);
            case AggregateClause.GroupBy groupBy -> addGroups(groupBy);
            case AggregateClause.SortBy sortBy -> addSort(sortBy);
            case AggregateClause.Limit last -> limit = last;
        }
    }

    private ExpressionNode parse(byte[] expression) {
        return ExpressionParser.parse(expression, names::operand, source::parameter);
    }

    private void addStep(ExpressionNode expression, int column) {
        endWindow();
        steps.add(new PipelineStage.RowStep(expression, column));
    }

    private void addGroups(AggregateClause.GroupBy groupBy) {
        endWindow();
        List<Integer> keyColumns = groupBy.properties().stream().map(names::key).toList();
        List<Reducer> reducers = new ArrayList<>();
        List<String> outputs = new ArrayList<>(groupBy.properties());
        for (AggregateClause.Reduce reduce : groupBy.reducers()) {
            reducers.add(ReducerCatalog.resolve(reduce, names::key));
            outputs.add(reduce.alias());
        }
        names.regroup(outputs);
        endStage(budget -> new GroupTable(keyColumns, reducers, budget), true);
    }

    private void addSort(AggregateClause.SortBy sortBy) {
        if (sortKeys != null) {
            throw new SearchException("Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
        }
        sortKeys = sortBy.properties().stream()
                .map(property -> new TopRows.SortKey(names.key(property.name()), property.isDescending()))
                .toList();
        sortedRowsMax = sortBy.max() == 0 ? SORTED_ROWS_DEFAULT : sortBy.max();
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
