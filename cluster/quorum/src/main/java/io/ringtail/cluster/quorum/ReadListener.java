package io.ringtail.cluster.quorum;

import io.ringtail.engine.record.Record;
import org.jspecify.annotations.Nullable;

/** Told how a read ended, once, on the loop, possibly before the call that began it returns. */
@FunctionalInterface
public interface ReadListener {
    /** A larger record is the listener's, and need not be copied. */
    int KEPT_BYTES = 4096;

    /**
     * @param record the merge of what the replicas hold, valid until this returns, or for good when it has more than
     * {@value #KEPT_BYTES} bytes: a value, a tombstone, or empty; meaningless when it failed
     * @param failure an error reply; null when it went well
     */
    void read(Record record, @Nullable String failure);

    /** Where each step of the read is to be noted; null, nearly always, is nowhere. */
    default @Nullable RequestTrace trace() {
        return null;
    }

    /** Whether the replicas are asked if they have held the record since before the read. */
    default boolean asksIfUnchanged() {
        return false;
    }

    /** They have, so the record was the newest at the call that began the read. Comes just before {@link #read}. */
    default void unchanged() {}

    /** Whether the read serves the entry that other reads of its key wait for. */
    default boolean passesEntries() {
        return false;
    }
}
