package io.ringtail.cluster.ring;

import java.util.BitSet;
import java.util.Collection;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of which a node may have forgotten writes that it had accepted: after a power cut, or on a copy of its
 * data. For these its answers and votes count toward no majority, unless all replicas take part. Immutable.
 */
public final class Amnesia {
    public static final Amnesia NONE = new Amnesia(null);
    public static final Amnesia TOTAL = new Amnesia(new BitSet());

    /** Null when all partitions have caught up. */
    private final @Nullable BitSet caughtUp;

    private Amnesia(@Nullable BitSet caughtUp) {
        this.caughtUp = caughtUp;
    }

    public boolean isNone() {
        return caughtUp == null;
    }

    public boolean covers(int partition) {
        return caughtUp != null && !caughtUp.get(partition);
    }

    /** Whether it covers any token from one through another. */
    public boolean covers(Ring ring, long fromToken, long throughToken) {
        return caughtUp != null
                && caughtUp.nextClearBit(ring.topology().partitionOf(fromToken))
                        <= ring.topology().partitionOf(throughToken);
    }

    public IntStream partitions(Ring ring) {
        return IntStream.range(0, isNone() ? 0 : ring.topology().partitions()).filter(this::covers);
    }

    /** What is left when some partitions of a ring have caught up. */
    public Amnesia without(Ring ring, Collection<Integer> partitions) {
        if (caughtUp == null) {
            return this;
        }
        BitSet more = (BitSet) caughtUp.clone();
        partitions.forEach(more::set);
        return more.nextClearBit(0) >= ring.topology().partitions() ? NONE : new Amnesia(more);
    }
}
