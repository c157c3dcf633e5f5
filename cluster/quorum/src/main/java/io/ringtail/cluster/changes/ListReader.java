package io.ringtail.cluster.changes;

import io.ringtail.engine.changes.ChangePosition;
import org.jspecify.annotations.Nullable;

/**
 * A reader's place in one member's change list. A busy list would run away from a reader that waits for its present
 * end. So the reader pursues a <i>goal</i>: the end that the list had at an earlier question. One thread at a time.
 *
 * @param <Q> what the owner remembers of a question
 */
public final class ListReader<Q> {
    private record Goal<Q>(ChangePosition end, Q question) {}

    /**
     * @param after the earliest known question that was answered after all changes of the page
     * @param readThrough the latest question whose end the page has reached; null if it has reached none
     */
    public record Progress<Q>(Q after, @Nullable Q readThrough) {}

    private ChangePosition position;
    private @Nullable Goal<Q> goal;

    public ListReader(ChangePosition from) {
        position = from;
    }

    public ChangePosition position() {
        return position;
    }

    /** Goes on behind the page that has answered a question. */
    public Progress<Q> pass(PageHeader page, Q question) {
        position = page.next();
        // A member that has restarted lists its latest changes again, in a new segment behind the former goal.
        Goal<Q> former = goal != null && goal.end.mark() == page.end().mark() && !page.isBroken() ? goal : null;
        Goal<Q> pursued = former == null || former.end.isBefore(position) ? new Goal<>(page.end(), question) : former;
        goal = position.isBefore(pursued.end) ? pursued : null;
        Goal<Q> reached = goal == null ? pursued : former != pursued ? former : null;
        return new Progress<>(pursued.question, reached == null ? null : reached.question);
    }

    /** Goes on from a position, and gives up the goal. */
    public void skipTo(ChangePosition next) {
        position = next;
        goal = null;
    }
}
