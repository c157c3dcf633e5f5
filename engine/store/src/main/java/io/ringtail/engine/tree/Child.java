package io.ringtail.engine.tree;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What an inner page knows of a page beneath it. Immutable.
 *
 * @param low the least key of the child's range, which ends where that of the next child begins
 * @param count of the keys in the child and beneath it, without the changes that wait above it
 * @param id null until the page is saved
 * @param unsaved the page until then
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Child(byte[] low, long count, @Nullable PageId id, @Nullable Page unsaved) {
    static final byte[] LEAST_KEY = {};

    static Child of(byte[] low, Page page) {
        return new Child(low, page.count(), null, page);
    }

    PageId savedId() {
        return Objects.requireNonNull(id);
    }
}
