package io.ringtail.simulation.old;

import io.ringtail.cluster.topology.ConflictPolicy;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys of an old run, and their keyspaces. Immutable. */
final class KeyPool {
    private static final String SIBLINGS = "siblings:";
    private static final String SLOPPY = "sloppy:";
    private static final int[] REPLICATION_FACTORS = {1, 1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 5};

    final int replicationFactor;
    final List<String> all;
    final List<String> strict;

    static KeyPool draw(RandomGenerator random, int firstNodes) {
        // Only with few replicas do partitions leave a single node as it gets peers.
        return new KeyPool(
                REPLICATION_FACTORS[random.nextInt(firstNodes == 1 ? 4 : REPLICATION_FACTORS.length)], random);
    }

    KeyPool(int replicationFactor, RandomGenerator random) {
        this.replicationFactor = replicationFactor;
        // The names differ from run to run, and so do their partitions.
        int run = random.nextInt(1000);
        all = Stream.of(
                        names("k" + run, 7),
                        names("{t" + run + "}", 3),
                        names(SIBLINGS + run, 3),
                        names(SLOPPY + run, 2))
                .flatMap(List::stream)
                .toList();
        strict = all.stream().filter(KeyPool::isStrict).toList();
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> prefix + (char) ('a' + i))
                .toList();
    }

    static boolean isStrict(String key) {
        return !key.startsWith(SLOPPY);
    }

    List<Keyspace> keyspaces() {
        return List.of(
                keyspace("", ConflictPolicy.LWW),
                keyspace(SIBLINGS, ConflictPolicy.SIBLINGS),
                keyspace(SLOPPY, ConflictPolicy.SIBLINGS));
    }

    private Keyspace keyspace(String prefix, ConflictPolicy conflict) {
        ConsistencyLevel level = ConsistencyLevel.QUORUM;
        return new Keyspace(prefix, Replication.of(replicationFactor), level, level, !isStrict(prefix), conflict);
    }
}
