package io.ringtail.engine.io;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The bytes of a {@link SimulatedInode}. Its two views share their equal pages, so that the disks of a hundred nodes
 * fit into one heap. Guarded by the file system.
 *
 * <p>Invariant: the bytes behind {@link #size} are zeros.
 */
final class PagedBytes {
    private static final int PAGE_SIZE = 4096;

    private final List<byte[]> pages = new ArrayList<>();

    /** These pages are copied before they are changed. */
    private final BitSet shared = new BitSet();

    private int size;

    PagedBytes(byte[] bytes) {
        write(0, bytes);
    }

    int size() {
        return size;
    }

    byte[] toArray() {
        byte[] all = new byte[size];
        read(0, all, 0, size);
        return all;
    }

    void read(int position, byte[] target, int offset, int count) {
        for (int done = 0; done < count; ) {
            int at = position + done;
            int piece = Math.min(count - done, PAGE_SIZE - at % PAGE_SIZE);
            System.arraycopy(pages.get(at / PAGE_SIZE), at % PAGE_SIZE, target, offset + done, piece);
            done += piece;
        }
    }

    void write(int position, byte[] bytes) {
        size = Math.max(size, position + bytes.length);
        while (pages.size() < Math.ceilDiv(size, PAGE_SIZE)) {
            pages.add(new byte[PAGE_SIZE]);
        }
        for (int done = 0; done < bytes.length; ) {
            int at = position + done;
            int piece = Math.min(bytes.length - done, PAGE_SIZE - at % PAGE_SIZE);
            System.arraycopy(bytes, done, ownPage(at / PAGE_SIZE), at % PAGE_SIZE, piece);
            done += piece;
        }
    }

    void truncate(int sizeMax) {
        size = Math.min(size, sizeMax);
        pages.subList(Math.ceilDiv(size, PAGE_SIZE), pages.size()).clear();
        if (size % PAGE_SIZE > 0) {
            Arrays.fill(ownPage(size / PAGE_SIZE), size % PAGE_SIZE, PAGE_SIZE, (byte) 0);
        }
    }

    /** Looks at the pages that end within the range. */
    void shareEqualPages(PagedBytes other, int position, int count) {
        int end = Math.min(position + count, Math.min(size, other.size)) / PAGE_SIZE;
        for (int index = position / PAGE_SIZE; index < end; index++) {
            if (Arrays.equals(pages.get(index), other.pages.get(index))) {
                pages.set(index, other.pages.get(index));
                shared.set(index);
                other.shared.set(index);
            }
        }
    }

    private byte[] ownPage(int index) {
        if (shared.get(index)) {
            pages.set(index, pages.get(index).clone());
            shared.clear(index);
        }
        return pages.get(index);
    }
}
