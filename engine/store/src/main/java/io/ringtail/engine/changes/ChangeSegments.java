package io.ringtail.engine.changes;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of a {@link ChangeList}. Guarded by the lock of that list.
 *
 * <p>Invariants: each segment begins with a frame of prefixes, and that frame is durable before any position of the
 * segment is handed out. All segments but the last one are durable.
 */
final class ChangeSegments {
    private static final String TYPE = "RCHG";
    private static final int VERSION = 1;
    private static final Pattern NAME = Pattern.compile("[0-9]{9}\\.chg");
    private static final int NUMBER_DIGITS = 9;

    /** The number of the first segment of a list that is as old as its store. Other lists begin with the next one. */
    private static final int OF_NEW_STORE = 0;

    private record Segment(long mark, long size) {}

    /** What the last frames of an earlier run say. */
    record Recovered(WatchedPrefixes prefixes, ChangeFrame.Cover cover) {}

    private final FileSystem files;
    private final Path directory;
    private final long storeId;
    private final LongSupplier randoms;
    private final NavigableMap<Integer, Segment> segments = new TreeMap<>();
    private @Nullable WritableFile current;

    ChangeSegments(FileSystem files, Path directory, long storeId, LongSupplier randoms) {
        this.files = files;
        this.directory = directory;
        this.storeId = storeId;
        this.randoms = randoms;
    }

    /** Finds the segments of an earlier run, and cuts a torn end off. Null if they are of no use. */
    @Nullable
    Recovered recover() throws IOException {
        for (Path file : files.exists(directory) ? files.list(directory) : List.<Path>of()) {
            String name = file.getFileName().toString();
            if (NAME.matcher(name).matches()) {
                segments.put(Integer.parseInt(name, 0, NUMBER_DIGITS, 10), new Segment(markOf(file), files.size(file)));
            }
        }
        while (!segments.isEmpty()) {
            Recovered found = recoverLast();
            if (found != null) {
                return found;
            }
            files.delete(path(segments.pollLastEntry().getKey()));
        }
        return null;
    }

    /** 0 for a file that is damaged or of another store. No position has that mark. */
    private long markOf(Path file) throws IOException {
        byte[] bytes = new byte[FileHeader.SIZE];
        try (ReadableFile in = files.open(file)) {
            int ignored = in.read(ByteBuffer.wrap(bytes), 0);
            FileHeader header = FileHeader.parse(bytes, file).require(TYPE, VERSION, file);
            return header.storeId() == storeId ? header.fileId() : 0;
        } catch (CorruptionException e) {
            return 0;
        }
    }

    private @Nullable Recovered recoverLast() throws IOException {
        Path path = path(segments.lastKey());
        Segment last = segments.lastEntry().getValue();
        WatchedPrefixes prefixes = null;
        ChangeFrame.Cover cover = ChangeFrame.Cover.NONE;
        long end = FileHeader.SIZE;
        try (ReadableFile in = files.open(path)) {
            while (last.mark != 0 && ChangeFrame.read(in, end, last.size) instanceof ChangeFrame frame) {
                end += frame.size();
                cover = frame.cover();
                prefixes = frame.hasPrefixes() ? WatchedPrefixes.decode(frame.payload()) : prefixes;
            }
        }
        if (prefixes == null) {
            return null;
        }
        try (WritableFile out = files.append(path)) {
            out.truncate(end);
            out.sync();
        }
        segments.put(segments.lastKey(), new Segment(last.mark, end));
        return new Recovered(prefixes, cover);
    }

    private Path path(int number) {
        return directory.resolve(String.format(Locale.ROOT, "%09d.chg", number));
    }

    /** Whether {@link #begin} has to come before the next frame. */
    boolean needsSegment(long segmentBytes) {
        return current == null || current.position() >= segmentBytes;
    }

