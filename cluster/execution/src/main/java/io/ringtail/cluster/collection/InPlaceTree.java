package io.ringtail.cluster.collection;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.view.CausalWrites;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.resident.ResidentSession;
import io.ringtail.engine.resident.TreeHandle;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageReader;
import io.ringtail.engine.tree.ResidentCursor;
import io.ringtail.engine.tree.RootHead;
import io.ringtail.engine.tree.Tree;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The resident tree of one key, as a command uses it through an {@link OpenTree}. The command changes it in place, and
 * makes a delta. A single node only logs that delta, so its resident is ahead of the header. A cluster appends the
 * delta to a {@link RecordedChain}. Reused; confined to its thread.
 *
 * <p>Only event loops use residents, because they hold the write lock meanwhile. Any other command, and any write
 * without a leader, uses the records through a {@link CachedTree}.
 */
final class InPlaceTree implements PageReader, ResidentCursor.Meter {
    /** A queue that is nearly empty is deleted and made anew all the time. Its header is all there is to change. */
    private static final int COUNT_MIN = 4;

    /** What a command of a cluster reads of one tree before it leaves the event loop. */
    private static final int LOOP_BYTES_MAX = 1 << 20;

    private final DataView data;
    private final CollectionView elements;
    private final Overlay overlay;
    private final CriticalSection section;
    private final ResidentSession residents;
    private final CollectionType type;
    private final int chainedHeightMin;
    private final Key key = new Key();
    private final Record staged = new Record();
    private final TreePages pages;
    private final TreeHandle handle;
    private final ChainedHeader header;
    private final RecordedChain chain;

    /** The version of the command's changes; 0 if it only reads. */
    private long hlc;

    private long readBytes;

    InPlaceTree(DataView data, CollectionView elements, CollectionType type) {
        this.data = data;
        this.elements = elements;
        this.overlay = elements.overlay;
        this.section = overlay.section();
        this.residents = overlay.residents();
        this.type = type;
        this.chainedHeightMin = elements.node.store.residents().chainLimits().heightMin();
        this.pages = new TreePages(elements, key, type);
        this.handle = new TreeHandle(residents, this, this);
        this.header = new ChainedHeader(type);
        this.chain = new RecordedChain(data, elements, header, pages);
    }

    Key key() {
        return key;
    }

    /** When the collection expires; 0 is never. */
    long endMillis() {
        return handle.endMillis();
    }

    // ---- opening

    /**
     * Goes on with a resident that is known to be current, without a read of the header. That is any resident of a
     * single node, and in a cluster one that an earlier command of the group has changed.
     *
     * @return null if the command has to read the header. The records of the key have all changes then, unless {@link
     *     #open} finds the resident
     */
    @Nullable
    Tree resume(Key of, boolean changes) {
        if (!(overlay.isAlone() ? findLogged(of) : chain.resume(of, handle))) {
            return null;
        }
        if (!changes) {
            data.countHit();
        }
        return use(of, changes ? CausalWrites.tick(elements.node.clock, section.nowMillis(), handle.latestHlc()) : 0);
    }

    private boolean findLogged(Key of) {
        overlay.saveDeferred(of);
        if (!overlay.mayUseResidents()) {
            writeBack(of);
            return false;
        }
        boolean isStaged = overlay.changes().touch(of);
        if (isStaged) {
            overlay.read(of, staged, ValuePart.ALL);
        }
        if (!handle.find(of, type, isStaged ? staged : null)
                || (handle.endMillis() != 0 && handle.endMillis() <= section.nowMillis())) {
            return false;
        }
        if (Witnesses.ARE_ON) {
            handle.witness();
        }
        return true;
    }

    private void writeBack(Key of) {
        if (section.isHeld() && section.mayBlock() && !overlay.isSuspended() && residents.hasMuchToWriteBack(of)) {
            section.doOutside(of, kept -> residents.writeBack(kept, true));
        }
        overlay.writeBack(of);
    }

