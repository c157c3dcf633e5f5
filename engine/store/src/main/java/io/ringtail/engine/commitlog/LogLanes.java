package io.ringtail.engine.commitlog;

import java.util.ArrayList;
import java.util.List;

/**
 * All {@link LogLane}s of a log, and their merge into its frame. Guarded by the frame lock.
 *
 * <ol>
 *   <li>A merge takes all lanes at one moment. So with a batch it has every batch that was added before.
 *   <li>Batches enter the frame by their order, so the changes of each key keep theirs.
 * </ol>
 */
final class LogLanes {
    private final List<LogLane> all = new ArrayList<>();
    private final List<LogLane> locked = new ArrayList<>();
    private final List<LogLane.Batches> taken = new ArrayList<>();

    LogLane open() {
        all.add(new LogLane());
        return all.getLast();
    }

    /** The lane is empty, and nobody adds to it any more. */
    void close(LogLane lane) {
        all.remove(lane);
    }

    boolean isUnused() {
        return all.isEmpty();
    }

    /** Empties all lanes into a frame. */
    void mergeInto(FrameBuffer frame) {
        takeAll(frame);
        while (!taken.isEmpty()) {
            int first = 0;
            for (int i = 1; i < taken.size(); i++) {
                first = nextOrder(taken.get(i)) < nextOrder(taken.get(first)) ? i : first;
            }
            LogLane.Batches from = taken.get(first);
            int start = from.merged == 0 ? 0 : from.ends[from.merged - 1];
            from.merged = taken.size() == 1 ? from.count : from.merged + 1;
            frame.addEncoded(from.bytes, start, from.ends[from.merged - 1] - start);
            if (from.merged == from.count) {
                frame.countEntries(from.entryCount);
                frame.needsRestart |= from.needsRestart;
                from.clear();
                taken.remove(first);
            }
        }
    }

    private static long nextOrder(LogLane.Batches batches) {
        return batches.orders[batches.merged];
    }

    private void takeAll(FrameBuffer frame) {
        try {
            // A lane that was empty a moment ago may have got a batch which one of the locked lanes follows.
            for (int known = -1; known < locked.size(); ) {
                known = locked.size();
                lockFilled();
            }
            if (!locked.isEmpty()) {
                // Nothing may fail once the batches have left their lanes.
                frame.ensureRoom((long) locked.size() * LogLane.BYTES_MAX);
            }
            for (int i = 0; i < locked.size(); i++) {
                taken.add(locked.get(i).take());
            }
        } finally {
            while (!locked.isEmpty()) {
                locked.removeLast().unlock();
            }
        }
    }

    private void lockFilled() {
        for (int i = 0; i < all.size(); i++) {
            LogLane lane = all.get(i);
            if (lane.hasAny() && !locked.contains(lane)) {
                lane.lock();
                locked.add(lane);
            }
        }
    }
}
