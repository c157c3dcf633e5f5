package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Clients that add to shared counters without a pause, and check that one Redis could have answered them. */
final class CountingClients {
    final List<String> errors = new ArrayList<>();

    private final DistantCluster cluster;
    private final Map<String, TreeSet<Long>> counts = new TreeMap<>();
    private final List<String> mistakes = new ArrayList<>();

    /** By node and key, when the last increment that has succeeded was sent. */
    private final Map<String, Long> servedMillis = new TreeMap<>();

    private int sent;
    private boolean isStopped;

    CountingClients(DistantCluster cluster, List<Integer> nodes) {
        this.cluster = cluster;
        for (String key : List.of("a", "b", "c", "d", "other:a", "other:b", "other:c", "other:d")) {
            counts.put(key, new TreeSet<>(Set.of(0L)));
            nodes.forEach(node -> count(node, 2 + counts.size(), key));
        }
        awaitService(nodes);
    }

    private void count(int node, int connection, String key) {
        if (isStopped || !cluster.members.indexes().contains(node)) {
            return;
        }
        long least = counts.get(key).last() + 1;
        long sentMillis = cluster.members.nowMillis();
        sent++;
        cluster.send(node, connection, "INCR " + key, reply -> {
            if (reply instanceof Reply.Failure failure) {
                errors.add(key + " at n" + node + ": " + failure.text());
            } else {
                long count = Long.parseLong(Probe.text(reply));
                if (count < least || count > sent || !counts.get(key).add(count)) {
                    mistakes.add(key + " is " + count + " at n" + node + ", after " + (least - 1));
                }
                servedMillis.put(node + key, sentMillis);
            }
            cluster.world.afterMillis(40, () -> count(node, connection, key));
        });
    }

    /** Returns the milliseconds until each of some nodes has served a new command for each key. */
    long awaitService(List<Integer> nodes) {
        long fromMillis = cluster.members.nowMillis();
        cluster.members.await(
                "all keys are served",
                () -> nodes.stream()
                        .allMatch(node -> counts.keySet().stream()
                                .allMatch(key -> servedMillis.getOrDefault(node + key, 0L) >= fromMillis)));
        return cluster.members.nowMillis() - fromMillis;
    }

    /** Fails if a count was given twice, or has gone back. */
    void stopAndCheck(List<Integer> nodes) {
        awaitService(nodes);
        isStopped = true;
        assertThat(mistakes).isEmpty();
    }
}
