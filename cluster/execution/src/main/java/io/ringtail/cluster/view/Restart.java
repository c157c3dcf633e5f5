package io.ringtail.cluster.view;

/**
 * Ends an attempt at a command that cannot go on here and now. The staged changes and the reply are dropped, and the
 * command starts again when the cause is dealt with. Handlers neither throw nor catch it.
 *
 * <p>Immutable, and without a stack trace. There is one instance for each cause, unless that names an obstacle.
 */
public final class Restart extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Its type says who deals with it. */
    public sealed interface Cause permits Rerun, Reroute, Pause, Obstacle {}

    private final transient Cause cause;

    Restart(Cause cause) {
        super(cause instanceof Enum<?> named ? named.name() : "IN_LINE", null, false, false);
        this.cause = cause;
    }

    /** For an {@link Obstacle}. The other causes have their instances. */
    public static Restart at(Cause obstacle) {
        return new Restart(obstacle);
    }

    public Cause cause() {
        return cause;
    }
}
