package io.ringtail.cluster.view;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.engine.record.ActorCounts;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Remains;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes what a write leaves of a key whose conflicts are kept. The {@link #state} is filled first, with all that this
 * node has of the key and all that it has read: what is made says of this node's own writes that they are all known,
 * and goes to the replicas whole, for a part that claimed as much would have them forget siblings that nobody has seen.
 * The caller is in the exclusive section. Confined to its thread.
 */
public final class SiblingWriter {
    private static final Context NONE = new Context();

    private final NodeClock clock;
    private final long actor;
    private final Predicate<Key> keepsSiblings;
    private final LongAdder refusedCount;
    private final Set<Flaw> flaws;
    private final Record state = new Record();
    private final Context read = new Context();
    private boolean sawAll;

    public SiblingWriter(
            NodeClock clock, long actor, Predicate<Key> keepsSiblings, LongAdder refusedCount, Set<Flaw> flaws) {
        this.clock = clock;
        this.actor = actor;
        this.keepsSiblings = keepsSiblings;
        this.refusedCount = refusedCount;
        this.flaws = flaws;
    }

    boolean keepsSiblings(Key key) {
        return keepsSiblings.test(key);
    }

    /** To be filled with what the command reads of the key; {@link #begin} follows. */
    Record state() {
        return state;
    }

    /** Adds what this node holds beside that, which the command has not seen. */
    void begin(Commit commit, Key key) {
        Record held = commit.heldBeside(key);
        if (held != null) {
            read.of(state);
            state.merge(held);
            if (flaws.contains(Flaw.SIBLING_SENT_ALONE)) {
                state.clear();
            }
        }
        sawAll = commit.maybeBury(key, state) || held == null;
    }

    /** Writes what was made last. */
    void stage(Overlay overlay, Key key, Record made) {
        overlay.write(key, made, !overlay.staysStaged() || !overlay.isAlone());
    }

    /**
     * A value in place of what {@code seen} has seen, or of all that the command has read.
     *
     * @return the state, valid until the next
     * @throws QuorumException when there would be too many siblings, or what is there comes from a clock that was far
     * ahead
     */
    Record write(long nowMillis, @Nullable Context seen, byte[] value, int offset, int size, long expireAtMillis) {
        Context by = placeOf(seen);
        long hlc = tick(nowMillis, state, by);
        return checked(state.addSibling(hlc, actor, by, value, offset, size, expireAtMillis));
    }

    private @Nullable Context placeOf(@Nullable Context seen) {
        if (flaws.contains(Flaw.CONTEXT_FORGOTTEN)) {
            return NONE;
        }
        return seen == null || flaws.contains(Flaw.CONTEXT_IGNORED) ? read() : seen;
    }

    Record delete(long nowMillis, @Nullable Context seen, boolean isAlone) {
        Context by = seen == null ? read() : seen;
        long hlc = tick(nowMillis, state, by);
        if (isAlone && seen == null && state.isCausal() && state.causal().actorCount() >= Record.MAX_ACTORS) {
            // No other node holds a concurrent write, so a plain tombstone stands for all actors, also those of counts.
            return state.setTombstone(hlc, actor);
        }
        return checked(state.addTombstone(hlc, actor, by));
    }

    /** What the command has read; null when that is all of the state. */
    private @Nullable Context read() {
        return sawAll ? null : read;
    }

    Record expire(long nowMillis, long expireAtMillis) {
        return checked(state.expire(tick(nowMillis, state, null), actor, expireAtMillis, nowMillis));
    }

    boolean mayCount(Record counter, long before, long after) {
        return ActorCounts.mayCount(before, after) && counter.hasRoomToCount(actor, after - before);
    }

    /** Adds to what is counted in a record that has in it all that is held of the key. */
    Record increment(Record all, long nowMillis, long delta) {
        try {
            Remains.keepSupersededSum(all.increment(tick(nowMillis, all, null), actor, delta, nowMillis), actor);
            return checked(all);
        } catch (IllegalArgumentException e) {
            // What has come here since the command has looked.
            throw new QuorumException("ERR value is not an integer or out of range");
        }
    }

    private long tick(long nowMillis, Record over, @Nullable Context seen) {
        long latest = over.maxHlc();
        if (seen != null && Long.compareUnsigned(seen.maxHlc(), latest) > 0) {
            latest = seen.maxHlc();
        }
        return CausalWrites.tick(clock, nowMillis, latest);
    }

    private Record checked(Record made) {
        if (made.isCausal() && made.causal().siblingCount() > Record.MAX_SIBLINGS) {
            refusedCount.increment();
            throw new QuorumException("ERR the key has " + Record.MAX_SIBLINGS
                    + " siblings, which is the most: read them with RT.GET, and write one value with the"
                    + " context that it gives");
        }
        return made;
    }
}
