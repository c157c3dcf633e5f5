package io.ringtail.server.job.wiring;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.Delegates;
import io.ringtail.server.loop.NodeThreads;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads that run the commands that may wait for a disk, one command of a session at a time; each thread has an
 * {@link Execution} of its own.
 *
 * <p>Safe for concurrent use. The queue holds at most {@value #QUEUE_CAPACITY} commands; {@link #submit} refuses more.
 */
public final class WorkerPool {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);

    private static final int QUEUE_CAPACITY = 16 * 1024;

    /** A thread's dispatcher and data. */
    private record Worker(Dispatcher dispatcher, Execution data) {}

    private final Services services;
    private final ThreadPoolExecutor threads;
    private final List<Worker> workers = new CopyOnWriteArrayList<>();

    /** Weak, because the thread of a simulation outlives the pool, and must not keep the node from being collected. */
    private final ThreadLocal<WeakReference<Worker>> worker;

    public WorkerPool(Services services, ThreadPoolExecutor threads) {
        this.services = services;
        this.worker = ThreadLocal.withInitial(() -> new WeakReference<>(newWorker()));
        this.threads = threads;
    }

    public static WorkerPool ofThreads(Services services, int threadCount) {
        return new WorkerPool(
                services,
                new ThreadPoolExecutor(
                        threadCount,
                        threadCount,
                        30,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(QUEUE_CAPACITY),
                        NodeThreads.factory("worker")));
    }

    private Worker newWorker() {
        Execution data = services.data().workerExecution();
        Worker made = new Worker(new Dispatcher(services, data), data);
        workers.add(made);
        return made;
    }

    /**
     * Has a worker run one job; false when too many wait already. Until it is done the job, its client and the reply
     * are the worker's.
     *
     * @param loop on which the listener is told
     */
    boolean submit(Job job, ReplyWriter reply, Executor loop, Delegates.WorkerListener listener) {
        try {
            threads.execute(() -> run(job, reply, loop, listener));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void run(Job job, ReplyWriter reply, Executor loop, Delegates.WorkerListener listener) {
        try {
            Worker here = Objects.requireNonNull(worker.get().get());
            here.dispatcher().startClock();
            JobState admitted = here.dispatcher().admit(job, reply);
            JobState state = admitted == JobState.READY ? here.dispatcher().run(job, reply) : admitted;
            long position = here.data().endTurn();
            loop.execute(() -> listener.workDone(state, position));
        } catch (WriteRefusedException e) {
            loop.execute(() -> listener.workRefused(e.reply()));
        } catch (RuntimeException | Error e) {
            // The pipeline waits for its worker and must be told. That comes first, because what has kept the job from
            // running may keep the log from being written too.
            loop.execute(() -> listener.workRefused("ERR internal error"));
            LOG.error("a command of client {} failed on a worker", job.caller().peer(), e);
        }
    }

    /** Ends the threads after what they have begun, and closes their executions. */
    public void close(long timeoutMillis) throws InterruptedException {
        threads.shutdown();
        if (!threads.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
            threads.shutdownNow();
        }
        for (Worker used : workers) {
            used.data().close();
        }
    }
}
