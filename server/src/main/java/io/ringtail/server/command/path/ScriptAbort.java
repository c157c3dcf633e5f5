package io.ringtail.server.command.path;

/**
 * Ends a script without any effect, and with it the transaction that it is part of. The message is the error reply.
 * Unlike the errors of commands, the script cannot catch it.
 */
final class ScriptAbort extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ScriptAbort(String error) {
        super(error, null, false, false);
    }
}
