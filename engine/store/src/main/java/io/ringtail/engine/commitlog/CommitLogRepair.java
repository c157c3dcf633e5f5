package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The explicit way on when a damaged log stops the start: saves every whole frame, from before and from after the
 * damage.
 *
 * <p>Called with the store's directory locked, by the command line. What a damaged frame held is lost, and only people
 * can know whether another replica has it. So the server itself calls this for hints alone.
 *
 * <p>The segments from the first damaged one on are copied, frame by whole frame, to new segments with greater ids. So
 * all of them will be replayed, even what a manifest already has elsewhere, which changes nothing because a merge can
 * be repeated and needs no order. Only when the copies are durable are damaged segments set aside as {@code *.damaged},
 * and copied ones deleted: a crash in between leaves all there was. Confined to one thread.
 */
public final class CommitLogRepair {
    private final FileSystem fileSystem;
    private final Path directory;
    private final boolean dryRun;
    /** Whether the store must open afterwards, whatever is lost. */
    private final boolean mayLoseAll;
    private final SecureRandom salts = new SecureRandom();

    private final List<String> damages = new ArrayList<>();
    private final List<Path> damaged = new ArrayList<>();
    private final List<Path> copied = new ArrayList<>();
    private long storeId;
    private long lastId;
    /** Where the last segment looked at ended; -1 when that cannot be known. */
    private long sourceEnd = -1;
    /** Where the frames that stay, or are copied, end. */
    private long end;

    private boolean copying;
    private long savedFrames;
    private long savedEntries;
    private long lostBytes;
    private @Nullable SegmentWriter writer;

    private CommitLogRepair(FileSystem fileSystem, Path directory, boolean dryRun, boolean mayLoseAll) {
        this.fileSystem = fileSystem;
        this.directory = directory;
        this.dryRun = dryRun;
        this.mayLoseAll = mayLoseAll;
        this.copying = mayLoseAll;
    }

    /**
     * What was, or in a dry run would be, done. Immutable.
     *
     * @param damages one sentence for each place, and for each key whose differences have lost their base
     * @param savedFrames copied to new segments
     * @param savedEntries in them
     * @param lostBytes that belong to no whole frame
     * @param setAside the damaged files, by their names before
     */
    public record Report(
            List<String> damages, long savedFrames, long savedEntries, long lostBytes, List<Path> setAside) {
        public boolean isClean() {
            return damages.isEmpty();
        }

        /** Of {@link #setAside}. */
        public List<Path> newNames() {
            return setAside.stream().map(CommitLogRepair::aside).toList();
        }
    }

    /**
     * Repairs the log in {@code directory}; does nothing to one that is whole. A torn tail counts as damage here.
     *
     * @param dryRun only look and report
     */
    public static Report repair(FileSystem fileSystem, Path directory, boolean dryRun) throws IOException {
        return new CommitLogRepair(fileSystem, directory, dryRun, false).repair();
    }

    /**
     * Repairs a log whose store must open whatever is lost, because other nodes have the data. All whole frames are
     * copied, so that none refers to one that is missing. If no segment can be read, all are set aside.
     */
    public static Report repairAtAnyLoss(FileSystem fileSystem, Path directory) throws IOException {
        return new CommitLogRepair(fileSystem, directory, false, true).repair();
    }

    /** What is damaged in one segment, whatever comes before it. Changes nothing. */
    public static List<String> damagesOf(FileSystem fileSystem, Path segment, long id) throws IOException {
        CommitLogRepair dryRun = new CommitLogRepair(fileSystem, segment, true, false);
        if (fileSystem.size(segment) > LogFormat.FRAMES_OFFSET) {
            dryRun.look(id, segment);
        }
        return List.copyOf(dryRun.damages);
    }

    private Report repair() throws IOException {
        run();
        return new Report(List.copyOf(damages), savedFrames, savedEntries, lostBytes, List.copyOf(damaged));
    }

    private void run() throws IOException {
        NavigableMap<Long, Path> segments = new TreeMap<>();
        List<Path> misnamed = new ArrayList<>();
        for (Path file : fileSystem.list(directory)) {
            Long id = LogFormat.segmentId(file);
            if (id != null && fileSystem.size(file) > LogFormat.FRAMES_OFFSET) {
                segments.put(id, file);
            } else if (LogFormat.isMisnamed(file) && fileSystem.size(file) > LogFormat.FRAMES_OFFSET) {
                misnamed.add(file);
            }
            lastId = id == null ? lastId : Math.max(lastId, id);
        }
        try {
            storeId = findStoreId(segments, misnamed);
        } catch (CorruptionException e) {
            if (!mayLoseAll) {
                throw new IOException(
                        "no segment in " + directory + " has a readable header: nothing to repair from", e);
            }
            damages.add(String.valueOf(e.getMessage()));
            damaged.addAll(segments.values());
            damaged.addAll(misnamed);
            for (Path file : damaged) {
                lostBytes += fileSystem.size(file) - LogFormat.FRAMES_OFFSET;
            }
            setAside();
            return;
        }
        for (var segment : segments.entrySet()) {
            look(segment.getKey(), segment.getValue());
            if (copying) {
                copy(segment.getKey(), segment.getValue());
            }
        }
        if (!damages.isEmpty()) {
            damages.addAll(LostBases.in(fileSystem, segments, storeId));
        }
        for (Path file : misnamed) {
            lookAtMisnamed(file);
        }
        SegmentWriter last = writer;
        if (last != null) {
            last.seal();
        }
        if (dryRun) {
            return;
        }
        if (copying) {
            markLoss();
            fileSystem.syncDirectory(directory);
        }
        setAside();
    }

