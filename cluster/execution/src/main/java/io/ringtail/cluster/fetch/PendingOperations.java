package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.engine.record.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one client that replicas have yet to accept, and its reads that they have yet to confirm. A later
 * command of the client must not overtake them. Confined to the client's loop.
 */
public final class PendingOperations {
    /** Reads that a command looks through for one of its key. */
    private static final int MAX_LOOKED_THROUGH = 1024;

    /** The writes of this turn. */
    private @Nullable WriteGroup group;

    private @Nullable WriteGroup barrier;
    /** False while the groups hold nothing but messages that have left this loop. */
    private boolean mayHaveChanges;

    private boolean awaitsAll;
    /** Those of earlier turns, oldest first; as many as the connection may hold replies. */
    private final ArrayDeque<WriteGroup> earlier = new ArrayDeque<>(0);
    /** Slots of writes that may yet get a later version, or that no store shows yet. */
    private final FewTokens blind = new FewTokens();
    /** Keys of writes under way that this node does not show. */
    private final FewTokens unheld = new FewTokens();
    /** The reads of this turn that were answered from this node's data. */
    private @Nullable ReadGroup reads;
    /** Those of earlier turns, oldest first. */
    private final ArrayDeque<ReadGroup> shown = new ArrayDeque<>(0);

    /** Has the writes of this turn join a group. */
    public void writeInto(WriteGroup writes) {
        group = writes;
    }

    /** Null when this turn has no writes. */
    @Nullable
    WriteGroup writesInTurn() {
        return group;
    }

    void noteChanges() {
        mayHaveChanges = true;
    }

    /** Later jobs wait for these writes: a clearing, a blind write in steps, or messages that keep locks. */
    public void raiseBarrier(WriteGroup writes) {
        barrier = writes;
    }

    /** Whether such a write may yet be repeated with a later time, which would void what the client writes now. */
    public boolean hasBarrier() {
        awaitsAll = awaitsAll && hasWrites();
        return awaitsAll || (barrier != null && !barrier.isDone());
    }

    /** Whether a message that leaves this loop now comes after all that the client has written and published. */
    public boolean mayPublish() {
        mayHaveChanges = mayHaveChanges && hasWrites();
        return !mayHaveChanges;
    }

    /** Has the next write wait for all earlier ones. */
    void awaitAll() {
        awaitsAll = hasWrites();
    }

    public boolean hasWritesOfEarlierTurns() {
        dropSettled();
        return !earlier.isEmpty();
    }

    public EarlierOperations soFar() {
        forgetSettled();
        // A group without reads outlives its turn. Its later reads would be repeated only behind the job that waits.
        return new EarlierOperations(
                joined(earlier, group), joined(shown, reads == null || reads.isCancelled() ? null : reads));
    }

    private static <T> List<T> joined(ArrayDeque<T> ofEarlierTurns, @Nullable T ofTurn) {
        List<T> all = new ArrayList<>(ofEarlierTurns);
        if (ofTurn != null) {
            all.add(ofTurn);
        }
        return all;
    }

    public boolean isEmpty() {
        return !hasWrites() && !hasReads();
    }

    /**
     * Notes a write that begins.
     *
     * @param isHeld whether this node shows it: it is a replica of the key, and holds nothing later, above which the
     * write is to be put
     */
    public void wrote(Key key, boolean isLocked, boolean isHeld) {
        forgetSettledKeys();
        if (!isLocked) {
            blind.add(key.slot());
        }
        if (!isHeld) {
            unheld.add(key.token());
        }
    }

    /** Takes the group of writes that the turn's replies have to wait for; null when there are none under way. */
    public @Nullable WriteGroup takeGroup() {
        WriteGroup taken = group;
        group = null;
        dropSettled();
        if (taken != null && !taken.isDone()) {
            earlier.add(taken);
        }
        return taken == null || (taken.isDone() && taken.failures().isEmpty()) ? null : taken;
    }

    /**
     * Whether writes of this client are under way that have not ended: what another node is to carry out must not get
     * ahead of them, or replicas would see its writes first and these would be made to win over them.
     */
    public boolean hasWrites() {
        dropSettled();
        return !earlier.isEmpty() || (group != null && !group.isDone());
    }

    /**
     * Whether a write to the key is under way which may have to be made later than what is there: whoever reads the key
     * now may miss it.
     */
    public boolean hasWrite(Key key) {
        forgetSettledKeys();
        return !blind.isEmpty() && blind.mayHave(key.slot());
    }

