package io.ringtail.server.cache;

import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;

/**
 * What one walk has found of one cache: its size, and a sample of the keys that may be evicted. A key's chance to be in
 * the sample grows with its size (priority sampling), so the sample tells how the bytes are spread over worth. Confined
 * to the evictor's thread.
 */
final class Measurement {
    private static final int SAMPLE_SIZE = 2048;

    private record Drawn(Candidate candidate, double priority) {}

    final Keyspace keyspace;
    long bytes;

    private final PriorityQueue<Drawn> drawn = new PriorityQueue<>(Comparator.comparingDouble(Drawn::priority));
    /** The greatest priority that was left out. Each key of the sample stands for at least so many bytes. */
    private double threshold;

    Measurement(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    void add(Key key, Record record, long size) {
        bytes += size;
        double priority = size / (1 - ThreadLocalRandom.current().nextDouble());
        if (priority > threshold && keyspace.eviction().mayEvict(record.expireAtMillis())) {
            drawn.add(new Drawn(new Candidate(key, record, size), priority));
            if (drawn.size() > SAMPLE_SIZE) {
                threshold = drawn.remove().priority;
            }
        }
    }

    List<Candidate> sample() {
        return drawn.stream().map(Drawn::candidate).toList();
    }

    /** The worth up to which keys have to go, inclusive, to free about so many bytes. */
    long cutoff(long wantedBytes, ToLongFunction<Candidate> worth) {
        double freed = 0;
        for (Candidate each : sample().stream().sorted(Comparator.comparingLong(worth)).toList()) {
            freed += Math.max((double) each.bytes, threshold);
            if (freed >= wantedBytes) {
                return worth.applyAsLong(each);
            }
        }
        return Long.MAX_VALUE;
    }
}
