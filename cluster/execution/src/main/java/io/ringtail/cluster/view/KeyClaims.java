package io.ringtail.cluster.view;

import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The claims on one token, and the jobs that wait for one. Guarded by the monitor of {@link Claims}. */
final class KeyClaims {
    private static final ClaimMode[] MODES = ClaimMode.values();

    /** By the ordinal of the mode. */
    private final int[] holderCounts = new int[MODES.length];

    /** No line is empty. Null while nobody waits, which is the rule. */
    private @Nullable Map<ClaimMode, TreeSet<Ticket>> lines;

    void hold(ClaimMode mode) {
        holderCounts[mode.ordinal()]++;
    }

    void release(ClaimMode mode) {
        holderCounts[mode.ordinal()]--;
    }

    void enqueue(Ticket job, ClaimMode mode) {
        if (lines == null) {
            lines = new EnumMap<>(ClaimMode.class);
        }
        lines.computeIfAbsent(mode, _ -> new TreeSet<>(Ticket.OLDEST_FIRST)).add(job);
    }

    void dequeue(Ticket job, ClaimMode mode) {
        if (lines != null) {
            lines.computeIfPresent(mode, (_, line) -> line.remove(job) && line.isEmpty() ? null : line);
            lines = lines.isEmpty() ? null : lines;
        }
    }

    boolean isUnused() {
        for (int count : holderCounts) {
            if (count > 0) {
                return false;
            }
        }
        return lines == null;
    }

    /** @param own the claim that the asking job has already, if any */
    boolean isHeldAgainst(ClaimMode wanted, @Nullable ClaimMode own) {
        for (ClaimMode mode : MODES) {
            if (mode.excludes(wanted) && holderCounts[mode.ordinal()] > (mode == own ? 1 : 0)) {
                return true;
            }
        }
        return false;
    }

    /** Whether no other job has a conflicting claim, and no older job waits for one. */
    boolean admits(Ticket job, ClaimMode wanted, @Nullable ClaimMode own) {
        if (lines != null) {
            for (Map.Entry<ClaimMode, TreeSet<Ticket>> line : lines.entrySet()) {
                if (line.getKey().excludes(wanted) && line.getValue().first().number < job.number) {
                    return false;
                }
            }
        }
        return !isHeldAgainst(wanted, own);
    }

    /** Collects the waiting jobs that a claim, which has just ended, was the last to keep from this token. */
    void collectAdmitted(ClaimMode ended, Collection<Ticket> into) {
        if (lines != null) {
            lines.forEach((mode, line) -> {
                if (mode.excludes(ended)) {
                    line.stream().takeWhile(job -> admits(job, mode, null)).forEach(into::add);
                }
            });
        }
    }
}
