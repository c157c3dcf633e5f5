package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.record.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Finds the keys whose differences cannot be applied, because damage has taken their base. Used once by a repair.
 * Confined to one thread.
 */
final class LostBases {
    private static final int NAMED_KEYS_MAX = 1000;

    private final Set<String> sentences = new LinkedHashSet<>();
    private long unnamedCount;
    /** Before the first gap a base is missing only if its segment was released. Then a table has the change. */
    private boolean isBehindGap;

    private LostBases() {}

    /** Returns one sentence for each key. */
    static List<String> in(FileSystem files, SortedMap<Long, Path> segments, long storeId) throws IOException {
        LostBases lost = new LostBases();
        try (Differences differences = new Differences(new CommitLogReplay.Ignoring(), lost::add)) {
            long end = LogFormat.NO_POSITION;
            for (Map.Entry<Long, Path> segment : segments.entrySet()) {
                try (SegmentReader reader =
                        SegmentReader.openDamaged(files, segment.getValue(), segment.getKey(), storeId)) {
                    lost.isBehindGap |= reader == null;
                    end = reader == null ? end : lost.read(reader, end, differences);
                }
            }
        }
        List<String> all = new ArrayList<>(lost.sentences);
        if (lost.unnamedCount > 0) {
            all.add(lost.unnamedCount + " changes of further keys have lost their base");
        }
        return all;
    }

    /** Returns the position at which the last frame ends. */
    private long read(SegmentReader reader, long endBefore, Differences differences) throws IOException {
        long end = endBefore;
        while (reader.next() || reader.skipDamage()) {
            isBehindGap |= end == LogFormat.NO_POSITION
                    ? reader.frameOffset() != LogFormat.FRAMES_OFFSET
                    : !reader.follows(end);
            end = reader.endPosition();
            try {
                int ignored = reader.replay(differences);
            } catch (CorruptionException e) {
                // The repair has reported this frame, and leaves it out.
                isBehindGap = true;
            }
        }
        isBehindGap |= reader.endOffset() < reader.limit();
        return end;
    }

    private void add(Key key) {
        if (!isBehindGap) {
            return;
        }
        String sentence = "db " + key.database() + " key " + CommitLogDump.printable(key)
                + ": later changes have lost their base, and are lost unless a table has them";
        if (sentences.size() < NAMED_KEYS_MAX) {
            sentences.add(sentence);
        } else if (!sentences.contains(sentence)) {
            unnamedCount++;
        }
    }
}
