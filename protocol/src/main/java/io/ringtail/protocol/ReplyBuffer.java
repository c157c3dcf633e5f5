package io.ringtail.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that a {@link ReplyWriter} has written and no socket has taken yet. Its array grows up to
 * {@link #PART_BYTES}; what does not fit goes on in further parts, so that large replies are never copied to make room.
 * The writer extends it, because it touches the array for every element of a reply.
 *
 * <p>A buffer that {@linkplain #usePool uses a pool} keeps its parts in direct buffers, which a socket takes without
 * another copy. Its owner must {@link #release} it. Other buffers hold no memory that needs to be freed.
 *
 * <p>Confined to the thread of its writer. The buffers that {@link #drain} gives away belong to who asked. Beyond
 * {@link #KEPT_BYTES} it asks its {@link BufferMemory} before it grows, and a reply that is refused memory ends with a
 * {@link ReplyRefusedException}; errors are never refused. The server compares {@link #size()} with the client's output
 * limit.
 */
public abstract sealed class ReplyBuffer permits ReplyWriter {
    /** Capacity it keeps after a {@link #drain}. */
    static final int KEPT_BYTES = 64 * 1024;

    /** From this size on a drained array is handed over as it is, since copying it would cost more than a new one. */
    static final int HANDED_OVER_BYTES = 256 * 1024;

    /** The buffer does not grow beyond this but for a single string. */
    private static final int PART_BYTES = 1 << 20;

    private static final int NEXT_PART_BYTES = 4096;

    /** From this size on a string goes straight into a pooled buffer. */
    private static final int POOLED_STRING_BYTES = 16 << 10;

    /** Room in a pooled buffer for the short replies that may follow a large one. */
    private static final int POOLED_SPARE_BYTES = 256;

    private static final int MIN_BYTES = 512;
    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;
    private static final byte[] EMPTY = new byte[0];

    final BufferMemory memory;

    /** The writer fills the room that it has asked for in this array, from {@link #size} on. */
    byte[] array = EMPTY;

    int size;
    private @Nullable ByteBufAllocator pool;
    /** Full parts, oldest first; mostly none. Their sizes, and what they occupy. */
    private final ArrayList<ByteBuf> parts = new ArrayList<>(0);

    private int partsSize;
    private long partsCapacity;
    /** What {@link #memory} was told of. */
    private long countedBytes;

    /** Capacity to begin with after the array was given away: what was written before tells what will be. */
    private int firstBytes = MIN_BYTES;

    ReplyBuffer(BufferMemory memory) {
        this.memory = memory;
    }

    /** Has large replies written into direct buffers of a pool. Called before anything is written. */
    public void usePool(ByteBufAllocator allocator) {
        pool = allocator;
    }

    /** Bytes that are encoded already. */
    public void raw(byte[] source, int offset, int size) {
        if (maybePool(source, offset, size)) {
            return;
        }
        makeRoom(size);
        System.arraycopy(source, offset, array, this.size, size);
        this.size += size;
    }

    /** Returns whether the bytes are so many that they have gone straight into a pooled buffer. */
    final boolean maybePool(byte[] source, int offset, int bytes) {
        if (bytes < POOLED_STRING_BYTES || pool == null) {
            return false;
        }
        moveToPool(pool, source, offset, bytes, true);
        return true;
    }

    /** Copies what another writer holds. */
    public void append(ReplyWriter other) {
        ReplyBuffer source = other;
        for (ByteBuf part : source.parts) {
            raw(ByteBufUtil.getBytes(part, 0, part.writerIndex(), false), 0, part.writerIndex());
        }
        raw(source.array, 0, source.size);
    }

    /** Where the next reply will begin: give it to {@link #rollback} to take back all that was written since. */
    public int mark() {
        return partsSize + size;
    }

    public void rollback(int mark) {
        if (mark < 0 || mark > size()) {
            throw new IllegalArgumentException("mark " + mark + " is not within the " + size() + " bytes written");
        }
        while (mark < partsSize) {
            ByteBuf last = parts.getLast();
            int start = partsSize - last.writerIndex();
            if (last.isDirect() && mark > start) {
                last.writerIndex(mark - start);
                partsSize = mark;
            } else {
                parts.removeLast();
                partsSize = start;
                partsCapacity -= last.capacity();
                array = last.isDirect() ? array : last.array();
                last.release();
            }
        }
        size = mark - partsSize;
        count();
    }

    /** Bytes written and not drained. */
    public int size() {
        return partsSize + size;
    }

    /** Bytes of memory its buffer occupies. */
    public long capacityBytes() {
        return partsCapacity + array.length;
    }

    /**
     * All that was written, as one buffer for the socket, which the caller owns; null when there is nothing. A large
     * one may be composite. Invalidates marks. What it keeps for itself afterwards is small, however much was written.
     */
    public @Nullable ByteBuf drain(ByteBufAllocator allocator) {
        int drained = size;
        if (!parts.isEmpty()) {
            return drainParts();
        }
        if (drained == 0) {
            shrink();
            return null;
        }
        ByteBuf out;
        if (drained >= HANDED_OVER_BYTES) {
            out = Unpooled.wrappedBuffer(array, 0, drained); // too large to be kept: shrink() forgets it
        } else {
            out = allocator.isDirectBufferPooled() ? allocator.directBuffer(drained) : allocator.buffer(drained);
            out.writeBytes(array, 0, drained);
        }
        size = 0;
        shrink();
        return out;
    }

    /** Whether the reply that begins at a {@link #mark} is an error. */
    public boolean isErrorAt(int mark) {
        int at = mark;
        for (ByteBuf part : parts) {
            if (at < part.writerIndex()) {
                return part.getByte(at) == '-';
            }
            at -= part.writerIndex();
        }
        return array[at] == '-';
    }

    /** {@link #drain} into an array. */
    public byte[] takeBytes() {
        byte[] all = new byte[size()];
        int at = 0;
        for (ByteBuf part : parts) {
            part.getBytes(0, all, at, part.writerIndex());
            at += part.writerIndex();
        }
        System.arraycopy(array, 0, all, at, size);
        rollback(0);
        shrink();
        return all;
    }

    private ByteBuf drainParts() {
        if (pool != null) {
            moveToPool(pool, EMPTY, 0, 0, false);
        } else if (size > 0) {
            parts.add(Unpooled.wrappedBuffer(array, 0, size));
            array = EMPTY;
            firstBytes = KEPT_BYTES;
        }
        ByteBuf out = parts.size() == 1
                ? parts.getFirst()
                : Unpooled.compositeBuffer(Integer.MAX_VALUE).addComponents(true, parts);
        parts.clear();
        partsSize = 0;
        partsCapacity = 0;
        size = 0;
        shrink();
        count();
        return out;
    }

    /** Gives its memory back if it holds nothing: for connections that idle. */
    public void trim() {
        if (size() == 0) {
            array = EMPTY;
            firstBytes = MIN_BYTES;
            count();
        }
    }

    /** Gives its memory back, whatever it holds: its connection is gone. */
    public void release() {
        parts.forEach(ByteBuf::release);
        parts.clear();
        partsSize = 0;
        partsCapacity = 0;
        size = 0;
        trim();
    }

    private void shrink() {
        if (array.length > KEPT_BYTES) {
            array = EMPTY;
            firstBytes = KEPT_BYTES;
            count();
        }
    }

    final void makeRoom(long bytes) {
        if (bytes > array.length - size) {
            grow(bytes, true);
        }
    }

    /** @param asks whether it may be refused */
    final void grow(long bytes, boolean asks) {
        checkSize(bytes);
        if (pool != null && size > 0 && size + bytes > KEPT_BYTES) {
            moveToPool(pool, EMPTY, 0, 0, asks);
            if (bytes <= array.length) {
                return;
            }
        }
        long needed = size + bytes;
        boolean beginsPart = needed > PART_BYTES && size > 0;
        // Behind a part that one large string has filled there may be no more than the next one's size.
        long capacity = beginsPart
                ? Math.max(bytes, array.length == PART_BYTES ? PART_BYTES : NEXT_PART_BYTES)
                : Math.max(Math.max(firstBytes, needed), Math.min(PART_BYTES, 2L * array.length));
        if (asks && capacity > KEPT_BYTES) {
            ask(capacity);
        }
        if (beginsPart) {
            parts.add(Unpooled.wrappedBuffer(array).writerIndex(size));
            partsSize += size;
            partsCapacity += array.length;
            array = new byte[(int) capacity];
            size = 0;
        } else {
            array = Arrays.copyOf(array, (int) capacity);
        }
        count();
    }

    /** Moves the array's bytes to the pooled parts, and copies those of {@code source} behind them. */
    private void moveToPool(ByteBufAllocator allocator, byte[] source, int offset, int bytes, boolean asks) {
        checkSize(bytes);
        long moved = (long) size + bytes;
        if (asks && partsCapacity + moved > KEPT_BYTES) {
            ask(moved);
        }
        int before = partsSize;
        int held = size;
        try {
            copyToPool(allocator, array, 0, held, bytes);
        } catch (OutOfMemoryError e) {
            // The array still has all of its bytes.
            rollback(before);
            size = held;
            throw e;
        }
        size = 0;
        copyToPool(allocator, source, offset, bytes, 0);
        count();
    }

    /** @param followingBytes will be copied next, and share the last buffer if they can */
    private void copyToPool(ByteBufAllocator allocator, byte[] source, int offset, int bytes, int followingBytes) {
        int at = offset;
        int left = bytes;
        while (left > 0) {
            if (parts.isEmpty() || !parts.getLast().isWritable()) {
                int capacity = (int) Math.min(PART_BYTES, (long) left + followingBytes + POOLED_SPARE_BYTES);
                parts.add(allocator.directBuffer(capacity, capacity));
                partsCapacity += capacity;
            }
            int copied = Math.min(left, parts.getLast().writableBytes());
            parts.getLast().writeBytes(source, at, copied);
            partsSize += copied;
            at += copied;
            left -= copied;
        }
    }

    private void checkSize(long added) {
        long bytes = size() + added;
        if (bytes > MAX_ARRAY_BYTES) {
            throw new ReplyRefusedException("ERR a reply of " + bytes + " bytes is more than a client can be sent");
        }
    }

    private void ask(long bytes) {
        String refusal = memory.refusal(bytes);
        if (refusal != null) {
            throw new ReplyRefusedException(refusal);
        }
    }

    /** The part of {@link #capacityBytes} that its {@link BufferMemory} has not been told of. */
    public long uncountedBytes() {
        return capacityBytes() - countedBytes;
    }

    /** Small arrays are left to the writer's owner, which can count them without touching shared memory. */
    private void count() {
        long capacity = capacityBytes();
        long counted = capacity > KEPT_BYTES ? capacity : 0;
        if (counted != countedBytes) {
            memory.add(counted - countedBytes);
            countedBytes = counted;
        }
    }
}
