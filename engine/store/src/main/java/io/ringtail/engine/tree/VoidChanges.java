package io.ringtail.engine.tree;

/** Tells which changes of a tree count for nothing any more. */
public interface VoidChanges {
    /** Whether a deletion of the whole collection has seen a change. */
    boolean isVoid(long hlc, long actor);
}
