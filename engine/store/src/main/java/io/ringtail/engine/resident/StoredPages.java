package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Reads the pages of one tree straight from the store, and waits for the disk. Commands have their own reader. */
record StoredPages(ResidentHost store, Key tree, int type) implements PageReader {
    /** A root leads to a page that the store does not have. */
    static final class Missing extends IOException {
        private static final long serialVersionUID = 1L;

        Missing() {
            super("a part of this key's value is missing from the store");
        }
    }

    @Override
    public ByteBuffer read(PageId id) {
        return read(MemberKeys.set(new Key(), tree, type, id.bytes(), 0, PageId.SIZE));
    }

    ByteBuffer read(Key member) {
        Record record = new Record();
        if (!store.tryRead(member, record, true) || !record.isLive(0)) {
            throw new UncheckedIOException(new Missing());
        }
        return ByteBuffer.wrap(record.value());
    }
}
