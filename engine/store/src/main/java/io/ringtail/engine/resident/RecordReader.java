package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** Reads the records of a store. A failure of the disk is an {@link java.io.UncheckedIOException}. */
public interface RecordReader {
    /** Leaves {@code into} empty if there is none. Returns false if it would have to wait for the disk, and may not. */
    boolean tryRead(Key key, Record into, boolean mayWait);
}