    /** Opens the tree whose header a command has just found. Returns null if the command has to use the pages. */
    @Nullable
    Tree open(CachedTree found, boolean changes) {
        if (!(found.soleRoot() instanceof ByteBuffer root && pays(root, changes))
                || !overlay.mayUseResidents()
                || (changes && !overlay.commit().isAtomic())
                || !header.read(found.header(), data.nowMillis())
                || header.head().hasVoid(found.voids())) {
            return null;
        }
        boolean isHeld = overlay.isAlone() ? admitLogged(found) : chain.open(found, changes, handle);
        return isHeld ? use(found.key(), changes ? found.hlc() : 0) : null;
    }

    /** Most trees are too small for a resident, so this looks at few bytes of the root. */
    private boolean pays(ByteBuffer value, boolean changes) {
        ByteBuffer root = Chain.isIn(value) ? Chain.innerRoot(value) : value;
        int height = RootHead.heightOf(root);
        return overlay.isAlone()
                ? height > 0 || (changes && RootHead.hasEntries(root, COUNT_MIN))
                : height >= chainedHeightMin
                        || (Chain.isIn(value) && !ChainReader.chainOf(value).isEmpty());
    }

    /** A chain that a single node has restored from a cluster becomes pages with the tree's first change. */
    private boolean admitLogged(CachedTree found) {
        return header.chain().isFinished()
                && !overlay.changes().touch(found.key())
                && handle.admit(found.key(), found.header());
    }

    private @Nullable Tree use(Key of, long changeHlc) {
        key.setEncoded(of.bytes(), 0, of.size());
        readBytes = 0;
        hlc = changeHlc;
        if (hlc == 0) {
            return handle.read();
        }
        if (overlay.isAlone() && !handle.takesChangesBy(elements.node.store.actor())) {
            if (residents.hasMuchToWriteBack(of)) {
                // A worker writes the tree back in steps, while other commands go on.
                section.checkMayWait();
                section.cover(Stripes.ALL);
            }
            residents.writeBack(of, false);
            return null;
        }
        if (overlay.isAlone() && endMillis() != 0 && HybridLogicalClock.millis(hlc) >= endMillis()) {
            // The hybrid time is ahead of the clock. The header has to say that the expiry ends this change too.
            section.checkMayWait();
        }
        return handle.change(hlc);
    }

    // ---- what the resident asks for

    @Override
    public ByteBuffer read(PageId id) {
        ByteBuffer page = pages.read(id);
        if (overlay.isAlone()) {
            residents.spends(page.remaining());
        }
        return page;
    }

    /** A write of a cluster cannot go to a worker, so it writes pages if its delta would be too large. */
    @Override
    public void spends(int bytes) {
        if (overlay.isAlone()) {
            residents.spends(bytes);
            return;
        }
        if (readBytes > LOOP_BYTES_MAX) {
            elements.pages.readsMuch();
        }
        readBytes += bytes;
        chain.checkSize(handle.draft());
    }

    @Override
    public void addsValue(int size) {
        if (overlay.isAlone()) {
            residents.addsValue(size);
        }
    }

    // ---- changing

    /** Makes the command's changes count, and returns whether there are any. An emptied collection is deleted. */
    boolean commit(boolean isEmptied) {
        if (isEmptied) {
            overlay.changedInPlace(key);
            data.delete(key, null);
            return true;
        }
        if (hlc == 0 || !handle.isChangedAt(hlc)) {
            return false;
        }
        if (overlay.isAlone()) {
            overlay.changedInPlace(key);
        } else {
            chain.append(hlc, handle);
            hlc = 0;
        }
        return true;
    }

    /** See {@link ChainCheckpoints#step}. The tree was opened for a change. A single node has no steps to take. */
    boolean checkpoint(long markHlc) {
        return !overlay.isAlone() && chain.checkpoint(hlc, markHlc);
    }
}
