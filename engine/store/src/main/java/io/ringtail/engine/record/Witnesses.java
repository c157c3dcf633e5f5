package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/**
 * The switch for the witnesses of all {@link Shortcut}s, and what they have found in one simulated run. A witness only
 * reads, so it does not change what a seed does. Safe for concurrent use.
 *
 * <p>The path of a command may catch a witness's error. So the error is also kept for the run, or else printed.
 */
public final class Witnesses {
    public static final String PROPERTY = "ringtail.witnesses";

    /** It is a constant, so that the compiler leaves the witnesses out of a node that runs without them. */
    public static final boolean ARE_ON = Boolean.getBoolean(PROPERTY);

    /** Several runs share a process, and each run starts threads for its long commands. */
    private static final ThreadLocal<@Nullable Witnesses> OF_RUN = new InheritableThreadLocal<>();

    private @Nullable AssertionError first;
    private volatile boolean areMuted;

    private Witnesses() {}

    /** Begins a run on this thread, and on the threads that it starts from now on. */
    public static Witnesses beginRun() {
        Witnesses begun = new Witnesses();
        OF_RUN.set(begun);
        return begun;
    }

    /** Goes on with this run on this thread, after a world beside it has begun another. */
    public void resume() {
        OF_RUN.set(this);
    }

    /** Lets the run go on after a difference, because a checker of data is to find a planted flaw. */
    public void mute() {
        areMuted = true;
    }

    /** Throws the first difference again, if there was one. */
    public synchronized void checkAgreed() {
        if (first != null) {
            throw new AssertionError(first.getMessage(), first);
        }
    }

    private synchronized void keep(AssertionError difference) {
        first = first == null ? difference : first;
    }

    static void report(AssertionError difference) {
        Witnesses run = OF_RUN.get();
        if (run == null) {
            difference.printStackTrace();
        } else if (run.areMuted) {
            return;
        } else {
            run.keep(difference);
        }
        throw difference;
    }
}
