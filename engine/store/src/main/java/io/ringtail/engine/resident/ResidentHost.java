package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;

/** What a {@link ResidentStripe} needs of its store. Unless a method says otherwise, its caller holds the lock. */
public interface ResidentHost {
    /** A position in the log, and the {@link #replayNanos} of all that lies before it. */
    record LogStart(long position, long replayNanos) {}

    /**
     * Leaves {@code into} empty if there is no record. Returns false if it would have to wait for the disk, and may
     * not. A failure of the disk is an {@link java.io.UncheckedIOException}.
     */
    boolean tryRead(Key key, Record into, boolean mayWait);

    /** Merges and logs a record that says nothing new, so no listener hears of it. */
    void writeBack(Key key, Record record);

    /** Only logs a record. Its caller keeps that part of the log until it has {@linkplain #writeBack written} it. */
    void logAhead(Key key, Record record);

    /** Logs the delta of a tree, and tells listeners that the key has that version now. */
    void logDelta(Key key, long hlc, long actor, byte[] array, int offset, int size);

    /** The time through which a database has been cleared. */
    long floor(int database);

    /** A position from which a replay may begin, and finds all that is logged from now on. */
    LogStart logStart();

    /** About how long a start would take to read all that the log has been given. */
    long replayNanos();

    /** How long a start may take for the log, and again for applying its deltas. */
    long replayNanosMax();

    /** Bytes that the log has been given. */
    long loggedBytes();

    long nanos();

    /** Has {@link Residents#maintain} called soon. */
    void wake();

    /** Without the lock: hands what was written back to the log. */
    void append();

    /** Without the lock: pauses after a step of a write-back while flushes are behind. */
    void keepPace();

    /** Without the lock: reads the header of a collection, and scans the records from its first member on. */
    RecordCursor scanMembers(Key key, int type, Record header);

    /** Without the lock: brings the record of a key into memory. */
    void warm(Key key);
}
