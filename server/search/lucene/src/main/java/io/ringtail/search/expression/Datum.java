package io.ringtail.search.expression;

import java.util.Arrays;
import java.util.List;

/**
 * A value of an expression, or of a property in a row. Immutable; nobody changes the bytes of a string. Values are
 * compared with {@link #compare}, and never with {@code equals}.
 */
public sealed interface Datum {
    /** An estimate of the heap that a value takes beside its contents, with the reference to the value. */
    int OVERHEAD_BYTES = 48;

    /** The two ways to have no value. */
    enum Absent implements Datum {
        /** The row lacks the property. Replies leave the property out. */
        MISSING,
        /** A JSON null, or the result of a function that has no answer. Replies have a null. */
        NULL
    }

    record Numeric(double value) implements Datum {}

    @SuppressWarnings("ArrayRecordComponent") // never compared with equals
    record Text(byte[] bytes) implements Datum {}

    record Items(List<Datum> elements) implements Datum {}

    static Datum of(double number) {
        return new Numeric(number);
    }

    static Datum of(boolean isTrue) {
        return new Numeric(isTrue ? 1 : 0);
    }

    static Datum of(byte[] bytes) {
        return new Text(bytes);
    }

    /** The number that this value is or spells, and else NaN. */
    default double toNumber() {
        return switch (this) {
            case Numeric number -> number.value();
            case Text text -> NumberSpelling.parse(text.bytes(), 0, text.bytes().length);
            case Absent _, Items _ -> Double.NaN;
        };
    }

    /** Zero, the empty string, the empty array and the absent values are false. The string "0" and NaN are true. */
    default boolean isTrue() {
        return switch (this) {
            case Absent _ -> false;
            case Numeric number -> number.value() != 0;
            case Text text -> text.bytes().length > 0;
            case Items items -> !items.elements().isEmpty();
        };
    }

    /** The elements of an array, nothing for an absent value, and else the value alone. */
    default List<Datum> spread() {
        return switch (this) {
            case Absent _ -> List.of();
            case Items items -> items.elements();
            case Numeric _, Text _ -> List.of(this);
        };
    }

    /** An estimate, which also measures the work of reading the whole value. */
    default long heapBytes() {
        return switch (this) {
            case Absent _ -> Long.BYTES;
            case Numeric _ -> OVERHEAD_BYTES / 2;
            case Text text -> OVERHEAD_BYTES + (long) text.bytes().length;
            case Items items -> {
                long bytes = OVERHEAD_BYTES;
                for (Datum element : items.elements()) {
                    bytes += element.heapBytes();
                }
                yield bytes;
            }
        };
    }

    /**
     * The total order of sorting and grouping: numbers with NaN last, strings by their bytes, arrays by their elements,
     * and absent values. It converts nothing, because the conversions of {@code <} are not transitive.
     */
    static int compare(Datum left, Datum right) {
        return switch (left) {
            // Adding zero turns a negative zero into a positive one.
            case Numeric a when right instanceof Numeric b -> Double.compare(a.value() + 0.0, b.value() + 0.0);
            case Text a when right instanceof Text b -> Arrays.compareUnsigned(a.bytes(), b.bytes());
            case Items a when right instanceof Items b -> compareLists(a.elements(), b.elements());
            default -> Integer.compare(left.rank(), right.rank());
        };
    }

    static int compareLists(List<Datum> left, List<Datum> right) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = compare(left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(left.size(), right.size());
    }

    private int rank() {
        return switch (this) {
            case Numeric _ -> 0;
            case Text _ -> 1;
            case Items _ -> 2;
            case Absent _ -> 3;
        };
    }
}
