package io.ringtail.server.search.query;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The time of one request at one node, and its part of the memory of clients. Confined to the request's thread. */
final class RequestAllowance implements Allowance, AutoCloseable {
    /** Memory is taken in such steps, because all threads share the budget's counter. */
    private static final int STEP_BYTES = 64 << 10;

    private final Loop clock;
    private final MemoryBudget memory;
    private final BooleanSupplier isStopped;
    private final long deadlineNanos;
    private long usedBytes;
    private long takenBytes;

    RequestAllowance(Loop clock, MemoryBudget memory, BooleanSupplier isStopped, long timeoutMillis) {
        this.isStopped = isStopped;
        this.clock = clock;
        this.memory = memory;
        deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    @Override
    public void checkTime() {
        if (clock.nanoTime() - deadlineNanos > 0 || isStopped.getAsBoolean()) {
            throw new SearchException("Timeout limit was reached");
        }
    }

    @Override
    public void take(long bytes) {
        usedBytes += bytes;
        if (usedBytes > takenBytes + STEP_BYTES) {
            long more = usedBytes - takenBytes;
            if (!memory.hasRoomFor(more)) {
                throw new SearchException(memory.refusal(usedBytes));
            }
            memory.add(more);
            takenBytes = usedBytes;
        }
    }

    @Override
    public void close() {
        memory.add(-takenBytes);
    }
}
