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
    /** What has been done about bounds, for INFO; safe for concurrent use. */
    public static final class Counters {
        public final LongAdder refused = new LongAdder();
        public final LongAdder pruned = new LongAdder();
    }

    private static final Context NONE = new Context();

    private final NodeClock clock;
    private final long actor;
    private final Predicate<Key> keepsSiblings;
    private final Counters counters;
    private final Set<Flaw> flaws;
    private final Record state = new Record();
    private final Context read = new Context();
    private boolean sawAll;
    private boolean pruned;

    public SiblingWriter(
            NodeClock clock, long actor, Predicate<Key> keepsSiblings, Counters counters, Set<Flaw> flaws) {
        this.clock = clock;
        this.actor = actor;
        this.keepsSiblings = keepsSiblings;
        this.counters = counters;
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

    /** Whether a write would leave too many actors in the context of the state. */
    private boolean overflows() {
        int count = state.isCausal() ? state.causal().actorCount() : 0;
        return count > Record.MAX_ACTORS
                || (count == Record.MAX_ACTORS
                        && state.causal().context().vector().indexOf(actor) < 0);
    }

    /** Whether a causal state is one string, without siblings or counts. */
    private boolean isSoleValue() {
        return state.causal().siblingCount() == 1 && !state.isCollection() && !state.hasCounts();
    }

    /** Writes what was made last. */
    void stage(Overlay overlay, Key key, Record made) {
        boolean isPrunedAlone = pruned && overlay.isAlone();
        if (isPrunedAlone && made.isCausal() && !made.isCollection()) {
            // The merge with the stored record would bring the pruned actors back, but a floor takes their place for
            // good. It hides no write, because no other node can hold an older one.
            made.hideAllSuperseded(actor);
        }
        overlay.write(key, made, !pruned && (!overlay.staysStaged() || !overlay.isAlone()));
        if (isPrunedAlone) {
            // The store keeps what was pruned above the floor, and the next state has to be made of that.
            overlay.commitEarly();
        }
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
        if (isAlone && seen == null && overflows()) {
            // No other node holds a concurrent write, so a plain tombstone can stand for all actors.
            counters.pruned.increment();
            pruned = true;
            return state.setTombstone(hlc, actor);
        }
        return checked(state.addTombstone(hlc, actor, by));
    }

    /** What the command has read; null when that is all of the state. */
    private @Nullable Context read() {
        return sawAll ? null : read;
    }

    Record expire(long nowMillis, long expireAtMillis, boolean isAlone) {
        if (isAlone && overflows() && isSoleValue()) {
            // No floor can replace the actors of earlier expiries while the value is older than they are.
            byte[] value = state.value();
            return write(nowMillis, null, value, 0, value.length, expireAtMillis);
        }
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

    /** A new event is later than all that it may have seen. */
    private long tick(long nowMillis, Record over, @Nullable Context seen) {
        long latest = over.maxHlc();
        if (seen != null && Long.compareUnsigned(seen.maxHlc(), latest) > 0) {
            latest = seen.maxHlc();
        }
        if (clock.isTooFarAhead(latest, nowMillis)) {
            throw new QuorumException(
                    "ERR the key was written by a clock that was far ahead, and cannot be written before that time has"
                            + " come");
        }
        if (Long.compareUnsigned(latest, clock.nowHlc()) > 0) {
            clock.observe(latest);
        }
        return clock.tick(nowMillis);
    }

    private Record checked(Record made) {
        pruned = false;
        if (made.isCausal()) {
            if (made.causal().siblingCount() > Record.MAX_SIBLINGS) {
                counters.refused.increment();
                throw new QuorumException("ERR the key has " + Record.MAX_SIBLINGS
                        + " siblings, which is the most: read them with RT.GET, and write one value with the"
                        + " context that it gives");
            }
            if (made.causal().actorCount() > Record.MAX_ACTORS) {
                counters.pruned.increment();
                pruned = true;
                made.prune(Record.MAX_ACTORS);
            }
        }
        return made;
    }
}
