package io.ringtail.simulation.node;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.ScheduledFuture;
import io.ringtail.simulation.world.SimulatedLoop;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated loop as the server's connections know theirs. Each of its events is an iteration. It has no thread.
 */
final class NettyLoop extends SingleThreadEventLoop {
    private final SimulatedLoop loop;

    NettyLoop(SimulatedLoop loop) {
        super(null, NettyLoop::refuse, false);
        this.loop = loop;
        loop.atTurnEnd(this::afterRunningAllTasks);
    }

    private static void refuse(Runnable thread) {
        throw new IllegalStateException("a simulated loop has no thread");
    }

    @Override
    protected void run() {
        throw new IllegalStateException("a simulated loop is run by its world");
    }

    @Override
    public boolean inEventLoop(@Nullable Thread thread) {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        Timer timer = new Timer(loop.nanoTime() + unit.toNanos(delay));
        loop.schedule(() -> {
            if (timer.setUncancellable()) {
                task.run();
                timer.setSuccess(true);
            }
        }, unit.toMillis(delay));
        return timer;
    }

    /** A scheduled task, which can be cancelled until it runs. */
    private final class Timer extends DefaultPromise<Boolean> implements ScheduledFuture<Boolean> {
        private final long dueNanos;

        Timer(long dueNanos) {
            super(NettyLoop.this);
            this.dueNanos = dueNanos;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - loop.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
