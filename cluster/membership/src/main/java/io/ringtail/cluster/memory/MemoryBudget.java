package io.ringtail.cluster.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What is under way for clients may occupy so many bytes, in all: unfinished requests, their arguments, values read for
 * them, replies that are not sent, messages between nodes.
 *
 * <p>One per process, made with its data. Safe for concurrent use. Each part of the server that lets memory grow with
 * what clients do adds here what it holds, and asks before it holds much more. Who counts many small things counts them
 * on a {@link MemoryShare}, which comes here once for many.
 *
 * <p>The heap is divided like this:
 *
 * <pre>
 *   cached collections           a quarter of memory-limit
 *   the program itself           {@value #PROGRAM_BYTES} bytes
 *   what is left    half of it   this budget
 *                   half of it   flushes, compactions, and the garbage between two collections
 * </pre>
 *
 * <p>Replies on their way lie in direct memory. That is larger than the heap's share as the server is started; where it
 * is not, half of it is the bound.
 *
 * <p>The largest value is three fifths of the budget: one that is written or read leaves room for what others ask for.
 */
public final class MemoryBudget {
    /** Classes, tables' indexes and what else is always there. */
    private static final long PROGRAM_BYTES = 32L << 20;

    private static final long MIN_BYTES = 16L << 20;
    /** For servers whose memory nobody bounds, as in simulations. */
    public static final MemoryBudget UNLIMITED = new MemoryBudget(Long.MAX_VALUE / 2);

    private final AtomicLong occupied = new AtomicLong();
    private final AtomicLong lasting = new AtomicLong();
    private final long limitBytes;

    /** A budget of so many bytes. */
    public MemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * The budget of a process.
     *
     * @param heapBytes the most that its heap may have
     * @param directBytes the most that its direct buffers may have
     * @param cacheBytes of the heap, the part of cached collections
     */
    public static MemoryBudget of(long heapBytes, long directBytes, long cacheBytes) {
        long ofHeap = (heapBytes - cacheBytes - PROGRAM_BYTES) / 2;
        return new MemoryBudget(Math.max(MIN_BYTES, Math.min(ofHeap, directBytes / 2)));
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long occupiedBytes() {
        return occupied.get();
    }

    /** Bytes of the largest value that can be written and read again. */
    public int valueBytesMax() {
        return (int) Math.min(Integer.MAX_VALUE - 64, limitBytes / 5 * 3);
    }

    /** Whether so many bytes more would be within the budget, as of now. */
    public boolean hasRoomFor(long bytes) {
        return occupied.get() + bytes <= limitBytes;
    }

    /** Whether so much is occupied that nobody should keep what is not needed. */
    public boolean isTight() {
        return occupied.get() > limitBytes - (limitBytes >> 2);
    }

    /**
     * Counts what is held from now on, or no longer when negative. Who could do without asks {@link #hasRoomFor}
     * before.
     */
    public void add(long bytes) {
        long ignored = occupied.addAndGet(bytes);
    }

    /** As {@link #add}, for what no waiting frees: connections themselves, subscriptions and tracked keys. */
    public void addLasting(long bytes) {
        long ignored = lasting.addAndGet(bytes);
        add(bytes);
    }

    /** Whether so many lasting bytes more would leave an eighth of the budget to requests and replies. */
    public boolean hasLastingRoomFor(long bytes) {
        return workingBytes() - bytes >= limitBytes / 8;
    }

    /** What the lasting bytes leave to requests and replies. */
    public long workingBytes() {
        return limitBytes - lasting.get();
    }

    /** Whether five sixths of the {@link #workingBytes} are free. */
    public boolean isAmple() {
        return hasRoomFor(workingBytes() / 6 * 5);
    }

    /** Why something was refused, in words fit for a client. */
    public String refusal(long bytes) {
        return "OOM " + bytes + " bytes more are needed for this, and requests and replies of all clients together may occupy "
                + limitBytes + " bytes, of which " + occupied.get() + " are in use";
    }
}
