package io.ringtail.cluster.collection;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.FreedPages;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.resident.ChainHandle;
import io.ringtail.engine.resident.ChainLimits;
import io.ringtail.engine.resident.TreeCheckpoint;
import io.ringtail.engine.tree.DeltaDraft;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageReader;
import io.ringtail.engine.tree.ResidentCursor;
import io.ringtail.engine.tree.Tree;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The resident tree of one key in a cluster, as a command uses it through an {@link OpenTree}. A command under the lock
 * of a leader changes it in place, and its group commits the changes as a {@link ChainAppend}. Replicas store that, and
 * touch no tree. Reused; confined to its thread.
 *
 * <p>Only event loops use residents. Any other command, and any write without a leader, lays the chain over the pages in
 * a {@link CachedTree}. A change made there writes pages, and leaves the tree without a chain.
 */
final class ChainedTree implements ResidentUse, PageReader, ResidentCursor.Meter {
    /** What a command reads of one tree before it leaves the event loop. */
    private static final int LOOP_BYTES_MAX = 1 << 20;

    private static final int KEPT_BYTES_MAX = 64 << 10;

    private final DataView data;
    private final CollectionView elements;
    private final Overlay overlay;
    private final ChainRules rules;
    private final ChainLimits limits;
    private final CollectionType type;
    private final long actor;
    private final ChainHandle handle;
    private final ChainReader reader;
    private final ChainedHeader header;
    private final DeltaDraft draft = new DeltaDraft();
    private final Key key = new Key();
    private final Key pageKey = new Key();

    /** Those that this has made. {@code DeferredChanges} bounds how many are not free. */
    private final List<ChainAppend> pool = new ArrayList<>();

    private Record page = new Record();

    /** Whether the command has gone on with a dirty delta, and has not read the {@link #header}. */
    private boolean isResumed;

    /** The version of the command's changes; 0 if it only reads. */
    private long hlc;

    private long endMillis;
    private long readBytes;

