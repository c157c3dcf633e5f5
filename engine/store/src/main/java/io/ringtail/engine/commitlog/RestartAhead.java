package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;

/**
 * Looks for the entry at which a replay really begins.
 *
 * <p>A position names a frame, and the first two frames may still have entries that a table or a rewrite holds. Their
 * differences lack their bases. A replay of only the other entries could bring back the members of a collection without
 * the header that deleted them. So a replay leaves out all records before the restart entry that names its position.
 *
 * <p>Confined to one thread.
 */
final class RestartAhead extends CommitLogReplay.Ignoring {
    /** When a position is taken, one frame may be under way to the disk, and one is being filled. */
    private static final int FRAMES_MAX = 2;

    private final long from;
    private boolean isFound;

    private RestartAhead(long from) {
        this.from = from;
    }

    /** Returns {@code from} if a restart entry names it, and else {@link LogFormat#NO_POSITION}. */
    static long find(FileSystem files, SortedMap<Long, Path> segments, long from) throws IOException {
        RestartAhead search = new RestartAhead(from);
        int frames = 0;
        for (Map.Entry<Long, Path> segment :
                segments.tailMap(LogPosition.of(from).segmentId()).entrySet()) {
            if (frames < FRAMES_MAX) {
                frames += search.read(files, segment.getValue(), segment.getKey(), FRAMES_MAX - frames);
            }
        }
        return search.isFound ? from : LogFormat.NO_POSITION;
    }

    private int read(FileSystem files, Path segment, long id, int framesMax) throws IOException {
        int frames = 0;
        try (SegmentReader reader = SegmentReader.open(files, segment, id)) {
            while (frames < framesMax && reader.next()) {
                if (reader.position() >= from) {
                    int ignored = reader.replay(this);
                    frames++;
                }
            }
        } catch (CorruptionException e) {
            // The replay reads the same bytes, and tells damage from a segment that was never used.
            return frames;
        }
        return frames;
    }

    @Override
    public void restart(long position) {
        isFound |= position == from;
    }
}
