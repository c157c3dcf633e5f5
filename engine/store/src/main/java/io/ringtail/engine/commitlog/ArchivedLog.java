package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.tree.TreeDelta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Segments outside of a running log: in its archive, and in backups. Stateless. */
public final class ArchivedLog {
    /** Where a segment has eight bytes that no other segment has. */
    public static final int SALT_OFFSET = LogFormat.SALT_OFFSET;

    private ArchivedLog() {}

    public static Path path(Path directory, long segmentId) {
        return LogFormat.segmentFile(directory, segmentId);
    }

    /** The segments of a directory, by id. */
    public static NavigableMap<Long, Path> segments(FileSystem files, Path directory) throws IOException {
        NavigableMap<Long, Path> segments = new TreeMap<>();
        for (Path file : files.list(directory)) {
            Long id = LogFormat.segmentId(file);
            if (id != null) {
                segments.put(id, file);
            }
        }
        return segments;
    }

    /** The position at which the log before a segment ended; -1 if the segment has no frames. */
    public static long link(FileSystem files, Path segment, long id) throws IOException {
        try (SegmentReader reader = SegmentReader.open(files, segment, id)) {
            return reader.next() ? reader.link() : -1;
        }
    }

    /**
     * Checks the frames of a segment that go on from a position without a gap.
     *
     * @return the position behind the last such frame; {@code from} if there is none
     */
    public static long verify(FileSystem files, Path segment, long id, long from) throws IOException {
        long end = from;
        try (SegmentReader reader = SegmentReader.open(files, segment, id)) {
            while (reader.next()) {
                if (reader.follows(end)) {
                    end = reader.endPosition();
                }
            }
        }
        return end;
    }

    /**
     * Replays the frames at positions {@code [from, to)}, all of which have to be there.
     *
     * @param throughHlc the replay ends before the first frame with a later entry, and before a long command that the
     *     frames do not have whole. With -1 it takes all frames
     */
    public static void replay(
            FileSystem files, SortedMap<Long, Path> segments, long from, long to, long throughHlc, CommitLogReplay into)
            throws IOException {
        Latest latest = new Latest();
        Cut cut = new Cut(into);
        long unmerged = throughHlc == -1 ? to : UnmergedSpills.firstCommit(files, segments, from, to);
        // Only a log that was repaired lacks bases, and its server has left those differences out too.
        try (Differences looking = new Differences(latest, _ -> {});
                Differences taking = new Differences(cut, _ -> {})) {
            long restart = RestartAhead.find(files, segments, from);
            looking.beginAtRestart(restart);
            taking.beginAtRestart(restart);
            walk(files, segments, from, to, reader -> {
                int ignored = throughHlc == -1 ? 0 : reader.replay(looking);
                boolean isBehindCut = reader.position() >= unmerged || Long.compareUnsigned(latest.hlc, throughHlc) > 0;
                if (isBehindCut && !cut.isPassedForSpills()) {
                    return false;
                }
                ignored = reader.replay(taking);
                return true;
            });
        }
    }

    /** Takes the frame that a reader stands at, and returns whether it wants the next one. */
    interface FrameVisitor {
        boolean visit(SegmentReader reader) throws IOException;
    }

    /**
     * Visits the frames at positions {@code [from, to)}.
     *
     * @throws CorruptionException if a frame that the visitor wants is damaged or missing
     */
    static void walk(FileSystem files, SortedMap<Long, Path> segments, long from, long to, FrameVisitor visitor)
            throws IOException {
        long end = from;
        for (Map.Entry<Long, Path> segment : segments.entrySet()) {
            try (SegmentReader reader = SegmentReader.open(files, segment.getValue(), segment.getKey())) {
                while (end < to && reader.next()) {
                    if (reader.follows(end)) {
                        if (!visitor.visit(reader)) {
                            return;
                        }
                        end = reader.endPosition();
                    }
                }
            }
        }
        if (end < to) {
            LogPosition gap = LogPosition.of(end);
            Path file = segments.getOrDefault(gap.segmentId(), segments.firstEntry().getValue());
            throw new CorruptionException(file, gap.offset(), "the frame that follows is damaged or missing");
        }
    }

    /** Behind the cut it takes only the records of spills that were committed before it. */
    private static final class Cut implements CommitLogReplay {
        private final CommitLogReplay into;
        private List<SpillNote.Item> merging = List.of();

        /** What is left of those that were being merged at the cut; null before it. */
        private @Nullable Set<SpillNote.Item> awaited;

        Cut(CommitLogReplay into) {
            this.into = into;
        }

        /** The next frame lies behind the cut. Returns whether it has to be replayed all the same. */
        boolean isPassedForSpills() {
            if (awaited == null) {
                awaited = new HashSet<>(merging);
            }
            return !awaited.isEmpty();
        }

        @Override
        public void record(Key key, Record record) throws IOException {
            if (awaited == null || (key.hasSubkey() && awaited.stream().anyMatch(item -> item.token() == key.token()))) {
                into.record(key, record);
            }
        }

        @Override
        public void patch(Key key, ValuePatch patch) throws IOException {
            if (awaited == null) {
                into.patch(key, patch);
            }
        }

        @Override
        public void delta(Key key, ByteBuffer delta) throws IOException {
            if (awaited == null) {
                into.delta(key, delta);
            }
        }

        @Override
        public void clear(int database, long hlc) throws IOException {
            if (awaited == null) {
                into.clear(database, hlc);
            }
        }

        @Override
        public void note(long id, byte[] note) throws IOException {
            merging = id == SpillNote.ID ? SpillNote.decode(note) : merging;
            if (awaited != null) {
                awaited.retainAll(merging);
            }
            into.note(id, note);
        }
    }

    private static final class Latest implements CommitLogReplay {
        long hlc;

        @Override
        public void record(Key key, Record record) {
            clear(0, record.maxHlc());
        }

        @Override
        public void patch(Key key, ValuePatch patch) {
            clear(0, patch.hlc());
        }

        @Override
        public void delta(Key key, ByteBuffer delta) {
            clear(0, TreeDelta.hlc(delta));
        }

        @Override
        public void clear(int database, long time) {
            hlc = Long.compareUnsigned(time, hlc) > 0 ? time : hlc;
        }
    }
}
