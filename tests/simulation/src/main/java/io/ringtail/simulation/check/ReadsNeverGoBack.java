package io.ringtail.simulation.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Proves that of two reads of a key, the second begun when the first was over and both by a majority, the second saw
 * nothing older than the first, whoever asked and whichever nodes they asked. Those that ask one data center alone are
 * held to each other, and not to those that ask all: what a majority of one data center was made to hold for them need
 * not be met by a majority of all.
 *
 * <p>By version, where versions are told. By value, in any case: once an acknowledged write has been read over by
 * something else it never comes back. (While it is under way it may: its coordinator may give it a greater version
 * before it acknowledges it.)
 */
public final class ReadsNeverGoBack {
    private ReadsNeverGoBack() {}

    public static List<Violation> check(History history) {
        return history.violationsAmong(ReadsNeverGoBack::majorityReadsByDatacenter, (key, reads) -> {
            Violation violation = byVersion(key, reads);
            return violation != null ? violation : byValue(key, reads);
        });
    }

    private static Collection<List<Operation>> majorityReadsByDatacenter(KeyHistory key) {
        Map<Integer, List<Operation>> byDatacenter = new TreeMap<>();
        for (Operation read : key.reads()) {
            if (read.quorum().meets(read.quorum())) {
                byDatacenter.computeIfAbsent(read.quorum().datacenter(), unused -> new ArrayList<>()).add(read);
            }
        }
        return byDatacenter.values();
    }

    private static @Nullable Violation byVersion(KeyHistory key, List<Operation> reads) {
        List<Operation> byEnd = new ArrayList<>(reads);
        byEnd.removeIf(read -> read.version() == null);
        byEnd.sort(Comparator.comparingLong(Operation::returnedAt));
        Operation newest = null;
        int over = 0;
        for (Operation read : reads) {
            if (read.version() == null) {
                continue;
            }
            while (over < byEnd.size() && byEnd.get(over).precedes(read)) {
                Operation earlier = byEnd.get(over++);
                newest = newest != null && newest.isNewerThan(earlier.version()) ? newest : earlier;
            }
            if (newest != null && newest.isNewerThan(read.version())) {
                return new Violation(ReadsNeverGoBack.class, key.key(), "a read saw an older version than one before it", newest, read);
            }
        }
        return null;
    }

    private static @Nullable Violation byValue(KeyHistory key, List<Operation> reads) {
        for (Operation last : reads) {
            String value = last.result();
            Operation writer = value == null ? null : key.writerOf(value);
            if (value == null && !cameFromTheBeginning(key, last)) {
                continue;
            }
            if (value != null && (writer == null || !writer.isOk())) {
                continue;
            }
            for (Operation between : reads) {
                if (between.precedes(last)
                        && !Objects.equals(between.result(), value)
                        && (writer == null || (writer.precedes(between) && between.quorum().meets(writer.quorum())))
                        && !(between.result() == null && key.hasEndings())) {
                    return writer == null
                            ? new Violation(ReadsNeverGoBack.class, key.key(), "a value was read, then nothing again", between, last)
                            : new Violation(
                                    ReadsNeverGoBack.class, key.key(), "a value came back after it had been read over", writer, between, last);
                }
            }
        }
        return null;
    }

    /** Whether to have seen nothing can only mean to have seen the key as it was before any change. */
    private static boolean cameFromTheBeginning(KeyHistory key, Operation read) {
        return !key.hasEndings() && key.deletesBegunBy(read.returnedAt()).isEmpty();
    }
}
