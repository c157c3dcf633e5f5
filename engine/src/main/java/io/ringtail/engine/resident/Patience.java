package io.ringtail.engine.resident;

/** What the command that a thread is running may wait for. */
public interface Patience {
    /** Whether it may wait for the disk, and take long. */
    boolean mayWait();

    /** Unless it may wait here, throws what sends the command to a thread where it may. */
    void checkMayWait();
}
