package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageReader;
import io.ringtail.engine.tree.ResidentCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the pages of one resident tree at a time from the store. Confined to its thread. */
final class StoredPages implements PageReader {
    /** A root leads to a page that the store does not have. */
    static final class Missing extends IOException {
        private static final long serialVersionUID = 1L;

        Missing() {
            super("a part of this key's value is missing from the store");
        }
    }

    private static final int KEPT_BYTES_MAX = 64 << 10;

    private final RecordReader records;
    private final Patience patience;
    private final ResidentCursor.Meter meter;
    private final Key key = new Key();
    private final Key pageKey = new Key();
    private Record record = new Record();

    @Nullable
    KeptTree of;

    StoredPages(RecordReader records, Patience patience, ResidentCursor.Meter meter) {
        this.records = records;
        this.patience = patience;
        this.meter = meter;
    }

    @Override
    public ByteBuffer read(PageId id) {
        KeptTree kept = Objects.requireNonNull(of);
        record = record.size() > KEPT_BYTES_MAX ? new Record() : record;
        MemberKeys.set(pageKey, kept.key(key), kept.type, id.bytes(), 0, PageId.SIZE);
        while (!records.tryRead(pageKey, record, patience.mayWait())) {
            patience.checkMayWait();
        }
        if (!record.isLive(0)) {
            throw new UncheckedIOException(new Missing());
        }
        meter.spends(record.valueSize());
        return ByteBuffer.wrap(record.valueArray(), record.valueOffset(), record.valueSize());
    }
}