    /** @param hasAllOfStore whether the store has had no change under the prefixes that this list lacks */
    void begin(ChangeFrame prefixes, boolean hasAllOfStore) throws IOException {
        sync();
        close();
        boolean isFirst = segments.isEmpty();
        int number = isFirst ? (hasAllOfStore ? OF_NEW_STORE : OF_NEW_STORE + 1) : segments.lastKey() + 1;
        long mark = randoms.getAsLong() | 1;
        files.createDirectories(directory);
        WritableFile file = files.create(path(number));
        current = file;
        segments.put(number, new Segment(mark, 0));
        file.write(ByteBuffer.wrap(FileHeader.encode(TYPE, VERSION, storeId, mark)));
        append(prefixes);
        file.sync();
        files.syncDirectory(directory);
        if (isFirst) {
            files.syncDirectory(
                    Objects.requireNonNull(directory.toAbsolutePath().getParent()));
        }
    }

    void append(ChangeFrame frame) throws IOException {
        WritableFile file = Objects.requireNonNull(current);
        file.write(frame.encode());
        segments.put(segments.lastKey(), new Segment(segments.lastEntry().getValue().mark, file.position()));
    }

    void sync() throws IOException {
        if (current != null) {
            current.sync();
        }
    }

    /** See {@link ChangeList#beginning}. */
    ChangePosition beginning(long watchVersion) throws IOException {
        Segment first = segments.get(OF_NEW_STORE);
        if (first == null) {
            return ChangePosition.NONE;
        }
        ChangePosition start = ChangePosition.of(first.mark, OF_NEW_STORE, FileHeader.SIZE);
        List<ChangeFrame> frames = new ArrayList<>();
        boolean isWatched = read(start, 1, frames) != null
                && !frames.isEmpty()
                && WatchedPrefixes.decode(frames.getFirst().payload()).version() >= watchVersion;
        return isWatched ? start : ChangePosition.NONE;
    }

    ChangePosition end() {
        Map.Entry<Integer, Segment> last = segments.lastEntry();
        return last == null
                ? ChangePosition.NONE
                : ChangePosition.of(last.getValue().mark, last.getKey(), last.getValue().size);
    }

    /**
     * Reads frames of one segment, until they have so many bytes.
     *
     * @return the position behind them; null if the position is gone, or a frame is damaged
     */
    @Nullable
    ChangePosition read(ChangePosition from, int bytesMax, List<ChangeFrame> into) throws IOException {
        Segment segment = segments.get(from.segment());
        if (segment == null || segment.mark == 0 || segment.mark != from.mark()) {
            return null;
        }
        // A power cut may have taken the end of a segment. The next segment names those records again.
        if (from.fileOffset() >= segment.size && from.segment() != segments.lastKey()) {
            Segment next = segments.get(from.segment() + 1);
            return next == null
                    ? null
                    : read(ChangePosition.of(next.mark, from.segment() + 1, FileHeader.SIZE), bytesMax, into);
        }
        if (from.fileOffset() >= segment.size) {
            return from.fileOffset() == segment.size ? from : null;
        }
        long offset = from.fileOffset();
        try (ReadableFile in = files.open(path(from.segment()))) {
            while (offset < segment.size && offset - from.fileOffset() < bytesMax) {
                ChangeFrame frame = ChangeFrame.read(in, offset, segment.size);
                if (frame == null) {
                    return null;
                }
                into.add(frame);
                offset += frame.size();
            }
        }
        return ChangePosition.of(segment.mark, from.segment(), offset);
    }

    long bytes() {
        return segments.values().stream().mapToLong(Segment::size).sum();
    }

    /** Deletes the oldest segments beyond a size, but not the last one. */
    void trim(long bytesMax) throws IOException {
        long bytes = bytes();
        while (bytes > bytesMax && segments.size() > 1) {
            bytes -= segments.firstEntry().getValue().size;
            files.delete(path(segments.pollFirstEntry().getKey()));
        }
    }

    /** Breaks all positions. */
    void deleteAll() throws IOException {
        segments.clear();
        close();
        deleteAll(files, directory);
    }

    /** The oldest file goes first, so that a crash in between leaves no list that seems to be whole and is not. */
    static void deleteAll(FileSystem files, Path directory) throws IOException {
        if (files.exists(directory)) {
            for (Path file : files.list(directory)) {
                files.delete(file);
            }
            files.syncDirectory(directory);
        }
    }

    void close() throws IOException {
        WritableFile file = current;
        current = null;
        if (file != null) {
            file.close();
        }
    }
}
