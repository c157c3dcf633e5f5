package io.ringtail.server.search.indexer;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/**
 * Counts the keys of an index that were read while this replica had only a part of their latest write. A repair may
 * bring the header of a large hash before its fields, or a pointer before its inode. Such a key seems to have lost its
 * values.
 *
 * <p>Some replica had the whole write by then. So a search that catches up afterwards gets the rest, and only a search
 * during which the count has grown must begin again. Each write counts once, because its rest may never come. Safe for
 * concurrent use.
 */
public final class PartialKeys {

    private static final int REMEMBERED_MAX = 4096;

    private record Write(ByteBuffer id, long hlc) {}

    /** Guarded by this. */
    private final Set<Write> counted = new HashSet<>();

    private volatile long count;

    synchronized void note(byte[] id, long writtenHlc) {
        if (counted.size() == REMEMBERED_MAX) {
            counted.clear();
        }
        if (counted.add(new Write(ByteBuffer.wrap(id), writtenHlc))) {
            count = count + 1;
        }
    }

    public long count() {
        return count;
    }
}