    /**
     * A start knows a repaired log by a file that is set aside. It then takes all records, also those of which a
     * rewrite has made copies, because the copies may be among the missing frames.
     */
    private void markLoss() throws IOException {
        Path lost = directory.resolve("lost" + LogFormat.ASIDE);
        if (damaged.isEmpty() && !fileSystem.exists(lost)) {
            fileSystem.create(lost).close();
        }
    }

    private static Path aside(Path damaged) {
        return damaged.resolveSibling(damaged.getFileName() + LogFormat.ASIDE);
    }

    private void setAside() throws IOException {
        for (Path file : damaged) {
            fileSystem.rename(file, aside(file));
        }
        for (Path file : copied) {
            fileSystem.delete(file);
        }
        fileSystem.syncDirectory(directory);
    }

    /**
     * A segment that is named with the digits of a language goes on from no other; whole ones the next start brings
     * back by itself.
     */
    private void lookAtMisnamed(Path file) throws IOException {
        long endBefore = end;
        boolean copyingBefore = copying;
        copying = false;
        sourceEnd = -1;
        try {
            long id = SegmentReader.segmentIdIn(fileSystem, file);
            look(id, file);
            end = endBefore;
            if (copying) {
                copy(id, file);
            }
        } catch (CorruptionException e) {
            damages.add(String.valueOf(e.getMessage()));
            damaged.add(file);
        }
        copying |= copyingBefore;
    }

    /** @throws CorruptionException when no segment has a readable header */
    private long findStoreId(NavigableMap<Long, Path> segments, List<Path> misnamed) throws IOException {
        CorruptionException unreadable = null;
        for (Path file : misnamed) {
            try (SegmentReader reader = SegmentReader.openMisnamed(fileSystem, file)) {
                return reader.storeId();
            } catch (CorruptionException e) {
                unreadable = e;
            }
        }
        for (var segment : segments.entrySet()) {
            try (SegmentReader reader = SegmentReader.open(fileSystem, segment.getValue(), segment.getKey())) {
                return reader.storeId();
            } catch (CorruptionException e) {
                unreadable = e; // the next one may tell
            }
        }
        if (unreadable == null) {
            return 0; // no segments: nothing to do
        }
        throw unreadable;
    }

    /** Finds out whether a segment is whole and goes on where the one before ended; if not, copying begins. */
    private void look(long id, Path path) throws IOException {
        int damagesBefore = damages.size();
        try (SegmentReader reader = SegmentReader.open(fileSystem, path, id)) {
            boolean first = true;
            while (reader.next()) {
                if (first && sourceEnd >= 0 && reader.link() != sourceEnd) {
                    damages.add(path + ": the frames from " + LogPosition.of(sourceEnd) + " to "
                            + LogPosition.of(reader.link())
                            + " before it are missing");
                    copying = true; // but the file itself is whole
                    damagesBefore++;
                }
                first = false;
                // Entries are read to see that they can be.
                reader.replay(new CommitLogReplay.Ignoring());
                sourceEnd = reader.endPosition();
            }
            if (reader.endOffset() < reader.limit()) {
                damages.add(path + " at offset " + reader.endOffset() + ": no whole frame");
            } else if (reader.isSealed() && !reader.contentMatchesFooter()) {
                damages.add(path + " at offset " + reader.limit() + ": the footer is not that of these frames");
            }
        } catch (CorruptionException e) {
            damages.add(String.valueOf(e.getMessage()));
        }
        if (damages.size() > damagesBefore) {
            copying = true;
            sourceEnd = -1;
            damaged.add(path);
        } else if (copying) {
            copied.add(path);
        } else if (sourceEnd >= 0) {
            end = sourceEnd;
        }
    }

    private void copy(long id, Path path) throws IOException {
        try (SegmentReader reader = SegmentReader.openDamaged(fileSystem, path, id, storeId);
                FrameBuffer frame = new FrameBuffer()) {
            long saved = 0;
            while (reader != null && (reader.next() || reader.skipDamage())) {
                if (copyFrame(reader, frame)) {
                    saved += reader.frameSize();
                }
            }
            long framed = (long) LogFormat.FRAMES_OFFSET + (reader != null && reader.isSealed() ? FileFooter.SIZE : 0);
            lostBytes += Math.max(0, fileSystem.size(path) - framed - saved);
        }
    }

    private boolean copyFrame(SegmentReader reader, FrameBuffer frame) throws IOException {
        frame.reset();
        int entries;
        try {
            entries = reader.copyEntries(frame);
        } catch (CorruptionException e) {
            damages.add(String.valueOf(e.getMessage()));
            return false;
        }
        savedFrames++;
        savedEntries += entries;
        if (!dryRun && frame.size() > 0) {
            SegmentWriter target = writerFor(frame.frameSize());
            target.write(frame, 0, end);
            end = target.endPosition();
        }
        return true;
    }

    private SegmentWriter writerFor(int frameSize) throws IOException {
        SegmentWriter now = writer;
        if (now == null || !now.hasRoomFor(frameSize)) {
            if (now != null) {
                now.seal();
            }
            long capacity = Math.max(CommitLogOptions.DEFAULT_SEGMENT_SIZE, SegmentWriter.capacityFor(frameSize));
            // The manifest keeps older programs out, and the store ends each backup with a segment of its own.
            SegmentWriter.Start start =
                    new SegmentWriter.Start(storeId, ++lastId, salts.nextLong(), DataVersion.UNMARKED);
            now = SegmentWriter.create(fileSystem, directory, start, capacity, capacity);
            writer = now;
        }
        return now;
    }
}
