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

    /** So often a loop that has turns tells that to the watching thread. */
    private static final long NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** A sample takes a millisecond or two. An overloaded node, whose turns are all long, gets few of them. */
    private static final long NANOS_PER_SAMPLE = TimeUnit.SECONDS.toNanos(10);

    private static final long SAVED_NANOS_MAX = 32 * NANOS_PER_SAMPLE;

    private record Sampled(long turnNanos, ThreadSample sample) {}

    /** How much processor time the loop had had at a moment. Only long turns ask, because it takes a system call. */
    private record Reading(long nanos, long processorNanos) {}

    private final LongTurns all;
    private volatile @Nullable Reading reading;
    private final AtomicLong turnNanos = new AtomicLong(NO_TURN);
    private volatile @Nullable Thread thread;
    private volatile @Nullable Sampled sampled;
    private final PauseClock pauses = new PauseClock(CollectorPauses::nanosOfProcess);
    private long noticeNanos = System.nanoTime() - NOTICE_NANOS;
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
        collectorNanos = pauses.read(nowNanos);
        if (nowNanos - noticeNanos >= NOTICE_NANOS) {
            noticeNanos = nowNanos;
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
        long pausedNanos = CollectorPauses.nanosOfProcess() - collectorNanos;
        LongTurn turn = new LongTurn(
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                Thread.currentThread().getName(),
                nowNanos - beginNanos,
                Math.min(workedNanos(beginNanos, nowNanos), Math.max(0, nowNanos - beginNanos - pausedNanos)),
                pausedNanos,
                sampled instanceof Sampled(long ofTurn, ThreadSample sample) && ofTurn == beginNanos ? sample : null);
        all.add(turn);
    }

    /** Goes by the part of the turn since the watching thread has seen it. 0 if even that thread had no core. */
    private long workedNanos(long beginNanos, long endNanos) {
        Reading first = reading;
        if (first == null || first.nanos - beginNanos < 0 || endNanos - first.nanos <= 0) {
            return 0;
        }
        double share =
                (double) (processorNanosOf(Thread.currentThread()) - first.processorNanos) / (endNanos - first.nanos);
        return (long) (Math.clamp(share, 0, 1) * (endNanos - beginNanos));
    }

    private static long processorNanosOf(Thread loop) {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(loop.threadId());
    }

    /** When a turn that is too young yet has to be looked at again. For the watching thread. */
    long nanosUntilLook(long nowNanos) {
        long beginNanos = turnNanos.get();
        boolean isYoung = beginNanos != NO_TURN && nowNanos - beginNanos < LongTurns.LOOK_NANOS;
        return isYoung ? beginNanos + LongTurns.LOOK_NANOS_MAX - nowNanos : Long.MAX_VALUE;
    }

    /** Takes one sample of a turn that is on its way to being long. For the watching thread. */
    void look(long nowNanos) {
        long beginNanos = turnNanos.get();
        Thread loop = thread;
        boolean isSeen = reading instanceof Reading last && last.nanos - beginNanos > 0;
        if (loop == null || beginNanos == NO_TURN || nowNanos - beginNanos < LongTurns.LOOK_NANOS || isSeen) {
            return;
        }
        reading = new Reading(nowNanos, processorNanosOf(loop));
        if (nowNanos - samplesPaidNanos >= 0) {
            samplesPaidNanos += Math.max(0, nowNanos - samplesPaidNanos - SAVED_NANOS_MAX) + NANOS_PER_SAMPLE;
            ThreadSample sample = new ThreadSample(loop);
            sampled = new Sampled(beginNanos, sample);
            sample.askForStacks();
        }
    }
}
