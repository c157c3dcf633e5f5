package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/**
 * Looks for the spills whose commit a copy of the log has, and whose last records it lacks. A copy has no spill files,
 * so a replay has to end before such a commit. Confined to one thread.
 */
final class UnmergedSpills extends CommitLogReplay.Ignoring {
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
        try {
            ArchivedLog.walk(files, segments, from, to, reader -> {
                search.position = reader.position();
                int ignored = reader.replay(search);
                return true;
            });
        } catch (CorruptionException e) {
            return to;
        }
        return search.commits.values().stream().reduce(to, Math::min);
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
}
