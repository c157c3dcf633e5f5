package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes pages and a root of a {@link ResidentTree} as it is at one moment, in steps between which the tree may change:
 * a fuzzy checkpoint. At that moment it only encodes the root, and names the root's changed children. These are
 * <i>owed</i>. Each step takes an owed node: it writes a leaf, or does with an inner node what was done with the root.
 * A change first has the owed nodes on its path taken. Its leaf is only copied, which costs far less than writing it.
 * The write-back also takes the tree's {@link HeldValues} over, and writes one with each of its first steps.
 *
 * <p>Guarded by the lock of its tree. No command may be in the midst of a change when it begins.
 */
public final class WriteBack {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record InnerPage(PageId id, byte[] bytes) {}

    private final ResidentTree tree;
    private final PageSink sink;
    private final long hlc;
    private final ArrayDeque<Node> owed = new ArrayDeque<>();
    private final ArrayDeque<InnerPage> innerPages = new ArrayDeque<>();
    private final ArrayDeque<Leaf> copies = new ArrayDeque<>();
    private final EntryBytes page = new EntryBytes();
    private final @Nullable HeldValues values;
    private final List<PageId> freed;
    private final byte[] root;
    private final int rootPageOffset;

    public WriteBack(ResidentTree tree, PageSink sink) {
        this(tree, tree.hlc, sink);
    }

    /** @param hlc of the ids of its pages. No other write-back of the tree's actor has it, unless that was adopted */
    public WriteBack(ResidentTree tree, long hlc, PageSink sink) {
        assert tree.writeBack == null && tree.removals.isEmpty();
        this.tree = tree;
        this.sink = sink;
        this.hlc = hlc;
        if (!tree.fitsHeader()) {
            Inner ignored = tree.deepen();
        }
        tree.writers.add(tree.actor, tree.takenHlc + 1, hlc);
        tree.takenHlc = hlc;
        tree.writeBack = this;
        freed = tree.freed;
        tree.freed = List.of();
        values = tree.values;
        tree.values = null;
        if (tree.root instanceof Inner inner) {
            nameChildren(inner);
        }
        tree.changedLeafCount = 0;
        PageFormat.writeRootHead(tree.writers, tree.summary, page.clear());
        rootPageOffset = page.size();
        if (tree.root instanceof Inner inner) {
            encode(inner);
        } else {
            encode((Leaf) tree.root);
        }
        root = page.copy();
    }

    /**
     * Takes care of what a write-back has left behind that a crash has cut short. A value that the tree still has needs
     * no second record. The next write-back frees the rest. Its pages get other numbers, because they may have other
     * content.
     */
    public static void adoptOrphans(ResidentTree tree, Collection<PageId> orphans) {
        // The log may have a record twice.
        for (PageId id : new LinkedHashSet<>(orphans)) {
            if (tree.values == null || !tree.values.remove(id)) {
                tree.addFreed(id);
                tree.nextPageNumber = Math.max(tree.nextPageNumber, PageId.serial(id.number()) + 1);
            }
        }
    }

    /** The ids that the pages of a write-back may have, of which only the version and the count of pages are known. */
    public static List<PageId> possibleIds(long hlc, long actor, int pageCount) {
        List<PageId> ids = new ArrayList<>();
        for (int i = 0; i < pageCount; i++) {
            PageId id = idOf(hlc, actor, i);
            ids.add(id);
            ids.add(new PageId(hlc, id.writer(), id.number() | PageId.PLAIN_LEAF));
        }
        return ids;
    }

    public static PageId idOf(long hlc, long actor, int index) {
        return new PageId(hlc, Writers.writerOf(actor), ResidentTree.FIRST_PAGE_NUMBER + index);
    }

    private void nameChildren(Inner parent) {
        for (int i = 0; i < parent.childCount; i++) {
            Node child = parent.children[i];
            if (child instanceof Stub || child.origin != null) {
                continue;
            }
            boolean isPlain = child instanceof Leaf leaf && !leaf.mayHaveLargeValues;
            PageId id = new PageId(hlc, tree.writer, nextNumber() | (isPlain ? PageId.PLAIN_LEAF : 0));
            child.origin = new Stub(id, child.height(), parent.counts[i], Run.EMPTY);
            child.isOwed = true;
            owed.push(child);
        }
    }

