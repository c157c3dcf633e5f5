package io.ringtail.search.aggregate;

import io.ringtail.search.expression.Datum;

/** One REDUCE of a GROUPBY with its arguments resolved. Immutable. */
@FunctionalInterface
interface Reducer {
    /** The state for a new group. */
    MergeableState<Datum> begin(RowBudget budget);
}
