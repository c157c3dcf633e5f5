package io.ringtail.server.status;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How long each node keeps the others waiting. To a slow node all others seem slow, so a node's time is the shortest
 * that any other node measures. Only nodes of one data center are compared. Immutable.
 */
final class AnswerTimes {
    private static final long SLOW_MICROS_MIN = 10_000;
    private static final int SLOW_FACTOR = 4;

    private final Map<String, String> datacenters;
    private final Map<String, NodeReport> reports;
    private final Map<String, Long> pingMicros = new HashMap<>();
    private final Map<String, Long> writeMicros = new HashMap<>();

    /** Both by the ids of nodes. */
    AnswerTimes(Map<String, String> datacenters, Map<String, NodeReport> reports) {
        this.datacenters = datacenters;
        this.reports = reports;
        Set<String> ids = datacenters.keySet();
        ids.forEach(id -> pingMicros.put(id, shortest(id, Set.of(), NodeReport.Wait::pingMicros)));
        // A slow disk shows only in writes, and the only node that sends any may be slow itself.
        Set<String> slow = ids.stream().filter(this::isSlow).collect(Collectors.toSet());
        ids.forEach(id -> writeMicros.put(id, shortest(id, slow, NodeReport.Wait::writeMicros)));
    }

    private Stream<String> neighbours(String id) {
        return datacenters.keySet().stream()
                .filter(other -> !other.equals(id) && Objects.equals(datacenters.get(other), datacenters.get(id)));
    }

    private long shortest(String id, Set<String> ignored, ToLongFunction<NodeReport.Wait> figure) {
        return neighbours(id).filter(other -> !ignored.contains(other)).mapToLong(other -> {
            NodeReport report = reports.get(other);
            NodeReport.Wait wait = report == null ? null : report.waits().get(id);
            return wait == null ? 0 : figure.applyAsLong(wait);
        }).filter(time -> time > 0).min().orElse(0);
    }

    /** 0 if unknown. */
    long micros(String id) {
        return telling(id).getOrDefault(id, 0L);
    }

    /** The median of the other nodes; 0 if unknown. */
    long usualMicros(String id) {
        return usual(telling(id), id);
    }

    boolean isSlow(String id) {
        return standsOut(telling(id), id);
    }

    /** Writes of a busy cluster take much longer than pings, so the two are never compared with each other. */
    private Map<String, Long> telling(String id) {
        return standsOut(writeMicros, id) ? writeMicros : pingMicros;
    }

    private long usual(Map<String, Long> micros, String id) {
        long[] others = neighbours(id).mapToLong(other -> micros.getOrDefault(other, 0L))
                .filter(time -> time > 0)
                .sorted()
                .toArray();
        return others.length == 0 ? 0 : others[(others.length - 1) / 2];
    }

    private boolean standsOut(Map<String, Long> micros, String id) {
        long usual = usual(micros, id);
        return usual > 0 && micros.getOrDefault(id, 0L) >= Math.max(SLOW_MICROS_MIN, SLOW_FACTOR * usual);
    }
}
