package io.ringtail.server.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The newest commands that stood out in one way, at most {@code maxSize} of them. Guarded by itself. */
public sealed class CommandLog permits SlowLog {
    /** @param amount what the command stood out by: microseconds, or bytes */
    public record Entry(
            long id, long unixSeconds, long amount, List<byte[]> arguments, String peer, String clientName) {}

    private final Deque<Entry> entries = new ArrayDeque<>();
    private int maxSize = 128;
    private long nextId;

    public final synchronized void maxSize(int size) {
        maxSize = size;
        trim();
    }

    public final synchronized void add(long amount, List<byte[]> arguments, String peer, String clientName) {
        entries.addFirst(new Entry(nextId++, System.currentTimeMillis() / 1000, amount, arguments, peer, clientName));
        trim();
    }

    private void trim() {
        while (entries.size() > maxSize) {
            entries.removeLast();
        }
    }

    /** The newest {@code count} entries, newest first. */
    public final synchronized List<Entry> newest(int count) {
        return entries.stream().limit(count).toList();
    }

    public final synchronized int size() {
        return entries.size();
    }

    public final synchronized void clear() {
        entries.clear();
    }
}
