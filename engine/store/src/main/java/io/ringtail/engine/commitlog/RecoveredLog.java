package io.ringtail.engine.commitlog;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What a start has found of a log, and what the log goes on from. Confined to the thread that opens the log.
 */
final class RecoveredLog {
    /** The segments that are kept, by id. */
    final NavigableMap<Long, Recovery.Segment> segments = new TreeMap<>();

    /** The greatest segment id ever seen. */
    long lastId;

    /** Position at which the last frame ended; everything before it is durable. */
    long end;

    long frameCount;
    long entryCount;
    long cutBytes;
}
