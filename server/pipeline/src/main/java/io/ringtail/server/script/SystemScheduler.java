package io.ringtail.server.script;

import io.ringtail.server.loop.NodeThreads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Runs long scripts on a pool of threads that the operating system schedules. Safe for concurrent use. */
final class SystemScheduler implements ScriptScheduler {
    private static final int STOP_SECONDS = 10;

    private final ExecutorService threads;

    SystemScheduler(int threadCount) {
        threads = Executors.newFixedThreadPool(threadCount, NodeThreads.factory("script"));
    }

    @Override
    public void start(Runnable script) {
        threads.execute(script);
    }

    @Override
    public Signal newSignal() {
        Semaphore permits = new Semaphore(0);
        return new Signal() {
            @Override
            public void await() {
                permits.acquireUninterruptibly();
            }

            @Override
            public void release() {
                permits.release();
            }
        };
    }

    @Override
    public LongConsumer newYieldPoint() {
        return new GivingWay()::maybeGiveWay;
    }

    @Override
    public boolean stop() throws InterruptedException {
        threads.shutdown();
        return threads.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    }
}
