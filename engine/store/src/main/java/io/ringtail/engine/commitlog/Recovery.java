package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log at start: replays the whole frames, tells a torn tail from damage, cuts the one and stops at the other.
 *
 * <p>Used once by {@link CommitLog#open}. Confined to one thread.
 *
 * <p>What was never synced may be lost in a power cut, and not only from the end: the kernel writes pages, and files,
 * in any order. So the first place where frames do not go on (a <em>hole</em>) says nothing by itself. But each frame
 * carries the position up to which the log was durable when it was written. The rule:
 *
 * <ol>
 *   <li>When any whole frame, wherever, says that the log was durable beyond the hole, then what is missing was there:
 *       it is damage, and {@link CorruptionException} names the place.
 *   <li>A segment with a footer was synced before the footer was written: any hole in it is damage. So is a bad header
 *       before frames, for a header is durable before its segment is used.
 *   <li>Otherwise what follows the hole was never durable, and nobody was promised otherwise; it is cut, whole frames
 *       included, since a log with a gap would be out of order.
 * </ol>
 */
final class Recovery {
    private final LogContext log;
    private final long replayFrom;
    private final CommitLogReplay target;
    private final Differences differences;

    private final RecoveredLog found = new RecoveredLog();
    private final List<Path> deletable = new ArrayList<>();
    private final List<Path> misnamed = new ArrayList<>();
    private boolean isRepaired;
    private boolean endIsKnown;
    private long maxSynced;
    private long recordsFromFrame;
    private long baselessCount;
    private long readBytes;
    private long totalBytes;

    private @Nullable Hole hole;
    private long cutFrames;
    private @Nullable Hole footerless;

    /** A place where the frames do not go on. */
    private record Hole(Path file, long position, String reason) {
        long offset() {
            return LogPosition.of(position).offset();
        }
    }

    /** A segment on disk. */
    record Segment(Path path, long size, boolean sealed, long framesEnd, int contentChecksum) {}

    private Recovery(LogContext log, LogPosition replayFrom, CommitLogReplay target) {
        this.log = log;
        this.replayFrom = replayFrom.toLong();
        this.target = target;
        this.differences = new Differences(target, _ -> baselessCount++);
        found.end = this.replayFrom;
        found.lastId = replayFrom.segmentId();
    }

    static RecoveredLog run(LogContext log, LogPosition replayFrom, CommitLogReplay target) throws IOException {
        Recovery recovery = new Recovery(log, replayFrom, target);
        try (Differences _ = recovery.differences) {
            recovery.readAll(replayFrom.segmentId());
            recovery.judge();
            recovery.tidy();
            new MisnamedSegments(log, recovery.differences, recovery.found).bringBack(recovery.misnamed);
        }
        if (recovery.baselessCount > 0) {
            log.listener().basesMissing(recovery.baselessCount);
        }
        return recovery.found;
    }

    /** Replays and judges the log as {@link #run} does, and changes no file. */
    static void rehearse(LogContext log, LogPosition replayFrom, CommitLogReplay target) throws IOException {
        Recovery recovery = new Recovery(log, replayFrom, target);
        try (Differences _ = recovery.differences) {
            recovery.readAll(replayFrom.segmentId());
            recovery.judge();
        }
    }

    private void readAll(long firstId) throws IOException {
        NavigableMap<Long, Path> files = new TreeMap<>();
        for (Path file : log.files().list(log.directory())) {
            Long id = LogFormat.segmentId(file);
            if (id != null) {
                files.put(id, file);
                totalBytes += id < firstId ? 0 : log.files().size(file);
                found.lastId = Math.max(found.lastId, id);
            } else if (LogFormat.isMisnamed(file)) {
                misnamed.add(file);
            } else if (LogFormat.isSetAside(file)) {
                isRepaired = true;
            } else {
                log.listener().unknownFile(file);
            }
        }
        differences.beginAtRestart(RestartAhead.find(log.files(), files, replayFrom));
        findRecordsStart(files);
        for (var file : files.entrySet()) {
            if (file.getKey() < firstId) {
                deletable.add(file.getValue()); // released; the deletion was not durable
            } else {
                readSegment(file.getKey(), file.getValue());
            }
        }
        target.recordsBegin();
    }

    /** A repair may have cut the copies that a rewrite has made, and then their originals are needed. */
    private void findRecordsStart(NavigableMap<Long, Path> files) throws IOException {
        long from = target.recordsFrom();
        if (from > replayFrom && !isRepaired) {
            long restart = RestartAhead.find(log.files(), files, from);
            differences.beginRecordsAtRestart(restart);
            recordsFromFrame = restart == LogFormat.NO_POSITION ? from : Long.MAX_VALUE;
        }
    }

    private void readSegment(long id, Path path) throws IOException {
        if (log.files().size(path) <= LogFormat.FRAMES_OFFSET) {
            deletable.add(path); // made ahead of time, or while making it the power went
            return;
        }
        try (SegmentReader reader = SegmentReader.open(log.files(), path, id)) {
            requireStore(reader, log.options().storeId());
            int frames = readFrames(reader);
            long framesEnd = reader.endOffset();
            int checksum = reader.contentChecksum();
            if (framesEnd < reader.limit()) {
                readBeyondHole(reader, framesEnd, frames);
            } else if (reader.isSealed() && !reader.contentMatchesFooter()) {
                throw new CorruptionException(path, framesEnd, "the footer is not that of these frames");
            }
            if (frames > 0 && (hole == null || (hole.position >>> 32) == id)) {
                found.segments.put(id, new Segment(path, reader.fileSize(), reader.isSealed(), framesEnd, checksum));
            } else {
                deletable.add(path);
            }
        }
    }

    static void requireStore(SegmentReader reader, long storeId) throws CorruptionException {
        if (reader.storeId() != storeId) {
            throw new CorruptionException(
                    reader.path(),
                    0,
                    String.format(Locale.ROOT, "segment of store %016x, this is %016x", reader.storeId(), storeId));
        }
    }

    /** Replays frames until there is none; returns how many were in order. */
    private int readFrames(SegmentReader reader) throws IOException {
        int frames = 0;
        boolean first = true;
        while (reader.next()) {
            maxSynced = Math.max(maxSynced, reader.synced());
            if (first) {
                checkLink(reader);
                first = false;
            }
            if (hole != null) {
                cutFrames++;
                found.cutBytes += reader.frameSize();
                continue;
            }
            if (reader.position() >= recordsFromFrame) {
                target.recordsBegin();
            }
            if (reader.position() >= replayFrom) {
                target.frame(reader.position());
                found.frameCount++;
                found.entryCount += reader.replay(differences);
            }
            readBytes += reader.frameSize();
            target.progress(readBytes, totalBytes);
            frames++;
            found.end = reader.endPosition();
            endIsKnown = true;
        }
        return frames;
    }

    /** The first frame of a segment says where the one before it ended: nothing may be missing in between. */
    private void checkLink(SegmentReader reader) throws IOException {
        long link = reader.link();
        if (link < 0) {
            throw new CorruptionException(reader.path(), reader.frameOffset(),
                    "first frame of a segment without a link");
        }
        if (hole != null || (endIsKnown ? link == found.end : link <= replayFrom)) {
            return;
        }
        if (link < found.end) {
            throw new CorruptionException(
                    reader.path(),
                    reader.frameOffset(),
                    "continues the log at " + LogPosition.of(link) + ", which ended at " + LogPosition.of(found.end));
        }
        hole = new Hole(reader.path(), found.end, "the frames from " + LogPosition.of(found.end) + " to "
                + LogPosition.of(link) + " are missing");
    }

    /** At {@code offset} stands no frame: looks whether any follow, and what they say. */
    private void readBeyondHole(SegmentReader reader, long offset, int frames) throws IOException {
        if (reader.isSealed()) {
            throw new CorruptionException(reader.path(), offset, "damaged frame in a sealed segment");
        }
        long position = LogPosition.toLong(reader.segmentId(), offset);
        boolean framesFollow = false;
        while (reader.next() || reader.skipDamage()) {
            framesFollow = true;
            maxSynced = Math.max(maxSynced, reader.synced());
            cutFrames++;
        }
        found.cutBytes += reader.limit() - offset;
        if (hole != null) {
            return;
        }
        if (framesFollow || frames == 0) {
            hole = new Hole(reader.path(), frames == 0 ? found.end : position,
                    "frame damaged or cut at " + reader.path() + ":" + offset);
        } else if (footerless == null) {
            // Perhaps only half a footer: it is a hole when the next segment does not link to here.
            footerless = new Hole(reader.path(), position, "neither a frame nor a footer");
        }
    }

    private void judge() throws CorruptionException {
        requireNeverDurable(footerless);
        requireNeverDurable(hole);
        requireKnownEnd();
    }

    private void requireNeverDurable(@Nullable Hole missing) throws CorruptionException {
        if (missing != null && maxSynced > missing.position) {
            String witness = ", and later frames say that the log was durable up to " + LogPosition.of(maxSynced);
            throw new CorruptionException(missing.file, missing.offset(), missing.reason + witness);
        }
    }

    /**
     * What the store knows to have been durable has to be there, unless a repair has set a segment aside, or it is
     * under a name that is looked at later.
     */
    private void requireKnownEnd() throws CorruptionException {
        LogPosition known = log.options().durableUntil();
        if (isRepaired || !misnamed.isEmpty() || (endIsKnown ? found.end : 0) >= known.toLong()) {
            return;
        }
        throw new CorruptionException(
                LogFormat.segmentFile(log.directory(), known.segmentId()),
                known.offset(),
                (endIsKnown ? "the commit log ends at " + LogPosition.of(found.end) : "the commit log is missing")
                        + ", and it was durable up to " + known + "; bring it back, or create the file "
                        + log.directory().resolve("lost" + LogFormat.ASIDE) + " to start without what it held");
    }

    /**
     * Cuts, deletes and seals, so that every segment kept is whole and durable; then a crash changes nothing any more.
     */
    private void tidy() throws IOException {
        Hole cut = hole != null ? hole : footerless;
        if (found.cutBytes > 0 && cut != null) {
            log.listener().tornTailCut(cut.file, cut.offset(), found.cutBytes, cutFrames);
        }
        for (Path file : deletable) {
            log.files().delete(file);
        }
        for (var entry : found.segments.entrySet()) {
            Segment segment = entry.getValue();
            if (!segment.sealed()) {
                entry.setValue(seal(entry.getKey(), segment));
                log.listener().segmentSealed(segment.path());
            }
        }
        log.files().syncDirectory(log.directory());
    }

    private Segment seal(long id, Segment segment) throws IOException {
        try (WritableFile file = log.files().append(segment.path())) {
            file.truncate(segment.framesEnd());
            file.sync();
            try {
                file.write(ByteBuffer.wrap(
                        FileFooter.encode(segment.framesEnd(), id, segment.contentChecksum())));
            } catch (DiskFullException e) {
                file.truncate(segment.framesEnd()); // frames are durable without a footer too
            }
            file.sync();
            return new Segment(
                    segment.path(), file.position(), true, segment.framesEnd(), segment.contentChecksum());
        }
    }
}
