package io.ringtail.engine.io;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.core.Memory;
import net.openhft.chronicle.core.OS;

/**
 * A {@link Region} that Chronicle Bytes allocates. It is read and written by address, through the {@link Memory} that
 * is below a {@link BytesStore}: so each access compiles to one instruction, and many cache misses can overlap.
 */
final class ChronicleRegion implements Region {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final Memory MEMORY = OS.memory();

    private final long size;
    private final long address;
    private final Runnable free;
    private boolean closed;

    ChronicleRegion(long address, long size, Runnable free) {
        this.address = address;
        this.size = size;
        this.free = free;
    }

    static Region allocate(long size, long spareBytes) {
        BytesStore<?, Void> store = BytesStore.lazyNativeBytesStoreWithFixedCapacity(size + spareBytes);
        boolean ignored = MemoryAdvice.useHugePages(store.addressForRead(0), size);
        return new ChronicleRegion(store.addressForRead(0), size + spareBytes, store::releaseLast);
    }

    private boolean within(long offset, long length) {
        return !closed && offset >= 0 && length >= 0 && offset <= size - length;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public byte getByte(long offset) {
        assert within(offset, 1) : offset;
        return MEMORY.readByte(address + offset);
    }

    @Override
    public int getInt(long offset) {
        assert within(offset, 4) : offset;
        return Integer.reverseBytes(MEMORY.readInt(address + offset));
    }

    @Override
    public long getLong(long offset) {
        assert within(offset, 8) : offset;
        return Long.reverseBytes(MEMORY.readLong(address + offset));
    }

    @Override
    public void putByte(long offset, byte value) {
        assert within(offset, 1) : offset;
        MEMORY.writeByte(address + offset, value);
    }

    @Override
    public void putInt(long offset, int value) {
        assert within(offset, 4) : offset;
        MEMORY.writeInt(address + offset, Integer.reverseBytes(value));
    }

    @Override
    public void putLong(long offset, long value) {
        assert within(offset, 8) : offset;
        MEMORY.writeLong(address + offset, Long.reverseBytes(value));
    }

    @Override
    public int getIntAcquire(long offset) {
        assert within(offset, 4) && (offset & 3) == 0 : offset;
        return Integer.reverseBytes(MEMORY.readVolatileInt(address + offset));
    }

    @Override
    public void putIntRelease(long offset, int value) {
        assert within(offset, 4) && (offset & 3) == 0 : offset;
        MEMORY.writeOrderedInt(address + offset, Integer.reverseBytes(value));
    }

    @Override
    public void read(long offset, byte[] target, int targetOffset, int length) {
        assert within(offset, length) : offset + " + " + length;
        MEMORY.readBytes(address + offset, target, targetOffset, length);
    }

    @Override
    public void write(long offset, byte[] source, int sourceOffset, int length) {
        assert within(offset, length) : offset + " + " + length;
        MEMORY.writeBytes(address + offset, source, sourceOffset, length);
    }

    @Override
    public int compare(long offset, int length, byte[] other, int otherOffset, int otherSize) {
        assert within(offset, length) : offset + " + " + length;
        int common = Math.min(length, otherSize);
        int i = 0;
        for (; i <= common - 8; i += 8) {
            long a = Long.reverseBytes(MEMORY.readLong(address + offset + i));
            long b = (long) LONG.get(other, otherOffset + i);
            if (a != b) {
                return Long.compareUnsigned(a, b);
            }
        }
        if (i > 0) {
            // The last word overlaps bytes that are equal. A loop over the rest would seldom be predicted.
            long a = Long.reverseBytes(MEMORY.readLong(address + offset + common - 8));
            long b = (long) LONG.get(other, otherOffset + common - 8);
            return a != b ? Long.compareUnsigned(a, b) : length - otherSize;
        }
        for (; i < common; i++) {
            int order = (MEMORY.readByte(address + offset + i) & 0xFF) - (other[otherOffset + i] & 0xFF);
            if (order != 0) {
                return order;
            }
        }
        return length - otherSize;
    }

    @Override
    public long address() {
        return address;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            free.run();
        }
    }

    @Override
    public String toString() {
        return "ChronicleRegion[" + size + " bytes" + (closed ? ", closed" : "") + "]";
    }
}
