package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import java.util.Arrays;
import java.util.function.ToDoubleFunction;

/**
 * The states of the reducers that count rows or compute with numbers. They skip each value that neither is a number
 * nor spells one. Confined to the thread that runs the request.
 */
final class NumberReducers {
    private NumberReducers() {}

    /** COUNT. */
    static final class RowCount implements MergeableState<Datum> {
        private long count;

        @Override
        public void add(AggregateRow row) {
            count++;
        }

        @Override
        public void write(AnswerWriter out) {
            out.varint(count);
        }

        @Override
        public void merge(AnswerReader in) {
            count += in.varint();
        }

        @Override
        public Datum finish() {
            return Datum.of((double) count);
        }
    }

    /** SUM, MIN, MAX and AVG. As in Redis Stack, each is 0 for a group without numbers. */
    static final class NumberSummary implements MergeableState<Datum> {
        private final int column;
        private final ToDoubleFunction<NumberSummary> figure;
        long count;
        double sum;
        double min = Double.POSITIVE_INFINITY;
        double max = Double.NEGATIVE_INFINITY;

        NumberSummary(int column, ToDoubleFunction<NumberSummary> figure) {
            this.column = column;
            this.figure = figure;
        }

        @Override
        public void add(AggregateRow row) {
            double number = row.get(column).toNumber();
            if (!Double.isNaN(number)) {
                include(1, number, number, number);
            }
        }

        @Override
        public void write(AnswerWriter out) {
            out.varint(count);
            out.number(sum);
            out.number(min);
            out.number(max);
        }

        @Override
        public void merge(AnswerReader in) {
            include(in.varint(), in.number(), in.number(), in.number());
        }

        private void include(long otherCount, double otherSum, double otherMin, double otherMax) {
            count += otherCount;
            sum += otherSum;
            min = Math.min(min, otherMin);
            max = Math.max(max, otherMax);
        }

        @Override
        public Datum finish() {
            return Datum.of(count == 0 ? 0 : figure.applyAsDouble(this));
        }
    }

    /** STDDEV of a sample, by the pairwise update of Chan, Golub and LeVeque. Each element of an array counts. */
    static final class Deviation implements MergeableState<Datum> {
        private final int column;
        private long count;
        private double mean;

        /** The sum of the squared distances from the mean. */
        private double squares;

        Deviation(int column) {
            this.column = column;
        }

        @Override
        public void add(AggregateRow row) {
            for (Datum element : row.get(column).spread()) {
                double number = element.toNumber();
                if (!Double.isNaN(number)) {
                    include(1, number, 0);
                }
            }
        }

        @Override
        public void write(AnswerWriter out) {
            out.varint(count);
            out.number(mean);
            out.number(squares);
        }

        @Override
        public void merge(AnswerReader in) {
            include(in.varint(), in.number(), in.number());
        }

        private void include(long otherCount, double otherMean, double otherSquares) {
            if (otherCount == 0) {
                return;
            }
            double distance = otherMean - mean;
            double otherShare = (double) otherCount / (count + otherCount);
            squares += otherSquares + count * otherShare * distance * distance;
            mean += distance * otherShare;
            count += otherCount;
        }

        @Override
        public Datum finish() {
            return Datum.of(count < 2 ? 0 : Math.sqrt(squares / (count - 1)));
        }
    }

    /** QUANTILE by the nearest rank. It is exact, and so it keeps all numbers. Each element of an array counts. */
    static final class Quantile implements MergeableState<Datum> {
        private static final int NUMBERS_MAX = 1 << 26;

        private final int column;
        private final double share;
        private final RowBudget budget;
        private double[] numbers = new double[2];
        private int count;

        Quantile(int column, double share, RowBudget budget) {
            this.column = column;
            this.share = share;
            this.budget = budget;
        }

        @Override
        public void add(AggregateRow row) {
            for (Datum element : row.get(column).spread()) {
                include(element.toNumber());
            }
        }

        @Override
        public void write(AnswerWriter out) {
            out.varint(count);
            for (int i = 0; i < count; i++) {
                out.number(numbers[i]);
            }
        }

        @Override
        public void merge(AnswerReader in) {
            for (int left = in.size(); left > 0; left--) {
                include(in.number());
            }
        }

        private void include(double number) {
            if (Double.isNaN(number)) {
                return;
            }
            if (count == NUMBERS_MAX) {
                throw new SearchException("QUANTILE takes at most " + NUMBERS_MAX + " numbers of a group");
            }
            if (count == numbers.length) {
                budget.keep((long) count * Double.BYTES);
                numbers = Arrays.copyOf(numbers, 2 * count);
            }
            numbers[count++] = number;
        }

        @Override
        public Datum finish() {
            if (count == 0) {
                return Datum.of(Double.NaN);
            }
            Arrays.sort(numbers, 0, count);
            budget.spend((long) count * Double.BYTES);
            return Datum.of(numbers[Math.max(1, (int) Math.ceil(share * count)) - 1]);
        }
    }
}
