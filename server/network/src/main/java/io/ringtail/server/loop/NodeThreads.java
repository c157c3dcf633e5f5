package io.ringtail.server.loop;

import java.util.concurrent.ThreadFactory;
import org.slf4j.LoggerFactory;

/**
 * Makes the threads of a node, so that none dies unnoticed. {@code NodeThreadsRuleTest} forbids all other ways.
 * Stateless.
 *
 * <p>A thread belongs to the group of the thread that has asked for it or for its factory, and that group hears of its
 * death. The group of an embedded node closes the node. In a server the JVM's default handler ends the process.
 */
public final class NodeThreads {
    private NodeThreads() {}

    /** Names its threads {@code role-1}, {@code role-2}, and so on. */
    public static ThreadFactory factory(String role) {
        return builder().name(role + "-", 1).factory();
    }

    public static Thread start(String name, Runnable work) {
        return builder().name(name).start(work);
    }

    /** For work of which thousands may wait at once. */
    public static void startVirtual(String name, Runnable work) {
        Thread.ofVirtual().name(name).uncaughtExceptionHandler(group()).start(work);
    }

    /** For work that the node can do without. Its failure is only logged. */
    public static Thread startDispensable(String name, Runnable work) {
        return builder()
                .name(name)
                .uncaughtExceptionHandler(
                        (_, cause) -> LoggerFactory.getLogger(NodeThreads.class).warn("{} failed", name, cause))
                .start(work);
    }

    /** For a task without which its event loop hangs. A failure counts as the death of the thread. */
    public static Runnable vital(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                reportDeath(e);
                throw e;
            }
        };
    }

    static void reportDeath(Throwable cause) {
        Thread current = Thread.currentThread();
        current.getUncaughtExceptionHandler().uncaughtException(current, cause);
    }

    static ThreadGroup group() {
        return Thread.currentThread().getThreadGroup();
    }

    private static Thread.Builder builder() {
        return Thread.ofPlatform().group(group()).daemon();
    }
}
