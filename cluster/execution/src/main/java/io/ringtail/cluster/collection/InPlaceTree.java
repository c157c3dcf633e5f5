package io.ringtail.cluster.collection;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.resident.ResidentSession;
import io.ringtail.engine.resident.TreeHandle;
import io.ringtail.engine.tree.Tree;
import org.jspecify.annotations.Nullable;

/**
 * The resident tree of one key on a node alone, as a command uses it through an {@link OpenTree}. Reused; confined to its thread.
 *
 * <p>Only event loops use resident trees, because they hold the write lock meanwhile. Any other
 * command has the tree written back, and uses its records through a {@link CachedTree}.
 */
final class InPlaceTree implements ResidentUse {
    /** A queue that is nearly empty is deleted and made anew all the time. Its header is all there is to change. */
    private static final int COUNT_MIN = 4;

    private final DataView data;
    private final NodeCollections node;
    private final Overlay overlay;
    private final CriticalSection section;
    private final ResidentSession residents;
    private final CollectionType type;
    private final TreeHandle handle;
    private final Key key = new Key();
    private final Record staged = new Record();

    /** The version of the command's changes. */
    private long hlc;

    InPlaceTree(DataView data, CollectionView elements, CollectionType type) {
        this.data = data;
        this.node = elements.node;
        this.overlay = elements.overlay;
        this.section = overlay.section();
        this.residents = overlay.residents();
        this.type = type;
        this.handle = new TreeHandle(residents);
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public long endMillis() {
        return handle.endMillis();
    }

    /** Returns null if the command has to use the key's records. They have all changes then. */
    @Nullable
    Tree open(Key of, boolean changes) {
        if (!overlay.isAlone()) {
            return null;
        }
        if (!overlay.mayUseResidents()) {
            writeBack(of);
            return null;
        }
        boolean isStaged = overlay.changes().touch(of);
        if (isStaged) {
            overlay.read(of, staged, ValuePart.ALL);
        }
        if (!handle.find(of, type, isStaged ? staged : null)
                || (handle.endMillis() != 0 && handle.endMillis() <= section.nowMillis())) {
            return null;
        }
        if (Witnesses.ARE_ON) {
            handle.witness();
        }
        if (!changes) {
            data.countHit();
        }
        return use(of, changes);
    }

    private void writeBack(Key of) {
        if (section.isHeld() && section.mayBlock() && !overlay.isSuspended() && residents.hasMuchToWriteBack(of)) {
            section.doOutside(of, kept -> residents.writeBack(kept, true));
        }
        overlay.writeBack(of);
    }

    /** Makes a tree resident that a command has just opened from its records, if that pays. Returns null if not. */
    @Nullable
    Tree admit(CachedTree opened, boolean changes) {
        Tree stored = opened.tree();
        boolean pays = stored.hasPages() || (changes && stored.count() >= COUNT_MIN);
        return pays
                        && overlay.isAlone()
                        && overlay.mayUseResidents()
                        && opened.isAsStored()
                        && handle.admit(opened.key(), opened.header())
                ? use(opened.key(), changes)
                : null;
    }

    private @Nullable Tree use(Key of, boolean changes) {
        key.setEncoded(of.bytes(), 0, of.size());
        if (!changes) {
            return handle.read();
        }
        if (!handle.takesChangesBy(node.store.actor())) {
            if (residents.hasMuchToWriteBack(of)) {
                // A worker writes the tree back in steps, while other commands go on.
                section.checkMayWait();
                section.cover(Stripes.ALL);
            }
            residents.writeBack(of, false);
            return null;
        }
        hlc = CausalWrites.tick(node.clock, section.nowMillis(), handle.latestHlc());
        if (handle.endMillis() != 0 && HybridLogicalClock.millis(hlc) >= handle.endMillis()) {
            // The hybrid time is ahead of the clock. The header has to say that the expiry ends this change too.
            section.checkMayWait();
        }
        return handle.change(hlc);
    }

    @Override
    public boolean commit(boolean isEmptied) {
        boolean isChanged = isEmptied || handle.latestHlc() == hlc;
        overlay.changedInPlace(key);
        if (isEmptied) {
            data.delete(key, null);
        }
        return isChanged;
    }
}
