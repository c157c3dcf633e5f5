package io.ringtail.cluster.antientropy;

/** Told how a repair goes. Called on the loop that repairs are made on; must not block. */
@FunctionalInterface
public interface RepairListener {
    /** It is over. Called once. */
    void ended(RepairReport report);

    /** So far, now and then. */
    default void progress(RepairReport report) {}

    /**
     * What is held from one token through another differs. Told in ascending order, and only where nothing is to be
     * mended.
     */
    default void differs(long fromToken, long throughToken) {}
}
