package io.ringtail.cluster.view;

/** The command waits, and starts again later or on another thread. */
public enum Pause implements Restart.Cause {
    /** The command would wait for the disk or take long, and this thread is an event loop. */
    WORKER,
    /** The ring is changing, or what it has read has changed: a moment later will do. */
    LATER,
    /** It waits for something that will call it back. */
    CALLBACK,
    /** What it needs will soon be there, and nothing will announce that. It is tried again until then. */
    BUSY,
    /** Another thread is to go on with it. Its locks and its {@link Suspension} stay. */
    SUSPENDED;

    @SuppressWarnings("ImmutableEnumChecker") // it has no stack trace, cause or suppressed exceptions
    private final Restart restart = new Restart(this);

    public Restart restart() {
        return restart;
    }
}
