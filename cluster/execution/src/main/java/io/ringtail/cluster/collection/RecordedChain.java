package io.ringtail.cluster.collection;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.resident.ChainHandle;
import io.ringtail.engine.resident.ChainLimits;
import io.ringtail.engine.resident.TreeHandle;
import io.ringtail.engine.tree.DeltaDraft;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@link Chain} of an {@link InPlaceTree} in a cluster, whose deltas are records. It brings the resident to the
 * header that a command has read. A command under the lock of a leader then adds to the {@link ChainAppend} of its
 * group. Replicas store that, and touch no tree. Reused; confined to its thread.
 */
final class RecordedChain {
    private final DataView data;
    private final Overlay overlay;
    private final ChainRules rules;
    private final ChainLimits limits;
    private final long actor;
    private final Key key;
    private final TreePages pages;
    private final ChainedHeader header;
    private final ChainHandle handle;
    private final ChainReader reader;
    private final ChainCheckpoints checkpoints;

    /** Those that this has made. {@code DeferredChanges} bounds how many are not free. */
    private final List<ChainAppend> pool = new ArrayList<>();

    /** Whether the command has gone on with a dirty delta, and has not read the {@link #header}. */
    private boolean isResumed;

    RecordedChain(DataView data, CollectionView elements, ChainedHeader header, TreePages pages) {
        this.data = data;
        this.overlay = elements.overlay;
        this.rules = elements.chains;
        this.limits = elements.node.store.residents().chainLimits();
        this.actor = elements.node.store.actor();
        this.key = pages.tree;
        this.pages = pages;
        this.header = header;
        this.handle = new ChainHandle(overlay.residents(), pages);
        this.reader = new ChainReader(elements);
        this.checkpoints = new ChainCheckpoints(elements, handle, header, pages);
    }

    // ---- opening

    /** Has a handle hold the tree that an earlier command of the group has changed. Returns false if there is none. */
    boolean resume(Key of, TreeHandle holder) {
        if (!(overlay.deferred(of) instanceof ChainAppend dirty) || dirty.type() != pages.type || rules.needsPages()) {
            return false;
        }
        handle.resume(of, dirty.resident());
        holder.hold(dirty.resident(), dirty.endMillis());
        isResumed = true;
        return true;
    }

    /** The same for the tree whose header has just been read. Returns false if the command has to use the pages. */
    boolean open(CachedTree found, boolean changes, TreeHandle holder) {
        if ((changes && limits.isOverdue(header.chain())) || rules.needsPages() || !rules.takesChain(found.key())) {
            return false;
        }
        key.setEncoded(found.key().bytes(), 0, found.key().size());
        if (!catchUp(changes)) {
            return false;
        }
        if (Witnesses.ARE_ON) {
            handle.witness(key, found.header());
        }
        handle.used(header.chain(), overlay.commit().isAtomic());
        holder.hold(handle.kept(), found.endMillis());
        isResumed = false;
        return true;
    }

    // ---- catching up

    /**
     * Brings the resident to the header that the command has read. Returns false if the command has to do without a
     * resident. May restart the command.
     *
     * <p>Any replica replays a short stretch of the chain for a read. A long one is replayed only under the lock of the
     * key, so that one node does it once, and the read goes there. So does a read that finds the resident ahead: an
     * entry of the key is under way.
     */
    private boolean catchUp(boolean changes) {
        Chain chain = header.chain();
        boolean isLed = overlay.commit().isAtomic();
        for (boolean isFirst = true; ; isFirst = false) {
            ChainHandle.Standing standing = handle.find(key, chain);
            if ((changes || chain.isEmpty()) && handle.isScattered(key, header.root(), chain)) {
                return false;
            }
            switch (standing) {
                case CURRENT -> {
                    return !handle.isOverdrawn() || limits.isLong(chain);
                }
                case ABSENT -> {
                    if (!admit()) {
                        return false;
                    }
                }
                case BEHIND -> {
                    if (isFirst && !handle.isReplaying() && rules.has(Flaw.STALE_RESIDENT_USED)) {
                        return true;
                    }
                    replay();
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

    private boolean admit() {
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

    private void replay() {
        Chain chain = header.chain();
        int bytes = handle.lackingBytes(chain);
        if (handle.isReplaying() || bytes > limits.shortBytes()) {
            rules.maybeTakeLock(key, limits.isLong(chain));
        }
        int count = limits.replayedCount();
        if (!handle.isReplaying()) {
            List<Delta> deltas = reader.behind(key, chain, handle.tip(), bytes);
            if (deltas == null) {
                handle.drop();
                return;
            }
            handle.beginReplay(deltas, chain, header.head().summary());
            // A job of several trees may lose one resident whenever it pauses for another, and would never end.
            count = rules.mayReplayInSteps() ? count : Integer.MAX_VALUE;
        }
        if (!handle.replay(count)) {
            // Other clients of the loop have their turn before the next step.
            throw Pause.BUSY.restart();
        }
    }

    // ---- changing

    /** Restarts a command whose changes have become too large for a delta. */
    void checkSize(DeltaDraft draft) {
        if (draft.entries().size() > limits.commandBytesMax()) {
            throw rules.restartWithPages();
        }
    }

    /** Adds what a command has changed at a time to the delta of its group. */
    void append(long hlc, TreeHandle changed) {
        ChainAppend dirty = overlay.deferred(key) instanceof ChainAppend found ? found : null;
        ChainAppend append = dirty == null ? beginAppend(hlc) : dirty;
        Link version = new Link(hlc, actor);
        DeltaDraft draft = changed.draft();
        draft.eachValue((id, array, offset, size) -> pages.write(version, id, array, offset, size));
        pages.bury(version, draft.freed());
        append.add(version, draft.entries(), changed.summary());
        overlay.changedInPlace(key);
        handle.used(append.chain(), true);
        // The first change of an actor voids all that the actor has done before it, so it needs a header of its own.
        overlay.defer(append, dirty != null || header.counts(actor));
        draft.clear();
    }

    private ChainAppend beginAppend(long hlc) {
        readHeaderIfResumed();
        ChainAppend free = null;
        for (int i = 0; i < pool.size() && free == null; i++) {
            free = pool.get(i).isFree() ? pool.get(i) : null;
        }
        if (free == null) {
            free = new ChainAppend(pages.type);
            pool.add(free);
        }
        free.begin(key, header, handle.kept(), hlc, data.nowMillis());
        return free;
    }

    /** The read saves the delta, if that is still dirty. */
    private void readHeaderIfResumed() {
        if (isResumed) {
            Record staged = new Record();
            overlay.read(key, staged, ValuePart.ALL);
            if (!staged.detach().isLive(data.nowMillis()) || !header.read(staged, data.nowMillis())) {
                throw new IllegalStateException("a command has used the key of a tree that it was changing");
            }
            isResumed = false;
        }
    }

    /** See {@link ChainCheckpoints#step}. */
    boolean checkpoint(long hlc, long markHlc) {
        readHeaderIfResumed();
        return checkpoints.step(new Link(hlc, actor), markHlc);
    }
}
