package io.ringtail.engine.tree;

/**
 * Names a page, or a value that lies outside of its page. What an id names never changes.
 *
 * @param hlc and {@code writer} are the version of the change that wrote it
 * @param number tells apart what one change has written
 */
public record PageId(long hlc, int writer, int number) {
    public static final int SIZE = 16;

    public byte[] bytes() {
        return new EntryBytes(SIZE).addLong(hlc).addInt(writer).addInt(number).array();
    }
}
