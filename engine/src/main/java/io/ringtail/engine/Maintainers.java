package io.ringtail.engine;

/**
 * Wakes the threads that maintain a store. Its parts know them only by this. Safe for concurrent use.
 */
interface Maintainers {
    void flushIsDue();

    void compactionIsDue();
}
