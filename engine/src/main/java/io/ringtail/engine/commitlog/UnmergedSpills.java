package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/**
 * Looks for the spills whose commit a copy of the log has, and whose last records it lacks. A copy has no spill files,
 * so a replay has to end before such a commit. Confined to one thread.
 */
final class UnmergedSpills implements CommitLogReplay {
    /** By the number of a spill, the position of the first frame that names it. */
    private Map<Long, Long> commits = Map.of();

    private long position;

    private UnmergedSpills() {}

    /**
     * The position of the first such commit in the frames at {@code [from, to)}. It is {@code to} if there is none,
     * and if frames are damaged or missing: a replay that needs those reports them.
     */
    static long firstCommit(FileSystem files, SortedMap<Long, Path> segments, long from, long to) throws IOException {
        UnmergedSpills search = new UnmergedSpills();
        Key key = new Key();
        Record record = new Record();
        long end = from;
        for (Map.Entry<Long, Path> segment : segments.entrySet()) {
            try (SegmentReader reader = SegmentReader.open(files, segment.getValue(), segment.getKey())) {
                while (end < to && reader.next()) {
                    search.position = LogPosition.toLong(segment.getKey(), reader.frameOffset());
                    if (search.position == end || reader.link() == end) {
                        int ignored = reader.replay(search, key, record);
                        end = search.position + reader.frameSize();
                    }
                }
            } catch (CorruptionException e) {
                return to;
            }
        }
        return end < to ? to : search.commits.values().stream().reduce(to, Math::min);
    }

    @Override
    public void note(long id, byte[] note) {
        if (id == SpillNote.ID) {
            Map<Long, Long> named = new HashMap<>();
            for (SpillNote.Item item : SpillNote.decode(note)) {
                named.put(item.spillNumber(), commits.getOrDefault(item.spillNumber(), position));
            }
            commits = named;
        }
    }

    @Override
    public void record(Key key, Record record) {}

    @Override
    public void patch(Key key, ValuePatch patch) {}

    @Override
    public void delta(Key key, ByteBuffer delta) {}

    @Override
    public void clear(int database, long hlc) {}
}
