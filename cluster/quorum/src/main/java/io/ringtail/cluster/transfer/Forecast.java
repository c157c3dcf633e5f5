package io.ringtail.cluster.transfer;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Estimates how much of a node's hand-overs is done, in terms of time. To count them would mislead: those of the first
 * turn carry the records, and the later ones mostly compare. So each kind is weighed by the time that it takes.
 * Confined to the control loop.
 */
public final class Forecast {
    /** At first the time of a later hand-over is guessed from that of the first ones. */
    private static final double FIXED_STEPS_FACTOR = 2;
    private static final double COMPARING_SHARE = 0.05;

    /** @param part from 0 to 1, done in {@code millis} */
    public record Headway(double part, long millis) {
        static final Headway NONE = new Headway(1, 0);
    }

    private final long beganNanos;
    /** Ticks at which a hand-over had its turn: of the first turn, and of later ones. */
    private final double[] ticks = {1, 1};
    private double fixedTicks;

    Forecast(long nowNanos) {
        beganNanos = nowNanos;
    }

    /** To be called at even intervals. */
    Headway tick(Collection<Handover> all, Collection<Handover> current, long nowNanos) {
        if (all.isEmpty()) {
            return Headway.NONE;
        }
        for (Handover each : current) {
            ticks[kind(each)]++;
            fixedTicks += each.turn == 0 && each.isInFixedStep() ? 1 : 0;
        }
        int[] wanted = new int[2];
        int[] done = new int[2];
        for (Handover each : all) {
            wanted[kind(each)]++;
            done[kind(each)] += each.isDone() ? 1 : 0;
        }
        double first = ticks[0] / Math.max(1, done[0]);
        double guessed = first * Math.min(1, COMPARING_SHARE + FIXED_STEPS_FACTOR * fixedTicks / ticks[0]);
        // The first few of the later ones are unlike the rest: they carry what a slower replica has not yet sent.
        double trust = wanted[0] == 0 ? 1 : done[1] / Math.max(1.0, wanted[1]);
        double later = trust * ticks[1] / Math.max(1, done[1]) + (1 - trust) * guessed;
        double left = (wanted[0] - done[0]) * first + (wanted[1] - done[1]) * later;
        double part = done[0] + done[1] == 0 ? 0 : 1 - left / (left + ticks[0] + ticks[1]);
        return new Headway(part, TimeUnit.NANOSECONDS.toMillis(nowNanos - beganNanos));
    }

    private static int kind(Handover handover) {
        return Math.clamp(handover.turn, 0, 1);
    }
}