    ChainedTree(DataView data, CollectionView elements, CollectionType type) {
        this.data = data;
        this.elements = elements;
        this.overlay = elements.overlay;
        this.rules = elements.chains;
        this.limits = elements.node.store.residents().chainLimits();
        this.type = type;
        this.actor = elements.node.store.actor();
        this.handle = new ChainHandle(overlay.residents(), this, this);
        this.reader = new ChainReader(elements);
        this.header = new ChainedHeader(type);
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public long endMillis() {
        return endMillis;
    }

    // ---- opening

    /** Goes on with a tree that an earlier command of the group has changed. Returns null if there is none. */
    @Nullable
    Tree resume(Key of, boolean changes) {
        if (!(overlay.deferred(of) instanceof ChainAppend dirty) || dirty.type() != type || rules.needsPages()) {
            return null;
        }
        if (!changes) {
            data.countHit();
        }
        key.setEncoded(of.bytes(), 0, of.size());
        handle.resume(of, dirty.resident());
        isResumed = true;
        endMillis = dirty.endMillis();
        return use(changes ? elements.node.clock.tick(data.nowMillis()) : 0);
    }

    /** Opens the tree whose header a command has just found. Returns null if the command has to use the pages. */
    @Nullable
    Tree open(CachedTree found, boolean changes) {
        if (overlay.isAlone()
                || !overlay.mayUseResidents()
                || (changes && !overlay.commit().isAtomic())) {
            return null;
        }
        if (!header.read(found.header(), data.nowMillis()) || !suits(found, changes)) {
            return null;
        }
        key.setEncoded(found.key().bytes(), 0, found.key().size());
        readBytes = 0;
        if (!catchUp(changes)) {
            return null;
        }
        if (Witnesses.ARE_ON) {
            handle.witness(key, found.header());
        }
        handle.used(header.chain(), overlay.commit().isAtomic());
        isResumed = false;
        endMillis = found.endMillis();
        return use(changes ? found.hlc() : 0);
    }

    private boolean suits(CachedTree found, boolean changes) {
        Chain chain = header.chain();
        return (!chain.isEmpty() || header.head().height() >= limits.heightMin())
                && !(changes && limits.isOverdue(chain))
                && !rules.needsPages()
                && rules.takesChain(found.key())
                && !header.head().hasVoid(found.voids());
    }

    private Tree use(long changeHlc) {
        hlc = changeHlc;
        readBytes = 0;
        DeltaDraft ignored = draft.clear();
        return hlc == 0 ? handle.read() : handle.change(hlc, draft);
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

    // ---- what the resident asks for

    @Override
    public ByteBuffer read(PageId id) {
        page = page.size() > KEPT_BYTES_MAX ? new Record() : page;
        elements.pages.read(key, keyOf(id), page);
        if (!page.isLive(0)) {
            throw elements.pages.missing();
        }
        return ByteBuffer.wrap(page.valueArray(), page.valueOffset(), page.valueSize());
    }

    private Key keyOf(PageId id) {
        return MemberKeys.set(pageKey, key, type.id(), id.bytes(), 0, PageId.SIZE);
    }

    @Override
    public void spends(int bytes) {
        if (readBytes > LOOP_BYTES_MAX) {
            elements.pages.readsMuch();
        }
        readBytes += bytes;
        if (draft.entries().size() > limits.commandBytesMax()) {
            throw rules.restartWithPages();
        }
    }

    // ---- changing

    @Override
    public boolean commit(boolean isEmptied) {
        if (isEmptied) {
            overlay.changedInPlace(key);
            data.delete(key, null);
            return true;
        }
        if (hlc == 0 || !handle.isChangedAt(hlc)) {
            return false;
        }
        ChainAppend dirty = overlay.deferred(key) instanceof ChainAppend found ? found : null;
        ChainAppend append = dirty == null ? beginAppend() : dirty;
        draft.eachValue(this::writePage);
        bury(draft.freed());
        append.add(new Link(hlc, actor), draft.entries(), handle.summary());
        overlay.changedInPlace(key);
        handle.used(append.chain(), true);
        // The first change of an actor voids all that the actor has done before it, so it needs a header of its own.
        overlay.defer(append, dirty != null || header.counts(actor));
        hlc = 0;
        DeltaDraft ignored = draft.clear();
        return true;
    }

    private ChainAppend beginAppend() {
        readHeaderIfResumed();
        ChainAppend free = null;
        for (int i = 0; i < pool.size() && free == null; i++) {
            free = pool.get(i).isFree() ? pool.get(i) : null;
        }
        if (free == null) {
            free = new ChainAppend(type);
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

    private void writePage(PageId id, byte[] bytes) {
        overlay.write(keyOf(id), page.clear().addSibling(hlc, actor, null, bytes, 0, bytes.length, 0), true);
        page.clear();
    }

    private void bury(List<PageId> ids) {
        if (!ids.isEmpty()) {
            overlay.bury(new FreedPages(
                    new Key().setEncoded(key.bytes(), 0, key.size()), type.id(), List.copyOf(ids), hlc, actor));
        }
    }

    // ---- checkpoints

    /**
     * Stages the next step of the checkpoint of a tree that was opened for a change, unless its mark is later than a time
     * already. Returns whether more steps have to follow.
     */
    boolean checkpoint(long markHlc) {
        readHeaderIfResumed();
        Chain chain = header.chain();
        boolean isWanted = !chain.isEmpty() && Long.compareUnsigned(chain.mark().hlc(), markHlc) <= 0;
        if (chain.freeing() instanceof Chain.Checkpoint freeing) {
            return freeLastList(chain, freeing) || isWanted;
        }
        if (!isWanted) {
            return false;
        }
        if (handle.hasLostCheckpoint(chain)) {
            handle.drop();
            throw Pause.BUSY.restart();
        }
        if (!handle.prepareCheckpoint(limits)) {
            return true;
        }
        Link version = new Link(hlc, actor);
        TreeCheckpoint checkpoint = handle.checkpoint(chain, version, limits);
        List<PageId> abandoned = checkpoint.isIn(chain) ? List.of() : ChainReader.abandonedPages(chain);
        if (checkpoint.isCountedBy(chain) || rules.has(Flaw.ROOT_BEFORE_PAGES)) {
            checkpoint.advance(chain, handle.isPressed());
        }
        checkpoint.pages().forEach(this::writePage);
        boolean isLast = checkpoint.isLastStep();
        Chain next = checkpoint.applyTo(chain);
        next = isLast && rules.has(Flaw.DELTA_DROPPED_EARLY) ? next.behind(version, next.bytes()) : next;
        List<PageId> freed = isLast ? checkpoint.freed() : List.of();
        // The pages of a checkpoint of one step have the ids that the lists would get.
        if (freed.size() > limits.freedCount()
                && !next.mark().equals(version)
                && overlay.commit().hasReached(ProtocolVersion.FREE_LISTS)) {
            next = next.with(FreeLists.write(freed, limits.freedCount(), version, this::writePage));
            freed = List.of();
        }
        header.write(overlay, key, version, hlc, next, header.head().summary(), isLast ? checkpoint.rootPage() : null);
        bury(abandoned);
        bury(freed);
        return next.checkpoint() != null;
    }

    /** Returns whether lists are left. */
    private boolean freeLastList(Chain chain, Chain.Checkpoint freeing) {
        int leftCount = freeing.pageCount() - 1;
        List<PageId> ids = FreeLists.read(freeing, leftCount, this);
        Chain next = chain.with(leftCount == 0 ? null : Chain.Checkpoint.freeing(freeing.mark(), leftCount));
        header.write(
                overlay, key, new Link(hlc, actor), hlc, next, header.head().summary(), null);
        bury(ids);
        return leftCount > 0;
    }
}
