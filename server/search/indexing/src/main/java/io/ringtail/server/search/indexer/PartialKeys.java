package io.ringtail.server.search.indexer;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the keys of an index that were read while this replica had only a part of their latest write. A repair may
 * bring the header of a large hash before its fields, or a pointer before its inode. Such a key seems to have lost its
 * values.
 *
 * <p>Some replica had the whole write by then. So a search that catches up afterwards gets the rest. A search must
 * begin again if the count grows before it has its snapshot, or later for a key that it reads. Each write counts once,
 * because its rest may never come. Safe for concurrent use.
 */
public final class PartialKeys {

    private static final int REMEMBERED_MAX = 4096;

    private record Write(long hlc, long number) {}

    /** The last counted write of each key. Guarded by this. */
    private final Map<ByteBuffer, Write> counted = new HashMap<>();

    /** Stands for the keys that the map lacks. Guarded by this. */
    private Write forgotten = new Write(0, 0);

    private volatile long count;

    synchronized void note(byte[] id, long writtenHlc) {
        if (counted.size() == REMEMBERED_MAX) {
            counted.clear();
            forgotten = new Write(0, count);
        }
        if (counted.getOrDefault(ByteBuffer.wrap(id), forgotten).hlc != writtenHlc) {
            count = count + 1;
            counted.put(ByteBuffer.wrap(id), new Write(writtenHlc, count));
        }
    }

    public long count() {
        return count;
    }

    /** At least the count after the last note of a key. */
    public synchronized long countAt(byte[] id) {
        return counted.getOrDefault(ByteBuffer.wrap(id), forgotten).number;
    }
}
