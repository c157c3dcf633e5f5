package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.Digest;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Remains;

/** The merge of the records that replicas have sent for one read. Reused; confined to the loop. */
final class ReadMerge {

    final Digest digest = new Digest();

    private Record merged = new Record();
    private boolean hasRecord;
    private boolean lacksValue;

    /** A large one is left to whoever is told of it, who may keep it. */
    Record record() {
        return merged;
    }

    boolean hasRecord() {
        return hasRecord;
    }

    /** Whether a record was left out, because merging it needs its value. */
    boolean lacksValue() {
        return lacksValue;
    }

    /** The value of the record may be a slice of somebody else's array. */
    void add(Record record, boolean isLarge) {
        if (isLarge && !hasRecord) {
            // What is merged into nothing need not be copied: its array is nobody else's.
            merged = record;
        }
        if (hasRecord && merged.isCutShortBy(record)) {
            lacksValue = true;
        } else if (hasRecord) {
            Remains.drop(merged.merge(record).detach());
        } else {
            hasRecord = true;
            if (record.isEmpty()) {
                merged.clear();
            } else if (record != merged) {
                merged.copyOf(record);
            }
        }
        digest.set(merged);
    }

    void clear() {
        hasRecord = false;
        lacksValue = false;
        merged.clear();
        digest.set(merged);
    }

    /** A record keeps the array that it was read into, and thousands of reads are pooled. */
    void giveUpLargeRecord() {
        if (merged.size() > ReadListener.KEPT_BYTES) {
            merged = new Record();
        }
    }
}
