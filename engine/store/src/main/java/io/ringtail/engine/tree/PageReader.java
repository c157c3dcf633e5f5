package io.ringtail.engine.tree;

import java.nio.ByteBuffer;

/** Reads the stored pages and large values of one {@link ResidentTree}. */
public interface PageReader {
    /** The bytes are valid until the next call. Throws if they are not there, or cannot be read now. */
    ByteBuffer read(PageId id);
}
