package io.ringtail.server.status;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.server.session.Topic;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Counts keys and their bytes by database and prefix, in bounded memory. A prefix ends with the first colon of a key.
 * {@link BigKeys} counts each stretch of the ring, and the status sums up the samples of all nodes. Confined to one
 * thread.
 *
 * <p>When there are too many prefixes, the smallest are dropped, as in lossy counting. Their keys stay in the totals.
 * So the count of a prefix in a sample may be too low, and is never too high.
 */
final class PrefixCounts {
    /** A key without a colon in so many bytes has no prefix. */
    static final int PREFIX_BYTES_MAX = 64;

    static final int SAMPLED_MAX = 64;
    static final int LISTED_MAX = 20;
    private static final int COUNTED_MAX = 16 * SAMPLED_MAX;

    /** The text has one character for each byte. */
    private record Name(int database, String text) {}

    private static final class Count {
        long keys;
        long bytes;
    }

    private final Map<Name, Count> counts = new HashMap<>();
    private final Count total = new Count();
    private int slots;

    static PrefixCounts sum(Collection<NodeReport.Sample> samples) {
        PrefixCounts sum = new PrefixCounts();
        for (NodeReport.Sample sample : samples) {
            sum.addSlots(sample.slots());
            sample.prefixes().forEach(sum::add);
            sum.total.keys += sample.otherKeys();
            sum.total.bytes += sample.otherBytes();
        }
        return sum;
    }

    /**
     * Scales the samples of the nodes up to the whole ring. That also makes up for nodes that have sent none.
     *
     * @param isShown gets names that are not escaped
     */
    static Status.Prefixes estimate(Collection<NodeReport.Sample> samples, Predicate<Status.Prefix> isShown) {
        PrefixCounts sum = sum(samples);
        double scale = sum.slots == 0 ? 0 : HashSlot.COUNT / (double) sum.slots;
        NodeReport.Sample shown = sum.sample(isShown, sum.slots == 0 ? 0 : LISTED_MAX);
        return new Status.Prefixes(
                Math.min(100, Math.ceilDiv(100 * sum.slots, HashSlot.COUNT)),
                shown.prefixes().stream()
                        .sorted(Comparator.comparingLong(Status.Prefix::bytes).reversed())
                        .map(each -> new Status.Prefix(
                                each.database(),
                                each.name().isEmpty() ? "" : Shown.name(Topic.bytes(each.name()), false),
                                Math.round(each.keys() * scale),
                                Math.round(each.bytes() * scale)))
                        .toList(),
                Math.round(shown.otherKeys() * scale),
                Math.round(shown.otherBytes() * scale));
    }

    /** Tells that all keys of so many more hash slots are counted. */
    void addSlots(int count) {
        slots += count;
    }

    void add(Key key, long bytes) {
        add(new Status.Prefix(key.database(), prefix(key), 1, bytes));
    }

    private static String prefix(Key key) {
        int offset = key.userKeyOffset();
        int size = Math.min(key.userKeySize(), PREFIX_BYTES_MAX);
        for (int i = 0; i < size; i++) {
            if (key.bytes()[offset + i] == ':') {
                return new String(key.bytes(), offset, i + 1, StandardCharsets.ISO_8859_1);
            }
        }
        return "";
    }

    private void add(Status.Prefix prefix) {
        Count count = counts.computeIfAbsent(new Name(prefix.database(), prefix.name()), _ -> new Count());
        count.keys += prefix.keys();
        count.bytes += prefix.bytes();
        total.keys += prefix.keys();
        total.bytes += prefix.bytes();
        if (counts.size() > COUNTED_MAX) {
            largestFirst().stream()
                    .skip(COUNTED_MAX / 2)
                    .forEach(small -> counts.remove(new Name(small.database(), small.name())));
        }
    }

    NodeReport.Sample sample() {
        return sample(_ -> true, SAMPLED_MAX);
    }

    private NodeReport.Sample sample(Predicate<Status.Prefix> isWanted, int countMax) {
        List<Status.Prefix> kept =
                largestFirst().stream().filter(isWanted).limit(countMax).toList();
        return new NodeReport.Sample(
                slots,
                kept,
                total.keys - kept.stream().mapToLong(Status.Prefix::keys).sum(),
                total.bytes - kept.stream().mapToLong(Status.Prefix::bytes).sum());
    }

    /** A prefix is large by its share of the keys or of the bytes: many small keys matter, and so do few big ones. */
    private List<Status.Prefix> largestFirst() {
        return counts.entrySet().stream()
                .map(each -> new Status.Prefix(
                        each.getKey().database, each.getKey().text, each.getValue().keys, each.getValue().bytes))
                .sorted(Comparator.comparingDouble(
                        each -> -(each.keys() / (total.keys + 1.0) + each.bytes() / (total.bytes + 1.0))))
                .toList();
    }
}
