package io.ringtail.simulation.world;

import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a machine for production code that blocks. It is a real thread, but it runs in lock step with the world:
 * an event resumes it, and the world's thread waits until it blocks again. So only one of them runs at any time, and a
 * run still depends on its seed alone. Whatever is confined to the world's thread may be used from here.
 *
 * <p>Its events wait while the machine is paused, and are dropped after a crash. Its maker has to {@link #kill} it.
 */
public final class SimulatedThread {
    /** Unwinds the stack of a thread whose process has ended. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super("the process has ended", null, false, false);
        }
    }

    private static final ThreadLocal<@Nullable SimulatedThread> CURRENT = new ThreadLocal<>();

    private final SimulatedLoop loop;
    private final Semaphore ownTurn = new Semaphore(0);
    private final Semaphore worldsTurn = new Semaphore(0);
    private @Nullable Runnable task;
    private @Nullable Throwable failure;
    private boolean isKilled;
    private boolean hasEnded;

    /** Counts the times that it was resumed, so that of two wake-ups for one wait the later one does nothing. */
    private long resumptions;

    /** @param loop any loop of the process */
    public SimulatedThread(SimulatedLoop loop) {
        this.loop = loop;
        Thread.ofPlatform().name(loop.machine() + "-simulated").daemon().start(this::live);
    }

    /** Null on the world's own thread. */
    public static @Nullable SimulatedThread current() {
        return CURRENT.get();
    }

    public boolean isIdle() {
        return task == null;
    }

    /** Has an idle thread run a task after a delay. */
    public void start(Runnable next, long delayNanos) {
        task = next;
        wakeUp(delayNanos).run();
    }

    /** On this thread: lets simulated time pass. */
    public void sleep(long nanos) {
        wakeUp(nanos).run();
        block();
    }

    /**
     * On this thread: blocks until somebody runs the wake-up that {@code register} is given.
     *
     * @param delayNanos from the wake-up until the thread runs
     */
    public void await(long delayNanos, Consumer<Runnable> register) {
        register.accept(wakeUp(delayNanos));
        block();
    }

    /** Ends the thread. If it is in a task, each of its waits throws an error. */
    public void kill() {
        isKilled = true;
        if (!hasEnded) {
            resume();
        }
    }

    private Runnable wakeUp(long delayNanos) {
        long expected = resumptions;
        SimulatedWorld world = loop.machine().world();
        return () -> world.besideLoop(loop, world.nowNanos() + delayNanos, () -> {
            if (resumptions == expected) {
                resume();
            }
        });
    }

    private void resume() {
        resumptions++;
        ownTurn.release();
        worldsTurn.acquireUninterruptibly();
        if (failure != null && !(failure instanceof Killed)) {
            throw new IllegalStateException("a thread of " + loop.machine() + " has failed: " + failure, failure);
        }
    }

    private void block() {
        if (!isKilled) {
            worldsTurn.release();
            ownTurn.acquireUninterruptibly();
        }
        if (isKilled) {
            throw new Killed();
        }
    }

    private void live() {
        CURRENT.set(this);
        ownTurn.acquireUninterruptibly();
        while (!isKilled) {
            try {
                if (task != null) {
                    task.run();
                }
                task = null;
                block();
            } catch (RuntimeException | Error e) {
                failure = e;
                isKilled = true;
            }
        }
        hasEnded = true;
        worldsTurn.release();
    }
}
