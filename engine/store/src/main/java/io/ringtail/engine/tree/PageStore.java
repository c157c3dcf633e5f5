package io.ringtail.engine.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where the pages and large values of one {@link PagedTree} are kept. Reads may throw, and end the tree's use. */
public interface PageStore extends VoidChanges {
    /** Null if the page is not there: it was freed, or has not arrived. */
    @Nullable Page page(PageId id);

    /** Likewise. The caller does not change the array. */
    byte @Nullable [] value(PageId id);

    /** A read has thrown. Tells what the next attempt is likely to read, too. */
    default void expect(List<PageId> ids) {}

    /** What to throw when something is not there that a root refers to. */
    RuntimeException missing();

    

    /**
     * Stores a page or a value. The bytes are valid for the call.
     *
     * @param page the same decoded, if it may be read soon; else null
     */
    void write(PageId id, byte[] bytes, int size, @Nullable Page page);

    /** The new root does not refer to this any more. */
    void free(PageId id);
}
