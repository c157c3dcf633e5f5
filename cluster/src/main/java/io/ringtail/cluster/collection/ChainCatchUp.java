package io.ringtail.cluster.collection;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.resident.ChainHandle;
import io.ringtail.engine.resident.ChainLimits;
import java.util.List;

/**
 * Brings the resident of a tree to the header that a command has read. Confined to its event loop.
 *
 * <p>Any replica replays a short stretch of the chain for a read. A long one is replayed only under the lock of the
 * key, so that one node does it once, and the read goes there. So does a read that finds the resident ahead: an entry of
 * the key is under way.
 */
final class ChainCatchUp {
    private final Overlay overlay;
    private final ChainRules rules;
    private final ChainLimits limits;
    private final ChainReader reader;
    private final ChainHandle handle;
    private final long actor;

    ChainCatchUp(CollectionView elements, ChainHandle handle) {
        this.overlay = elements.overlay;
        this.rules = elements.chains;
        this.limits = elements.node.store.residents().chainLimits();
        this.reader = new ChainReader(elements);
        this.handle = handle;
        this.actor = elements.node.store.actor();
    }

    /** Returns false if the command has to do without a resident. May restart the command. */
    boolean reach(Key key, ChainedHeader header) {
        Chain chain = header.chain();
        boolean isLed = overlay.commit().isAtomic();
        for (boolean isFirst = true; ; isFirst = false) {
            switch (handle.find(key, chain)) {
                case CURRENT -> {
                    return !handle.isOverdrawn() || limits.isLong(chain);
                }
                case ABSENT -> {
                    if (!admit(key, header)) {
                        return false;
                    }
                }
                case BEHIND -> {
                    if (isFirst && !handle.isReplaying() && rules.has(Flaw.STALE_RESIDENT_USED)) {
                        return true;
                    }
                    replay(key, header);
                }
                case AHEAD -> {
                    if (isLed && !handle.isReplaying() && rules.has(Flaw.VOID_DELTA_KEPT)) {
                        return true;
                    }
                    rules.maybeTakeLock(key, limits.isLong(chain));
                    if (!isLed && !limits.isLong(chain)) {
                        return false;
                    }
                    handle.drop();
                }
            }
        }
    }

    private boolean admit(Key key, ChainedHeader header) {
        Chain chain = header.chain();
        boolean isReplica = rules.isReplica(key);
        // A root that is only staged may be taken back, and be made again with the same version and other entries.
        if (chain.isEmpty()
                && (!isReplica || (!header.isChained() && overlay.changes().touch(key)))) {
            return false;
        }
        // Without room to keep the resident, each read here would replay the chain again.
        if (limits.isLong(chain) || !isReplica || (!chain.isEmpty() && !handle.hasSpareRoom())) {
            rules.maybeTakeLock(key, limits.isLong(chain));
        }
        return (handle.hasRoom() || limits.isLong(chain)) && handle.admit(key, header.root(), chain.mark(), actor);
    }

    private void replay(Key key, ChainedHeader header) {
        Chain chain = header.chain();
        int bytes = handle.lackingBytes(chain);
        if (handle.isReplaying() || bytes > limits.shortBytes()) {
            rules.maybeTakeLock(key, limits.isLong(chain));
        }
        if (!handle.isReplaying()) {
            List<Delta> deltas = reader.behind(key, chain, handle.tip(), bytes);
            if (deltas == null) {
                handle.drop();
                return;
            }
            handle.beginReplay(deltas, chain, header.head().summary());
        }
        if (!handle.replay(limits.replayedCount())) {
            // Other clients of the loop have their turn before the next step.
            throw Pause.BUSY.restart();
        }
    }
}
