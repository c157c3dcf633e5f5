package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** Records that are encoded for the log before the write lock is taken. Confined to one thread, which closes it. */
public final class RecordBatch implements AutoCloseable {
    final FrameBuffer frame = new FrameBuffer();

    public void add(Key key, Record record) {
        frame.add(key, record);
    }

    public int size() {
        return frame.size();
    }

    @Override
    public void close() {
        frame.close();
    }
}
