package io.ringtail.server.command.service;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.node.DataLoop;
import org.jspecify.annotations.Nullable;

/**
 * What one event loop has of the data: the execution of its clients' commands and, where there are other nodes, its
 * part in every turn. Confined to the loop.
 */
public interface LoopData {
    Execution execution();

    /** The loop's way to other nodes, for messages and scripts; null when they stay on this node. */
    default @Nullable DataLoop links() {
        return null;
    }

    /** Whether this turn has something for other nodes, but so little that it is worth a moment to gather more. */
    default boolean hasFewRequests() {
        return links() instanceof DataLoop links && links.hasFewRequests();
    }

    /** Makes the messages of this turn for other nodes; before the turn is handed to the log. */
    default void makeMessages() {
        if (links() instanceof DataLoop links) {
            links.makeMessages();
        }
    }

    /**
     * Ends the turn: answers other nodes once the log is durable up to {@code position} (0: as it is).
     *
     * @param failure why the log did not take the turn; null when it did
     */
    default void endTurn(long position, @Nullable String failure) {}

    /**
     * Writes the turn's messages to the sockets, after its clients have been answered.
     *
     * @param mayLinger whether they may leave with those of the next turn
     */
    default void flush(boolean mayLinger) {}

    /** The log is durable up to {@code position}. */
    default void durable(long position) {}

    /** The log will not become durable any more. */
    default void durableNoMore(String failure) {}

    /** Closes the execution and gives back what else the loop holds. */
    default void close() {
        execution().close();
    }
}
