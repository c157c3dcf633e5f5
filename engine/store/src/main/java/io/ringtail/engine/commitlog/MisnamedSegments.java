package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Brings segments back into the log that are named with the digits of a language, {@code log-۰۰۰۰۰۰۰۰۰۰۰۰۰۰۰۱.rtl} for
 * example.
 *
 * <p>Version 0.1 wrote such names under some locales, did not find the files at its next start, and went on beside
 * them. So they are no continuous log: ids may have been given twice, and a segment may follow one that is written
 * later. Renaming them would not do. Each is replayed by itself and copied to a new segment at the log's end; then the
 * file is deleted. A merge needs no order, and can be repeated: a crash in between does no harm.
 *
 * <p>Used once by {@link Recovery}, after it has tidied the rest. Confined to one thread.
 */
final class MisnamedSegments {
    private final LogContext log;
    private final CommitLogReplay target;
    private final RecoveredLog found;

    /** @param found gets the copies */
    MisnamedSegments(LogContext log, CommitLogReplay target, RecoveredLog found) {
        this.log = log;
        this.target = target;
        this.found = found;
    }

    /**
     * Replays and copies each of {@code files}, and deletes it.
     *
     * @throws CorruptionException when one is damaged; then that one and those after it are as they were
     */
    void bringBack(List<Path> files) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        for (Path file : files) {
            if (log.files().size(file) > LogFormat.FRAMES_OFFSET) {
                try (SegmentReader reader = SegmentReader.openMisnamed(log.files(), file)) {
                    copy(reader);
                }
            }
            log.files().delete(file);
        }
        log.files().syncDirectory(log.directory());
    }

    private void copy(SegmentReader reader) throws IOException {
        Path file = reader.path();
        Recovery.requireStore(reader, log.options().storeId());
        if (!reader.next()) {
            checkEnd(reader);
            return;
        }
        long id = ++found.lastId;
        long capacity = reader.fileSize() + LogFormat.LINK_SIZE;
        SegmentWriter copy = log.createSegment(id, DataVersion.UNMARKED, capacity, capacity);
        try (FrameBuffer frame = new FrameBuffer()) {
            Tee tee = new Tee(frame, target);
            do {
                frame.reset();
                found.entryCount += reader.replay(tee);
                copy.write(frame, 0, found.end);
                found.end = copy.endPosition();
            } while (reader.next());
            checkEnd(reader);
            copy.seal();
        } catch (IOException | RuntimeException e) {
            discard(copy, e);
            throw e;
        }
        found.segments.put(id, copy.sealed());
        log.listener().misnamedSegmentRead(file, copy.path());
    }

    private void discard(SegmentWriter copy, Exception e) {
        try {
            copy.close();
            log.files().delete(copy.path());
        } catch (IOException again) {
            e.addSuppressed(again); // replayed once more beside the original, which changes nothing
        }
    }

    /** What was never durable may be missing at the end, as in any segment. */
    private void checkEnd(SegmentReader reader) throws IOException {
        long hole = reader.endOffset();
        if (reader.isSealed() && (hole < reader.limit() || !reader.contentMatchesFooter())) {
            throw new CorruptionException(reader.path(), hole, "damaged frame in a sealed segment");
        }
        if (hole == reader.limit()) {
            return;
        }
        long frames = 0;
        while (reader.next() || reader.skipDamage()) {
            if (reader.synced() > LogPosition.toLong(reader.segmentId(), hole)) {
                throw new CorruptionException(
                        reader.path(), hole, "frame damaged or cut, and later frames say that it was durable");
            }
            frames++;
        }
        log.listener().tornTailCut(reader.path(), hole, reader.limit() - hole, frames);
    }

    /** Hands each entry to the store, and adds it to the frame that is copied. */
    private record Tee(FrameBuffer frame, CommitLogReplay target) implements CommitLogReplay {
        @Override
        public void record(Key key, Record record) throws IOException {
            frame.add(key, record);
            target.record(key, record);
        }

        @Override
        public void clear(int database, long hlc) throws IOException {
            frame.addClear(database, hlc);
            target.clear(database, hlc);
        }
    }
}
