package io.ringtail.engine.commitlog;

import static io.ringtail.engine.commitlog.LogFormat.FRAMES_OFFSET;
import static io.ringtail.engine.commitlog.LogFormat.FRAME_HEADER_SIZE;
import static io.ringtail.engine.commitlog.LogFormat.INT;
import static io.ringtail.engine.commitlog.LogFormat.LINK_SIZE;
import static io.ringtail.engine.commitlog.LogFormat.LONG;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.tree.TreeDelta;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A walk over the whole frames of one segment. Made by recovery, repair and the dump tool, which close it.
 *
 * <p>Confined to one thread. Everything is checked before it is believed: a declared size never exceeds what the file
 * holds, and memory grows by what the file really has. {@link #next} stops at the first thing that is no frame;
 * {@link #skipDamage} looks for one after it.
 */
final class SegmentReader implements Closeable {
    private static final int WINDOW_SIZE = 1 << 20;

    private final Path path;
    private final ReadableFile file;
    private final FileHeader header;
    private final long salt;
    private final long fileSize;
    private final @Nullable FileFooter footer;
    /** Where frames end at the latest. */
    private final long limit;

    private final CRC32C crc = new CRC32C();
    private final CRC32C frameCrcs = new CRC32C();
    private final Key key = new Key();
    private final Record record = new Record();
    private final ValuePatch patch = new ValuePatch();
    private final HeaderEntry headerEntry = new HeaderEntry();
    private byte[] window = new byte[0];
    private long windowOffset;
    private int windowSize;

    private long frameOffset = FRAMES_OFFSET;
    private long nextOffset = FRAMES_OFFSET;
    private int frameSize;
    private long synced;

    private SegmentReader(
            Path path, ReadableFile file, FileHeader header, long salt, long size, @Nullable FileFooter footer) {
        this.path = path;
        this.file = file;
        this.header = header;
        this.salt = salt;
        this.fileSize = size;
        this.footer = footer;
        this.limit = footer == null ? size : footer.contentSize();
    }

    /**
     * Opens a segment.
     *
     * @throws CorruptionException when what stands before the first frame is damaged or cut
     */
    static SegmentReader open(FileSystem fileSystem, Path path, long segmentId) throws IOException {
        ReadableFile file = fileSystem.open(path);
        try {
            long size = file.size();
            byte[] start = read(file, 0, (int) Math.min(FRAMES_OFFSET, size));
            FileHeader header = FileHeader.parse(start, path).require(LogFormat.FILE_TYPE, DataVersion.LATEST, path);
            if (header.fileId() != segmentId) {
                throw new CorruptionException(path, 0, "header says this is segment " + header.fileId());
            }
            if (start.length < FRAMES_OFFSET) {
                throw new CorruptionException(path, start.length, "segment cut before its first frame");
            }
            if (LogFormat.saltCrc(start) != (int) INT.get(start, LogFormat.SALT_CRC_OFFSET)) {
                throw new CorruptionException(path, LogFormat.SALT_OFFSET, "salt and its CRC32C do not match");
            }
            long salt = (long) LONG.get(start, LogFormat.SALT_OFFSET);
            return new SegmentReader(path, file, header, salt, size, footer(file, path, size, segmentId));
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** The id in a segment's header, for a file whose name does not tell. */
    static long segmentIdIn(FileSystem fileSystem, Path path) throws IOException {
        try (ReadableFile file = fileSystem.open(path)) {
            return FileHeader.parse(read(file, 0, (int) Math.min(FileHeader.SIZE, file.size())), path)
                    .require(LogFormat.FILE_TYPE, DataVersion.LATEST, path)
                    .fileId();
        }
    }

    static SegmentReader openMisnamed(FileSystem fileSystem, Path path) throws IOException {
        return open(fileSystem, path, segmentIdIn(fileSystem, path));
    }

    /**
     * Opens a segment for what can be saved from it. When what stands before the first frame is damaged, the salt is
     * taken from the first frame, if that is whole: its mark is the salt XOR a place that is known.
     *
     * @param storeId what to believe when the header cannot be read
     * @return null when there is nothing to be saved
     */
    static @Nullable SegmentReader openDamaged(FileSystem fileSystem, Path path, long segmentId, long storeId)
            throws IOException {
        try {
            return open(fileSystem, path, segmentId);
        } catch (CorruptionException e) {
            ReadableFile file = fileSystem.open(path);
            long size = file.size();
            byte[] first = read(file, FRAMES_OFFSET, FRAME_HEADER_SIZE);
            if (first.length == FRAME_HEADER_SIZE) {
                FileHeader header = new FileHeader(LogFormat.FILE_TYPE, LogFormat.VERSION, storeId, segmentId);
                long salt = (long) LONG.get(first, LogFormat.MARK_OFFSET)
                        ^ LogPosition.toLong(segmentId, FRAMES_OFFSET);
                return new SegmentReader(path, file, header, salt, size, null);
            }
            file.close();
            return null;
        }
    }

    private static @Nullable FileFooter footer(ReadableFile file, Path path, long size, long segmentId)
            throws IOException {
        if (size < FRAMES_OFFSET + FileFooter.SIZE) {
            return null;
        }
        byte[] end = read(file, size - FileFooter.SIZE, FileFooter.SIZE);
        if (!FileFooter.isFooter(end)) {
            return null; // not sealed, or damaged: recovery finds out which
        }
        FileFooter footer = FileFooter.parse(end, path, size);
        if (footer.fileId() != segmentId) {
            throw new CorruptionException(path, size - FileFooter.SIZE, "footer of segment " + footer.fileId());
        }
        return footer;
    }

    private static byte[] read(ReadableFile file, long offset, int size) throws IOException {
        byte[] bytes = new byte[size];
        int read = file.read(ByteBuffer.wrap(bytes), offset);
        return read == size ? bytes : Arrays.copyOf(bytes, read);
    }

    Path path() {
        return path;
    }

    long segmentId() {
        return header.fileId();
    }

    long storeId() {
        return header.storeId();
    }

    long fileSize() {
        return fileSize;
    }

    /** Whether a footer ends it, so that every frame must be whole. */
    boolean isSealed() {
        return footer != null;
    }

    /** Where the last frame must end in a sealed segment; the file's size in another. */
    long limit() {
        return limit;
    }

    /** Moves to the frame that starts where the one before ended; false when there is none. */
    boolean next() throws IOException {
        return tryTake(nextOffset);
    }

    /**
     * After {@link #next} has returned false: moves to the first whole frame that starts anywhere later; false when
     * there is none. A frame's mark ties it to its place and to this segment's secret salt, so nothing else is taken
     * for one.
     */
    boolean skipDamage() throws IOException {
        for (long offset = nextOffset + 1; offset + FRAME_HEADER_SIZE <= limit; offset++) {
            if (tryTake(offset)) {
                return true;
            }
        }
        return false;
    }

    /** Moves to the frame at an offset; false if no whole frame is there. */
    private boolean tryTake(long offset) throws IOException {
        if (limit - offset < FRAME_HEADER_SIZE) {
            return false;
        }
        int at = load(offset, FRAME_HEADER_SIZE);
        int size = (int) INT.get(window, at + LogFormat.SIZE_OFFSET);
        if (((long) LONG.get(window, at + LogFormat.MARK_OFFSET) ^ salt) != LogPosition.toLong(segmentId(), offset)
                || size <= FRAME_HEADER_SIZE
                || size > limit - offset) {
            return false;
        }
        at = load(offset, size);
        int computed = Checksums.of(crc, window, at + LogFormat.SIZE_OFFSET, size - LogFormat.SIZE_OFFSET);
        if (computed != (int) INT.get(window, at)) {
            return false;
        }
        frameOffset = offset;
        frameSize = size;
        synced = (long) LONG.get(window, at + LogFormat.SYNCED_OFFSET);
        frameCrcs.update(window, at, 4);
        nextOffset = offset + size;
        return true;
    }

    /** Makes {@code [offset, offset + size)} of the file, which has it, stand in the window; returns where. */
    private int load(long offset, int size) throws IOException {
        if (offset >= windowOffset && offset + size <= windowOffset + windowSize) {
            return (int) (offset - windowOffset);
        }
        int wanted = (int) Math.min(limit - offset, Math.max(size, WINDOW_SIZE));
        if (window.length < wanted || (window.length > 8 * WINDOW_SIZE && wanted <= WINDOW_SIZE)) {
            window = new byte[wanted];
        }
        windowOffset = offset;
        windowSize = file.read(ByteBuffer.wrap(window, 0, wanted), offset);
        if (windowSize < size) {
            throw new CorruptionException(path, offset + windowSize, "the file became shorter while it was read");
        }
        return 0;
    }

    // ---- the frame it stands at

    /** Offset of the frame. */
    long frameOffset() {
        return frameOffset;
    }

    int frameSize() {
        return frameSize;
    }

    /** Offset after the last frame it stood at: where the next one starts, or what is none. */
    long endOffset() {
        return nextOffset;
    }

    long position() {
        return LogPosition.toLong(segmentId(), frameOffset);
    }

    long endPosition() {
        return LogPosition.toLong(segmentId(), nextOffset);
    }

    /** Whether the frame goes on from a position without a gap, be that in this segment or in an earlier one. */
    boolean follows(long end) throws IOException {
        return position() == end || link() == end;
    }

    /** Position up to which the log was durable when the frame was written. */
    long synced() {
        return synced;
    }

    /** CRC32C over the CRCs of the frames passed, which a footer holds. */
    int contentChecksum() {
        return (int) frameCrcs.getValue();
    }

    /** Whether the footer's checksum is that of the frames passed; only when sealed, at the end. */
    boolean contentMatchesFooter() {
        return footer != null && footer.contentChecksum() == contentChecksum();
    }

    /** Where the frame before this segment's first one ended, by the frame it stands at; -1 when it says nothing. */
    long link() throws IOException {
        int at = load(frameOffset, frameSize) + FRAME_HEADER_SIZE;
        return frameSize >= FRAME_HEADER_SIZE + LINK_SIZE && window[at] == LogFormat.ENTRY_LINK
                ? (long) LONG.get(window, at + 1)
                : -1;
    }

    /** Checks the frame's entries, and adds them to another frame as they are, without the link. Returns how many. */
    int copyEntries(FrameBuffer into) throws IOException {
        int count = replay(new CommitLogReplay.Ignoring());
        int start = load(frameOffset, frameSize);
        int skipped = FRAME_HEADER_SIZE + (window[start + FRAME_HEADER_SIZE] == LogFormat.ENTRY_LINK ? LINK_SIZE : 0);
        into.addEncoded(window, start + skipped, frameSize - skipped);
        into.countEntries(count);
        return count;
    }

    /** Hands over the frame's entries, in order; returns how many. */
    int replay(CommitLogReplay target) throws IOException {
        int start = load(frameOffset, frameSize);
        int end = start + frameSize;
        int at = start + FRAME_HEADER_SIZE;
        int count = 0;
        while (at < end) {
            int entry = at;
            byte type = window[at++];
            switch (type) {
                case LogFormat.ENTRY_RECORD -> {
                    at = readKey(at, end, entry - start);
                    int recordSize = LogFormat.varint(window, at, end);
                    at += recordSize < 0 ? 0 : Varints.size(recordSize);
                    if (recordSize < 0 || recordSize > end - at) {
                        throw malformed(entry - start, "record of " + recordSize + " bytes");
                    }
                    wrap(at, recordSize, entry - start);
                    at += recordSize;
                    target.record(key, record);
                }
                case LogFormat.ENTRY_PATCH -> {
                    at = PatchEntry.decode(window, readKey(at, end, entry - start), end, patch);
                    if (at < 0) {
                        throw malformed(entry - start, "change of a value cut");
                    }
                    target.patch(key, patch);
                }
                case LogFormat.ENTRY_DELTA -> {
                    at = readKey(at, end, entry - start);
                    int size = LogFormat.varint(window, at, end);
                    at += size < 0 ? 0 : Varints.size(size);
                    if (size < 0 || size > end - at || !TreeDelta.hasVersions(ByteBuffer.wrap(window, at, size))) {
                        throw malformed(entry - start, "delta of " + size + " bytes");
                    }
                    target.delta(key, ByteBuffer.wrap(window, at, size));
                    at += size;
                }
                case LogFormat.ENTRY_CLEAR -> {
                    if (end - entry < LogFormat.CLEAR_SIZE) {
                        throw malformed(entry - start, "clear entry cut");
                    }
                    target.clear(window[at] & 0xFF, (long) LONG.get(window, at + 1));
                    at = entry + LogFormat.CLEAR_SIZE;
                }
                case LogFormat.ENTRY_NOTE, LogFormat.ENTRY_ABRIDGED_NOTE -> {
                    int from = entry + LogFormat.NOTE_HEADER_SIZE;
                    int size = from > end ? -1 : (int) INT.get(window, from - Integer.BYTES);
                    if (size < 0 || size > end - from) {
                        throw malformed(entry - start, "note cut");
                    }
                    byte[] note = Arrays.copyOfRange(window, from, from + size);
                    if (type == LogFormat.ENTRY_NOTE) {
                        target.note((long) LONG.get(window, at), note);
                    } else if (!target.abridgedNote((long) LONG.get(window, at), note)) {
                        throw malformed(entry - start, "abridged note that is none");
                    }
                    at = from + size;
                }
                case LogFormat.ENTRY_QUOTE -> {
                    if (end - entry < LogFormat.QUOTE_SIZE
                            || !target.quote((long) LONG.get(window, at), (int) INT.get(window, at + Long.BYTES))) {
                        throw malformed(entry - start, "quote of no record");
                    }
                    at = entry + LogFormat.QUOTE_SIZE;
                }
                case LogFormat.ENTRY_HEADER -> {
                    at = headerEntry.decode(window, readKey(at, end, entry - start), end);
                    if (at < 0 || !target.header(key, headerEntry)) {
                        throw malformed(entry - start, "header that is cut or is no record");
                    }
                }
                case LogFormat.ENTRY_RESTART -> {
                    if (end - entry < LogFormat.RESTART_SIZE) {
                        throw malformed(entry - start, "restart entry cut");
                    }
                    target.restart((long) LONG.get(window, at));
                    at = entry + LogFormat.RESTART_SIZE;
                }
                case LogFormat.ENTRY_LINK -> {
                    if (entry != start + FRAME_HEADER_SIZE || end - entry < LINK_SIZE) {
                        throw malformed(entry - start, "link entry out of place");
                    }
                    at = entry + LINK_SIZE;
                }
                default -> throw malformed(entry - start, "entry type " + type);
            }
            if (type != LogFormat.ENTRY_RESTART && type != LogFormat.ENTRY_LINK) {
                count++;
            }
        }
        return count;
    }

    /** Reads the key at {@code at}, its size before it; returns the offset behind it. */
    private int readKey(int at, int end, int entryOffset) throws CorruptionException {
        int size = LogFormat.varint(window, at, end);
        int from = size < 0 ? at : at + Varints.size(size);
        if (size < 0 || size > end - from || !LogFormat.isKey(window, from, size)) {
            throw malformed(entryOffset, "no internal key");
        }
        key.setEncoded(window, from, size);
        return from + size;
    }

    private void wrap(int at, int size, int entryOffset) throws CorruptionException {
        try {
            record.wrap(window, at, size);
        } catch (IllegalArgumentException e) {
            throw malformed(entryOffset, String.valueOf(e.getMessage()));
        }
    }

    /** A frame with a right checksum and wrong entries: a bug of the writer, or somebody's work. */
    private CorruptionException malformed(int offsetInFrame, String what) {
        return new CorruptionException(path, frameOffset + offsetInFrame,
                "in the frame at " + frameOffset + ": " + what);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
