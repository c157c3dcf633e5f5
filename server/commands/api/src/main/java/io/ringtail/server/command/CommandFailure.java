package io.ringtail.server.command;

/**
 * An error reply that Redis would not have given: this node has met a limit of its own, or lacks memory or a disk. The
 * application does not expect it between its commands. So it fails a whole transaction or script, and
 * {@code redis.pcall} does not catch it.
 */
public final class CommandFailure extends CommandException {
    private static final long serialVersionUID = 1L;

    /** @param reply the whole error text, its prefix included */
    public CommandFailure(String reply) {
        super(reply);
    }
}
