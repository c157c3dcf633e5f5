package io.ringtail.server.status;

import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.metrics.LatencyHistogram;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.peer.PeerMetrics;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/** Measures the {@link History} of one node, and its last waits for other nodes. Guarded by itself. */
final class Pulse {
    /** A wait is the median of so many seconds, so one pause makes no node slow. */
    private static final int WAIT_SECONDS = 7;

    private static final class Peer {
        final long[] pingMicros = new long[WAIT_SECONDS];
        final long[] writeMicros = new long[WAIT_SECONDS];
        long lastWriteMicros;
    }

    private final Services services;
    private final ClusterView cluster;
    final History history = new History();
    private final Map<Long, Peer> peers = new HashMap<>();
    private LatencyHistogram lastDurations = new LatencyHistogram();
    private long lastErrors;
    private int waitIndex;

    Pulse(Services services, ClusterView cluster) {
        this.services = services;
        this.cluster = cluster;
    }

    synchronized void everySecond(int unservedPercent) {
        Metrics metrics = services.metrics();
        LatencyHistogram durations = services.dataDurations();
        LatencyHistogram recent = durations.since(lastDurations);
        long errors = metrics.errors.total();
        history.add(new Status.Second(
                metrics.rates().commandsPerSecond(),
                Math.max(0, errors - lastErrors),
                Math.ceilDiv(recent.percentileNanos(50), 1000),
                Math.ceilDiv(recent.percentileNanos(99), 1000),
                unservedPercent,
                diskBytes()));
        lastDurations = durations;
        lastErrors = errors;
        noteWaits();
    }

    /** The figure that this node gossips, so that the store is not asked on an event loop. */
    private long diskBytes() {
        return cluster.node().liveness().states().stream()
                .filter(state -> state.id() == cluster.node().selfId())
                .mapToLong(state -> state.report().bytes())
                .sum();
    }

    private void noteWaits() {
        Map<Long, PeerMetrics.Link> links = cluster.traffic().links();
        peers.keySet().retainAll(links.keySet());
        waitIndex = (waitIndex + 1) % WAIT_SECONDS;
        links.forEach((id, link) -> {
            Peer peer = peers.computeIfAbsent(id, _ -> new Peer());
            long mean = cluster.node().writeMicros(id);
            peer.pingMicros[waitIndex] = link.roundTripNanos / 1000;
            // A mean that stands still tells of the past.
            peer.writeMicros[waitIndex] = mean == peer.lastWriteMicros ? 0 : mean;
            peer.lastWriteMicros = mean;
        });
    }

    synchronized Map<String, NodeReport.Wait> waits() {
        Map<String, NodeReport.Wait> waits = new HashMap<>();
        peers.forEach((id, peer) ->
                waits.put(NodeIds.name(id), new NodeReport.Wait(median(peer.pingMicros), median(peer.writeMicros))));
        return waits;
    }

    private static long median(long[] values) {
        return LongStream.of(values).sorted().toArray()[values.length / 2];
    }
}
