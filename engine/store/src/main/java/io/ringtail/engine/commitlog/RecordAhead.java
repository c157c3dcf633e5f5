package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/**
 * A large record that is encoded for the log before the write lock is taken. Under the lock, {@link
 * CommitLog#add(RecordAhead, Record)} only says which version it has.
 *
 * <p>Confined to one thread. {@link #close} frees its memory, which the log may have taken by then.
 */
public final class RecordAhead implements AutoCloseable {
    private FrameBuffer frame = new FrameBuffer();
    private final int headerSize;
    private final int valueStart;

    /** @param header the record without its value; its version may still change */
    public RecordAhead(Key key, Record header, int valueSize) {
        headerSize = header.headerSize();
        valueStart = frame.addWithoutValue(key, header, valueSize);
    }

    /** Writes some bytes of the value, from one of them on. */
    public void fill(int start, byte[] bytes, int offset, int size) {
        frame.put(valueStart + start, bytes, offset, size);
    }

    /** Whether the record can have such a header. */
    public boolean takes(Record header) {
        return header.headerSize() == headerSize;
    }

    /** Gives away the frame with the record, and takes another for it. */
    FrameBuffer exchange(Record header, FrameBuffer other) {
        FrameBuffer given = frame;
        byte[] encoded = new byte[headerSize];
        int size = header.encodeHeader(encoded, 0);
        assert size == headerSize : size;
        given.put(valueStart - headerSize, encoded, 0, headerSize);
        given.addAll(other);
        frame = other;
        return given;
    }

    @Override
    public void close() {
        frame.close();
    }
}
