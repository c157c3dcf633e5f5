package io.ringtail.cluster.view;

/** The command starts again at once, on the same thread, and in another way. */
public enum Rerun implements Restart.Cause {
    /** It would hold the exclusive section for long: its worker does the long part outside. */
    LONG_WORK,
    /** It reads or writes many elements. It goes on outside of the exclusive section: see {@link BulkWrites}. */
    BACKGROUND,
    /** It uses a key that it has not named, and cannot have its stripe. It takes the whole write lock. */
    STRIPES;

    @SuppressWarnings("ImmutableEnumChecker") // it has no stack trace, cause or suppressed exceptions
    private final Restart restart = new Restart(this);

    public Restart restart() {
        return restart;
    }
}
