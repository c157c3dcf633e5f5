package io.ringtail.cluster.replication;

import io.ringtail.cluster.shard.Council;

/**
 * Of the two other replicas of a trio, the one that answers first. It makes the majority, so nobody waits for the
 * third replica. Under load that one gets several proposals in one write, and logs and answers them together.
 *
 * <p>Now and then a proposal goes to both at once, so that the faster one wins. A third replica that overtakes the
 * second one takes its place, too. One for each {@link Council} of a {@link Proposer}; confined to its loop.
 */
final class SecondReplica {
    /** A proposal of fewer commands is no sign of load. */
    static final int COMMANDS_MIN = 8;

    static final int RACE_EVERY = 32;

    private long memberId;
    private int untilRace;

    /** The only member that a proposal has to reach at once; 0 when it goes to both. */
    long chooseFor(int commands) {
        if (commands < COMMANDS_MIN) {
            return 0;
        }
        if (untilRace-- > 0) {
            return memberId;
        }
        untilRace = RACE_EVERY - 1;
        return 0;
    }

    void answeredFirst(long winnerId) {
        memberId = winnerId;
    }
}
