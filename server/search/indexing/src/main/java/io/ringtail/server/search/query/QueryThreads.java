package io.ringtail.server.search.query;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.protocol.ReplyRefusedException;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.inquiry.Inquiry;
import io.ringtail.server.command.CommandException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the parts of requests that take time, each within its bounds. Safe for concurrent use. */
public final class QueryThreads {
    /** Also for a request that wants no limit. */
    static final long TIMEOUT_MILLIS_MAX = 3_600_000;

    private static final Logger LOG = LoggerFactory.getLogger(QueryThreads.class);

    private final Executor executor;
    private final Loop clock;
    final MemoryBudget memory;
    private final LongSupplier usualTimeoutMillis;
    private volatile boolean isStopped;

    /** @param executor may refuse a task */
    public QueryThreads(Executor executor, Loop clock, MemoryBudget memory, LongSupplier usualTimeoutMillis) {
        this.executor = executor;
        this.clock = clock;
        this.memory = memory;
        this.usualTimeoutMillis = usualTimeoutMillis;
    }

    /** @param failed is told the error reply if the task is refused or throws */
    void run(Runnable task, Consumer<String> failed) {
        try {
            executor.execute(() -> runHere(task, failed));
        } catch (RejectedExecutionException e) {
            failed.accept("ERR too many searches wait, or the node is stopping; try again");
        }
    }

    /** The same for a caller that is on one of the threads already. */
    void runHere(Runnable task, Consumer<String> failed) {
        try {
            task.run();
        } catch (SearchException | CommandException | ReplyRefusedException e) {
            failed.accept(String.valueOf(e.getMessage()));
        } catch (OutOfMemoryError e) {
            failed.accept("OOM the search needs more memory than this node has now");
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            failed.accept("ERR internal error");
            LOG.error("a search failed", e);
        }
    }

    RequestAllowance allowance(Inquiry inquiry) {
        long asked = inquiry.timeoutMillis();
        long millis = asked < 0 ? usualTimeoutMillis.getAsLong() : asked == 0 ? TIMEOUT_MILLIS_MAX : asked;
        return new RequestAllowance(Math.min(millis, TIMEOUT_MILLIS_MAX));
    }

    public void stop() {
        isStopped = true;
    }

    /** The time of one request at one node, and its part of the memory of clients. Confined to its thread. */
    final class RequestAllowance extends Allowance implements AutoCloseable {
        /** Memory is taken in such steps, because all threads share the budget's counter. */
        private static final int STEP_BYTES = 64 << 10;

        private final long deadlineNanos;
        private long usedBytes;
        private long takenBytes;

        private RequestAllowance(long timeoutMillis) {
            deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        }

        @Override
        public void checkTime() {
            if (clock.nanoTime() - deadlineNanos > 0 || isStopped) {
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
}
