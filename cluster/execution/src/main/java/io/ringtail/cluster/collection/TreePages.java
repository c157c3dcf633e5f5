package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.FreedPages;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageReader;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads, stages and frees the pages and large values of the resident tree that a command uses. Every method may restart
 * the command. Reused; confined to its thread.
 */
final class TreePages implements PageReader {
    private static final int KEPT_BYTES_MAX = 64 << 10;

    /** The key of the tree. It is set when a command opens one. */
    final Key tree;

    final CollectionType type;
    private final CollectionView elements;
    private final Key pageKey = new Key();
    private Record page = new Record();

    TreePages(CollectionView elements, Key tree, CollectionType type) {
        this.elements = elements;
        this.tree = tree;
        this.type = type;
    }

    private Key keyOf(PageId id) {
        return MemberKeys.set(pageKey, tree, type.id(), id.bytes(), 0, PageId.SIZE);
    }

    @Override
    public ByteBuffer read(PageId id) {
        page = page.size() > KEPT_BYTES_MAX ? new Record() : page;
        elements.pages.read(tree, keyOf(id), page);
        if (!page.isLive(0)) {
            throw elements.pages.missing();
        }
        return ByteBuffer.wrap(page.valueArray(), page.valueOffset(), page.valueSize());
    }

    void write(Link version, PageId id, byte[] array, int offset, int size) {
        page.clear().addSibling(version.hlc(), version.actor(), null, array, offset, size, 0);
        elements.overlay.write(keyOf(id), page, true);
        page.clear();
    }

    void bury(Link version, List<PageId> ids) {
        if (!ids.isEmpty()) {
            Key copy = new Key().setEncoded(tree.bytes(), 0, tree.size());
            elements.overlay.bury(new FreedPages(copy, type.id(), List.copyOf(ids), version.hlc(), version.actor()));
        }
    }
}
