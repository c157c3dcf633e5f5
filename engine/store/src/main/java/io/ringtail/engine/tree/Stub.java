package io.ringtail.engine.tree;

import org.jspecify.annotations.Nullable;

/** A stored page with the changes that wait for it in the pages above: all that is needed to read it. */
final class Stub extends Node {
    final PageId id;

    /** Of the keys in the page and beneath it, without the waiting changes. */
    final long storedCount;

    final Run waiting;
    /**
     * What a {@link ChainReplay} has changed in this leaf without reading it, in the order of the changes. Null if it
     * has changed nothing, and once the leaf has been read.
     */
    @Nullable
    EntryBytes replayed;

    private final int height;

    Stub(PageId id, int height, long storedCount, Run waiting) {
        this.id = id;
        this.height = height;
        this.storedCount = storedCount;
        this.waiting = waiting;
    }

    /** Whether it is known to be a leaf without large values. */
    boolean isPlainLeaf() {
        return id.isPlainLeaf() && !waiting.hasLargeValues();
    }

    @Override
    int height() {
        return height;
    }
}
