package io.ringtail.engine.io;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Blocks of memory outside the heap, from a slab allocator (Bonwick, "The slab allocator", 1994). A block is named by a
 * number that is never 0, so it costs no object. Who allocates a block frees it, once; {@link #close} frees all.
 * Guarded by its owner's lock.
 *
 * <p>There are four sizes between two powers of two, so a block wastes at most a fifth. A slab has blocks of one size.
 * Slabs grow with the use of their size, are touched only as blocks are handed out, and go back to the system when they
 * are empty.
 */
public final class BlockPool implements AutoCloseable {
    private static final int BLOCK_BYTES_MIN = 64;
    private static final int STEP_BITS = 2;
    private static final int SLAB_BYTES_MIN = 64 << 10;

    /** Large enough for huge pages. */
    private static final int SLAB_BYTES_MAX = 8 << 20;

    /** A new slab has this part of the bytes that are in use in blocks of its size. */
    private static final int GROWTH_SHARE = 4;

    private static final int BARELY_TOUCHED_BYTES = 16 << 10;
    private static final int NO_BLOCK = -1;

    private static final class SizeClass {
        final int blockBytes;

        /** The last one is used first. */
        final List<Slab> withRoom = new ArrayList<>();

        long usedBytes;

        SizeClass(int blockBytes) {
            this.blockBytes = blockBytes;
        }
    }

    private static final class Slab {
        final int number;
        final SizeClass size;
        final Region region;
        int usedCount;

        /** No block from here on has been handed out yet. */
        int untouchedOffset;

        /** A free block begins with the offset of the next. */
        int freeOffset = NO_BLOCK;

        Slab(int number, SizeClass size, Region region) {
            this.number = number;
            this.size = size;
            this.region = region;
        }

        boolean isFull() {
            return freeOffset == NO_BLOCK && untouchedOffset == region.size();
        }
    }

    private final @Nullable SizeClass[] sizes = new SizeClass[Integer.SIZE << STEP_BITS];
    private @Nullable Slab[] slabs = new Slab[16];
    private long usedBytes;

    /** How many bytes a block has that is allocated for so many. */
    public static int capacityFor(int size) {
        int step = Integer.highestOneBit(Math.max(size, BLOCK_BYTES_MIN)) >> STEP_BITS;
        return (Math.max(size, BLOCK_BYTES_MIN) + step - 1) & -step;
    }

    /** A block of {@link #capacityFor} bytes, with any content. */
    public long allocate(int size) {
        SizeClass of = sizeClass(capacityFor(size));
        Slab slab = of.withRoom.isEmpty() ? addSlab(of) : of.withRoom.getLast();
        int offset = slab.freeOffset;
        if (offset == NO_BLOCK) {
            offset = slab.untouchedOffset;
            slab.untouchedOffset += of.blockBytes;
        } else {
            slab.freeOffset = slab.region.getInt(offset);
        }
        if (slab.isFull()) {
            of.withRoom.removeLast();
        }
        slab.usedCount++;
        of.usedBytes += of.blockBytes;
        usedBytes += of.blockBytes;
        return (long) slab.number << Integer.SIZE | offset;
    }

    private SizeClass sizeClass(int blockBytes) {
        int power = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(blockBytes);
        int index = (power << STEP_BITS) + (blockBytes >> (power - STEP_BITS) & ((1 << STEP_BITS) - 1));
        SizeClass size = sizes[index];
        if (size == null) {
            size = new SizeClass(blockBytes);
            sizes[index] = size;
        }
        return size;
    }

    private Slab addSlab(SizeClass size) {
        int number = 1;
        while (number < slabs.length && slabs[number] != null) {
            number++;
        }
        if (number == slabs.length) {
            slabs = Arrays.copyOf(slabs, 2 * number);
        }
        int bytes = Math.clamp(size.usedBytes / GROWTH_SHARE, SLAB_BYTES_MIN, SLAB_BYTES_MAX);
        Slab slab =
                new Slab(number, size, Regions.allocate((long) Math.ceilDiv(bytes, size.blockBytes) * size.blockBytes));
        slabs[number] = slab;
        size.withRoom.add(slab);
        return slab;
    }

    public void free(long block) {
        Slab slab = slabOf(block);
        SizeClass size = slab.size;
        if (slab.isFull()) {
            size.withRoom.add(slab);
        }
        slab.region.putInt(offset(block), slab.freeOffset);
        slab.freeOffset = offset(block);
        size.usedBytes -= size.blockBytes;
        usedBytes -= size.blockBytes;
        if (--slab.usedCount == 0 && !mayStayEmpty(slab)) {
            size.withRoom.remove(slab);
            slabs[slab.number] = null;
            slab.region.close();
        }
    }

    /** Some room stays, or a queue at the edge of a slab would map and unmap it for each block. */
    private static boolean mayStayEmpty(Slab slab) {
        SizeClass size = slab.size;
        boolean isBarelyTouched = slab.untouchedOffset <= Math.max(BARELY_TOUCHED_BYTES, size.blockBytes);
        return slab.region.size() <= size.usedBytes + SLAB_BYTES_MIN + size.blockBytes
                && (isBarelyTouched || (size.usedBytes > 0 && size.withRoom.size() == 1));
    }

    private Slab slabOf(long block) {
        return Objects.requireNonNull(slabs[(int) (block >>> Integer.SIZE)]);
    }

    /** The memory that a block is a part of. */
    public Region region(long block) {
        return slabOf(block).region;
    }

    /** Where a block begins in its {@link #region}. */
    public static int offset(long block) {
        return (int) block;
    }

    /** Bytes of all blocks that are allocated. */
    public long usedBytes() {
        return usedBytes;
    }

    @Override
    public void close() {
        for (int number = 0; number < slabs.length; number++) {
            Slab slab = slabs[number];
            if (slab != null) {
                slabs[number] = null;
                slab.region.close();
            }
        }
        Arrays.fill(sizes, null);
        usedBytes = 0;
    }
}
