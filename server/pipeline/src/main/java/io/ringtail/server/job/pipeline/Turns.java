package io.ringtail.server.job.pipeline;

/** The turns of one event loop. Confined to the loop, except {@link #execute}. */
public interface Turns {

    /** Which of the node's event loops this is. */
    int loopIndex();

    /** Begins a turn unless one has begun. */
    void beginTurn();

    /** Runs a step when this turn has taken in all its requests and messages, and before it writes the log. */
    void beforeTurnEnds(Runnable step);

    /** Has {@link TurnMember#endTurn} called when this turn ends. */
    void atTurnEnd(TurnMember member);

    /** Has {@link TurnMember#sendReady} called when this turn ends. */
    void atTurnEndSendReady(TurnMember member);

    /** Has the replies of this turn wait until the log is durable up to a position that a worker has written. */
    void needDurable(long position);

    void execute(Runnable step);

    void schedule(Runnable step, long delayMillis);

    long nanoTime();
}
