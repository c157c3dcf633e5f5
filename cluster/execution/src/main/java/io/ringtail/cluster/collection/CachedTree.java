package io.ringtail.cluster.collection;

import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.view.CausalWrites;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.DeferredChange;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.RecordSink;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.resident.ChainLimits;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PagedTree;
import io.ringtail.engine.tree.VoidChanges;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The header and the {@link PagedTree} of one key, in memory. Commands use it through an {@link OpenTree}. The changes
 * of all commands up to the next save have one version, and make one new root.
 *
 * <p>The header holds the root as an element without a name. Roots that were written at the same time lie side by side
 * there: readers merge them in memory, and the next change stores the merge. So one record decides what the collection
 * is, and a command takes effect whole on each replica. The chain of a root is merged in likewise.
 *
 * <p>Reused for other keys; confined to its thread.
 */
final class CachedTree extends DeferredChange {
    /** A tree that holds more of the heap is saved by the command that has changed it. */
    private static final int DEFERRED_BYTES_MAX = 256 << 10;

    private static final byte[] NO_NAME = {};

    /** How far the command has come that opened the tree last. */
    private enum Stage {
        OPENED,
        COMMITTED,
        /** The key was used in another way, and the tree was saved without the changes of this command. */
        OVERTAKEN
    }

    private final DataView data;
    private final NodeClock clock;
    private final Overlay overlay;
    private final CollectionType type;
    private final long actor;
    private final KeptHeader kept;
    private final Key key;
    private final Record header;
    private final PageRecords pages;
    private final ChainReader chains;
    private final ChainLimits limits;
    private final PagedTree tree;
    private final ShownElements roots = new ShownElements();
    private final ElementChanges change = new ElementChanges();
    private final Context seen = new Context();
    private Stage stage = Stage.COMMITTED;
    /** The version of the command's changes. */
    private long hlc;

    /** Whether the tree is still that of the header which was found. */
    private boolean isOpen;

    /** The pages of checkpoints that a save ends. */
    private List<PageId> abandoned = List.of();

    private int userCount;

    private boolean isLive;

    /** Whether the header shows the collection that the tree continues. */
    private boolean isThere;

    /** Whether the tree was opened from the header, or saved to it. */
    private boolean isOfHeader;

    private @Nullable ByteBuffer soleRoot;

    /** The header whose roots the tree is the merge of, for a reader. Merging may take long. */
    private byte @Nullable [] mergedHeader;

    /** The header before a save that may be undone. */
    private final Record unsavedHeader = new Record();

    private boolean isHeaderSaved;

    CachedTree(DataView data, CollectionView elements, CollectionType type, MergeRule rule) {
        this.data = data;
        this.clock = elements.node.clock;
        this.overlay = elements.overlay;
        this.type = type;
        this.actor = elements.node.store.actor();
        this.kept = elements.newKeptHeader();
        this.key = kept.key;
        this.header = kept.record;
        this.pages = new PageRecords(elements, type, key, header, () -> tree().count());
        this.chains = new ChainReader(elements);
        this.limits = elements.node.store.residents().chainLimits();
        this.tree = new PagedTree(elements.node.treeShape(type), rule, pages);
    }

    PagedTree tree() {
        return tree;
    }

    CollectionType type() {
        return type;
    }

    long hlc() {
        return hlc;
    }

    VoidChanges voids() {
        return pages;
    }

    /** The root that {@link #find} has found, with its chain. Null if the header has several. */
    @Nullable
    ByteBuffer soleRoot() {
        return soleRoot;
    }

    Record header() {
        return header;
    }

    /** When the collection expires; 0 is never. Until a new tree is saved, the header is that of the key's last value. */
    long endMillis() {
        return isThere ? header.expireAtMillis() : 0;
    }

    /** Whether the key that was opened only names the tree's inode. No tree is open then. */
    boolean isPointer() {
        return kept.pointsTo(type);
    }

    /** Whether the key held anything when the command opened it. */
    boolean replacesAnything() {
        return isLive;
    }

    /** An {@link OpenTree} shows this tree until it calls {@link #release}. */
    void retain() {
        userCount++;
    }

    void release() {
        userCount--;
    }

    /** Whether a caller that has retained it so often may open it for any key. */
    boolean isFree(int ownCount) {
        return userCount == ownCount && isIdle();
    }

    // ---- opening

    /** Lets the next command go on with the dirty tree. */
    void resume() {
        restoreMarked();
        isLive = true;
        pages.begin();
        stage = Stage.OPENED;
    }

    /**
     * Reads the header of a key. The tree is empty unless a collection of its type is found. Then {@link #open} follows,
     * unless the command uses a resident.
     *
     * @param replaces whether the tree begins empty, whatever the key holds
     */
    OpenCollection.Found find(Key of, boolean changes, boolean replaces) {
        isOpen = kept.read(of) && isOfHeader && !tree.isChanged() && !header.hasEnds();
        isOfHeader = false;
        isHeaderSaved = false;
        stage = Stage.OPENED;
        pages.begin();
        hlc = changes ? beginChange() : -1;
        abandoned = List.of();
        soleRoot = null;
        if (!replaces && isPointer()) {
            isThere = false;
            return OpenCollection.Found.NOTHING;
        }
        if (!changes) {
            isLive = data.countRead(header);
        }
        isThere = isLive && header.collectionType() == type && !replaces;
        if (isThere) {
            roots.of(header, data.nowMillis());
            soleRoot = header.causal().elementCount() == 1 && roots.find(NO_NAME, 0, 0)
                    ? ByteBuffer.wrap(roots.valueArray(), roots.valueOffset(), roots.valueSize())
                    : null;
            return OpenCollection.Found.COLLECTION;
        }
        mergedHeader = null;
        tree.begin(hlc, actor);
        tree.clear();
        isLive = isLive && !data.isEmptied(key, header);
        return isLive && !replaces ? OpenCollection.Found.ANOTHER_TYPE : OpenCollection.Found.NOTHING;
    }

