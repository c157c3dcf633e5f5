package io.ringtail.engine.sstable;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.MappedFaults;
import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Walks a table block by block, past the cache; when no values are wanted, past those of large blocks as well, once
 * these have been verified. Made by {@link Sstable#cursor}; holds a reference to the table and one decompressed block.
 * Confined to one thread; allocates nothing per entry.
 */
final class SstableCursor implements RecordCursor {
    private static final int KEPT_BYTES = 1 << 20;

    private final Sstable table;
    private final SparseIndex index;
    private final BlockReader reader;
    private final IntSupplier firstBlock;
    private final long throughToken;
    private final ValuePart part;
    private final Key key = new Key();
    private final Record record = new Record();
    private byte[] keyBytes = new byte[128];

    private byte[] raw = new byte[8192];
    private int rawSize;
    private int block = -1;
    private boolean hasBegun;
    private int count;
    private int entry;
    private int entryOffset;
    private long fromToken;
    private @Nullable Key behind;
    private boolean closed;
    /** Where in the block the record lies, and whether the block has been let go of. */
    private int recordOffset;

    private int recordSize;
    private boolean isResting;
    /**
     * Of a large block, when its value is not wanted: how many bytes come before that. Only they are in {@code raw},
     * which is then the reader's. Else 0.
     */
    private int headSize;

    private boolean readsWhole;

    /**
     * @param firstBlock before which nothing of it is wanted; found by the first {@link #next}, which throws if the
     * disk fails there
     * @param behind keys up to this one are passed over; null for none
     */
    SstableCursor(
            Sstable table, long fromToken, long throughToken, ValuePart part, IntSupplier firstBlock,
            @Nullable Key behind) {
        if (!table.tryRetain()) {
            throw new IllegalStateException(table.path() + " is closed");
        }
        this.table = table;
        this.index = table.index;
        this.reader = new BlockReader(table.region, table.path());
        this.behind = behind;
        this.fromToken = fromToken;
        this.throughToken = throughToken;
        this.part = part;
        this.firstBlock = firstBlock;
    }

    @Override
    public boolean next() {
        while (nextEntry()) {
            if (behind == null || Key.compare(key.bytes(), 0, key.size(), behind.bytes(), 0, behind.size()) > 0) {
                behind = null;
                return true;
            }
        }
        return false;
    }

    private boolean nextEntry() {
        if (closed) {
            throw new IllegalStateException("cursor over " + table.path() + " is closed");
        }
        try {
            while (entry == count) {
                if (!nextBlock()) {
                    return false;
                }
            }
            long token = Block.token(raw, entry);
            if (Long.compareUnsigned(token, throughToken) > 0) {
                entry = count;
                block = index.blocks();
                return false;
            }
            int end = Block.entryOffset(raw, rawSize, count, entry + 1);
            readEntry(token, entryOffset, end);
            entryOffset = end;
            entry++;
            return true;
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new UncheckedIOException(table.malformed(block, e));
        }
    }

    private void readEntry(long token, int offset, int end) {
        int restSize = Varints.read(raw, offset);
        int rest = offset + Varints.size(restSize);
        int keySize = Key.DATABASE_OFFSET + restSize;
        if (keyBytes.length < keySize) {
            keyBytes = new byte[keySize * 2];
        }
        Block.LONG.set(keyBytes, 0, token);
        System.arraycopy(raw, rest, keyBytes, Key.DATABASE_OFFSET, restSize);
        key.setEncoded(keyBytes, 0, keySize);
        recordOffset = rest + restSize;
        recordSize = end - recordOffset;
        isResting = false;
        wrapRecord();
    }

    private void wrapRecord() {
        if (headSize > 0) {
            record.wrapPart(raw, recordOffset, headSize - recordOffset, 0, recordSize);
        } else {
            record.wrap(raw, recordOffset, recordSize);
        }
    }

    /** Loads the next block that has an entry in the range; false at the end. */
    private boolean nextBlock() {
        if (!load(false)) {
            return false;
        }
        count = Block.count(raw);
        entry = fromToken == 0 ? 0 : Block.lowerBound(raw, count, fromToken);
        if (entry < count) {
            fromToken = 0;
            entryOffset = Block.entryOffset(raw, rawSize, count, entry);
        }
        return true;
    }

    /** Loads the next block, or the present one again; false when there is none. */
    private boolean load(boolean again) {
        try {
            if (!again) {
                block = hasBegun ? block + 1 : first();
                hasBegun = true;
            }
            if (block >= index.blocks()) {
                block = index.blocks();
                return false;
            }
            load();
            return true;
        } catch (CorruptionException e) {
            throw new UncheckedIOException(table.damaged(e));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (OutOfMemoryError e) {
            throw new UncheckedIOException(new IOException("there is not enough memory now for a value", e));
        } catch (InternalError e) {
            throw new UncheckedIOException(table.damaged(MappedFaults.unreadable(table.path(), table.placeOf(block), e)));
        }
    }

    private int first() throws IOException {
        try {
            int first = firstBlock.getAsInt();
            table.requireWhole();
            return first;
        } finally {
            MappedFaults.deliver();
        }
    }

    private void load() throws IOException {
        try {
            rawSize = reader.load(index.offset(block), index.offset(block + 1));
            boolean isOwn = headSize == 0;
            headSize = 0;
            if (part.hasNothing() && !readsWhole && rawSize > LargeBlock.HUGE_BYTES && !reader.isCompressed()) {
                byte[] summary = table.summary(block, reader);
                if (summary != null) {
                    raw = summary;
                    headSize = LargeBlock.headSize(summary, rawSize);
                    return;
                }
            }
            if (!isOwn || raw.length < rawSize || raw.length > KEPT_BYTES) {
                // With room to spare, so that blocks of growing sizes do not need an array each.
                raw = new byte[Math.max(rawSize, Math.clamp(2L * rawSize, 8192, KEPT_BYTES))];
            }
            reader.copyTo(raw);
        } finally {
            MappedFaults.deliver();
        }
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public Record record() {
        if (isResting) {
            boolean ignored = load(true);
            isResting = false;
            wrapRecord();
        }
        return record;
    }

    @Override
    public void readWhole() {
        if (headSize > 0) {
            readsWhole = true;
            try {
                boolean ignored = load(true);
            } finally {
                readsWhole = false;
            }
            wrapRecord();
        }
    }

    /** Only a block of one entry is so large. */
    @Override
    public void rest() {
        if (raw.length > KEPT_BYTES && count == 1 && entry == 1 && !isResting) {
            isResting = true;
            raw = new byte[0];
            Record ignored = record.clear();
            reader.letGo();
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            table.release();
        }
    }
}
