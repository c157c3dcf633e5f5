package io.ringtail.engine.tree;

import org.jspecify.annotations.Nullable;

/** A place in a {@link ResidentTree}: a page that is in memory, or the {@link Stub} of one that is not. */
abstract sealed class Node permits Leaf, Inner, Stub {
    /** Null for the root, and for a node that has left its tree. */
    @Nullable
    Inner parent;

    /** The stored page that has the same entries. Null once the node has been changed, and for the root. */
    @Nullable
    Stub origin;

    /** Whether a {@link WriteBack} has named it as a page, and has yet to take its content. */
    boolean isOwed;

    /** Where it was among its parent's children when somebody looked last. */
    int indexHint;

    /** 0 for a leaf. */
    abstract int height();
}
