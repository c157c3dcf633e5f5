package io.ringtail.server.metrics;

import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** What one {@code HOTKEYS START} has found: the keys that took the most time and bytes. Safe for concurrent use. */
public final class KeyTracking {
    /**
     * @param count of the keys that are reported
     * @param durationMillis after which it ends by itself
     * @param sampleRatio one of so many commands is looked at
     * @param slots those that are tracked; empty for all. Not changed afterwards
     */
    public record Options(
            boolean byTime, boolean byBytes, int count, long durationMillis, int sampleRatio, BitSet slots) {}

    /** The time and the bytes of some commands. */
    public static final class Sums {
        private final LongAdder nanos = new LongAdder();
        private final LongAdder bytes = new LongAdder();

        void add(long moreNanos, long moreBytes) {
            nanos.add(moreNanos);
            bytes.add(moreBytes);
        }

        public long micros() {
            return nanos.sum() / 1000;
        }

        public long bytes() {
            return bytes.sum();
        }
    }

    /** How long the tracking has lasted, and what the whole process has used in that time. */
    public record Span(long millis, long userMillis, long systemMillis) {}

    public final Options options;
    public final long startUnixMillis = System.currentTimeMillis();
    public final Sums all = new Sums();
    public final Sums selected = new Sums();
    public final Sums sampled = new Sums();
    public final HeavyKeys nanosByKey = new HeavyKeys();
    public final HeavyKeys bytesByKey = new HeavyKeys();

    private final long startNanos = System.nanoTime();
    private final NodeUse.CpuTime startCpu = NodeUse.CpuTime.now();
    private final AtomicReference<@Nullable Span> ended = new AtomicReference<>();

    public KeyTracking(Options options) {
        this.options = options;
    }

    /** No timer ends a tracking: the first call after its duration does. */
    public boolean isActive() {
        if (ended.get() == null && elapsedMillis() >= options.durationMillis) {
            stop();
        }
        return ended.get() == null;
    }

    private long elapsedMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    public void stop() {
        ended.compareAndSet(null, span());
    }

    public Span span() {
        Span whole = ended.get();
        if (whole != null) {
            return whole;
        }
        NodeUse.CpuTime cpu = NodeUse.CpuTime.now();
        return new Span(
                Math.min(elapsedMillis(), options.durationMillis),
                (cpu.userNanos() - startCpu.userNanos()) / 1_000_000,
                (cpu.systemNanos() - startCpu.systemNanos()) / 1_000_000);
    }

    /** Counts a command that has keys. Returns whether they are to be {@linkplain #addKey added}. */
    public boolean addCommand(int slot, long nanos, long bytes) {
        all.add(nanos, bytes);
        if (!options.slots.isEmpty() && !options.slots.get(slot)) {
            return false;
        }
        selected.add(nanos, bytes);
        if (ThreadLocalRandom.current().nextInt(options.sampleRatio) != 0) {
            return false;
        }
        sampled.add(nanos, bytes);
        return true;
    }

    /** @param name one character for each byte */
    public void addKey(String name, long nanos, long bytes) {
        if (options.byTime) {
            nanosByKey.add(name, nanos);
        }
        if (options.byBytes) {
            bytesByKey.add(name, bytes);
        }
    }
}