    private int nextNumber() {
        return tree.nextPageNumber++;
    }

    /** The changes that waited above an unchanged child go on waiting, in this page. */
    private void encode(Inner inner) {
        List<Run> waiting = new ArrayList<>();
        page.addByte(inner.height()).addByte(inner.childCount);
        for (int i = 0; i < inner.childCount; i++) {
            Node child = inner.children[i];
            Stub stub = child instanceof Stub unread ? unread : Objects.requireNonNull(child.origin);
            PageFormat.writeChild(stub.storedCount, stub.id, inner.lows[i], page);
            if (stub.waiting.count > 0) {
                waiting.add(stub.waiting);
            }
        }
        waiting.forEach(run -> page.add(run.bytes, 0, run.size()));
    }

    private void encode(Leaf leaf) {
        EntryBytes ignored = leaf.copy(0, leaf.count, page.addByte(0).addByte(0), tree.memory);
    }

    /** See {@link HeldValues#copy}. */
    boolean copyValue(PageId id, EntryBytes into) {
        return values != null && values.copy(id, into);
    }

    /** A node is about to be changed. */
    void preserve(Node node) {
        if (node.parent != null) {
            preserve(node.parent);
        }
        if (node.isOwed && node instanceof Inner inner) {
            take(inner);
        } else if (node.isOwed && node instanceof Leaf leaf) {
            copies.add(new Leaf(leaf, tree.memory));
            leaf.isOwed = false;
        }
    }

    private void take(Inner inner) {
        nameChildren(inner);
        page.clear();
        encode(inner);
        innerPages.add(new InnerPage(Objects.requireNonNull(inner.origin).id, page.copy()));
        inner.isOwed = false;
    }

    private void write(Leaf leaf) {
        page.clear();
        encode(leaf);
        sink.write(Objects.requireNonNull(leaf.origin).id, page.array(), page.size());
        leaf.isOwed = false;
    }

    /** Writes one page or large value. Returns false if none is left. */
    public boolean step() {
        if (!copies.isEmpty()) {
            write(copies.getFirst());
            copies.removeFirst().free(tree.memory);
            return true;
        }
        if (values != null && values.writeFirst(sink)) {
            return true;
        }
        while (innerPages.isEmpty() && !owed.isEmpty()) {
            Node node = owed.getFirst();
            if (!node.isOwed) {
                owed.removeFirst();
            } else if (node instanceof Inner inner) {
                take(inner);
            } else {
                write((Leaf) node);
                return true;
            }
        }
        InnerPage inner = innerPages.peek();
        if (inner != null) {
            sink.write(inner.id, inner.bytes, inner.bytes.length);
            innerPages.removeFirst();
        }
        return inner != null;
    }

    /** The time of the last change that it has. */
    public long hlc() {
        return hlc;
    }

    /** To be stored when all pages are. */
    public byte[] root() {
        return root;
    }

    /** The part of the {@link #root} that follows its writers and its summary. */
    public ByteBuffer rootPage() {
        return ByteBuffer.wrap(root, rootPageOffset, root.length - rootPageOffset);
    }

    /** How many pages it has named so far. All that it has written are among them. */
    public int pageCount() {
        return tree.nextPageNumber - ResidentTree.FIRST_PAGE_NUMBER;
    }

    /** What the stored root refers to, and the new one does not. */
    public List<PageId> freed() {
        return freed;
    }

    /** Its tree is being freed. */
    void abandon() {
        tree.writeBack = null;
        if (values != null) {
            values.free();
        }
        while (!copies.isEmpty()) {
            copies.removeFirst().free(tree.memory);
        }
    }

    /** The root has been stored. */
    public void end() {
        if (values != null) {
            values.free();
        }
        tree.writeBack = null;
        // Ids of a later time cannot clash with these.
        tree.nextPageNumber = ResidentTree.FIRST_PAGE_NUMBER;
    }
}
