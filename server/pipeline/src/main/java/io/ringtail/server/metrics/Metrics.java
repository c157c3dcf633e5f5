package io.ringtail.server.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * All counters of a server: what each thread counts for itself, summed when somebody asks, and what happens seldom
 * enough to be counted in one place. Safe for concurrent use.
 */
public final class Metrics {
    /**
     * As of the last {@link #tick}.
     *
     * @param decayingCommandsPerSecond as a mean that forgets: see {@link DecayingRate}
     * @param cpuPermille of what all processors of the machine could do, the process' own share, as a mean that forgets
     * @param busyPermille of the time, how much the busiest event loop was at work, as a mean that forgets
     */
    public record Rates(
            long commandsPerSecond,
            double decayingCommandsPerSecond,
            int cpuPermille,
            int busyPermille,
            double receivedKibPerSecond,
            double sentKibPerSecond) {
        public static final Rates NONE = new Rates(0, 0, 0, 0, 0, 0);
    }

    private record Totals(long nanos, long commands, long receivedBytes, long sentBytes) {}

    private record Busy(AtomicLong nanos, DecayingRate rate) {}

    private final List<ThreadMetrics> threads = new CopyOnWriteArrayList<>();
    private final long startNanos = System.nanoTime();

    public final LongAdder connectionsReceived = new LongAdder();
    public final LongAdder connectionsRejected = new LongAdder();
    public final LongAdder protocolErrors = new LongAdder();
    public final LongAdder outputLimitDisconnections = new LongAdder();
    public final LongAdder queryLimitDisconnections = new LongAdder();
    public final LongAdder coldReads = new LongAdder();
    public final LongAdder evictedKeys = new LongAdder();
    public final LongAdder evictedClients = new LongAdder();
    public final ErrorCounts errors = new ErrorCounts();
    public final HotKeys hotKeys = new HotKeys();
    public final Traffic traffic = new Traffic();
    public final CollectorPauses collectorPauses = new CollectorPauses();
    public final LongTurns longTurns = new LongTurns();

    /** How long event loops have made writers wait for flushes or syncs. */
    public final LongAdder writePauseMillis = new LongAdder();
    /** Null unless a keyspace evicts by use. */
    public volatile @Nullable RecentUse recentUse;
    /** This node's share of each keyspace that evicts, by prefix, as last measured. */
    public volatile Map<String, Long> cacheBytes = Map.of();

    /** Nanoseconds that each event loop was at work, one cell a loop, which its loop alone writes. */
    private final List<Busy> busy = new CopyOnWriteArrayList<>();
    private final DecayingRate commandRate = new DecayingRate(0, startNanos);
    private final DecayingRate cpuRate = new DecayingRate(NodeUse.cpuNanos(), startNanos);
    private Totals last = new Totals(startNanos, 0, 0, 0);
    private volatile Rates rates = Rates.NONE;

    /** Makes the counters of one more thread. */
    public ThreadMetrics newThread(int commandCount) {
        ThreadMetrics metrics = new ThreadMetrics(commandCount);
        threads.add(metrics);
        return metrics;
    }

    /** Where one more event loop counts the nanoseconds that it is at work. Nobody else writes there. */
    public AtomicLong newLoop() {
        AtomicLong nanos = new AtomicLong();
        busy.add(new Busy(nanos, new DecayingRate(0, System.nanoTime())));
        return nanos;
    }

    public long uptimeSeconds() {
        return (System.nanoTime() - startNanos) / 1_000_000_000L;
    }

    public long calls(int command) {
        return sum(thread -> thread.calls[command]);
    }

    public long totalCalls() {
        return sum(thread -> Arrays.stream(thread.calls).sum());
    }

    public long nanos(int command) {
        return sum(thread -> thread.nanos[command]);
    }

    public long rejected(int command) {
        return sum(thread -> thread.rejected[command]);
    }

    public long failed(int command) {
        return sum(thread -> thread.failed[command]);
    }

    public long receivedBytes() {
        return sum(thread -> thread.receivedBytes);
    }

    public long sentBytes() {
        return sum(thread -> thread.sentBytes);
    }

    /** All durations of one command. */
    public LatencyHistogram histogram(int command) {
        LatencyHistogram all = new LatencyHistogram();
        addDurations(command, all);
        return all;
    }

    public void addDurations(int command, LatencyHistogram all) {
        for (ThreadMetrics thread : threads) {
            LatencyHistogram one = thread.histograms[command];
            if (one != null && !thread.isReset()) {
                all.add(one);
            }
        }
    }

    private long sum(java.util.function.ToLongFunction<ThreadMetrics> counter) {
        long sum = 0;
        for (ThreadMetrics thread : threads) {
            sum += thread.isReset() ? 0 : counter.applyAsLong(thread);
        }
        return sum;
    }

    /** Works out the rates since the last time; called about once a second. */
    public synchronized void tick() {
        Totals now = new Totals(System.nanoTime(), totalCalls(), receivedBytes(), sentBytes());
        double seconds = (now.nanos - last.nanos) / 1e9;
        if (seconds < 0.01) {
            return;
        }
        double busiest = 0;
        for (Busy loop : busy) {
            busiest = Math.max(busiest, loop.rate.update(loop.nanos.getPlain(), now.nanos));
        }
        double cpuNanos = cpuRate.update(NodeUse.cpuNanos(), now.nanos);
        rates = new Rates(
                Math.max(0, Math.round((now.commands - last.commands) / seconds)),
                commandRate.update(now.commands, now.nanos),
                (int) Math.round(cpuNanos / 1e6 / Runtime.getRuntime().availableProcessors()),
                (int) Math.min(1000, Math.round(busiest / 1e6)),
                Math.max(0, (now.receivedBytes - last.receivedBytes) / seconds / 1024),
                Math.max(0, (now.sentBytes - last.sentBytes) / seconds / 1024));
        hotKeys.tick(seconds, rates.commandsPerSecond);
        last = now;
    }

    public Rates rates() {
        return rates;
    }

    /** {@code CONFIG RESETSTAT}. */
    public void reset() {
        threads.forEach(ThreadMetrics::reset);
        errors.reset();
        evictedKeys.reset();
        evictedClients.reset();
        hotKeys.clear();
        traffic.resetSlots();
        collectorPauses.reset();
        longTurns.reset();
        writePauseMillis.reset();
        for (LongAdder adder : List.of(
                connectionsReceived,
                connectionsRejected,
                protocolErrors,
                outputLimitDisconnections,
                queryLimitDisconnections,
                coldReads)) {
            adder.reset();
        }
    }
}