    /** Opens the tree of the collection that {@link #find} has found. */
    void open(boolean changes) {
        if (!changes && isMergedAlready()) {
            return;
        }
        mergedHeader = null;
        tree.begin(hlc, actor);
        if (!isOpen) {
            openRoots(changes);
        }
        isOfHeader = true;
    }

    private void openRoots(boolean changes) {
        ByteBuffer sole = soleRoot;
        if (sole != null && (!Chain.isIn(sole) || ChainReader.chainOf(sole).isFinished())) {
            ByteBuffer root = Chain.innerRoot(sole);
            tree.open(root.array(), root.position(), root.remaining());
        } else {
            merge(roots.allValues(), changes);
        }
        if (tree.isChanged() && !changes && !header.hasEnds()) {
            mergedHeader = Arrays.copyOf(header.encoded(), header.size());
        }
    }

    /** A list that is gone has been dealt with by another root. */
    private List<PageId> abandonedPages(Chain chain) {
        return chain.freeing() instanceof Chain.Checkpoint freeing
                ? FreeLists.read(
                        freeing, 0, id -> ByteBuffer.wrap(Objects.requireNonNullElse(pages.value(id), new byte[0])))
                : ChainReader.abandonedPages(chain);
    }

    private void merge(List<ByteBuffer> values, boolean changes) {
        List<Chain> all = values.stream().map(ChainReader::chainOf).toList();
        if (all.stream().anyMatch(limits::isLong)) {
            overlay.whenEnded(this::forgetChain);
        }
        tree.mergeChained(chains.roots(key, values, pages, changes));
        if (changes) {
            // Only a leader knows that an unfinished checkpoint will never end. Free lists are of one that has ended.
            abandoned = all.stream()
                    .filter(chain -> chain.freeing() != null || overlay.commit().isAtomic())
                    .flatMap(chain -> abandonedPages(chain).stream())
                    .toList();
        }
    }

    /** A long chain takes much of the heap, and this object may not be used again for long. */
    private void forgetChain() {
        if (isIdle()) {
            mergedHeader = null;
            isOfHeader = false;
            tree.begin(-1, actor);
            tree.clear();
        }
        tree.trim();
    }

    private boolean isMergedAlready() {
        byte[] merged = mergedHeader;
        return merged != null && Arrays.equals(merged, 0, merged.length, header.encoded(), 0, header.size());
    }

    /** Returns the time of the change. A new root claims to know all earlier roots of this node, so it reads them. */
    private long beginChange() {
        long nowMillis = data.nowMillis();
        Record held = overlay.commit().heldBeside(key);
        if (held != null) {
            header.merge(held).detach();
        } else if (overlay.changes().touch(key)) {
            // The staged bytes may be committed and reused before the tree is saved.
            header.detach();
        }
        isLive = header.isLive(nowMillis);
        if (!isLive) {
            CausalWrites.maybeBury(overlay, key, seen, header);
        }
        return CausalWrites.tick(clock, nowMillis, header.maxHlc());
    }

    // ---- changing

    /**
     * Makes the command's changes count, and returns whether it has made any. All that may read pages, restart or fail
     * is done here and not by the save.
     */
    boolean commit(boolean mayBeEmpty) {
        if (stage == Stage.OVERTAKEN) {
            throw new IllegalStateException("a command has used the key of a tree that it was changing");
        }
        boolean isFirst = stage == Stage.OPENED;
        boolean isNew = isFirst && !isThere && !isDirty();
        stage = Stage.COMMITTED;
        if (tree.count() == 0 && !mayBeEmpty) {
            // A collection that was never saved gets a tombstone too, so that WATCH sees that the key was changed.
            if (isFirst && isLive) {
                discard();
                data.delete(key, seen.of(header));
            }
            return isFirst && isLive;
        }
        boolean isChanged = isNew || tree.isChangedSinceSavepoint();
        if (isChanged) {
            tree.balance();
            overlay.defer(this, tree.heldBytes() <= DEFERRED_BYTES_MAX);
        }
        return isChanged;
    }

    @Override
    protected void write(RecordSink sink, boolean mayBeUndone) {
        stage = stage == Stage.OPENED ? Stage.OVERTAKEN : stage;
        kept.forget();
        if (mayBeUndone) {
            unsavedHeader.copyOf(header);
            isHeaderSaved = true;
        }
        pages.beginSave(sink);
        EntryBytes root = tree.save();
        abandoned.forEach(pages::free);
        change.begin(type).put(NO_NAME, 0, 0, root.array(), 0, root.size(), 0, isThere);
        header.changeElements(tree.hlc(), actor, change, seen.of(header), !isThere, data.nowMillis());
        sink.write(key, header, overlay.contexts.prune(header, overlay.commit()));
        pages.endSave(tree.hlc());
        kept.written();
    }

    @Override
    protected void restore(int state) {
        tree.rollBack(state);
        if (isHeaderSaved) {
            isHeaderSaved = false;
            header.copyOf(unsavedHeader);
        }
    }

    @Override
    protected Key key() {
        return key;
    }

    @Override
    protected long bytes() {
        return key.size() + tree.unsavedBytes();
    }

    @Override
    protected boolean isInUse() {
        return userCount > 0;
    }

    @Override
    protected boolean hasUnnamedState() {
        return tree.isChangedSinceSavepoint();
    }

    @Override
    protected int nameState() {
        return tree.savepoint();
    }

    @Override
    protected void forgetStates() {
        tree.forgetSavepoints();
    }
}
