package io.ringtail.cluster.quorum;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Operations that wait until a log has made their records as durable as its policy asks for. One instance for the log
 * of the data, one for that of the hints.
 *
 * <p>At the end of a turn the log receives all records of the turn and says which position covers them. When the log is
 * synced past a position, the operations up to it go on, in order. Confined to the loop. At most as many wait as there
 * are operations under way.
 */
public final class AwaitedLog {
    /** Something that waits. Told once. */
    @FunctionalInterface
    public interface Waiter {
        /** @param failure why it will not become durable; null when it is */
        void settled(@Nullable String failure);
    }

    private record Wait(Waiter waiter, long position) {}

    private List<Waiter> inTurn = new ArrayList<>();
    private List<Waiter> turnBefore = new ArrayList<>();
    private final ArrayDeque<Wait> unsynced = new ArrayDeque<>();
    private long durablePosition;

    /** Has {@code waiter} told when the end of this turn is durable. */
    public void add(Waiter waiter) {
        inTurn.add(waiter);
    }

    /** Whether this turn has put anything into the log that is waited for. */
    public boolean isAwaited() {
        return !inTurn.isEmpty();
    }

    /**
     * The log was given what the turn has put in.
     *
     * @param position that must be durable, 0 when it counts as it is
     * @param failure why the log did not take it; null when it did
     */
    public void logged(long position, @Nullable String failure) {
        if (inTurn.isEmpty()) {
            return;
        }
        List<Waiter> turn = inTurn;
        inTurn = turnBefore;
        turnBefore = turn;
        for (int i = 0; i < turn.size(); i++) {
            if (failure == null && position > durablePosition) {
                unsynced.add(new Wait(turn.get(i), position));
            } else {
                turn.get(i).settled(failure);
            }
        }
        turn.clear();
    }

    /** The log is durable up to {@code position}. */
    public void durable(long position) {
        durablePosition = Math.max(durablePosition, position);
        Wait oldest;
        while ((oldest = unsynced.peek()) != null && oldest.position <= durablePosition) {
            unsynced.poll();
            oldest.waiter.settled(null);
        }
    }

    /** The log will not become durable any more. */
    public void durableNoMore(String failure) {
        Wait oldest;
        while ((oldest = unsynced.poll()) != null) {
            oldest.waiter.settled(failure);
        }
    }
}
