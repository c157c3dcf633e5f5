package io.ringtail.cluster.execution;

/**
 * A command would do long work within the exclusive section, where every other client waits: a long walk over a set,
 * or a copy of a large value. The dispatcher has the work done {@linkplain DataSession#workAhead outside} and starts
 * the command again. There is one instance, without a stack trace.
 */
public final class LongWorkException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public static final LongWorkException INSTANCE = new LongWorkException();

    private LongWorkException() {
        super("it takes too long for an exclusive stretch", null, false, false);
    }
}
