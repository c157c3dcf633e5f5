package io.ringtail.simulation.check;

import io.ringtail.simulation.check.Operation.Kind;
import io.ringtail.simulation.check.Operation.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one key, sorted by what checkers ask of them. Operations that were refused are left out but for
 * {@link #writerOf}: they did not happen.
 *
 * <p>Immutable, once its operations are complete.
 *
 * @param reads that were answered, in the order of their beginnings
 * @param changes writes and deletes, acknowledged and of unknown outcome
 * @param endings whatever sets an end: writes with one, and expiries
 * @param siblingReads of all siblings, or all members of a set, that were answered, in the order of their beginnings
 * @param siblingWrites writes and deletes of siblings or members, and deletes of a counter that merges, acknowledged
 *     and of unknown outcome
 * @param siblingExpiries whatever sets when siblings end that are there, likewise
 * @param counts increments of a counter that merges, likewise
 */
public record KeyHistory(
        String key,
        List<Operation> reads,
        List<Operation> changes,
        List<Operation> acknowledged,
        List<Operation> endings,
        List<Operation> increments,
        List<Operation> siblingReads,
        List<Operation> siblingWrites,
        List<Operation> siblingExpiries,
        List<Operation> counts,
        Map<String, Operation> writers) {
    static KeyHistory of(String key, List<Operation> operations) {
        Map<String, Operation> writers = new HashMap<>();
        for (Operation operation : operations) {
            String written = operation.request().value();
            if (written != null && writers.put(written, operation) != null) {
                throw new IllegalArgumentException("value " + written + " of " + key + " is written twice");
            }
        }
        List<Operation> possible = operations.stream().filter(each -> each.outcome() != Outcome.REFUSED).toList();
        List<Operation> done = possible.stream().filter(Operation::isOk).toList();
        List<Operation> ending = possible.stream().filter(each -> each.request().expireAtMillis() != 0).toList();
        return new KeyHistory(
                key,
                ofKinds(done, Kind.READ),
                ofKinds(possible, Kind.WRITE, Kind.DELETE),
                ofKinds(done, Kind.WRITE, Kind.DELETE),
                ofKinds(ending, Kind.WRITE, Kind.DELETE, Kind.EXPIRE, Kind.CLEAR),
                ofKinds(possible, Kind.INCREMENT),
                ofKinds(done, Kind.READ_SIBLINGS, Kind.READ_SET),
                ofKinds(possible, Kind.WRITE_SIBLING),
                ofKinds(possible, Kind.EXPIRE_SIBLINGS),
                ofKinds(possible, Kind.COUNT),
                writers);
    }

    private static List<Operation> ofKinds(List<Operation> operations, Kind... kinds) {
        return operations.stream().filter(operation -> List.of(kinds).contains(operation.kind())).toList();
    }

    /** Who wrote, or wanted to write, a value; null when nobody did. */
    public @Nullable Operation writerOf(String value) {
        return writers.get(value);
    }

    /** Deletes that can have taken effect by {@code position}, of counters that merge, too. */
    List<Operation> deletesBegunBy(long position) {
        return Stream.concat(
                        siblingWrites.stream().filter(change -> change.request().value() == null),
                        changes.stream().filter(change -> change.kind() == Kind.DELETE))
                .filter(delete -> delete.invokedAt() < position)
                .toList();
    }

    /**
     * An acknowledged change that came after {@code change} and was over by {@code position}; null when there is none,
     * or their quorums need not meet. Without a {@code change}, any at all: what came before all changes is older than
     * each.
     *
     * @param isMet whether whoever looks must have met a change
     */
    @Nullable Operation laterChange(@Nullable Operation change, long position, Predicate<Operation> isMet) {
        for (Operation later : acknowledged) {
            if (later.returnedAt() < position
                    && isMet.test(later)
                    && (change == null || (change.precedes(later) && change.quorum().meets(later.quorum())))) {
                return later;
            }
        }
        return null;
    }

    /**
     * The write that somebody should have found who has found nothing between two positions; null when nothing was
     * there yet, or a delete may have been the last word.
     */
    @Nullable Operation missedWrite(long from, long until, Predicate<Operation> isMet) {
        Operation missed = laterChange(null, from, isMet);
        for (Operation delete : deletesBegunBy(until)) {
            missed = laterChange(delete, from, isMet);
            if (missed == null) {
                return null;
            }
        }
        return missed;
    }

    boolean hasEndings() {
        return !endings.isEmpty();
    }

    /**
     * Whether something that ends may have ended by the clock of some node, for somebody who began to look at
     * {@code position} and saw {@code highestMillis} at most.
     */
    boolean mayHaveEnded(long position, long highestMillis) {
        return endings.stream()
                .anyMatch(ending -> ending.invokedAt() < position && ending.request().expireAtMillis() <= highestMillis);
    }

    /** Whether only writes of values set ends, so that a value's end is known from its writer alone. */
    boolean endsOnlyByWrites() {
        return endings.stream().allMatch(ending -> ending.kind() == Kind.WRITE);
    }
}
