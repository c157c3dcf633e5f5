package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.memory.MemoryBudget;
import java.util.Set;

/**
 * Limits of a coordinator. Immutable.
 *
 * @param writeTimeoutMillis after which a write's outcome is unknown
 * @param readTimeoutMillis after which a read is given up
 * @param maxPendingBytes of writes that wait for replicas, per loop; beyond, writes are refused
 * @param memory of what is under way for clients, in all loops
 * @param entryChangesMax changes of one entry; more go in chunks
 * @param flaws planted to prove that checkers find them; empty but in a simulation
 */
public record QuorumOptions(
        int writeTimeoutMillis,
        int readTimeoutMillis,
        long maxPendingBytes,
        MemoryBudget memory,
        int entryChangesMax,
        Set<Flaw> flaws) {
    /** A replica takes an entry in one turn of its event loop. */
    private static final int ENTRY_CHANGES_MAX = 8192;

    public static final QuorumOptions DEFAULT = new QuorumOptions(2000, 2000, 256L << 20, Set.of());

    public QuorumOptions {
        // Each key asks for flaws. An empty set of this kind answers without a further call.
        flaws = Set.copyOf(flaws);
    }

    public QuorumOptions(
            int writeTimeoutMillis, int readTimeoutMillis, long maxPendingBytes, MemoryBudget memory, Set<Flaw> flaws) {
        this(writeTimeoutMillis, readTimeoutMillis, maxPendingBytes, memory, ENTRY_CHANGES_MAX, flaws);
    }

    /** Limits of a coordinator whose memory nobody bounds. */
    public QuorumOptions(int writeTimeoutMillis, int readTimeoutMillis, long maxPendingBytes, Set<Flaw> flaws) {
        this(writeTimeoutMillis, readTimeoutMillis, maxPendingBytes, MemoryBudget.UNLIMITED, flaws);
    }
}
