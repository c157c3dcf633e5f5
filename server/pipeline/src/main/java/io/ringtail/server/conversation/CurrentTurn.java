package io.ringtail.server.conversation;

/**
 * What the queues of an event loop need of its turn. It is an interface because {@link LoopTurns} owns these queues.
 * Confined to the event loop.
 */
interface CurrentTurn {
    /** Begins a turn unless one has begun. */
    void beginTurn();

    /** Whether commands have used up the turn's time. This goes by the clock that they have read for statistics. */
    boolean isOver();

    /** Ends the turn before the iteration does. Not in a cluster, whose messages should be few and large. */
    void maybeEndEarly();

    /** Serves the requests that have just been read, ahead of longer work. */
    void answerArrivals();
}
