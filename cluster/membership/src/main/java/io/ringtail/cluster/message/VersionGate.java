package io.ringtail.cluster.message;

/**
 * Decides whether records may be written that only a newer version of the protocol can read. Confined to a loop.
 */
public interface VersionGate {
    /** Whether the cluster can go on to a version. A reason is a phrase for an error reply. */
    sealed interface Verdict {
        Verdict REACHED = new Reached();

        record Reached() implements Verdict {}

        /** Too little is known of the members. That usually changes within a moment. */
        record Unknown(String reason) implements Verdict {}

        /** A node has to be upgraded first. */
        record TooOld(String reason) implements Verdict {}
    }

    /** Whether the cluster has reached a version. For writes that can do without it. */
    boolean hasReached(int version);

    /** The same without a look at the members, so it may be false a moment longer. Any thread may ask. */
    boolean isKnownToHaveReached(int version);

    /** Moves the cluster on to a version if it can. Members that are down may then come back only with that version. */
    Verdict reach(int version);
}
