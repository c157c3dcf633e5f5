package io.ringtail.server.script;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.ThreadPermits;
import io.ringtail.protocol.Request;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The threads that run long scripts, and the scripts that have one. Safe for concurrent use. */
public final class ScriptThreads {
    private static final int COUNT = 8;

    /** A script that has a thread. */
    public interface Running {
        Request request();

        boolean isFunction();

        /** False for a command that writes many elements: it comes to its end, and cannot be killed. */
        default boolean countsAsScript() {
            return true;
        }

        long elapsedMillis();

        /** Has it end soon with an error, and without any effect. */
        void abort(String error);

        boolean isAborted();
    }

    private final Set<Running> running = new CopyOnWriteArraySet<>();
    private final ThreadPermits permits = new ThreadPermits(COUNT);
    private final List<Execution> executions = new CopyOnWriteArrayList<>();
    private volatile ScriptScheduler scheduler = new SystemScheduler(COUNT);
    private volatile long busyMillis;

    /** Guarded by this. */
    private boolean isClosed;

    ScriptThreads(Configuration configuration) {
        configuration.whenChanged(
                Settings.BUSY_REPLY_THRESHOLD, now -> busyMillis = now.number(Settings.BUSY_REPLY_THRESHOLD));
    }

    /** Before the first script. */
    void scheduler(ScriptScheduler other) {
        scheduler = other;
    }

    public ScriptScheduler scheduler() {
        return scheduler;
    }

    /** A job takes a permit before its script enters. It waits for one without locks, which others may need. */
    public ThreadPermits permits() {
        return permits;
    }

    /** Counts a script as running until {@link #leave}. Returns false when the server is stopping. */
    public synchronized boolean enter(Running script) {
        return !isClosed && running.add(script);
    }

    public synchronized void start(Runnable script) {
        if (!isClosed) {
            scheduler.start(script);
        }
    }

    public void leave(Running script) {
        running.remove(script);
    }

    /** Takes over the execution of one of the threads. */
    public Execution own(Execution execution) {
        executions.add(execution);
        return execution;
    }

    public Optional<Running> oldest() {
        return scripts().findFirst();
    }

    private Stream<Running> scripts() {
        return running.stream().filter(Running::countsAsScript);
    }

    public int count() {
        return (int) scripts().count();
    }

    /** The error for other commands while a script is past {@code busy-reply-threshold}; otherwise null. */
    public @Nullable String busyError() {
        if (busyMillis == 0 || running.isEmpty()) {
            return null;
        }
        // A killed script may take a moment to end.
        return scripts().filter(script -> !script.isAborted() && script.elapsedMillis() >= busyMillis)
                .findFirst().map(ScriptThreads::busy).orElse(null);
    }

    public static String busy(Running script) {
        return "BUSY Redis is busy running a script. You can only call "
                + (script.isFunction() ? "FUNCTION" : "SCRIPT") + " KILL or SHUTDOWN NOSAVE.";
    }

    /** Kills all functions, or all other scripts; whether there was one. */
    boolean kill(boolean functions) {
        List<Running> killed = scripts().filter(script -> script.isFunction() == functions).toList();
        killed.forEach(script -> script.abort(
                "ERR Script killed by user with " + (functions ? "FUNCTION" : "SCRIPT") + " KILL..."));
        return !killed.isEmpty();
    }

    public void close() throws InterruptedException {
        synchronized (this) {
            isClosed = true;
        }
        running.forEach(script -> script.abort("ERR the server is stopping"));
        if (scheduler.stop()) {
            executions.forEach(Execution::close);
        }
    }
}
