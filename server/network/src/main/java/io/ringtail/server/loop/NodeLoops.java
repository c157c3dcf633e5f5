package io.ringtail.server.loop;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Event loops whose death is reported like that of all {@link NodeThreads}. Netty's own loops only log why they end,
 * and silently cancel a periodic task that has failed once. Safe for concurrent use.
 */
public final class NodeLoops extends MultiThreadIoEventLoopGroup {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLoops.class);
    private static final long PAUSE_NANOS = 10_000_000;

    /** @param names of the threads, by their numbers from 1 on */
    public NodeLoops(int count, IntFunction<String> names, IoHandlerFactory io) {
        super(count, threads(names), io);
    }

    private static ThreadFactory threads(IntFunction<String> names) {
        ThreadGroup group = NodeThreads.group();
        AtomicInteger number = new AtomicInteger();
        return task -> new FastThreadLocalThread(group, task, names.apply(number.incrementAndGet()));
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
        return new ReportingLoop(this, executor, io);
    }

    private static final class ReportingLoop extends SingleThreadIoEventLoop {
        ReportingLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory io) {
            super(parent, executor, io);
        }

        /** Goes on after the report, because an embedded node needs the loop to close its sockets. */
        @Override
        protected void run() {
            do {
                try {
                    super.run();
                    return;
                } catch (Throwable e) {
                    NodeThreads.reportDeath(e);
                    LockSupport.parkNanos(PAUSE_NANOS);
                    boolean ignored = runAllTasks();
                }
            } while (!isShuttingDown());
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
            return super.scheduleAtFixedRate(lasting(task), first, period, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
            return super.scheduleWithFixedDelay(lasting(task), first, delay, unit);
        }

        private static Runnable lasting(Runnable task) {
            return NodeThreads.vital(() -> {
                try {
                    task.run();
                } catch (RuntimeException | OutOfMemoryError e) {
                    LOG.error("a periodic task failed, and runs again at its next time", e);
                }
            });
        }
    }
}
