package io.ringtail.cluster.quorum;

/** How the parts of the write path call {@link Writes} back without depending on it. */
interface WriteListener {
    /** The counts of a write have changed, so the write may be over. */
    void evaluate(WriteOperation operation);

    /** Gives up the attempt, and soon begins another on the ring of that time. */
    void retry(WriteOperation operation);

    /** A target cannot apply a patch, and asks for the whole record. */
    void sendWhole(WriteOperation operation, int target);
}
