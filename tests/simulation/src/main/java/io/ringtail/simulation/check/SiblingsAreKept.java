package io.ringtail.simulation.check;

import io.ringtail.simulation.check.Operation.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Proves of keys that keep siblings what their writers rely on.
 *
 * <ul>
 *   <li>No write is lost that nobody has seen and superseded: whoever reads after it was acknowledged finds it, or somebody wrote meanwhile who had seen it, or who said nothing of what he had seen and was not over
 *       when it began.
 *   <li>What has been read stays until somebody supersedes it, whether it was acknowledged or not.
 *   <li>There are no more siblings than writes that had not seen each other: beside a write nobody finds what its writer had seen, nor what was acknowledged before it began when its writer said nothing.
 *   <li>What has been superseded does not come back.
 *   <li>What has an end stays until then by every clock: of ends that were set one after the other, and of those that were set without knowing of each other, the later holds. Then it is gone.
 *   <li>Nobody finds what nobody wrote.
 * </ul>
 *
 * Sets are held to the same, member by member, but that what was read of one while its outcome was unknown may be gone
 * again, and that an end is the whole set's. It knows neither dots nor vectors: what a writer had seen is what its
 * client had been shown.
 */
public final class SiblingsAreKept {
    private final KeyHistory key;
    private final Set<Operation> last;
    private final boolean isSet;

    private SiblingsAreKept(KeyHistory key, Set<Operation> last) {
        this.key = key;
        this.last = last;
        this.isSet = key.siblingReads().stream().anyMatch(read -> read.kind() == Operation.Kind.READ_SET);
    }

    /**
     * @param state whose last reads have found what hints and repair have brought together: they meet what was written
     * to replicas' stand-ins, too
     */
    public static List<Violation> check(History history, FinalState state) {
        Set<Operation> last = new HashSet<>(state.lastReads());
        return history.violations(key -> Violation.first(key.siblingReads(), new SiblingsAreKept(key, last)::of));
    }

    private @Nullable Violation of(Operation read) {
        List<Function<Operation, @Nullable Violation>> rules =
                List.of(this::invented, this::lost, this::goneBack, this::tooMany, this::outlived, this::returned);
        return Violation.first(rules, rule -> rule.apply(read));
    }

    private boolean meets(Operation reader, Operation change) {
        return last.contains(reader) ? reader.quorum().meetsAfterwards(change.quorum()) : reader.mustMeet(change);
    }

    private @Nullable Violation invented(Operation read) {
        if (new HashSet<>(read.siblings()).size() < read.siblings().size()) {
            return violation("a read found a sibling twice", read);
        }
        for (String value : read.siblings()) {
            Operation writer = key.writerOf(value);
            if (writer == null || writer.outcome() == Outcome.REFUSED || read.returnedAt() < writer.invokedAt()) {
                return violation("a read found what nobody had written", read);
            }
        }
        return null;
    }

    private @Nullable Violation lost(Operation read) {
        for (Operation write : key.siblingWrites()) {
            String value = write.request().value();
            if (value != null
                    && write.isOk()
                    && write.precedes(read)
                    && meets(read, write)
                    && !read.siblings().contains(value)
                    && !isSuperseded(write, read)
                    && !mayHaveEnded(write, read)) {
                return violation("a write is gone that nobody had seen and superseded", write, read);
            }
        }
        return null;
    }

    private @Nullable Violation goneBack(Operation read) {
        Set<String> explained = new HashSet<>(read.siblings());
        for (Operation earlier : key.siblingReads()) {
            if (!earlier.precedes(read) || !meets(read, earlier)) {
                continue;
            }
            for (String value : earlier.siblings()) {
                if (!explained.add(value)) {
                    continue;
                }
                Operation writer = key.writerOf(value);
                // A walk over a set does not make more replicas hold what it has found: that stays once its write is
                // acknowledged.
                boolean isKept = writer != null && (!isSet || (writer.isOk() && writer.precedes(read)));
                if (writer != null && isKept && !isSuperseded(writer, read) && !mayHaveEnded(writer, read)) {
                    return violation("what one read found the next does not, though nobody has superseded it", writer, earlier, read);
                }
            }
        }
        return null;
    }

    /** Whether somebody who was there by then may have taken the place of {@code write}. */
    private boolean isSuperseded(Operation write, Operation read) {
        return key.siblingWrites().stream()
                .anyMatch(by -> by != write && by.invokedAt() < read.returnedAt() && maySupersede(by, write));
    }

    private boolean maySupersede(Operation by, Operation write) {
        List<String> seen = by.request().seen();
        if (seen == null) {
            return !by.precedes(write);
        }
        // A reader to whom it had ended was not shown it, and has seen it; so has whoever begins a set anew.
        return seen.contains(write.request().value()) || mayHaveBeenSeenEnded(write, by);
    }

    /** Whether an end of {@code write} had come by some clock when {@code by} was over, whoever put it off later. */
    private boolean mayHaveBeenSeenEnded(Operation write, Operation by) {
        return hasCome(write, by)
                || key.siblingExpiries().stream()
                        .anyMatch(expiry -> hasCome(expiry, by) && mayEnd(expiry, write) && expiry.invokedAt() < by.returnedAt());
    }

