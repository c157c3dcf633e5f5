package io.ringtail.server.metrics;

import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Times the turns of one event loop for the {@link LongTurns}. Confined to that loop, except for {@link #look}. */
public final class TurnTimer {
    private static final long NO_TURN = 0;

    /** Reading the clocks takes a microsecond, so not each turn does it. The parts of a turn may be off by so much. */
    private static final long CLOCKS_AGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3);

    /** A sample takes a millisecond or two. An overloaded node, whose turns are all long, gets only a few a second. */
    private static final long NANOS_PER_SAMPLE = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long SAVED_NANOS_MAX = 32 * NANOS_PER_SAMPLE;

    private record Sampled(long turnNanos, ThreadSample sample) {}

    private final LongTurns all;
    private final AtomicLong turnNanos = new AtomicLong(NO_TURN);
    private volatile @Nullable Thread thread;
    private volatile @Nullable Sampled sampled;
    private long clocksNanos = System.nanoTime() - CLOCKS_AGE_NANOS_MAX;
    private long processorNanos;
    private long collectorNanos;

    /** Confined to the watching thread. */
    private long samplesPaidNanos = System.nanoTime() - SAVED_NANOS_MAX;

    TurnTimer(LongTurns all) {
        this.all = all;
    }

    /** Does nothing while the last turn has not ended. */
    public void begin(long nowNanos) {
        if (turnNanos.getPlain() != NO_TURN) {
            return;
        }
        if (nowNanos - clocksNanos >= CLOCKS_AGE_NANOS_MAX) {
            clocksNanos = nowNanos;
            processorNanos = ownProcessorNanos();
            collectorNanos = CollectorPauses.nanosOfProcess();
            thread = Thread.currentThread();
            all.noteTurn(nowNanos);
        }
        turnNanos.setRelease(nowNanos);
    }

    public void end(long nowNanos) {
        long beginNanos = turnNanos.getPlain();
        turnNanos.setRelease(NO_TURN);
        if (beginNanos == NO_TURN || nowNanos - beginNanos < LongTurns.LONG_NANOS) {
            return;
        }
        LongTurn turn = new LongTurn(
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                Thread.currentThread().getName(),
                nowNanos - beginNanos,
                ownProcessorNanos() - processorNanos,
                CollectorPauses.nanosOfProcess() - collectorNanos,
                sampled instanceof Sampled(long ofTurn, ThreadSample sample) && ofTurn == beginNanos ? sample : null);
        all.add(turn);
    }

    private static long ownProcessorNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Takes one sample of a turn that is on its way to being long. For the watching thread. */
    void look(long nowNanos) {
        long beginNanos = turnNanos.get();
        if (beginNanos != NO_TURN
                && nowNanos - beginNanos >= LongTurns.LOOK_NANOS
                && !(sampled instanceof Sampled last && last.turnNanos == beginNanos)
                && nowNanos - samplesPaidNanos >= 0
                && thread instanceof Thread loop) {
            samplesPaidNanos += Math.max(0, nowNanos - samplesPaidNanos - SAVED_NANOS_MAX) + NANOS_PER_SAMPLE;
            ThreadSample sample = new ThreadSample(loop);
            sampled = new Sampled(beginNanos, sample);
            sample.askForStacks();
        }
    }
}
