package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.tree.EntrySorter;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeBuilder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A collection that is stored as a {@link Tree}, as one command sees it and changes it. Each such type has a subclass,
 * which says what the keys and values of its tree are.
 *
 * <p>It shows one {@link CachedTree} at a time. A tree that an earlier command of the exclusive section has changed is
 * still in memory, and the next command goes on with it. Reused for every command of a thread; confined to it.
 */
public abstract class OpenTree {
    public enum Purpose {
        READ,
        CHANGE,
        /** The collection begins empty, in place of whatever the key holds. */
        REPLACE
    }

    private static final int SAMPLED_ENTRIES = 16;

    /** About how many times faster an entry changes in a resident than in pages. */
    private static final int RESIDENT_SPEEDUP = 4;

    /** About how many times faster an entry is scanned than looked up. */
    private static final int SCAN_SPEEDUP = 8;

    /** The tree of the key that was opened last. */
    protected Tree tree;

    private final DataView data;
    private final CollectionView elements;
    private final Overlay overlay;
    private final CollectionType type;
    private final MergeRule rule;

    /** The trees that this has made. {@link DeferredChanges} bounds how many are not free. */
    private final List<CachedTree> pool = new ArrayList<>();

    private CachedTree current;

    private final InPlaceTree inPlace;

    private final Pointer pointer;

    // Of the key that was opened last:
    private boolean wasFound;
    private boolean replacesAnything;
    private long countAtOpen;

    protected OpenTree(DataView data, CollectionView elements, CollectionType type, MergeRule rule) {
        this.data = data;
        this.elements = elements;
        this.overlay = elements.overlay;
        this.type = type;
        this.rule = rule;
        inPlace = new InPlaceTree(data, elements, type);
        pointer = new Pointer(data, elements);
        current = new CachedTree(data, elements, type, rule);
        current.retain();
        pool.add(current);
        tree = current.tree();
    }

    /** Opens what a key holds. The collection is empty unless one is found. */
    public final OpenCollection.Found open(Key of, Purpose purpose) {
        pointer.clear();
        Key inode = purpose == Purpose.REPLACE ? null : pointer.resume(of, type);
        OpenCollection.Found found = openStored(inode == null ? of : inode, purpose);
        if (found == OpenCollection.Found.NOTHING && purpose != Purpose.REPLACE && current.isPointer()) {
            found = openStored(pointer.follow(of, current.header()), purpose);
        }
        wasFound = found == OpenCollection.Found.COLLECTION;
        replacesAnything = isResident() || current.replacesAnything();
        // What a command stores in the background is usually large, and cannot be copied once more.
        if (purpose == Purpose.REPLACE && overlay.bulk.isInBackground() && elements.inodes.mayCreate(of)) {
            found = openStored(pointer.allocate(of, type, 0), purpose);
        }
        countAtOpen = tree.count();
        return found;
    }

    private OpenCollection.Found openStored(Key of, Purpose purpose) {
        overlay.section().cover(of);
        if (purpose != Purpose.READ) {
            boolean ignored = overlay.commit().mayHoldElements(type);
            overlay.commit().checkState(of);
        }
        if (purpose != Purpose.REPLACE && overlay.deferred(of) instanceof CachedTree dirty && dirty.type() == type) {
            if (purpose == Purpose.READ) {
                data.countHit();
            }
            show(dirty).resume();
            return OpenCollection.Found.COLLECTION;
        }
        boolean changes = purpose != Purpose.READ;
        if (purpose != Purpose.REPLACE && showResident(inPlace.resume(of, changes))) {
            return OpenCollection.Found.COLLECTION;
        }
        overlay.saveDeferred(of);
        OpenCollection.Found found = show(freeTree(of)).find(of, changes, purpose == Purpose.REPLACE);
        if (found == OpenCollection.Found.COLLECTION && !showResident(inPlace.open(current, changes))) {
            current.open(changes);
        }
        return found;
    }

    /** Returns whether there is a resident tree to show. */
    private boolean showResident(@Nullable Tree opened) {
        if (opened != null) {
            tree = opened;
        }
        return opened != null;
    }

    private boolean isResident() {
        return tree != current.tree();
    }

    private CachedTree show(CachedTree next) {
        current.release();
        next.retain();
        current = next;
        tree = next.tree();
        return next;
    }

    /** Prefers the tree that had the key last, which may not have to be read again. */
    private CachedTree freeTree(Key of) {
        CachedTree free = null;
        for (int i = pool.size() - 1; i >= 0; i--) {
            CachedTree each = pool.get(i);
            if (each.isFree(each == current ? 1 : 0)) {
                if (each.key().isSame(of)) {
                    return each;
                }
                free = each;
            }
        }
        if (free == null) {
            free = new CachedTree(data, elements, type, rule);
            pool.add(free);
        }
        return free;
    }

    /**
     * Makes the changes count. A collection that is empty now is deleted. After that only its size may be asked for.
     * From {@link #open} to here the command must not use the key in another way.
     */
    public final void commit() {
        boolean isEmptied = tree.count() == 0 && !mayBeEmpty();
        if (pointer.isDue(storedKey(), countAtOpen, tree.count()) && estimateBytes() <= Pointer.MOVED_BYTES_MAX) {
            moveToInode();
        }
        boolean isChanged = commitStored(isEmptied);
        if (isEmptied && replacesAnything) {
            pointer.emptied();
        } else if (isChanged) {
            pointer.changed(!wasFound);
        }
    }

    private boolean commitStored(boolean isEmptied) {
        return isResident() ? inPlace.commit(isEmptied) : current.commit(mayBeEmpty());
    }

