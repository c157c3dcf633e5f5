package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.quorum.ReadGroup;

/**
 * How often a read may still be answered from this node's data and not be confirmed. The causes are counted apart,
 * because they have different remedies: the leader's group for writes that overtake, and a quorum for late replicas.
 */
public record Showings(int ifOvertaken, int ifLate) {
    public static final Showings ALL = new Showings(3, 6);
    public static final Showings NONE = new Showings(0, 0);

    boolean areLeft() {
        return ifOvertaken > 0 && ifLate > 0;
    }

    Showings after(ReadGroup doubtful) {
        if (!doubtful.mayBeShownAgain()) {
            return NONE;
        }
        return doubtful.isOnlyOvertaken()
                ? new Showings(ifOvertaken - 1, ifLate)
                : new Showings(ifOvertaken, ifLate - 1);
    }
}
