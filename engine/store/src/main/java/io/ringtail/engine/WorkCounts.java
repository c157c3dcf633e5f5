package io.ringtail.engine;

/**
 * What the flushes of a store have done, or its compactions. One thread at a time writes it, and any thread reads it.
 */
final class WorkCounts {
    volatile boolean isRunning;
    volatile long endedCount;
    volatile long bytesRead;
    volatile long bytesWritten;

    void ended(long read, long written) {
        endedCount = endedCount + 1;
        bytesRead = bytesRead + read;
        bytesWritten = bytesWritten + written;
    }
}
