package io.ringtail.cluster.view;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;

/**
 * The steps with which a write of a causal record begins: it reads what it supersedes, and takes a later version.
 * Stateless.
 */
public final class CausalWrites {
    private CausalWrites() {}

    /**
     * Sets {@code seen} to the context of what the command reads at a key. {@code state} also gets all that this node
     * holds.
     */
    public static void read(Overlay overlay, Key key, Context seen, Record state) {
        overlay.read(key, state, ValuePart.ALL);
        seen.of(state);
        Record held = overlay.commit().heldBeside(key);
        if (held != null) {
            state.merge(held).detach();
        }
    }

    /** Follows the read of a record that the write may bring to life. */
    public static void maybeBury(Overlay overlay, Key key, Context seen, Record state) {
        if (overlay.commit().maybeBury(key, state)) {
            seen.of(state);
        }
    }

    /** A new event is later than all that it may have seen. */
    public static long tick(NodeClock clock, long nowMillis, long latest) {
        // The wall clock is read only if the turn's time, which may be a little old, leaves a doubt.
        if (clock.isTooFarAhead(latest, nowMillis) && clock.isTooFarAhead(latest)) {
            throw new QuorumException(
                    "ERR the key was written by a clock that was far ahead, and cannot be written before that time has"
                            + " come");
        }
        if (Long.compareUnsigned(latest, clock.nowHlc()) > 0) {
            clock.observe(latest);
        }
        return clock.tick(nowMillis);
    }
}
