package io.ringtail.simulation.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Proves that a key that only grows is linearizable, and keeps the order of each pipeline. The key is a counter, or a
 * list or a stream of unique elements. Its <em>length</em> is its count or its number of elements.
 *
 * <p>Each reply tells the length after its command, so the replies order themselves and nothing has to be searched. Any
 * number of writes may have an unknown outcome. The rules:
 *
 * <ol>
 *   <li>A command that precedes another one has not seen a greater length than the other one began with.
 *   <li>No command sees a length in the middle of a write, and no two writes begin with the same length.
 *   <li>Growth that no acknowledged write explains needs writes of unknown outcome that had been sent by then.
 *   <li>Each element is where its write and all reads have seen it, and only there.
 * </ol>
 *
 * <p>Confined to the world's thread.
 */
public final class SequenceOrder {
    /** The length after a command whose reply does not tell it. */
    public static final long UNTOLD = -1;

    /**
     * A command that was not refused.
     *
     * @param added 0 for a read
     * @param length after the command, or {@link #UNTOLD}
     * @param tail the last elements after the command, as far as it has written or read them
     */
    public record Access(Span span, String text, int added, long length, List<String> tail) {
        private long lengthBefore() {
            return length - added;
        }

        @Override
        public String toString() {
            return "\n    " + span + "  " + text;
        }
    }

    private final String subject;
    private final List<Access> answered = new ArrayList<>();
    private final List<Access> unknown = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();

    private SequenceOrder(String subject) {
        this.subject = subject;
    }

    /**
     * Returns the first violation, if there is one.
     *
     * @param elements as read after all replies; none for a counter
     */
    public static List<Violation> check(String subject, List<Access> history, List<String> elements) {
        SequenceOrder order = new SequenceOrder(subject);
        order.checkElements(history, elements);
        order.answered.sort(Comparator.comparingLong(Access::length).thenComparingInt(access -> -access.added));
        order.checkGrowth();
        order.checkPrecedence();
        return order.violations;
    }

    private void checkElements(List<Access> history, List<String> elements) {
        Set<String> written = new HashSet<>();
        for (Access access : history) {
            if (access.added > 0) {
                written.addAll(access.tail);
            }
            if (!access.span.isAnswered()) {
                unknown.add(access);
                continue;
            }
            long length = access.length == UNTOLD ? elements.indexOf(access.tail.getLast()) + 1 : access.length;
            if (!access.tail.isEmpty() && !endsAt(elements, (int) length, access.tail)) {
                report("in the end these elements are lost, or in another place" + access);
            }
            answered.add(new Access(access.span, access.text, access.added, length, access.tail));
        }
        for (String element : elements) {
            if (!written.remove(element)) {
                report("the element " + element + " is there twice, or its write has failed");
            }
        }
    }

    private static boolean endsAt(List<String> elements, int length, List<String> tail) {
        return length >= tail.size()
                && length <= elements.size()
                && elements.subList(length - tail.size(), length).equals(tail);
    }

    private void checkGrowth() {
        long unexplained = 0;
        for (int i = 0; i < answered.size(); i++) {
            Access access = answered.get(i);
            long gap = access.lengthBefore() - (i == 0 ? 0 : answered.get(i - 1).length);
            if (gap < 0) {
                report("a write has not built on the length before it" + (i == 0 ? "" : answered.get(i - 1)) + access);
            }
            unexplained += gap;
            if (unexplained > 0 && unexplained > unknownGrowthBefore(access)) {
                report("the key has grown by " + unexplained + " more than its writes explain" + access);
            }
        }
    }

    private long unknownGrowthBefore(Access access) {
        long growth = 0;
        for (Access write : unknown) {
            growth += access.span.precedes(write.span) ? 0 : write.added;
        }
        return growth;
    }

    private void checkPrecedence() {
        for (int i = 0; i < answered.size() && violations.isEmpty(); i++) {
            Access first = answered.get(i);
            for (Access second : answered) {
                if (second.lengthBefore() < first.length && first.span.precedes(second.span)) {
                    report("the second command has taken effect before the first" + first + second);
                }
            }
        }
    }

    private void report(String what) {
        if (violations.isEmpty()) {
            violations.add(new Violation("SequenceOrder", subject, what, List.of()));
        }
    }
}
