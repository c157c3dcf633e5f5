package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * All entries of a tree in a plain map, for witnesses. It loads no page into a resident tree, which would change what
 * later commands read and evict. Confined to its thread.
 */
public final class EntryListing {
    private final PageReader pages;
    private final Map<ByteBuffer, Long> hashes = new HashMap<>();

    private EntryListing(PageReader pages) {
        this.pages = pages;
    }

    /** Returns a hash of each entry's version and value, by its key. Of a large value only the size counts. */
    public static Map<ByteBuffer, Long> of(ResidentTree tree, PageReader pages) {
        EntryListing listing = new EntryListing(pages);
        listing.addNode(tree.root);
        return listing.hashes;
    }

    /** The same for a stored root and its deltas, the oldest delta first. */
    public static Map<ByteBuffer, Long> of(ByteBuffer root, List<ByteBuffer> deltas, PageReader pages) {
        EntryListing listing = new EntryListing(pages);
        listing.addPage(PageFormat.readRoot(
                root.duplicate(), new Writers(), new long[PageFormat.summarySize(root)], new Run(0, 0)));
        for (ByteBuffer delta : deltas) {
            listing.apply(new Run(0, 0).read(delta.array(), delta.arrayOffset() + delta.position(), delta.remaining()));
        }
        return listing.hashes;
    }

    private void addNode(Node node) {
        if (node instanceof Inner inner) {
            Arrays.stream(inner.children, 0, inner.childCount).forEach(this::addNode);
        } else if (node instanceof Leaf leaf) {
            for (int i = 0; i < leaf.count; i++) {
                EntryBytes entry = new EntryBytes();
                int ignored = leaf.copy(i, entry);
                put(entry.array(), 0);
            }
        } else if (node instanceof Stub stub) {
            addStored(stub.id);
            apply(stub.waiting);
            if (stub.replayed != null) {
                apply(new Run(0, 0).read(stub.replayed.array(), 0, stub.replayed.size()));
            }
        }
    }

    private void addStored(PageId id) {
        addPage(PageFormat.readPage(pages.read(id), new Run(0, 0)));
    }

    private void addPage(Page page) {
        for (int i = 0; !page.isLeaf() && i < page.children.length; i++) {
            addStored(page.children[i].savedId());
        }
        apply(page.run);
    }

    private void apply(Run run) {
        for (int i = 0; i < run.count; i++) {
            if (run.has(i, Run.REMOVES)) {
                hashes.remove(ByteBuffer.wrap(run.bytes, run.keyOffset(i), run.keySize(i)));
            } else {
                put(run.bytes, run.keyOffset(i) - Entries.HEAD_SIZE);
            }
        }
    }

    private void put(byte[] bytes, int offset) {
        int head = Entries.head(bytes, offset);
        int size = Entries.valueSize(bytes, offset);
        int valueHash = Entries.isExternal(head)
                ? size
                : ByteBuffer.wrap(bytes, Entries.valueOffset(bytes, offset), size)
                        .hashCode();
        hashes.put(
                ByteBuffer.wrap(bytes, offset + Entries.HEAD_SIZE, Entries.keySize(head)),
                31 * Entries.hlc(bytes, offset) + valueHash);
    }
}
