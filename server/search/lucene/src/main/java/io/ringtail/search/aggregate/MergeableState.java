package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;

/**
 * What a step or a reducer remembers of the rows that it has seen. Merging the states of several nodes gives the state
 * that one node would have after all of their rows. Confined to the thread that runs the request.
 *
 * @param <R> the result
 */
interface MergeableState<R> {
    void add(AggregateRow row);

    /** Whether adding a row with these sort keys and this position would change nothing. */
    default boolean drops(AggregateRow row) {
        return false;
    }

    void write(AnswerWriter out);

    /** Adds what a state of the same step or reducer has written. */
    void merge(AnswerReader in);

    /** The last call. */
    R finish();
}
