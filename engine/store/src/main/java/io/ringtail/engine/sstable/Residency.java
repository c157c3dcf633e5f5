package io.ringtail.engine.sstable;

import io.ringtail.engine.io.CLibrary;
import io.ringtail.engine.io.MemoryAdvice;
import io.ringtail.engine.io.PageSize;
import io.ringtail.engine.io.SystemCalls;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * Whether pages of a mapped file are in memory, asked with {@code mincore(2)}: what lets an event loop read from the
 * page cache without ever waiting for the disk.
 *
 * <p>The answer can be outdated when it arrives; a page evicted in between costs one disk read where none was expected,
 * and nothing else. That also allows to ask rarely: a call takes 1 to 6 µs, a third of a read. So a table remembers for
 * {@value #CHUNK_BYTES} bytes at a time that all were in memory, and believes that for {@value #BELIEVED_TICKS} ticks.
 * That holds only while no table of the process has missed a page for {@value #CALM_TICKS} ticks, as when all fits into
 * memory. Otherwise each read asks.
 *
 * <p>Where the system does not tell, because the call is missing or forbidden, or the file is another's and may not be
 * written, what a thread that may wait has read lately counts as in memory, and nothing else: see {@link #readWaiting}.
 *
 * <p>Safe for concurrent use: two threads may ask the same at once, no more.
 */
final class Residency {
    /** Stretches of which a table remembers that all their pages were in memory a short while ago. */
    static final int CHUNK_BYTES = 256 << 10;

    private static final int CHUNK_SHIFT = Integer.numberOfTrailingZeros(CHUNK_BYTES);
    /** The time is counted in ticks of 67 ms: so many bits of nanoseconds. */
    private static final int TICK_SHIFT = 26;
    /** Two seconds. */
    static final int BELIEVED_TICKS = 30;
    /** Eight seconds. */
    static final int CALM_TICKS = 120;

    /** Longer stretches are not asked about: what takes that long to decompress does not belong on an event loop. */
    static final int MAX_BYTES = 1 << 20;

    private static final int MAX_PAGES = MAX_BYTES / PageSize.SMALLEST_BYTES + 2;
    private static final @Nullable MethodHandle MINCORE = SystemCalls.isForbidden("mincore") ? null : CLibrary.find(
            "mincore",
            FunctionDescriptor.of(
                    ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.ADDRESS),
            Linker.Option.critical(false));
    private static final long PAGE_MASK = PageSize.BYTES - 1;
    private static final ThreadLocal<MemorySegment> VECTOR =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(MAX_PAGES));

    /** When a page was last found missing, in whatever table. Plain: who sees it late believes a little longer. */
    private static int missedAt = tick(System.nanoTime());

    private final long address;
    private final long size;
    private final boolean isTold;
    /** For each chunk the tick in which it was asked about: as it is if all was in memory, inverted if not. */
    private final int[] residentAt;

    /**
     * For the file mapped at {@code [address, address + size)}.
     *
     * @param isTold whether the system answers truly for this file
     */
    Residency(long address, long size, boolean isTold) {
        this.address = address;
        this.size = size;
        this.isTold = isTold && MINCORE != null;
        this.residentAt = new int[(int) ((size + CHUNK_BYTES - 1) >>> CHUNK_SHIFT)];
    }

    /** Whether all of {@code [offset, end)} of the file is in memory, or was a moment ago. */
    boolean isResident(long offset, long end) {
        if (end - offset > MAX_BYTES) {
            return false;
        }
        int tick = tick(System.nanoTime());
        if (!isTold) {
            return wasReadLately(offset, end, tick);
        }
        if (!isCalm(tick, missedAt)) {
            // Whole chunks are seldom in memory now, so asking about them would only double the calls.
            return askExactly(offset, end, tick);
        }
        boolean resident = true;
        for (int chunk = (int) (offset >>> CHUNK_SHIFT); chunk <= (int) ((end - 1) >>> CHUNK_SHIFT); chunk++) {
            int answered = residentAt[chunk];
            if (!isBelieved(answered, tick, missedAt)) {
                long from = (long) chunk << CHUNK_SHIFT;
                boolean isThere = isMappedResident(address + from, Math.min(CHUNK_BYTES, size - from));
                answered = isThere ? tick : ~tick;
                residentAt[chunk] = answered;
                if (!isThere) {
                    missedAt = tick;
                }
            }
            resident &= answered < 0;
        }
        return resident || isMappedResident(address + offset, end - offset);
    }

    private boolean askExactly(long offset, long end, int tick) {
        boolean isThere = isMappedResident(address + offset, end - offset);
        if (!isThere && missedAt != tick) {
            missedAt = tick;
        }
        return isThere;
    }

    private static boolean isCalm(int tick, int missedAt) {
        return between(missedAt, tick) > CALM_TICKS;
    }

    /** Starts to read {@code [offset, end)}. A page fault would read 128 KiB around it, or more. */
    void readSoon(long offset, long end) {
        long from = offset & ~PAGE_MASK;
        boolean ignored = MemoryAdvice.readSoon(address + from, end - from);
    }

    private boolean wasReadLately(long offset, long end, int tick) {
        for (int chunk = (int) (offset >>> CHUNK_SHIFT); chunk <= (int) ((end - 1) >>> CHUNK_SHIFT); chunk++) {
            int read = residentAt[chunk];
            if (read >= 0 || Math.abs(between(read, tick)) > BELIEVED_TICKS) {
                return false;
            }
        }
        return true;
    }

    /**
     * Called by a thread that may wait, which reads {@code [offset, end)}. Where the system does not tell what is in
     * memory, has all around that read as well, so that others need not wait for it.
     */
    void readWaiting(long offset, long end) {
        if (isTold && !isCalm(tick(System.nanoTime()), missedAt)) {
            readSoon(offset, end);
        }
        if (isTold || wasReadLately(offset, end, tick(System.nanoTime()))) {
            return;
        }
        for (int chunk = (int) (offset >>> CHUNK_SHIFT); chunk <= (int) ((end - 1) >>> CHUNK_SHIFT); chunk++) {
            long from = (long) chunk << CHUNK_SHIFT;
            if (MemoryAdvice.mapNow(address + from, Math.min(CHUNK_BYTES, size - from))) {
                residentAt[chunk] = tick(System.nanoTime());
            }
        }
    }

    /** Always negative, so that its inverse never is. */
    static int tick(long nanos) {
        return (int) (nanos >>> TICK_SHIFT) | 1 << 31;
    }

    /**
     * Whether an answer is still good.
     *
     * @param answered the tick in which all was in memory, or the inverse of one in which something was not
     * @param missedAt the tick in which anything was last found missing
     */
    static boolean isBelieved(int answered, int tick, int missedAt) {
        if (answered >= 0) {
            return answered == ~tick;
        }
        return Math.abs(between(answered, tick)) <= (isCalm(tick, missedAt) ? BELIEVED_TICKS : 0);
    }

    /**
     * Ticks from one to another, which may be the earlier one: another thread has looked at the clock later. Right for
     * what is less than two years apart.
     */
    private static int between(int from, int to) {
        return to - from << 1 >> 1;
    }

    /**
     * Puts all pages in place that are in memory, but for those beside one that is not. Reads nothing from the disk,
     * unless a page is evicted just then.
     */
    void mapResident() {
        if (!isTold) {
            return;
        }
        for (long from = 0; from < size; from += MAX_BYTES) {
            long length = Math.min(MAX_BYTES, size - from);
            if (isMappedResident(address + from, length)) {
                boolean ignored = MemoryAdvice.mapNow(address + from, length);
            }
        }
    }

    /** Whether the question can be answered at all. */
    static boolean isKnown() {
        return MINCORE != null;
    }

    /** Whether all of {@code [address, address + size)}, which is mapped, is in memory. */
    private static boolean isMappedResident(long address, long size) {
        MethodHandle mincore = MINCORE;
        if (mincore == null || size > MAX_BYTES) {
            return false;
        }
        long from = address & ~PAGE_MASK;
        long length = address + size - from;
        MemorySegment vector = VECTOR.get();
        try {
            if ((int) mincore.invokeExact(from, length, vector) != 0) {
                return false;
            }
        } catch (Throwable e) {
            throw new AssertionError("mincore", e);
        }
        long pages = (length + PAGE_MASK) / (PAGE_MASK + 1);
        for (long page = 0; page < pages; page++) {
            if ((vector.get(ValueLayout.JAVA_BYTE, page) & 1) == 0) {
                return false;
            }
        }
        return true;
    }
}
