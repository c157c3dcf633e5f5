package io.ringtail.cluster.view;

/** The points that changes can be rolled back to, from the oldest to the latest. Setting one sets the later ones. */
public enum Savepoint {
    /** The last commit. */
    COMMIT,
    /** The end of the last job of a group that has ended well. */
    JOB,
    /** The end of the last command of a transaction or script that has ended well. */
    COMMAND
}
