package io.ringtail.cluster.execution;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A collection that is stored as a {@link Tree}, as one command sees it and changes it. Each such type has a subclass,
 * which says what the keys and values of its tree are.
 *
 * <p>The header holds the root as an element without a name. Roots that were written at the same time lie side by side
 * there: readers merge them in memory, and the next change stores the merge. So one record decides what the collection
 * is, and a command takes effect whole on each replica.
 *
 * <p>Reused for every command of a thread; confined to it.
 */
public abstract class OpenTree {
    public enum Purpose {
        READ,
        CHANGE,
        /** The collection begins empty, in place of whatever the key holds. */
        REPLACE
    }

    private enum Batching { NO, BEGUN, OPENED, COMMITTED }

    private static final byte[] NO_NAME = {};
    private static final int SAMPLED_ENTRIES = 16;

    protected final Tree tree;

    private final Execution execution;
    private final CollectionType type;
    private final long actor;
    private final KeptHeader kept;
    private final Key key;
    private final Record header;
    private final PageRecords pages;
    private final ShownElements roots = new ShownElements();
    private final ElementChanges change = new ElementChanges();
    private final Context seen = new Context();
    private boolean isLive;
    private boolean isThere;

    /** Whether the tree was opened from the header, or saved to it. */
    private boolean isOfHeader;

    private Batching batching = Batching.NO;

    /** The header whose roots the tree is the merge of, for a reader. Merging may take long. */
    private byte @Nullable [] mergedHeader;

    protected OpenTree(Execution execution, CollectionType type, MergeRule rule) {
        this.execution = execution;
        this.type = type;
        this.actor = execution.node.store().actor();
        this.kept = execution.view().newKeptHeader();
        this.key = kept.key;
        this.header = kept.record;
        this.pages = new PageRecords(execution, type, key, header);
        this.tree = new Tree(execution.node.treeShape(), rule, pages);
    }

    /** Opens what a key holds. The collection is empty unless one is found. */
    public final OpenCollection.Found open(Key of, Purpose purpose) {
        batching = batching == Batching.NO ? batching : Batching.OPENED;
        if (purpose != Purpose.READ) {
            boolean ignored = execution.overlay.commit.mayHoldElements(type);
            execution.overlay.commit.checkState(of);
        }
        boolean isOpen = kept.read(of) && isOfHeader && !tree.isChanged() && !header.hasEnds();
        isOfHeader = false;
        pages.begin();
        long hlc = -1;
        if (purpose == Purpose.READ) {
            isLive = execution.view().countRead(header);
        } else {
            hlc = beginChange();
        }
        isThere = isLive && header.collectionType() == type && purpose != Purpose.REPLACE;
        if (isThere && purpose == Purpose.READ && isMergedAlready()) {
            return OpenCollection.Found.COLLECTION;
        }
        mergedHeader = null;
        tree.begin(hlc, actor);
        if (!isThere) {
            tree.clear();
            isLive = isLive && !execution.view().isEmptied(key, header);
            boolean isOther = isLive && purpose != Purpose.REPLACE;
            return isOther ? OpenCollection.Found.ANOTHER_TYPE : OpenCollection.Found.NOTHING;
        }
        if (!isOpen) {
            openRoots(purpose);
        }
        isOfHeader = true;
        return OpenCollection.Found.COLLECTION;
    }

    private void openRoots(Purpose purpose) {
        roots.of(header, execution.section.nowMillis());
        if (header.causal().elementCount() == 1 && roots.find(NO_NAME, 0, 0)) {
            tree.open(roots.valueArray(), roots.valueOffset(), roots.valueSize());
        } else {
            tree.merge(roots.allValues());
        }
        if (tree.isChanged() && purpose == Purpose.READ && !header.hasEnds()) {
            mergedHeader = Arrays.copyOf(header.encoded(), header.size());
        }
    }

    private boolean isMergedAlready() {
        byte[] merged = mergedHeader;
        return merged != null && Arrays.equals(merged, 0, merged.length, header.encoded(), 0, header.size());
    }

    /** Returns the time of the change. A new root claims to know all earlier roots of this node, so it reads them. */
    private long beginChange() {
        long nowMillis = execution.section.nowMillis();
        Record held = execution.overlay.commit.heldBeside(key);
        if (held != null) {
            header.merge(held).detach();
        }
        isLive = header.isLive(nowMillis);
        return CollectionWriter.tick(execution.node.clock(), nowMillis, header.maxHlc());
    }

    /** Stages the changes. A collection that is empty now is deleted. After that only its size may be asked for. */
    public final void commit() {
        if (batching != Batching.NO) {
            batching = Batching.COMMITTED;
        } else if (tree.count() == 0 && !mayBeEmpty()) {
            if (isLive) {
                execution.view().delete(key, seen.of(header));
            }
        } else if (tree.isChanged() || !isThere) {
            kept.forget();
            EntryBytes root = tree.save();
            change.begin(type).put(NO_NAME, 0, 0, root.array(), 0, root.size(), 0, isThere);
            header.changeElements(tree.hlc(), actor, change, seen.of(header), !isThere, execution.section.nowMillis());
            execution.overlay.write(key, header, true);
            pages.bury(tree.hlc());
            kept.written();
        }
    }

    /** Until {@link #endBatch} all commands open one key to change it, and their commits are put off. */
    public final void beginBatch() {
        batching = Batching.BEGUN;
    }

    /** Whether the collection exists, and an earlier command of the batch has opened it. */
    public final boolean isOpenInBatch() {
        return (batching == Batching.OPENED || batching == Batching.COMMITTED) && (isThere || tree.isChanged());
    }

    public final void commitBatch() {
        boolean isDue = batching == Batching.COMMITTED;
        endBatch();
        if (isDue) {
            commit();
        }
    }

    public final void endBatch() {
        batching = Batching.NO;
    }

    protected boolean mayBeEmpty() {
        return false;
    }

    public final CollectionType type() {
        return type;
    }

    /** How many elements it has. */
    public abstract long size();

    /** Whether the key held anything when it was opened. */
    public final boolean replacesAnything() {
        return isLive;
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
        return key.size() + Math.max(header.size(), samples == 0 ? 0 : bytes / samples * tree.count());
    }

    /** Fills this empty collection with all of another one of its type. */
    public final void copy(OpenTree other) {
        tree.copy(other.tree);
    }
}
