package io.ringtail.cluster.replication;

import io.ringtail.engine.record.WriteKind;

/**
 * How one {@link ProposalRound} brings its entries to the stores. The way is chosen once, before anything is logged or
 * sent. Immutable.
 */
sealed interface CommitWay {
    /** The earliest that a replica may store entries. Any later way is right too, only slower. */
    enum Earliest {
        ON_ACCEPTANCE,
        ON_COMMIT,
        ON_RESEND;

        Earliest notBefore(Earliest other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

    /**
     * The entries change nothing. A majority only confirms their terms and their reads.
     *
     * @param needsOneFollower whether one follower makes the majority, and so may answer its own clients
     */
    record Check(boolean needsOneFollower) implements CommitWay {}

    /**
     * Among three replicas the proposer and any other are a majority. So a follower that accepts the entries knows that
     * they are committed, and stores them. That takes one round trip.
     */
    record Quick(Payload payload) implements CommitWay {}

    /** Followers hold the entries, and store their own copies when COMMIT arrives. */
    record TwoPhase() implements CommitWay {}

    /** Followers hold the entries, and {@link Storing} sends the committed records again as ordinary writes. */
    record Resend() implements CommitWay {}

    /** What the followers of a quick proposal get. */
    enum Payload {
        RECORDS,
        /** Among the records are headers of collections, which may travel as differences. */
        HEADERS,
        /** Among the changes are parts of values. */
        PATCHES;

        Payload with(Payload other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

    static CommitWay choose(Earliest earliest, boolean hasChanges, Payload payload) {
        if (!hasChanges) {
            return new Check(earliest == Earliest.ON_ACCEPTANCE);
        }
        return switch (earliest) {
            case ON_ACCEPTANCE -> new Quick(payload);
            case ON_COMMIT -> new TwoPhase();
            case ON_RESEND -> new Resend();
        };
    }

    /** The first byte of the body in PROPOSE. */
    default byte mode(WriteKind kind) {
        return switch (this) {
            case Check _ -> LogEntry.CHECK;
            case Quick(Payload payload) -> payload == Payload.PATCHES ? LogEntry.APPLY_PATCHES : LogEntry.APPLY;
            case TwoPhase _, Resend _ -> LogEntry.holdMode(kind);
        };
    }

    /** Whether a follower that accepts the entries may answer its own clients. */
    default boolean answersAhead() {
        return switch (this) {
            case Check(boolean needsOneFollower) -> needsOneFollower;
            case Quick _ -> true;
            case TwoPhase _, Resend _ -> false;
        };
    }
}
