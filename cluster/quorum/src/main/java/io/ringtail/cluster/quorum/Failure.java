package io.ringtail.cluster.quorum;

/**
 * Why a write has not been acknowledged. Code decides by the type of a failure, never by its words. {@link
 * FailureTexts} makes the error reply. Immutable.
 */
public sealed interface Failure {

    Failure MOVED = new Moved();
    Failure NO_MEMORY = new NoMemory();
    Failure NO_LEADER = new Refused("this key has no leader that can be reached");
    Failure LEADER_LOST = new Unknown("its leader was lost");

    /** The leader or its replicas have not taken the write. It will never take effect. */
    record Refused(String reason) implements Failure {}

    /** The write has met the end of a term, and will never take effect. Its job goes to the next leader. */
    record Moved() implements Failure {}

    /** Too few replicas exist, or can be reached. */
    record NoReplicas(String shortfall) implements Failure {}

    /** There was no memory for the entry, which was never proposed. */
    record NoMemory() implements Failure {}

    /** The write may have taken effect, or may do so later. */
    record Unknown(String reason) implements Failure {}

    /** Answers to a clearing, or to a read that the write needed, have not come in time. The outcome is unknown. */
    record TimedOut(String what) implements Failure {}

    /** An error reply that was worded elsewhere, such as a refusal of the store. It is only passed on. */
    record Other(String reply) implements Failure {}

    /** The failure of an exception whose message is an error reply. */
    static Failure of(Throwable thrown) {
        return new Other(String.valueOf(thrown.getMessage()));
    }

    /** Whether the failure says that the write may take effect all the same. Such a write is never repeated blindly. */
    default boolean isOutcomeUnknown() {
        return this instanceof Unknown || this instanceof TimedOut;
    }
}
