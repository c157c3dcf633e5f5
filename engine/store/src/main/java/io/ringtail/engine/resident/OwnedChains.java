package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link KeptChain}s that commands of this node have used under their leader's lock. This node asks for their
 * checkpoints. A node that only reads a tree leaves that to others. Guarded by their stripe.
 */
final class OwnedChains {
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A checkpoint that is still due after so long is asked for again. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** For so long after its last use, eviction waits for the checkpoint of a tree. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ResidentHost host;
    private final ChainLimits limits;
    private final WantedCheckpoints wanted;
    private final Key key = new Key();

    /** The one that was used longest ago comes first. */
    private final SequencedSet<KeptChain> owned = new LinkedHashSet<>();

    private @Nullable KeptChain overdrawing;

    OwnedChains(ResidentHost host, ChainLimits limits, WantedCheckpoints wanted) {
        this.host = host;
        this.limits = limits;
        this.wanted = wanted;
    }

    void used(KeptChain kept, boolean hasPagesToFree) {
        owned.addLast(kept);
        if (hasPagesToFree) {
            // No mark is as early as this, so no new checkpoint follows.
            want(kept, 0);
        } else if (kept.checkpoint != null
                || limits.isDue(kept.chainBytes, kept.tree)
                || limits.isDueForReaders(kept.chainBytes, kept.tree, kept.readCount)) {
            want(kept);
        }
    }

    void forget(KeptChain kept) {
        owned.remove(kept);
        overdrawing = overdrawing == kept ? null : overdrawing;
    }

    /** A command uses a resident although the budget is overdrawn, because its chain is long. */
    void overdraws(KeptChain kept) {
        overdrawing = kept;
    }

    /** Lets go of the pages that such a command has read. No command is using a resident. */
    void shedOverdrawing() {
        if (overdrawing != null) {
            overdrawing.tree.shed();
            overdrawing = null;
        }
    }

    private void want(KeptChain kept) {
        want(kept, kept.mark.hlc());
    }

    private void want(KeptChain kept, long markHlc) {
        long nowNanos = host.nanos();
        boolean isLate = limits.isLate(kept.chainBytes);
        // A wish that only frees pages does not include the checkpoint that is due next.
        if (kept.wish == null || !kept.wish.includes(markHlc, isLate) || nowNanos - kept.wishNanos >= REPEAT_NANOS) {
            kept.wish = WantedCheckpoints.Wanted.of(kept.key(key), markHlc, isLate);
            kept.wishNanos = nowNanos;
            wanted.add(kept.wish);
        }
    }

    private boolean needsCheckpoint(KeptChain kept) {
        return kept.checkpoint != null || limits.isDueAtRest(kept.chainBytes, kept.tree);
    }

    /** Asks for the checkpoints of trees that nobody changes any more. */
    void lookForIdle() {
        while (!owned.isEmpty() && host.nanos() - owned.getFirst().usedNanos > IDLE_NANOS) {
            KeptChain idle = owned.removeFirst();
            if (needsCheckpoint(idle)) {
                want(idle);
            }
        }
    }

    /**
     * Returns whether a resident may end. If not, it lets go of what it can. Ending it would be right at any time, but
     * the next command would replay the same chain again.
     */
    boolean evict(KeptChain kept) {
        boolean isAwaited = kept.replay != null || (owned.contains(kept) && needsCheckpoint(kept));
        if (!isAwaited || host.nanos() - kept.usedNanos > PATIENCE_NANOS) {
            return true;
        }
        kept.tree.shed();
        if (kept.replay == null) {
            want(kept);
        }
        return false;
    }
}