    /** Whether some end that was set of {@code write} by then may have come, and may hold. */
    private boolean mayHaveEnded(Operation write, Operation read) {
        if (hasCome(write, read) && !isPutOff(write, write, read)) {
            return true;
        }
        for (Operation expiry : key.siblingExpiries()) {
            // What an expiry tells that it has found is no more than there was: others may have come meanwhile.
            if (hasCome(expiry, read) && mayEnd(expiry, write) && expiry.invokedAt() < read.returnedAt() && !isPutOff(write, expiry, read)) {
                return true;
            }
        }
        return false;
    }

    /** A sibling that is written later has no part in it, but a member that is added to a set ends with the set. */
    private boolean mayEnd(Operation expiry, Operation write) {
        return isSet || !expiry.precedes(write);
    }

    /** By the clock of some node. */
    private static boolean hasCome(Operation ending, Operation read) {
        long end = ending.request().expireAtMillis();
        return end != 0 && end <= read.wallHighMillis();
    }

    /**
     * Whether a later end was set after {@code ending} was: it holds, whether or not whoever set it knew of the earlier
     * one.
     */
    private boolean isPutOff(Operation write, Operation ending, Operation read) {
        return key.siblingExpiries().stream()
                .anyMatch(expiry -> expiry.isOk()
                        && isAbout(expiry, write)
                        && !hasCome(expiry, read)
                        && (ending == write || ending.precedes(expiry))
                        && expiry.precedes(read)
                        && meets(read, expiry));
    }

    /**
     * Whether an expiry that was acknowledged surely was one of what a write wrote. Of sets it is not told what they
     * had.
     */
    private boolean isAbout(Operation expiry, Operation write) {
        return isSet
                ? write.isOk()
                        && (write.precedes(expiry) && expiry.mustMeet(write) || expiry.precedes(write) && write.mustMeet(expiry))
                : expiry.siblings().contains(write.request().value());
    }

    /**
     * What ends when its writer said, since nobody has said otherwise, is there no more by the clock of the node that
     * was asked.
     */
    private @Nullable Violation outlived(Operation read) {
        for (String value : read.siblings()) {
            Operation writer = key.writerOf(value);
            if (writer != null && hasSurelyEnded(writer, read)) {
                return violation("a read found what had ended", writer, read);
            }
        }
        return null;
    }

    private boolean hasSurelyEnded(Operation write, Operation read) {
        if (isSet) {
            return key.siblingExpiries().stream().anyMatch(expiry -> hasSurelyEndedBy(expiry, write, read));
        }
        long end = write.request().expireAtMillis();
        return end != 0
                && end <= read.wallLowMillis()
                && key.siblingExpiries().stream().noneMatch(expiry -> mayHavePutOff(write, expiry, read));
    }

    /**
     * Whether a member's set has ended when {@code expiry} said, and everybody who did something with the set knew all
     * that those before had done.
     */
    private boolean hasSurelyEndedBy(Operation expiry, Operation write, Operation read) {
        boolean holds = expiry.isOk()
                && expiry.request().expireAtMillis() <= read.wallLowMillis()
                && write.isOk()
                && write.precedes(expiry)
                && expiry.mustMeet(write)
                && expiry.precedes(read)
                && meets(read, expiry);
        return holds
                && Stream.concat(key.siblingWrites().stream(), key.siblingExpiries().stream())
                        .filter(other -> other != write && other != expiry && other.invokedAt() < read.returnedAt())
                        .allMatch(other -> isInOrder(other, expiry, write) && other.request().expireAtMillis() <= read.wallLowMillis());
    }

    private static boolean isInOrder(Operation other, Operation expiry, Operation write) {
        return other.isOk()
                && (other.precedes(expiry)
                        ? expiry.mustMeet(other)
                        : expiry.precedes(other) && other.mustMeet(expiry) && other.mustMeet(write));
    }

    /** An expiry that must have met a write, and tells nothing of it, has found it ended. */
    private static boolean mayHavePutOff(Operation write, Operation expiry, Operation read) {
        boolean foundItEnded = expiry.isOk()
                && write.isOk()
                && write.precedes(expiry)
                && expiry.mustMeet(write)
                && !expiry.siblings().contains(write.request().value());
        return expiry.invokedAt() < read.returnedAt() && !expiry.precedes(write) && !foundItEnded;
    }

    private @Nullable Violation tooMany(Operation read) {
        for (String value : read.siblings()) {
            Operation writer = key.writerOf(value);
            for (String other : read.siblings()) {
                Operation before = key.writerOf(other);
                if (writer != null && before != null && hadSeen(writer, other)) {
                    return violation("a write stands beside what its writer had seen", before, writer, read);
                }
            }
        }
        return null;
    }

    private @Nullable Violation returned(Operation read) {
        for (Operation write : key.siblingWrites()) {
            boolean isOver = write.isOk() && write.precedes(read) && meets(read, write);
            if (isOver && read.siblings().stream().anyMatch(value -> hadSeen(write, value))) {
                return violation("a read found what had been superseded before it began", write, read);
            }
        }
        return null;
    }

    /** A writer that says nothing of it has seen the acknowledged writes that it must have met. */
    private boolean hadSeen(Operation write, String value) {
        List<String> seen = write.request().seen();
        Operation before = key.writerOf(value);
        return seen == null
                ? before != null && before.isOk() && before.precedes(write) && write.mustMeet(before)
                : seen.contains(value);
    }

    private Violation violation(String what, Operation... evidence) {
        return new Violation(SiblingsAreKept.class, key.key(), what, evidence);
    }
}