    /** Whether what this node holds of a key may lack what the client has written to it. */
    public boolean mayLackWrite(Key key) {
        if (unheld.isEmpty()) {
            return false;
        }
        forgetSettledKeys();
        return unheld.mayHave(key.token());
    }

    void forgetSettled() {
        dropSettled();
        dropSettledReads();
    }

    void trim() {
        forgetSettledKeys();
        blind.trim();
        unheld.trim();
    }

    private void forgetSettledKeys() {
        if (!(blind.isEmpty() && unheld.isEmpty()) && !hasWrites()) {
            blind.clear();
            unheld.clear();
        }
    }

    private void dropSettled() {
        WriteGroup oldest;
        while ((oldest = earlier.peek()) != null && oldest.isDone()) {
            earlier.remove();
        }
    }

    public ReadGroup reads() {
        if (reads == null) {
            reads = ReadGroup.ofClient();
        }
        return reads;
    }

    /** How many reads of this turn have been answered with what this node holds. */
    public int shownInTurn() {
        return reads == null ? 0 : reads.count();
    }

    /** Takes the group of reads that the turn's replies have to wait for; null when there are none under way. */
    public @Nullable ReadGroup takeReads() {
        ReadGroup taken = reads;
        if (taken == null) {
            return null;
        }
        reads = null;
        dropSettledReads();
        if (taken.isCancelled()) {
            return null;
        }
        shown.add(taken);
        return taken;
    }

    /** Whether replies to reads of this client may yet have to be made anew. */
    public boolean hasReads() {
        dropSettledReads();
        return !shown.isEmpty() || (reads != null && !reads.isCancelled());
    }

    /** The client is gone, so its reads are not repeated, and none of its jobs waits for them. */
    public void abandonReads() {
        for (ReadGroup each = shown.poll(); each != null; each = shown.poll()) {
            each.abandon();
        }
        if (reads != null) {
            reads.abandon();
        }
    }

    private void dropSettledReads() {
        ReadGroup oldest;
        while ((oldest = shown.peek()) != null && oldest.isSettled()) {
            shown.remove();
        }
    }

    /**
     * The command was taken back after it had read some of its keys: reads of this turn from number {@code first} on
     * are not told of.
     */
    public void unshow(int first) {
        if (reads != null) {
            reads.cancel(first);
        }
    }

    /**
     * Has what the client reads of the keys that {@code group} is about to read again read again too, wherever it has
     * not been told of it yet.
     */
    public void repeats(ReadGroup group) {
        boolean isLater = false;
        for (ReadGroup each : shown) {
            isLater |= each == group;
            if (isLater) {
                each.doubtAlso(group);
            }
        }
        if (reads != null) {
            reads.doubtAlso(group);
        }
    }

    /**
     * Whether such a read is of this key, or of one with its token; it may be, when there are too many to look through.
     */
    public boolean hasRead(Key key) {
        int looked = 0;
        if (reads != null) {
            looked = reads.count();
            if (looked > MAX_LOOKED_THROUGH || reads.has(key.token())) {
                return true;
            }
        }
        dropSettledReads();
        // A confirmed group behind an unsettled one may still be repeated with it.
        for (ReadGroup group : shown) {
            looked += group.count();
            if (looked > MAX_LOOKED_THROUGH || group.has(key.token())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Tokens of keys to be told from others; beyond a bound all are taken for members. Allocates nothing until there
     * are any. Confined to one thread.
     */
    private static final class FewTokens {
        private static final int MAX = 1024;

        private static final long[] NONE = {};

        private long[] tokens = NONE;
        private int count;

        void add(long token) {
            if (count < MAX) {
                if (count == tokens.length) {
                    tokens = Arrays.copyOf(tokens, Math.max(8, 2 * count));
                }
                tokens[count++] = token;
            }
        }

        boolean isEmpty() {
            return count == 0;
        }

        /** Whether {@code token} is among them; true for any when they have become too many. */
        boolean mayHave(long token) {
            if (count == MAX) {
                return true;
            }
            for (int i = 0; i < count; i++) {
                if (tokens[i] == token) {
                    return true;
                }
            }
            return false;
        }

        void trim() {
            tokens = count == 0 ? NONE : tokens;
        }

        void clear() {
            count = 0;
        }
    }
}
