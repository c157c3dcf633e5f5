package io.ringtail.server.job.run;

/**
 * Ends a script without any effect, and with it the transaction that it is part of. The message is the error reply.
 * Unlike the errors of commands, the script cannot catch it.
 */
public final class ScriptAbort extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ScriptAbort(String error) {
        super(error, null, false, false);
    }
}
