package io.ringtail.cluster.fetch;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.memory.MemoryShare;
import io.ringtail.cluster.quorum.QuorumException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one loop's commands hold of records that were read from replicas, as part of the {@link MemoryBudget} of all
 * clients. Small records of few keys are not counted.
 *
 * <p>A command's records go when its {@link Fetched} is cleared, for whatever reason; that is seen here at the
 * end of the turn, or when memory is short. Confined to the loop.
 */
final class FetchedMemory {
    /** Keys of one command from which on their places are counted. */
    private static final int MANY_KEYS = 1024;
    /** About what a key, its record and the read of it take, beside a large value. */
    static final int KEY_BYTES = 500;

    private static final class Held {
        final Fetched of;
        final int fetchNumber;
        long bytes;

        Held(Fetched of) {
            this.of = of;
            this.fetchNumber = of.number();
        }

        boolean isGone() {
            return of.number() != fetchNumber;
        }
    }

    private final MemoryShare memory;
    private final List<Held> held = new ArrayList<>();

    FetchedMemory(MemoryBudget budget) {
        this.memory = new MemoryShare(budget);
    }

    /** Counts what so many keys will take, or throws when there is no room for them. */
    void addKeys(Fetched of, int count) {
        String refusal = count < MANY_KEYS ? null : add(of, (long) count * KEY_BYTES);
        if (refusal != null) {
            throw new QuorumException(refusal);
        }
    }

    /** Counts a large record; why it cannot be kept, or null when it can. */
    @Nullable
    String add(Fetched of, long bytes) {
        if (!memory.budget().hasRoomFor(bytes)) {
            release();
            if (!memory.budget().hasRoomFor(bytes)) {
                return memory.budget().refusal(bytes);
            }
        }
        Held last = held.isEmpty() ? null : held.getLast();
        if (last == null || last.of != of || last.isGone()) {
            last = new Held(of);
            held.add(last);
        }
        last.bytes += bytes;
        memory.add(bytes);
        return null;
    }

    /**
     * Whether there is no memory for a large record now, but may soon be: what is missing others hold, and not the
     * command itself.
     */
    boolean isToBeAwaited(Fetched of, long bytes) {
        if (memory.budget().hasRoomFor(bytes)) {
            return false;
        }
        release();
        return !memory.budget().hasRoomFor(bytes)
                && heldBy(of) + bytes <= memory.budget().limitBytes();
    }

    /** Records for later jobs leave half of the memory to the job that waits. */
    boolean hasRoomAhead(Fetched of, long bytes) {
        return memory.budget().hasRoomFor(bytes)
                && heldBy(of) + bytes <= memory.budget().limitBytes() / 2;
    }

    /** Returns the error for a job that cannot fetch the record again. */
    String skip(FetchedRecord entry, long bytes) {
        entry.skipped();
        entry.record().clear();
        return memory.budget().refusal(bytes);
    }

    private long heldBy(Fetched of) {
        long own = 0;
        for (Held each : held) {
            own += each.of == of && !each.isGone() ? each.bytes : 0;
        }
        return own;
    }

    /** Gives back what commands hold no more. */
    void release() {
        for (int i = held.size() - 1; i >= 0; i--) {
            Held each = held.get(i);
            if (each.isGone()) {
                memory.add(-each.bytes);
                Held last = held.removeLast();
                if (last != each) {
                    held.set(i, last);
                }
            }
        }
    }
}
