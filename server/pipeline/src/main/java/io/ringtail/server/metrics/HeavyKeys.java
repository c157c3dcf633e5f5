package io.ringtail.server.metrics;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the keys with the greatest sums in bounded memory, by the algorithm of Misra and Gries for weighted items: when
 * the table is full, the median is taken from every weight, and keys with nothing left are dropped. A sum counts from
 * when its key last entered the table, so it is never too high.
 *
 * <p>Unlike {@link HotKeys} it keeps whole names, and nothing fades. Guarded by itself.
 */
public final class HeavyKeys {
    private static final int KEYS_MAX = 2048;
    private static final int NAME_BYTES_MAX = 4 << 20;

    /** @param name one character for each byte */
    public record Heavy(String name, long sum) {}

    private static final class Counter {
        long sum;
        long weight;
    }

    private final Map<String, Counter> counters = new HashMap<>();
    private long nameBytes;

    synchronized void add(String name, long amount) {
        Counter counter = counters.get(name);
        if (counter == null) {
            counter = new Counter();
            counters.put(name, counter);
            nameBytes += name.length();
        }
        counter.sum += amount;
        counter.weight += amount;
        while (counters.size() > KEYS_MAX || nameBytes > NAME_BYTES_MAX) {
            dropLighterHalf();
        }
    }

    private void dropLighterHalf() {
        long[] weights = counters.values().stream()
                .mapToLong(each -> each.weight)
                .sorted()
                .toArray();
        long median = weights[(weights.length - 1) / 2];
        counters.values().forEach(each -> each.weight -= median);
        counters.values().removeIf(each -> each.weight <= 0);
        nameBytes = counters.keySet().stream().mapToLong(String::length).sum();
    }

    /** The heaviest first. */
    public synchronized List<Heavy> top(int count) {
        return counters.entrySet().stream()
                .map(each -> new Heavy(each.getKey(), each.getValue().sum))
                .sorted(Comparator.comparingLong(Heavy::sum).reversed().thenComparing(Heavy::name))
                .limit(count)
                .toList();
    }
}