    private Key storedKey() {
        return isResident() ? inPlace.key() : current.key();
    }

    /** Copies the tree to a new inode, and shows that. The pointer will take the place of the old tree. */
    private void moveToInode() {
        long endMillis = !wasFound ? 0 : isResident() ? inPlace.endMillis() : current.endMillis();
        Key inode = pointer.allocate(storedKey(), type, endMillis);
        CachedTree copy = new CachedTree(data, elements, type, rule);
        OpenCollection.Found ignored = copy.find(inode, true, true);
        TreeBuilder.copy(tree, 0, tree.count(), copy.tree());
        // The old tree ends as after any command, so that a rollback can bring it back.
        boolean ignoredChange = commitStored(false);
        tree = show(copy).tree();
    }

    /**
     * Stages one step that makes pages of the chain at a key, unless its mark is later than a time already. Where no
     * resident can do that, all of the chain becomes pages at once. Returns whether more steps have to follow.
     */
    public final boolean checkpoint(Key of, long markHlc) {
        if (openStored(of, Purpose.CHANGE) != OpenCollection.Found.COLLECTION) {
            return false;
        }
        if (isResident()) {
            return inPlace.checkpoint(markHlc);
        }
        boolean ignored = (tree.count() > 0 || mayBeEmpty()) && current.commit(mayBeEmpty());
        return false;
    }

    protected boolean mayBeEmpty() {
        return false;
    }

    public final CollectionType type() {
        return type;
    }

    /** The entries as they are stored. Only to be read. */
    public final Tree entries() {
        return tree;
    }

    /** How many elements it has. */
    public abstract long size();

    /** Whether the key held anything when it was opened. */
    public final boolean replacesAnything() {
        return replacesAnything;
    }

    /** Whether it is more than its header. */
    public final boolean isLarge() {
        return tree.hasPages();
    }

    /** About how many bytes it takes before compression, judged by a few entries. */
    public final long estimateBytes() {
        long samples = Math.min(tree.count(), SAMPLED_ENTRIES);
        long bytes = 0;
        for (long i = 0; i < samples; i++) {
            bytes += tree.seek(i * tree.count() / samples).entrySize();
        }
        long entryBytes = samples == 0 ? 0 : bytes / samples * tree.count();
        return isResident()
                ? inPlace.key().size() + entryBytes
                : current.key().size() + Math.max(current.header().size(), entryBytes);
    }

    /** Sends a command that only reads to a worker, unless it is in a transaction or has to stay on its event loop. */
    public final void readsMuch() {
        elements.pages.readsMuch();
    }

    /** Sends a command that writes to the background if it is about to go over many entries. */
    public final void maybeTakeLong(long entries) {
        if (overlay.bulk.isLong(entries, 0)) {
            overlay.bulk.takeLong();
        }
    }

    /** The same for changes of single entries. A resident gives up by itself, but only after much work in vain. */
    public final void maybeTakeLongToChange(long entries) {
        maybeTakeLong(isResident() ? entries / RESIDENT_SPEEDUP : entries);
    }

    /** The same for a command that only reads. It goes to a worker, unless it is in the exclusive section. */
    public final void maybeTakeLongToRead(long entries) {
        if (overlay.bulk.isLong(entries, 0)) {
            readsMuch();
            if (overlay.section().isHeld()) {
                overlay.bulk.takeLong();
            }
        }
    }

    /** The same for entries that are read in their order. */
    public final void maybeTakeLongToScan(long entries) {
        maybeTakeLongToRead(entries / SCAN_SPEEDUP);
    }

    /** The same for the removal of a range. A resident tree sends the command away itself, if that takes long. */
    protected final void maybeTakeLongToRemove(long entries) {
        if (!isResident()) {
            maybeTakeLong(entries);
        }
    }

    /**
     * Takes a command that only reads off the event loop, if it can leave. In a cluster a job that holds locks or also
     * writes cannot go to a worker, so it goes to the background.
     */
    public final void takeLongToRead() {
        if (overlay.isAlone()) {
            data.takeLong();
        } else if (!overlay.section().mayBlock()) {
            elements.pages.readsMuch();
            overlay.bulk.takeLong();
        }
    }

    /** Fills this collection, which was opened to be replaced, with all of another one of its type. */
    public final void copy(OpenTree other) {
        copyEntries(other, 0, other.tree.count());
    }

    /** The same with its entries of the ranks {@code [from, to)}. */
    protected final void copyEntries(OpenTree other, long from, long to) {
        long samples = Math.min(to - from, SAMPLED_ENTRIES);
        long bytes = 0;
        maybeTakeLong(to - from);
        for (long i = 0; i < samples; i++) {
            bytes += other.tree.seek(from + i * (to - from) / samples).entrySize() * (to - from) / samples;
        }
        if (overlay.bulk.isLong(0, bytes)) {
            overlay.bulk.takeLong();
        }
        TreeBuilder.copy(other.tree, from, to, current.tree());
    }

    /** Throws unless all nodes speak the version of the node protocol that a feature of the type needs. */
    protected final void checkVersion(int least, String feature) {
        overlay.commit().checkVersion(least, feature);
    }

    /** Whether all nodes speak a version of the node protocol. */
    protected final boolean hasReached(int version) {
        return overlay.commit().hasReached(version);
    }

    /** What fills this collection, which was opened to be replaced. */
    protected final TreeBuilder builder() {
        return new TreeBuilder(current.tree());
    }

    protected final EntrySorter newSorter() {
        return overlay.bulk.newSorter(false);
    }

    /** Whether the command's changes take effect at once, and no other node changes the collection meanwhile. */
    protected final boolean isChangedAlone() {
        return overlay.commit().isAtomic();
    }
}
