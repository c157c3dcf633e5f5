package io.ringtail.simulation.check;

import io.ringtail.simulation.check.Operation.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Proves that whatever was read had been written: to that key, by an operation that had begun, and that was not said to
 * be certainly not done.
 */
public final class NothingInvented {
    private NothingInvented() {}

    public static List<Violation> check(History history) {
        // EveryIncrementCounts looks at keys with counts.
        return history.violationsAmong(key -> key.counts().isEmpty() ? key.reads() : List.of(), NothingInvented::of);
    }

    private static @Nullable Violation of(KeyHistory key, Operation read) {
        String result = read.result();
        if (result == null) {
            return null;
        }
        Operation writer = key.writerOf(result);
        if (writer == null) {
            return isCount(result, key) ? null : violation(key, "a read saw what nobody wrote", read);
        }
        if (writer.outcome() == Outcome.REFUSED) {
            return violation(key, "a read saw a write that was refused", writer, read);
        }
        return read.precedes(writer) ? violation(key, "a read saw a value before it was written", writer, read) : null;
    }

    /** Whether it is a number that as many increments as there were can have come to. */
    private static boolean isCount(String result, KeyHistory key) {
        try {
            long count = Long.parseLong(result);
            return count > 0 && count <= key.increments().size();
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private static Violation violation(KeyHistory key, String what, Operation... evidence) {
        return new Violation(NothingInvented.class, key.key(), what, evidence);
    }
}
