package io.ringtail.server.feed;

import java.util.ArrayDeque;

/** The sizes of the entries in a feed's stream, in runs of entries. Confined to the first event loop. */
final class StreamBytes {

    /** A run takes entries until it has this share of the limit. That bounds the number of runs. */
    private static final int RUN_SHARE = 256;

    private record Run(long count, long bytes) {}

    private final ArrayDeque<Run> runs = new ArrayDeque<>();
    private long count;
    private long bytes;

    long bytes() {
        return bytes;
    }

    void add(long addedCount, long addedBytes, long bytesMax) {
        if (addedCount > 0) {
            Run last = !runs.isEmpty() && runs.getLast().bytes + addedBytes < bytesMax / RUN_SHARE
                    ? runs.removeLast()
                    : new Run(0, 0);
            runs.add(new Run(last.count + addedCount, last.bytes + addedBytes));
            count += addedCount;
            bytes += addedBytes;
        }
    }

    /** Forgets the oldest entries beyond a length. */
    void trimmedTo(long length) {
        while (count > length) {
            Run first = runs.removeFirst();
            long keptCount = Math.max(0, first.count - (count - length));
            long keptBytes = (long) ((double) first.bytes * keptCount / first.count);
            count -= first.count - keptCount;
            bytes -= first.bytes - keptBytes;
            if (keptCount > 0) {
                runs.addFirst(new Run(keptCount, keptBytes));
            }
        }
    }

    /** How many of the newest entries fit into a size; {@link Long#MAX_VALUE} if all do. */
    long countWithin(long bytesMax) {
        long fitting = 0;
        long room = bytesMax;
        for (Run run : runs.reversed()) {
            if (run.bytes > room) {
                return fitting + (long) ((double) run.count * room / run.bytes);
            }
            fitting += run.count;
            room -= run.bytes;
        }
        return Long.MAX_VALUE;
    }
}
