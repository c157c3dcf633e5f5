package io.ringtail.engine.commitlog;

import static io.ringtail.engine.commitlog.LogFormat.CLEAR_SIZE;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_CLEAR;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_LINK;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_PATCH;
import static io.ringtail.engine.commitlog.LogFormat.ENTRY_RECORD;
import static io.ringtail.engine.commitlog.LogFormat.FRAME_HEADER_SIZE;
import static io.ringtail.engine.commitlog.LogFormat.LINK_SIZE;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Difference;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Entries on their way into one frame. A log has two, used by turns: one is filled while the other is written. Others
 * are <i>batches</i>, in which a thread encodes entries before it takes the lock of the frame.
 *
 * <p>Confined to that thread, or to whoever holds the lock that guards it at the time (see {@link CommitLog}). Its
 * memory is outside the heap, so that writing it copies nothing; it grows to fit, is given back after a large frame,
 * and is freed by {@link #close}.
 *
 * <pre>
 *   room for a frame header (24) · room for a link (9) · entries      a frame with a link starts at 0, one without at 9
 * </pre>
 */
public final class FrameBuffer implements AutoCloseable {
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

    /**
     * Whether it has ever had a header or a rewrite's copy, or the entries of a buffer that had. A {@link #reset} does
     * not change this.
     */
    boolean needsRestart;

    /** Whether it has a note or a quote. */
    boolean hasNotes;

    /** The key of the last records that were added whole, where their entries begin and end, and how many they are. */
    private final Key wholeKey = new Key();

    private int wholeStart;
    private int wholeEnd;
    private int wholeCount;

    private final HeaderEntry headerEntry = new HeaderEntry();
    private final Difference encoder = new Difference();

    @SuppressWarnings("MustBeClosedChecker") // closed by close
    public FrameBuffer() {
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
    public int size() {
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

    /** Begins an entry on the stage, and returns the offset behind its key. */
    private int stageKey(byte type, Key key) {
        stage[staged] = type;
        int at = Varints.put(stage, staged + 1, key.size());
        System.arraycopy(key.bytes(), 0, stage, at, key.size());
        return at + key.size();
    }

    /** Begins an entry in the buffer. */
    private ByteBuffer putKey(byte type, Key key) {
        return buffer.put(type).put(scratch, 0, Varints.put(scratch, 0, key.size())).put(key.bytes(), 0, key.size());
    }

    public void add(Key key, Record record) {
        int recordSize = record.size();
        if (makeRoom(11L + key.size() + recordSize)) {
            int at = Varints.put(stage, stageKey(ENTRY_RECORD, key), recordSize);
            staged = at + record.encode(stage, at);
        } else {
            addLarge(key, record);
        }
        entryCount++;
    }

    private void addLarge(Key key, Record record) {
        putKey(ENTRY_RECORD, key).put(scratch, 0, Varints.put(scratch, 0, record.size()));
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
    public void addWhole(Key key, Record record) {
        boolean ignored = makeRoom(11L + key.size() + record.size());
        continueWholes(key);
        dropWholes();
        add(key, record);
        wholeCount++;
        wholeEnd = end();
    }

    /** Begins a new row of whole records, unless the last entries are such a row of this key. */
    private void continueWholes(Key key) {
        if (wholeEnd != end() || !key.isSame(wholeKey)) {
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

    /**
     * Adds the header of a collection, as a difference if that is clearly shorter. Once a row of one key's entries is
     * as long as its header, that replaces it.
     *
     * @param header of at most {@link Difference#RECORD_BYTES_MAX} bytes
     * @param isWhole as for {@link #addWhole}
     * @param base begins with the header that was last added for the key
     * @param baseSize 0 if the caller does not have that header, or if there was a {@link CommitLog#restart} since, or
     *     another record of the key
     */
    public void addHeader(Key key, Record header, boolean isWhole, byte[] base, int baseSize) {
        needsRestart = true;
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
        if (makeRoom(6L + key.size() + entry.encodedSizeMax())) {
            staged = entry.encode(stage, stageKey(LogFormat.ENTRY_HEADER, key));
        } else {
            putKey(LogFormat.ENTRY_HEADER, key);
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
        putKey(ENTRY_RECORD, key);
        int at = Varints.put(scratch, 0, recordSize);
        buffer.put(scratch, 0, at + header.encodeHeader(scratch, at));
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
        needsRestart |= other.needsRestart;
    }

    /** Adds a change of a value that an earlier entry has brought. */
    public void addPatch(Key key, ValuePatch patch) {
        if (makeRoom(11L + key.size() + PatchEntry.HEADER_SIZE + patch.size())) {
            int at = PatchEntry.encodeHeader(patch, stage, stageKey(ENTRY_PATCH, key));
            System.arraycopy(patch.array(), patch.offset(), stage, at, patch.size());
            staged = at + patch.size();
        } else {
            putKey(ENTRY_PATCH, key).put(scratch, 0, PatchEntry.encodeHeader(patch, scratch, 0));
            buffer.put(patch.array(), patch.offset(), patch.size());
        }
        entryCount++;
    }

    /** Adds what a command has changed in a resident tree. */
    public void addDelta(Key key, byte[] delta, int offset, int size) {
        if (makeRoom(11L + key.size() + size)) {
            int at = Varints.put(stage, stageKey(LogFormat.ENTRY_DELTA, key), size);
            System.arraycopy(delta, offset, stage, at, size);
            staged = at + size;
        } else {
            putKey(LogFormat.ENTRY_DELTA, key).put(scratch, 0, Varints.put(scratch, 0, size)).put(delta, offset, size);
        }
        entryCount++;
    }

    void addClear(int database, long hlc) {
        ensureRoom(CLEAR_SIZE);
        buffer.put(ENTRY_CLEAR).put((byte) database).putLong(hlc);
        entryCount++;
    }

    public void addNote(long id, byte[] note) {
        addNote(LogFormat.ENTRY_NOTE, id, note);
    }

    /** Adds a {@linkplain Abridgement short form} of a note, whose bases are as {@link #addHeader} asks. */
    public void addAbridgedNote(long id, byte[] abridged) {
        addNote(LogFormat.ENTRY_ABRIDGED_NOTE, id, abridged);
    }

    private void addNote(byte type, long id, byte[] note) {
        hasNotes = true;
        ensureRoom((long) LogFormat.NOTE_HEADER_SIZE + note.length);
        buffer.put(type).putLong(id).putInt(note.length).put(note);
        entryCount++;
    }

    /**
     * Adds a record that stands in a live note.
     *
     * @param isHeader whether it is the header of a collection, which can then be a base as after {@link #addHeader}
     */
    public void addQuote(long noteId, int offset, boolean isHeader) {
        needsRestart |= isHeader;
        hasNotes = true;
        boolean ignored = makeRoom(LogFormat.QUOTE_SIZE);
        stage[staged] = LogFormat.ENTRY_QUOTE;
        LogFormat.LONG.set(stage, staged + 1, noteId);
        LogFormat.INT.set(stage, staged + 1 + Long.BYTES, offset);
        staged += LogFormat.QUOTE_SIZE;
        entryCount++;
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

    /** Bytes of the frame with a link to the segment before. */
    int frameSize() {
        return end();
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
        hasNotes = false;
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
