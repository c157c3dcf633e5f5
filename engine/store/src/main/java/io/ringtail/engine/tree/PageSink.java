package io.ringtail.engine.tree;

/** Takes the pages and large values that a {@link WriteBack} makes of one tree. */
public interface PageSink {
    /** The bytes are {@code array[0, size)}, and are valid for the call. */
    void write(PageId id, byte[] array, int size);
}
