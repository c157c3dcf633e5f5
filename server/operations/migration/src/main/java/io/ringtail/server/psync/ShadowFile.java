package io.ringtail.server.psync;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.changes.RangeElement;
import io.ringtail.server.migration.Spool;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The temporary file with the keys and hashes of the elements that one follower has. Each range takes a slot whose size
 * is a power of two. Confined to the follower's thread.
 */
final class ShadowFile implements Closeable {

    private static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;
    private static final long DISK_BYTES_MAX = 4L << 30;
    private static final int DISK_SHARE = 16;
    private static final int RANGE_HEAP_BYTES = 80;
    private static final byte[] NONE = {};

    /**
     * The elements from a key on, up to the next range.
     *
     * @param isLossy whether the follower lacks the expiry of one of them
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Range(byte[] low, int count, long digest, boolean isLossy, long offset, int size) {}

    private final FileChannel file;
    private final long diskBytesMax;
    private final Map<Long, Queue<Long>> freeBySize = new HashMap<>();
    private long endOffset;
    private long diskBytes;
    private long heapBytes;

    ShadowFile(Path directory) throws IOException {
        file = Spool.temporaryFile(directory);
        diskBytesMax = Math.min(DISK_BYTES_MAX, directory.toFile().getUsableSpace() / DISK_SHARE);
    }

    boolean isFull() {
        return heapBytes > HEAP_BYTES_MAX || diskBytes > diskBytesMax;
    }

    /** Counts other memory of the shadows. A negative number gives it back. */
    void charge(long bytes) {
        heapBytes += bytes;
    }

    Range write(byte[] low, List<RangeElement> elements, boolean isLossy) throws IOException {
        EntryBytes out = new EntryBytes();
        long digest = 0;
        for (RangeElement element : elements) {
            out.addInt(element.key().length).add(element.key()).addLong(element.hash());
            digest += element.hash();
        }
        Long free = freeSlots(out.size()).poll();
        long offset = free == null ? endOffset : free;
        endOffset = Math.max(endOffset, offset + slotSize(out.size()));
        Channels.newOutputStream(file.position(offset)).write(out.array(), 0, out.size());
        diskBytes += slotSize(out.size());
        heapBytes += RANGE_HEAP_BYTES + low.length;
        return new Range(low, elements.size(), digest, isLossy, offset, out.size());
    }

    /** The elements have no values. */
    List<RangeElement> read(Range range) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(
                Channels.newInputStream(file.position(range.offset)).readNBytes(range.size));
        List<RangeElement> elements = new ArrayList<>(range.count);
        while (elements.size() < range.count) {
            elements.add(new RangeElement(RangeElement.sized(in), NONE, in.getLong()));
        }
        return elements;
    }

    void free(Range range) {
        freeSlots(range.size).add(range.offset);
        diskBytes -= slotSize(range.size);
        heapBytes -= RANGE_HEAP_BYTES + range.low.length;
    }

    private Queue<Long> freeSlots(int size) {
        return freeBySize.computeIfAbsent(slotSize(size), _ -> new ArrayDeque<>());
    }

    private static long slotSize(int size) {
        return 2 * Long.highestOneBit(size);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
