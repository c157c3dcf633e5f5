package io.ringtail.engine.commitlog;

import static io.ringtail.engine.commitlog.LogFormat.CLEAR_SIZE;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_CLEAR;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_LINK;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_PATCH;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_RECORD;
import static io.ringtail.engine.commitlog.LogFormat.FRAME_HEADER_SIZE;
import static io.ringtail.engine.commitlog.LogFormat.LINK_SIZE;

import io.ringtail.engine.record.Difference;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Entries on their way into one frame. A log has two, used by turns: one is filled while the other is written.
 *
 * <p>Confined to whoever holds the lock that guards it at the time (see {@link CommitLog}). Its memory is outside the
 * heap, so that writing it copies nothing; it grows to fit, is given back after a large frame, and is freed by
 * {@link #close}.
 *
 * <pre>
 *   room for a frame header (24) · room for a link (9) · entries      a frame with a link starts at 0, one without at 9
 * </pre>
 */
final class FrameBuffer implements AutoCloseable {
    /** The largest frame: more than two of the largest values. */
    static final int MAX_CAPACITY = Integer.MAX_VALUE - 64;

    private static final int INITIAL_CAPACITY = 256 << 10;
    /** Above this the memory is given back once the frame is written. */
    private static final int KEPT_CAPACITY = 4 << 20;
    private static final int ENTRIES_OFFSET = FRAME_HEADER_SIZE + LINK_SIZE;
    private static final int STAGE_BYTES = 8 << 10;

    private final byte[] scratch = new byte[128];
    /** Small entries behind those of the buffer, which has room for them. Each copy off the heap has a fixed cost. */
    private final byte[] stage = new byte[STAGE_BYTES];

    private int staged;
    private final CRC32C crc = new CRC32C();
    private Arena arena;
    private ByteBuffer buffer;
    private int entryCount;

    /** The key of the last records that were added whole, where their entries begin and end, and how many they are. */
    private final Key wholeKey = new Key();

    private int wholeStart;
    private int wholeEnd;
    private int wholeCount;

    private final HeaderEntry headerEntry = new HeaderEntry();
    private final Difference encoder = new Difference();

    @SuppressWarnings("MustBeClosedChecker") // closed by close
    FrameBuffer() {
        arena = Arena.ofShared();
        buffer = allocate(arena, INITIAL_CAPACITY);
    }

    private static ByteBuffer allocate(Arena arena, int capacity) {
        return arena.allocate(capacity, 64).asByteBuffer().position(ENTRIES_OFFSET);
    }

    boolean isEmpty() {
        return entryCount == 0;
    }

    int entryCount() {
        return entryCount;
    }

    /** Bytes of the entries. */
    int size() {
        return end() - ENTRIES_OFFSET;
    }

    private int end() {
        return buffer.position() + staged;
    }

    private ByteBuffer unstage() {
        buffer.put(stage, 0, staged);
        staged = 0;
        return buffer;
    }

    /** Returns whether the entry goes to the stage. */
    private boolean makeRoom(long size) {
        if (staged + size > Math.min(STAGE_BYTES, buffer.remaining())) {
            ensureRoom(size);
        }
        return size <= STAGE_BYTES;
    }

    void add(Key key, Record record) {
        int keySize = key.size();
        int recordSize = record.size();
        if (makeRoom(11L + keySize + recordSize)) {
            stage[staged] = ENTRY_RECORD;
            int at = putVarint(stage, staged + 1, keySize);
            System.arraycopy(key.bytes(), 0, stage, at, keySize);
            at = putVarint(stage, at + keySize, recordSize);
            staged = at + record.encode(stage, at);
        } else {
            addLarge(key, record);
        }
        entryCount++;
    }

    private void addLarge(Key key, Record record) {
        buffer.put(ENTRY_RECORD).put(scratch, 0, putVarint(scratch, 0, key.size())).put(key.bytes(), 0, key.size());
        buffer.put(scratch, 0, putVarint(scratch, 0, record.size()));
        if (record.isCausal()) {
            buffer.put(record.encoded(), 0, record.size());
        } else {
            buffer.put(scratch, 0, record.encodeHeader(scratch, 0));
            buffer.put(record.valueArray(), record.valueOffset(), record.valueSize());
        }
    }

    /**
     * Adds a record that contains all earlier ones of its key. If the last entry is one of those, the record takes its
     * place: a collection that many commands of a turn change is logged once.
     */
    void addWhole(Key key, Record record) {
        boolean ignored = makeRoom(11L + key.size() + record.size());
        continueWholes(key);
        dropWholes();
        add(key, record);
        wholeCount++;
        wholeEnd = end();
    }

    /** Begins a new row of whole records, unless the last entries are such a row of this key. */
    private void continueWholes(Key key) {
        if (wholeEnd != end()
                || key.token() != wholeKey.token()
                || !Arrays.equals(key.bytes(), 0, key.size(), wholeKey.bytes(), 0, wholeKey.size())) {
            wholeKey.setEncoded(key.bytes(), 0, key.size());
            wholeStart = end();
            wholeCount = 0;
        }
    }

    private void dropWholes() {
        if (wholeCount > 0) {
            staged = Math.max(0, wholeStart - buffer.position());
            buffer.position(wholeStart - staged);
            entryCount -= wholeCount;
            wholeCount = 0;
        }
    }

    /** See {@link EntrySink#addHeader}. Once a row of one key's entries is as long as its header, that replaces it. */
    void addHeader(Key key, Record header, boolean isWhole, byte[] base, int baseSize) {
        if (!isWhole) {
            addHeader(key, headerEntry.set(header, base, baseSize, encoder));
            return;
        }
        boolean ignored = makeRoom(12L + key.size() + header.size());
        continueWholes(key);
        // About what one more difference would take.
        int nextSize = key.size() + header.size() / 8;
        if (wholeCount > 0 && wholeEnd - wholeStart + nextSize >= header.size()) {
            dropWholes();
            addHeader(key, headerEntry.setWhole(header));
        } else {
            addHeader(key, headerEntry.set(header, base, baseSize, encoder));
        }
        wholeCount++;
        wholeEnd = end();
    }

    void addHeader(Key key, HeaderEntry entry) {
        int keySize = key.size();
        if (makeRoom(6L + keySize + entry.encodedSizeMax())) {
            stage[staged] = LogFormat.ENTRY_HEADER;
            int at = putVarint(stage, staged + 1, keySize);
            System.arraycopy(key.bytes(), 0, stage, at, keySize);
            staged = entry.encode(stage, at + keySize);
        } else {
            buffer.put(LogFormat.ENTRY_HEADER).put(scratch, 0, putVarint(scratch, 0, keySize));
            buffer.put(key.bytes(), 0, keySize);
            staged = entry.encode(stage, 0);
        }
        entryCount++;
    }

    void addRestart(long position) {
        ensureRoom(LogFormat.RESTART_SIZE);
        buffer.put(LogFormat.ENTRY_RESTART).putLong(position);
        entryCount++;
    }

    /**
     * Adds a record whose value {@link #put} brings later. Leaves room for a few entries behind it.
     *
     * @return where the value begins
     */
    int addWithoutValue(Key key, Record header, int valueSize) {
        int recordSize = header.headerSize() + valueSize;
        ensureRoom(11L + key.size() + recordSize + INITIAL_CAPACITY);
        byte[] small = scratch;
        small[0] = ENTRY_RECORD;
        buffer.put(small, 0, putVarint(small, 1, key.size())).put(key.bytes(), 0, key.size());
        int at = putVarint(small, 0, recordSize);
        buffer.put(small, 0, at + header.encodeHeader(small, at));
        int start = buffer.position();
        buffer.position(start + valueSize);
        entryCount++;
        return start;
    }

    /** Writes over what was added. */
    void put(int position, byte[] bytes, int offset, int size) {
        buffer.put(position, bytes, offset, size);
    }

    /** Whether {@link #copyStaged} would get all entries. */
    boolean isAllStaged() {
        return size() == staged;
    }

    /** Returns how many bytes it has copied. */
    int copyStaged(byte[] target, int offset) {
        System.arraycopy(stage, 0, target, offset, staged);
        return staged;
    }

    /** Adds entries that another has encoded. {@link #countEntries} follows. */
    void addEncoded(byte[] entries, int offset, int size) {
        if (makeRoom(size)) {
            System.arraycopy(entries, offset, stage, staged, size);
            staged += size;
        } else {
            buffer.put(entries, offset, size);
        }
    }

    void countEntries(int added) {
        entryCount += added;
    }

    /** Adds the entries of another. */
    void addAll(FrameBuffer other) {
        if (other.isAllStaged()) {
            addEncoded(other.stage, 0, other.staged);
        } else {
            ensureRoom(other.size());
            buffer.put(other.unstage().duplicate().flip().position(ENTRIES_OFFSET));
        }
        entryCount += other.entryCount;
    }

    void addPatch(Key key, ValuePatch patch) {
        int keySize = key.size();
        if (makeRoom(11L + keySize + PatchEntry.HEADER_SIZE + patch.size())) {
            stage[staged] = ENTRY_PATCH;
            int at = putVarint(stage, staged + 1, keySize);
            System.arraycopy(key.bytes(), 0, stage, at, keySize);
            at = PatchEntry.encodeHeader(patch, stage, at + keySize);
            System.arraycopy(patch.array(), patch.offset(), stage, at, patch.size());
            staged = at + patch.size();
        } else {
            buffer.put(ENTRY_PATCH).put(scratch, 0, putVarint(scratch, 0, keySize));
            buffer.put(key.bytes(), 0, keySize).put(scratch, 0, PatchEntry.encodeHeader(patch, scratch, 0));
            buffer.put(patch.array(), patch.offset(), patch.size());
        }
        entryCount++;
    }

    void addDelta(Key key, byte[] delta, int offset, int size) {
        int keySize = key.size();
        if (makeRoom(11L + keySize + size)) {
            stage[staged] = LogFormat.ENTRY_DELTA;
            int at = putVarint(stage, staged + 1, keySize);
            System.arraycopy(key.bytes(), 0, stage, at, keySize);
            at = putVarint(stage, at + keySize, size);
            System.arraycopy(delta, offset, stage, at, size);
            staged = at + size;
        } else {
            buffer.put(LogFormat.ENTRY_DELTA).put(scratch, 0, putVarint(scratch, 0, keySize));
            buffer.put(key.bytes(), 0, keySize).put(scratch, 0, putVarint(scratch, 0, size)).put(delta, offset, size);
        }
        entryCount++;
    }

    void addClear(int database, long hlc) {
        ensureRoom(CLEAR_SIZE);
        buffer.put(ENTRY_CLEAR).put((byte) database).putLong(hlc);
        entryCount++;
    }

    void addNote(long id, byte[] note) {
        addNote(LogFormat.ENTRY_NOTE, id, note);
    }

    void addAbridgedNote(long id, byte[] abridged) {
        addNote(LogFormat.ENTRY_ABRIDGED_NOTE, id, abridged);
    }

    private void addNote(byte type, long id, byte[] note) {
        ensureRoom((long) LogFormat.NOTE_HEADER_SIZE + note.length);
        buffer.put(type).putLong(id).putInt(note.length).put(note);
        entryCount++;
    }

    void addQuote(long noteId, int offset) {
        boolean ignored = makeRoom(LogFormat.QUOTE_SIZE);
        stage[staged] = LogFormat.ENTRY_QUOTE;
        LogFormat.LONG.set(stage, staged + 1, noteId);
        LogFormat.INT.set(stage, staged + 1 + Long.BYTES, offset);
        staged += LogFormat.QUOTE_SIZE;
        entryCount++;
    }

    static int putVarint(byte[] target, int offset, int value) {
        while ((value & ~0x7F) != 0) {
            target[offset++] = (byte) (value | 0x80);
            value >>>= 7;
        }
        target[offset++] = (byte) value;
        return offset;
    }

    void ensureRoom(long size) {
        if (unstage().remaining() < size) {
            grow(size);
        }
    }

    @SuppressWarnings("MustBeClosedChecker") // closed by close, or when it is replaced
    private void grow(long size) {
        long needed = buffer.position() + size;
        if (needed > MAX_CAPACITY) {
            throw new IllegalStateException(
                    "commit log frame of " + needed + " bytes, limit " + MAX_CAPACITY + ": append more often");
        }
        int capacity = (int) Math.min(MAX_CAPACITY, Math.max(needed, buffer.capacity() + (buffer.capacity() >> 1)));
        Arena larger = Arena.ofShared();
        ByteBuffer copy;
        try {
            copy = allocate(larger, capacity).position(0);
        } catch (Throwable t) {
            larger.close();
            throw t;
        }
        copy.put(buffer.flip());
        arena.close();
        arena = larger;
        buffer = copy;
    }

    /** Bytes of the frame, with a link to the segment before or without one. */
    int frameSize(boolean withLink) {
        return withLink ? end() : end() - LINK_SIZE;
    }

    /**
     * Completes the frame; what is returned is to be written before anything is added.
     *
     * @param mark position XOR salt
     * @param link where the frame before ended, when this is the first of a segment; otherwise negative
     */
    ByteBuffer frame(long mark, long synced, long link) {
        int start = link >= 0 ? 0 : LINK_SIZE;
        int end = unstage().position();
        if (link >= 0) {
            buffer.put(FRAME_HEADER_SIZE, ENTRY_LINK).putLong(FRAME_HEADER_SIZE + 1, link);
        }
        buffer.putInt(start + LogFormat.SIZE_OFFSET, end - start);
        buffer.putLong(start + LogFormat.MARK_OFFSET, mark);
        buffer.putLong(start + LogFormat.SYNCED_OFFSET, synced);
        ByteBuffer frame = buffer.duplicate();
        crc.reset();
        crc.update(frame.limit(end).position(start + LogFormat.SIZE_OFFSET));
        buffer.putInt(start, (int) crc.getValue());
        return frame.position(start);
    }

    /** Empties it; gives memory back when it has become large. */
    @SuppressWarnings("MustBeClosedChecker") // closed by close, or when it is replaced
    void reset() {
        entryCount = 0;
        wholeEnd = 0;
        staged = 0;
        buffer.position(ENTRIES_OFFSET);
        if (buffer.capacity() > KEPT_CAPACITY) {
            arena.close();
            arena = Arena.ofShared();
            buffer = allocate(arena, INITIAL_CAPACITY);
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
