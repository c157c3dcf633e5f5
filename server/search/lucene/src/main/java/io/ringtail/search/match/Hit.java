package io.ringtail.search.match;

import io.ringtail.search.content.DocumentId;
import io.ringtail.search.expression.Datum;
import java.util.Comparator;

/**
 * A match of a query, without its contents. Immutable.
 *
 * @param doc its number in the reader in which it was found
 * @param distance that of the query's KNN clause, or NaN
 * @param sortValue what a {@link HitOrder} compares first
 */
@SuppressWarnings("ArrayRecordComponent") // never compared with equals
public record Hit(int doc, byte[] id, long writtenHlc, double score, double distance, Datum sortValue) {
    /** Ties go by the time of the write and then by the key, which is the order of insertion in Redis. */
    public static final Comparator<Hit> BY_AGE = (left, right) -> {
        int order = Long.compareUnsigned(left.writtenHlc, right.writtenHlc);
        return order != 0 ? order : DocumentId.compareKeys(left.id, right.id);
    };

    public static final Comparator<Hit> NEAREST_FIRST =
            Comparator.comparingDouble(Hit::distance).thenComparing(BY_AGE);
}
