package io.ringtail.server.job.pipeline;

import org.jspecify.annotations.Nullable;

/** Something that has replies to send when a turn of its event loop ends. Confined to the event loop. */
public interface TurnMember {

    /** The log did not take what the turn wrote. Called before {@link #endTurn}. */
    void refuse(String error);

    /** Whether a reply of this turn may acknowledge a write. Called before {@link #endTurn}. */
    default boolean acknowledgesWrites() {
        return true;
    }

    /** Sends what was answered, or hands it to {@code turn} to wait. */
    void endTurn(@Nullable HeldTurn turn);

    /** Sends what was held and can go. Called at the end of a turn in which something may have become ready. */
    default void sendReady() {}

    /** What it did at the turn's end has failed: it ends, and nobody else is concerned. */
    void failed(Throwable cause);

    /** Stops reading requests until {@link #unstall}; false when it reads none now. */
    default boolean stall() {
        return false;
    }

    default void unstall() {}
}
