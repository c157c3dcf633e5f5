package io.ringtail.engine.tree;

import java.nio.ByteBuffer;

/**
 * The bytes of pages and roots. Pure.
 *
 * <pre>
 *   root    format (1) = 1 · count (4) · { actor (8) · first HLC (8) · last HLC (8) } …      see {@link Writers}
 *           count (1) · summary (8) … · page
 *   page    height (1) · count (1) · child … · entry …                                       see {@link Run}
 *   child   count of keys (8) · HLC (8) · writer (4) · number (4) · size (4) · least key
 * </pre>
 */
final class PageFormat {
    private static final int FORMAT = 1;
    private static final int WRITER_SIZE = 24;
    private static final int CHILD_SIZE = 28;

    private PageFormat() {}

    /** Writes what a root has before its page. */
    static void writeRootHead(Writers writers, long[] summary, EntryBytes out) {
        out.addByte(FORMAT).addInt(writers.count());
        for (int i = 0; i < writers.count(); i++) {
            out.addLong(writers.actor(i)).addLong(writers.firstHlc(i)).addLong(writers.lastHlc(i));
        }
        out.addByte(summary.length);
        for (long number : summary) {
            out.addLong(number);
        }
    }

    static void writePage(Page page, EntryBytes out) {
        writeChildren(page, out);
        out.add(page.run.bytes, 0, page.run.size());
    }

    /** Writes what a page has before its entries. */
    static void writeChildren(Page page, EntryBytes out) {
        out.addByte(page.height).addByte(page.children.length);
        for (Child child : page.children) {
            writeChild(child.count(), child.savedId(), child.low(), out);
        }
    }

    static void writeChild(long count, PageId id, byte[] low, EntryBytes out) {
        out.addLong(count).addLong(id.hlc()).addInt(id.writer()).addInt(id.number());
        out.addInt(low.length).add(low);
    }

    private static long summaryOffset(ByteBuffer root) {
        int writersOffset = root.position() + 1;
        long offset = writersOffset + Integer.BYTES;
        return offset + (offset <= root.limit() ? (long) WRITER_SIZE * Math.max(0, root.getInt(writersOffset)) : 0);
    }

    /** How many numbers the summary of a root has. 0 if the bytes are no root. */
    static int summarySize(ByteBuffer root) {
        long offset = summaryOffset(root);
        return offset < root.limit() ? root.get((int) offset) & 0xFF : 0;
    }

    /** Where the page of a root begins. */
    static int pageOffset(ByteBuffer root) {
        long offset = summaryOffset(root) + 1 + Long.BYTES * summarySize(root);
        check(offset + 2 <= root.limit(), "it is cut off");
        return (int) offset;
    }

    /** Reads a root into the given parts, and returns its page. */
    static Page readRoot(ByteBuffer in, Writers writers, long[] summary, Run run) {
        readRootHead(in, writers, summary);
        return readPage(in, run);
    }

    static void readRootHead(ByteBuffer in, Writers writers, long[] summary) {
        check(in.remaining() > Integer.BYTES && in.get() == FORMAT, "its format is unknown");
        int count = in.getInt();
        check(count >= 0 && (long) count * WRITER_SIZE < in.remaining(), "its writers are cut off");
        writers.clear();
        for (int i = 0; i < count; i++) {
            writers.add(in.getLong(), in.getLong(), in.getLong());
        }
        check(in.get() == summary.length && in.remaining() >= summary.length * Long.BYTES, "its summary is wrong");
        for (int i = 0; i < summary.length; i++) {
            summary[i] = in.getLong();
        }
    }

    static Page readPage(ByteBuffer in, Run run) {
        check(in.remaining() >= 2, "it is cut off");
        int height = in.get() & 0xFF;
        Child[] children = new Child[in.get() & 0xFF];
        check((height == 0) == (children.length == 0), "its height does not fit its children");
        for (int i = 0; i < children.length; i++) {
            check(in.remaining() >= CHILD_SIZE, "a child is cut off");
            long count = in.getLong();
            PageId id = new PageId(in.getLong(), in.getInt(), in.getInt());
            int size = in.getInt();
            check(size >= 0 && size <= in.remaining(), "a key is cut off");
            byte[] low = new byte[size];
            in.get(low);
            children[i] = new Child(low, count, id, null);
        }
        return new Page(height, run.read(in.array(), in.arrayOffset() + in.position(), in.remaining()), children);
    }

    static void check(boolean isSo, String otherwise) {
        if (!isSo) {
            throw new IllegalArgumentException("malformed page: " + otherwise);
        }
    }
}
