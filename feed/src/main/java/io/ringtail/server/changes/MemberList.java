package io.ringtail.server.changes;

import io.ringtail.engine.changes.ChangePosition;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What one reader knows of one member's change list. Confined to the reader's loop. */
final class MemberList {

    /** An end that the list has had. All before it was stored before the keys of its round were read. */
    private record Goal(ChangePosition end, long askedNanos, long round) {}

    final long memberId;
    ChangePosition position;

    /** All that the member had stored at this time has been taken from its list. */
    long readThroughNanos;

    SortedMap<Integer, Long> floors = new TreeMap<>();
    boolean isAsked;

    /** When the last question was sent. */
    long askedNanos;

    /** An answer that no round has taken yet. */
    @Nullable
    NamePage page;

    /** A busy list would run away from a reader that waits for its present end. */
    private @Nullable Goal goal;

    MemberList(long memberId, ChangePosition position, long readThroughNanos) {
        this.memberId = memberId;
        this.position = position;
        this.readThroughNanos = readThroughNanos;
    }

    /** Goes on behind a page. Returns the first round whose reads have come after all changes of the page. */
    long pass(NamePage taken, long round) {
        Goal pursued = goal;
        // A member that has restarted lists its latest changes again, in a new segment behind the former goal.
        if (pursued == null || pursued.end.mark() != taken.end().mark() || pursued.end.isBefore(taken.next())) {
            pursued = new Goal(taken.end(), askedNanos, round);
        }
        boolean isReached = !taken.next().isBefore(pursued.end);
        boolean hasPassedGoal =
                goal != null && goal.end.mark() == taken.next().mark() && goal.end.isBefore(taken.next());
        if (!taken.mayLackWrites() && (isReached || hasPassedGoal)) {
            readThroughNanos = isReached ? pursued.askedNanos : Objects.requireNonNull(goal).askedNanos;
        }
        // What the member regains later lies behind this goal.
        goal = isReached || taken.mayLackWrites() ? null : pursued;
        position = taken.next();
        floors = taken.floors();
        page = null;
        return pursued.round;
    }

    /** Leaves out the rest of the list, as far as a page has known of it. */
    void skipTo(ChangePosition end) {
        position = end;
        goal = null;
    }
}
