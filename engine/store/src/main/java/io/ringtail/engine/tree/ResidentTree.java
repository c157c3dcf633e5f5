package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A tree that stays in memory and is changed in place: a counted B+ tree over the pages of a {@link PagedTree}. A page
 * is read when a search first comes to it, and takes in the changes that wait for it above. A {@link WriteBack} makes
 * pages of what has changed. Commands use it through a {@link ResidentCursor}.
 *
 * <p>Guarded by its owner's lock. The owner calls {@link #free}.
 *
 * <ol>
 *   <li>A node with an {@linkplain Node#origin origin} has the entries of that stub. The nodes beneath it have origins
 *       too, or get them from the write-back that is under way.
 *   <li>A node that loses its origin adds the page to those that the next write-back frees.
 *   <li>A write-back takes the content of {@linkplain Node#isOwed owed} nodes before anything in them is changed.
 *   <li>Only {@link TreeTidier} gives a node a wider range, between two commands. So taking a change back reads
 *       nothing.
 * </ol>
 */
public final class ResidentTree {
    /** Of {@link #touch(int)}: the tree, its root, the root's arrays, and its outer children. */
    public static final int TOUCH_STEPS = 4;

    /** Pages are numbered from here on, and the large values of a change from 0 on. */
    static final int FIRST_PAGE_NUMBER = 1 << 30;

    /** Taking a change back, and a committed {@link Removal}, find all the nodes in memory that they need. */
    static final PageReader NO_PAGES = id -> {
        throw new IllegalStateException("the page " + id + " should be in memory");
    };

    final TreeMemory memory;
    final long[] summary;
    final Writers writers = new Writers();
    final long actor;
    final int writer;

    Node root;
    long count;

    /** The time of the last change. */
    long hlc;

    /** The time of the last change that a write-back has taken in. */
    long takenHlc;

    int changedLeafCount;

    /** Those that no write-back has taken over yet; null if there have been none since the last one. */
    @Nullable
    HeldValues values;

    int nextValueNumber;
    int nextPageNumber = FIRST_PAGE_NUMBER;

    /** Counts changes of the entries' places, so that a cursor knows when it has to search again. */
    int moveCount;

    /** Pages and values that the stored root refers to, and this tree does not. */
    List<PageId> freed = List.of();
    /** Those that are not carried out yet, in their order. {@link #count} still has their entries. */
    List<Removal> removals = List.of();

    /** The stubs that have been given {@linkplain Stub#replayed changes}. Some have been read since. */
    private List<Stub> deferred = List.of();

    @Nullable
    WriteBack writeBack;

    /**
     * Opens a stored root. Throws {@link IllegalArgumentException} if the bytes are none.
     *
     * @param hlc of the last change that its pages have
     * @param actor of the changes that follow
     */
    public ResidentTree(TreeMemory memory, ByteBuffer storedRoot, long hlc, long actor) {
        this.memory = memory;
        this.summary = new long[PageFormat.summarySize(storedRoot)];
        this.actor = actor;
        this.writer = Writers.writerOf(actor);
        this.hlc = hlc;
        this.takenHlc = hlc;
        Page page = PageFormat.readRoot(storedRoot, writers, summary, new Run(0, 0));
        count = page.count();
        root = nodeOf(page, page.run, Child.LEAST_KEY);
    }

    /** The number of entries that a stored root has. */
    public static long countOf(ByteBuffer storedRoot) {
        long[] summary = new long[PageFormat.summarySize(storedRoot)];
        return PageFormat.readRoot(storedRoot.duplicate(), new Writers(), summary, new Run(0, 0))
                .count();
    }

    public int moveCount() {
        return moveCount;
    }

    public long[] copySummary() {
        return summary.clone();
    }

    /** About how many leaves the next write-back will write. */
    public int changedLeafCount() {
        return Math.max(0, changedLeafCount);
    }

    public long changedBytes() {
        return (long) changedLeafCount() * memory.shape.leafBytes();
    }

    public long count() {
        return count;
    }

    public long hlc() {
        return hlc;
    }

    public long actor() {
        return actor;
    }

    /**
     * Reads the objects that a command comes to first, one level deeper with each step. Needs no lock. The result means
     * nothing.
     */
    public long touch(int step) {
        if (step == 0) {
            return count + summary.length;
        }
        Node top = root;
        return top instanceof Inner inner ? inner.touch(step - 1) : top == null ? 0 : top.indexHint;
    }

    // ---- reading pages

    /** The node of a child, which is read if it is not in memory. */
    Node child(Inner parent, int index, PageReader pages) {
        Node child = parent.children[index];
        child.indexHint = index;
        return child instanceof Stub stub ? load(parent, index, stub, pages) : child;
    }

    private Node load(Inner parent, int index, Stub stub, PageReader pages) {
        ByteBuffer bytes = pages.read(stub.id);
        Page page = PageFormat.readPage(bytes, new Run(0, bytes.remaining() / Entries.VERSION_SIZE / 2));
        PageFormat.check(page.height == stub.height(), "its height does not fit its parent");
        Run seen = page.run.under(stub.waiting, 0, stub.waiting.count, page.isLeaf());
        if (stub.replayed != null) {
            Run later = ChainedRoot.lastChanges(stub.replayed);
            seen = seen.under(later, 0, later.count, true);
        }
        PageFormat.check(
                new Page(page.height, seen, page.children).count() == parent.counts[index],
                "its count does not fit its parent");
        Node node = nodeOf(page, seen, parent.lows[index]);
        node.origin = stub;
        parent.set(index, node);
        if (stub.replayed != null) {
            forgetReplayed(stub);
            touch(node);
        }
        return node;
    }

    Leaf read(Stub ofLeaf, PageReader pages) {
        Inner parent = Objects.requireNonNull(ofLeaf.parent);
        return (Leaf) child(parent, parent.indexOf(ofLeaf), pages);
    }

    /** @param seen the page's run with the changes above it */
    private Node nodeOf(Page page, Run seen, byte[] low) {
        if (page.isLeaf()) {
            return new Leaf(seen.bytes, 0, seen.size(), 0, memory);
        }
        Child[] children = page.children;
        Inner inner = new Inner(page.height, children.length + 1);
        for (int i = 0, from = 0; i < children.length; i++) {
            int to = page.endOfChanges(seen, i, from);
            Stub stub = new Stub(children[i].savedId(), page.height - 1, children[i].count(), seen.slice(from, to));
            inner.insert(i, i == 0 ? low : children[i].low(), stub.storedCount + seen.added(from, to), stub, memory);
            from = to;
        }
        return inner;
    }

    /** The leaf whose range has a key. */
    Leaf leafOf(byte[] key, int offset, int size, PageReader pages) {
        long prefix = Inner.prefixOf(key, offset, size);
        Node node = root;
        while (node instanceof Inner inner) {
            node = child(inner, inner.childOf(prefix, key, offset, size), pages);
        }
        return (Leaf) node;
    }

    /** The same, but a leaf that is not in memory stays unread. */
    Node leafOrStubOf(byte[] key, int offset, int size, PageReader pages) {
        long prefix = Inner.prefixOf(key, offset, size);
        Node node = root;
        while (node instanceof Inner inner) {
            int index = inner.childOf(prefix, key, offset, size);
            node = inner.height() == 1 ? inner.children[index] : child(inner, index, pages);
            node.indexHint = index;
        }
        return node;
    }

    /** How many keys come before those of a node. */
    static long rankOf(Node node) {
        long rank = 0;
        for (Node at = node; at.parent != null; at = at.parent) {
            rank += at.parent.countBefore(at.parent.indexOf(at));
        }
        return rank;
    }

    // ---- changing

    /** Comes before any change of a node. */
    void touch(Node node) {
        if (writeBack != null) {
            writeBack.preserve(node);
        }
        changedLeafCount += node instanceof Leaf && node.origin != null ? 1 : 0;
        for (Node at = node; at != null && at.origin != null; at = at.parent) {
            addFreed(at.origin.id);
            at.origin = null;
        }
    }

    void addFreed(PageId id) {
        if (freed.isEmpty()) {
            freed = new ArrayList<>();
        }
        freed.add(id);
    }

    void holdValue(PageId id, byte[] array, int offset, int size) {
        values = values == null ? new HeldValues(memory, writer) : values;
        values.add(id, array, offset, size);
    }

    /** Appends a copy of a large value. Returns false if the value is a record. */
    boolean copyHeldValue(PageId id, EntryBytes into) {
        return (values != null && values.copy(id, into)) || (writeBack != null && writeBack.copyValue(id, into));
    }

    /** Frees a large value whose removal is final, or has the next write-back free its record. */
    void freeValue(PageId id) {
        if (values == null || !values.remove(id)) {
            addFreed(id);
        }
    }

    void addToCounts(Node leaf, int added) {
        for (Node at = leaf; at.parent != null; at = at.parent) {
            at.parent.counts[at.parent.indexOf(at)] += added;
        }
        count += added;
        moveCount++;
    }

    void remove(Leaf leaf, int from, int to) {
        touch(leaf);
        leaf.remove(from, to, memory);
        addToCounts(leaf, from - to);
    }

    /** Adds an entry again whose removal is taken back. */
    void restore(byte[] entry, int offset, int size) {
        int keyOffset = offset + Entries.HEAD_SIZE;
        int keySize = Entries.keySize(Entries.head(entry, offset));
        Leaf leaf = leafOf(entry, keyOffset, keySize, NO_PAGES);
        insert(leaf, ~leaf.search(entry, keyOffset, keySize), entry, offset, size);
    }

    /** Adds an entry at the place of its key. */
    void insert(Leaf leaf, int index, byte[] entry, int offset, int size) {
        touch(leaf);
        Leaf target = leaf;
        int place = index;
        if (!leaf.hasRoom(size)) {
            if (leaf.count > 0 && leaf.usedBytes + Leaf.SLOT_SIZE + size > memory.shape.leafBytes()) {
                // Keys that come in order leave full leaves behind them. Only other keys halve a leaf.
                boolean isInOrder = index == 0 || index == leaf.count || index == leaf.lastAdded + 1;
                int at = isInOrder ? index : (leaf.count + 1) / 2;
                Leaf upper = split(leaf, at, index == at && at > 0 ? entry : null, offset);
                target = index >= at && at > 0 ? upper : leaf;
                place = target == upper ? index - at : index;
            }
            makeRoom(target, size);
        }
        target.insert(place, entry, offset, size, memory);
        addToCounts(target, 1);
    }

    private void makeRoom(Leaf leaf, int entrySize) {
        if (!leaf.hasRoom(entrySize)) {
            int needed = leaf.usedBytes + Leaf.SLOT_SIZE + entrySize;
            leaf.rebuild(leaf.count, Math.max(needed, Math.min(needed + needed / 2, memory.shape.leafBytes())), memory);
        }
    }

    /**
     * Moves the entries from an index on into a new leaf.
     *
     * @param first the entry that is about to become the first of the new leaf, if any
     */
    private Leaf split(Leaf leaf, int at, byte @Nullable [] first, int firstOffset) {
        int leafBytes = memory.shape.leafBytes();
        EntryBytes moved = leaf.copy(at, leaf.count, memory.entries.clear(), memory);
        byte[] least = first == null ? moved.array() : first;
        int keyOffset = (first == null ? 0 : firstOffset) + Entries.HEAD_SIZE;
        int keySize = Entries.keySize(Entries.head(least, keyOffset - Entries.HEAD_SIZE));
        byte[] low = at == 0
                ? new EntryBytes(keySize).add(least, keyOffset, keySize).array()
                : leaf.boundBehind(at, least, keyOffset, keySize, memory);
        Leaf upper = new Leaf(moved.array(), 0, moved.size(), leafBytes, memory);
        leaf.remove(at, leaf.count, memory);
        changedLeafCount++;
        addBehind(leaf, low, upper.count, upper);
        return upper;
    }

    /** Gives a node a neighbor that has taken so many of its keys. */
    private void addBehind(Node node, byte[] low, long taken, Node neighbor) {
        Inner parent = node.parent != null ? node.parent : deepen();
        int index = parent.indexOf(node);
        parent.insert(index + 1, low, taken, neighbor, memory);
        parent.counts[index] -= taken;
        if (parent.childCount > memory.shape.fanout()) {
            Inner upper = parent.split(memory);
            addBehind(parent, upper.lows[0], upper.countBefore(upper.childCount), upper);
        }
    }

    /** Makes the root the only child of a new one. */
    Inner deepen() {
        Inner top = new Inner(root.height() + 1, 2);
        top.insert(0, Child.LEAST_KEY, count, root, memory);
        root = top;
        return top;
    }

    /** Whether the root may stand in a header as it is. */
    boolean fitsHeader() {
        TreeShape stored = memory.shape.stored();
        return root instanceof Inner inner
                ? 2 * inner.childCount <= stored.fanout() && inner.lowBytes() <= stored.rootBytes()
                : ((Leaf) root).usedBytes - Leaf.SLOT_SIZE * count <= stored.rootBytes();
    }

    // ---- changes of unread leaves

    /** Notes a change at the stub of its leaf. Returns false if the leaf has to be read, to be split or joined. */
    boolean maybeDefer(Stub stub, Run changes, int index) {
        Inner parent = Objects.requireNonNull(stub.parent);
        int added = changes.added(index, index + 1);
        int size = changes.size(index, index + 1);
        if ((stub.replayed == null ? 0 : stub.replayed.size()) + size > memory.shape.leafBytes()
                || 2 * (parent.counts[parent.indexOf(stub)] + added) <= stub.storedCount) {
            return false;
        }
        if (stub.replayed == null) {
            stub.replayed = new EntryBytes();
            changedLeafCount++;
            touch(parent);
            deferred = deferred.isEmpty() ? new ArrayList<>() : deferred;
            deferred.add(stub);
        }
        stub.replayed.add(changes.bytes, changes.size(0, index), size);
        memory.heapBytes += size;
        addToCounts(stub, added);
        return true;
    }

    private void forgetReplayed(Stub stub) {
        memory.heapBytes -= Objects.requireNonNull(stub.replayed).size();
        changedLeafCount--;
        stub.replayed = null;
    }

    /**
     * Reads about so many bytes of the leaves whose changes were only noted. Returns whether none is left, so that a
     * {@link WriteBack} may begin.
     */
    public boolean readDeferred(int bytes, PageReader pages) {
        for (int left = bytes; !deferred.isEmpty(); deferred.removeLast()) {
            if (deferred.getLast().replayed != null) {
                if (left <= 0) {
                    return false;
                }
                left -= read(deferred.getLast(), pages).capacity();
            }
        }
        deferred = List.of();
        return true;
    }

    // ---- long removals

    void order(Removal removal) {
        if (removals.isEmpty()) {
            removals = new ArrayList<>();
        }
        removals.add(removal);
    }

    void forget(Removal removal) {
        if (!removals.isEmpty()) {
            removals.remove(removal);
        }
    }

    public boolean hasRemovals() {
        return !removals.isEmpty();
    }

    /** Whether a committed command has left a {@linkplain Removal sweep} that is not over. */
    public boolean isSweeping() {
        return !removals.isEmpty() && removals.getFirst().isCommitted();
    }

    /** Goes on with a committed sweep, for about so many bytes of leaves. No command is changing the tree. */
    public void sweep(int bytes) {
        for (int left = bytes; left > 0 && isSweeping(); ) {
            Removal sweep = removals.getFirst();
            Leaf leaf = sweep.nextLeaf(NO_PAGES);
            left -= leaf.capacity();
            sweep.step(leaf);
            if (TreeTidier.isSmall(leaf, memory)) {
                TreeTidier.tidy(this, leaf);
            }
        }
    }

    // ---- memory

    /** Lets go of all nodes that are stored as they are. The pages of a write-back are not stored before it ends. */
    public void shed() {
        // A sweep needs its leaves.
        if (removals.isEmpty()) {
            moveCount++;
            shed(root);
        }
    }

    private void shed(Node node) {
        for (int i = 0; node instanceof Inner inner && i < inner.childCount; i++) {
            Node child = inner.children[i];
            if (child.origin == null || (writeBack != null && child.origin.id.hlc() == writeBack.hlc())) {
                shed(child);
            } else {
                inner.set(i, child.origin);
                free(child);
            }
        }
    }

    /** Gives all memory back. Changes that were not written back are lost. */
    public void free() {
        if (writeBack != null) {
            writeBack.abandon();
        }
        if (values != null) {
            values.free();
        }
        free(root);
    }

    void free(Node node) {
        node.parent = null;
        if (node instanceof Leaf leaf) {
            changedLeafCount -= leaf.origin == null ? 1 : 0;
            leaf.free(memory);
        } else if (node instanceof Stub stub && stub.replayed != null) {
            forgetReplayed(stub);
        } else if (node instanceof Inner inner) {
            memory.heapBytes -= inner.heapBytes();
            for (int i = 0; i < inner.childCount; i++) {
                free(inner.children[i]);
            }
        }
    }
}
