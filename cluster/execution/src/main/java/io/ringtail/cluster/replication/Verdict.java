package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.ring.RingView;

/** A replica's answer to a proposal or to a step of an election. Its ordinal is a byte of the protocol. */
public enum Verdict {
    ACCEPTED(""),
    DEPOSED("another leader has been elected"),
    OTHER_EPOCH("the topology is changing"),
    UNWRITABLE("a replica's disk takes no writes"),
    CLOCK("this node's clock is too far ahead"),
    /** The replica holds the proposal, and its log may take it later. */
    UNLOGGED("a replica's log could not take it"),
    /** The replica lacks the base of a difference, and asks for the whole proposal. */
    NO_BASE("a replica needs the whole entry"),
    /** The replica has accepted the proposal, and could not store it: it lacks a patched value in memory. */
    UNSTORED(""),

    /** The replica may hold a write that the leader has not read. */
    UNCONFIRMED("a replica has a write that went past the leader"),

    /** The same, but the replica holds the proposal, so that it can store it when others have committed it. */
    HELD_UNCONFIRMED("a replica has a write that went past the leader"),
    /** From a {@link Delegate}: the proposal is committed, and the replica has stored it. */
    STORED(""),
    /** From a {@link Delegate}: the replica has not answered, and may hold the proposal. */
    UNREACHED("a replica has not answered");

    private static final Verdict[] ALL = values();

    public final String reason;

    Verdict(String reason) {
        this.reason = reason;
    }

    boolean isAcceptance() {
        return this == ACCEPTED || this == UNSTORED || this == STORED;
    }

    /** Whether the answer goes on with the reads that the replica doubts. */
    boolean isDoubt() {
        return this == UNCONFIRMED || this == HELD_UNCONFIRMED;
    }

    /** Reads how an answer begins, and passes on what it tells of a later epoch. */
    public static Verdict read(long memberId, MessageReader in, RingView ringView) {
        Verdict verdict = ALL[in.readVarint(ALL.length - 1)];
        long epoch = in.readLong();
        if (verdict == OTHER_EPOCH) {
            ringView.heardOfEpoch(memberId, epoch);
        }
        return verdict;
    }
}
