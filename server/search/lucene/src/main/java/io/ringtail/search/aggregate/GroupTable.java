package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * GROUPBY: the states of the reducers for each distinct key. The groups come out in the order of their first rows.
 * Confined to the thread that runs the request.
 *
 * <p>The table is a tree and not a hash table, because the keys come from clients, who could make hashes collide.
 */
final class GroupTable implements MergeableState<List<AggregateRow>> {
    /** Of the groups that one row joins through the arrays among its keys. */
    static final int COMBINATIONS_MAX = 1 << 16;

    private static final int GROUP_BYTES = 352;
    private static final int REDUCER_BYTES = 160;
    private static final Datum[] NO_VALUES = new Datum[0];
    private static final List<Datum> NULL_KEY = List.of(Datum.Absent.NULL);

    private static final class Bucket {
        final List<MergeableState<Datum>> states = new ArrayList<>();

        /** The position of the first row, without its values. */
        AggregateRow first;

        Bucket(AggregateRow first) {
            this.first = first;
        }
    }

    private final List<Integer> keyColumns;
    private final List<Reducer> reducers;
    private final RowBudget budget;
    private final TreeMap<List<Datum>, Bucket> buckets = new TreeMap<>(Datum::compareLists);

    /** A shortcut to the groups whose key is one text. Buffers are comparable, so collisions do no harm. */
    private final Map<ByteBuffer, Bucket> byText = new HashMap<>();

    GroupTable(List<Integer> keyColumns, List<Reducer> reducers, RowBudget budget) {
        this.keyColumns = keyColumns;
        this.reducers = reducers;
        this.budget = budget;
    }

    /** An array in a key puts the row into the group of each element. */
    @Override
    public void add(AggregateRow row) {
        if (keyColumns.size() == 1 && row.get(keyColumns.getFirst()) instanceof Datum.Text text) {
            Bucket bucket = byText.get(ByteBuffer.wrap(text.bytes()));
            if (bucket == null || AggregateRow.comparePositions(row, bucket.first) < 0) {
                bucket = bucket(List.of(text), row);
                byText.put(ByteBuffer.wrap(text.bytes()), bucket);
            }
            reduce(bucket, row, row.heapBytes());
            return;
        }
        List<List<Datum>> choices = new ArrayList<>(keyColumns.size());
        long combinations = 1;
        for (int column : keyColumns) {
            List<Datum> elements = row.get(column).spread();
            choices.add(elements.isEmpty() ? NULL_KEY : elements);
            combinations *= choices.getLast().size();
            if (combinations > COMBINATIONS_MAX) {
                throw new SearchException("A row may belong to at most " + COMBINATIONS_MAX + " groups");
            }
        }
        long rowBytes = row.heapBytes();
        for (int combination = 0; combination < combinations; combination++) {
            reduce(bucket(key(choices, combination), row), row, rowBytes);
        }
    }

    private void reduce(Bucket bucket, AggregateRow row, long rowBytes) {
        for (MergeableState<Datum> state : bucket.states) {
            budget.spend(rowBytes);
            state.add(row);
        }
    }

    private static List<Datum> key(List<List<Datum>> choices, int combination) {
        List<Datum> key = new ArrayList<>(choices.size());
        int rest = combination;
        for (List<Datum> elements : choices) {
            key.add(elements.get(rest % elements.size()));
            rest /= elements.size();
        }
        return key;
    }

    private Bucket bucket(List<Datum> key, AggregateRow member) {
        long keyBytes = new Datum.Items(key).heapBytes();
        budget.spend(keyBytes);
        Bucket bucket = buckets.get(key);
        if (bucket == null) {
            budget.keep(GROUP_BYTES + keyBytes + member.id().length + (long) REDUCER_BYTES * reducers.size());
            bucket = new Bucket(member.with(NO_VALUES));
            for (Reducer reducer : reducers) {
                bucket.states.add(reducer.begin(budget));
            }
            buckets.put(key, bucket);
        } else if (AggregateRow.comparePositions(member, bucket.first) < 0) {
            budget.keep((long) member.id().length - bucket.first.id().length);
            bucket.first = member.with(NO_VALUES);
        }
        return bucket;
    }

    @Override
    public void write(AnswerWriter out) {
        out.varint(buckets.size());
        buckets.forEach((key, bucket) -> {
            bucket.first.with(key.toArray(NO_VALUES)).write(out);
            bucket.states.forEach(state -> state.write(out));
        });
    }

    @Override
    public void merge(AnswerReader in) {
        for (int left = in.size(); left > 0; left--) {
            AggregateRow key = AggregateRow.read(in);
            in.require(key.values().length == keyColumns.size());
            bucket(Arrays.asList(key.values()), key).states.forEach(state -> state.merge(in));
        }
    }

    @Override
    public List<AggregateRow> finish() {
        List<AggregateRow> rows = new ArrayList<>(buckets.size());
        buckets.forEach((key, bucket) -> {
            List<Datum> values = new ArrayList<>(key);
            bucket.states.forEach(state -> values.add(state.finish()));
            rows.add(bucket.first.with(values.toArray(NO_VALUES)));
            budget.spend(rows.getLast().heapBytes());
        });
        // The sort is stable, so groups that share their first row stay in the order of their keys.
        rows.sort((left, right) -> {
            budget.spend(Long.BYTES);
            return AggregateRow.comparePositions(left, right);
        });
        return rows;
    }
}
