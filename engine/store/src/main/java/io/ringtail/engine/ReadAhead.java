package io.ringtail.engine;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads that ask the kernel for blocks which a command will need. Asking does not wait for the disk, so as many
 * reads are under way as there are cold keys, however few workers wait for them. Event loops do not ask themselves,
 * because the kernel may first have to free memory. Safe for concurrent use.
 */
final class ReadAhead implements Executor {

    /** More are refused. Their commands read them when their turn has come. */
    private static final int WAITING_MAX = 4096;

    private static final int IDLE_SECONDS = 10;

    private final @Nullable ThreadPoolExecutor pool;

    /** @param threads null if nothing is to be read ahead */
    ReadAhead(@Nullable ThreadFactory threads, int count) {
        pool = threads == null ? null : poolOf(threads, count);
    }

    private static ThreadPoolExecutor poolOf(ThreadFactory threads, int count) {
        ThreadPoolExecutor made = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
                    Thread thread = threads.newThread(task);
                    thread.setName("store-read");
                    return thread;
                });
        made.allowCoreThreadTimeOut(true);
        return made;
    }

    @Override
    public void execute(Runnable request) {
        if (pool == null) {
            throw new RejectedExecutionException();
        }
        pool.execute(request);
    }

    /** Returns when no request holds a table any more. */
    void stop() {
        if (pool != null) {
            pool.close();
        }
    }
}
