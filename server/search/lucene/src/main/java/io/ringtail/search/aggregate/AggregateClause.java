package io.ringtail.search.aggregate;

import java.util.List;

/** One clause of FT.AGGREGATE as the client wrote it. Names of properties have lost their {@code @}. Immutable. */
sealed interface AggregateClause {
    record LoadAll() implements AggregateClause {}

    /** One of the fields of a LOAD. */
    record Load(String field, String alias) implements AggregateClause {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Apply(byte[] expression, String alias) implements AggregateClause {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Filter(byte[] expression) implements AggregateClause {}

    record GroupBy(List<String> properties, List<Reduce> reducers) implements AggregateClause {}

    record Reduce(String function, List<String> arguments, String alias) {}

    /** @param max 0 if the clause has no MAX */
    record SortBy(List<SortProperty> properties, int max) implements AggregateClause {}

    record SortProperty(String name, boolean isDescending) {}

    record Limit(int offset, int count) implements AggregateClause {}
}
