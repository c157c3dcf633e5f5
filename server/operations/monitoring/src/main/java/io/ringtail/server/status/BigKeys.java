package io.ringtail.server.status;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.watch.KeySizes;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.command.service.OwnShare;
import io.ringtail.server.loop.Chore;
import io.ringtail.server.metrics.HotKeys;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Searches this node's {@link OwnShare} for its largest keys, with a twentieth of one core, and only while somebody
 * asks. A search that is left goes on from where it was. The same search counts the keys by prefix: keys lie in the
 * order of their hashes, so the stretches that have been searched are a sample of all. Safe for concurrent use.
 */
final class BigKeys implements AutoCloseable {
    /** A smaller key is not big, even if it is the largest one. */
    private static final long BYTES_MIN = 10 << 10;

    /** {@code TYPE} answers with the nine letters that Redis' modules have for their types. People get these words. */
    private static final Map<String, String> TYPE_NAMES = Map.of(
            CollectionType.JSON.title(), "JSON",
            CollectionType.BLOOM.title(), "Bloom filter",
            CollectionType.CUCKOO.title(), "Cuckoo filter",
            CollectionType.COUNT_MIN.title(), "count-min sketch",
            CollectionType.TOP_K.title(), "top-k",
            CollectionType.T_DIGEST.title(), "t-digest");

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int REST = 19;
    private static final long REST_MILLIS_MIN = 2_000;
    private static final long INTEREST_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The first who asks waits so long for the first step, which is all of a small store. */
    private static final long FIRST_STEP_MILLIS = 400;

    private final ClusterNode node;
    private final KeySizes sizes;
    private final Chore chore = new Chore("big-keys", this::step);
    /** The largest keys of each stretch that has been searched. */
    private final Map<Integer, List<Status.BigKey>> found = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Boolean> firstStep = new CompletableFuture<>();
    private volatile long askedNanos;
    private volatile NodeReport.Sample sample = new PrefixCounts().sample();
    /** The counts of each stretch that has been searched. Confined to the chore. */
    private final Map<Integer, NodeReport.Sample> counted = new HashMap<>();
    /** Confined to the chore. */
    private int next;

    BigKeys(ClusterNode node) {
        this.node = node;
        sizes = node.keySizes();
    }

    /** What is known so far. May block for a moment. */
    List<Status.BigKey> largest() {
        askedNanos = System.nanoTime();
        chore.wake();
        firstStep.completeOnTimeout(false, FIRST_STEP_MILLIS, TimeUnit.MILLISECONDS).join();
        return largest(found.values().stream().flatMap(List::stream));
    }

    /** The keys to show, also of those that members of an earlier release report. */
    static List<Status.BigKey> largest(Stream<Status.BigKey> keys) {
        return keys.filter(key -> key.bytes() >= BYTES_MIN)
                .map(key -> new Status.BigKey(
                        key.database(), key.name(), TYPE_NAMES.getOrDefault(key.type(), key.type()), key.bytes()))
                .distinct()
                .sorted(Comparator.comparingLong(Status.BigKey::bytes).reversed())
                .limit(Status.LISTED)
                .toList();
    }

    /** What has been counted so far. Only {@link #largest()} keeps the search going. */
    NodeReport.Sample sample() {
        return sample;
    }

    int searchedPercent() {
        return 100 * found.size() / KeySizes.STRETCHES;
    }

    private long step() {
        long startNanos = System.nanoTime();
        if (startNanos - askedNanos > INTEREST_NANOS) {
            firstStep = new CompletableFuture<>();
            return Chore.DONE;
        }
        sizes.catchUp();
        long searchNanos = System.nanoTime();
        for (int i = 0; i < KeySizes.STRETCHES && System.nanoTime() - searchNanos < STEP_NANOS; i++) {
            next = (next + 1) % KeySizes.STRETCHES;
            search(next);
        }
        sample = PrefixCounts.sum(counted.values()).sample();
        firstStep.complete(true);
        return Math.max(REST_MILLIS_MIN, REST * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    private void search(int stretch) {
        OwnShare share = OwnShare.of(node);
        PrefixCounts counts = new PrefixCounts();
        counts.addSlots(ownSlots(share, stretch));
        PriorityQueue<Status.BigKey> largest = new PriorityQueue<>(Comparator.comparingLong(Status.BigKey::bytes));
        sizes.walk(stretch, node.clock().nowMillis(), chore::isClosed, (key, record, bytes) -> {
            if (!share.has(share.keyspace(key), key)) {
                return;
            }
            counts.add(key, bytes);
            boolean isFull = largest.size() == Status.LISTED;
            if (!isFull || bytes > largest.element().bytes()) {
                String name = Shown.beginning(key.userKey(), HotKeys.NAME_BYTES_MAX);
                CollectionType type = record.collectionType();
                largest.add(new Status.BigKey(key.database(), name, type == null ? "string" : type.title(), bytes));
                if (isFull) {
                    largest.remove();
                }
            }
        });
        found.put(stretch, List.copyOf(largest));
        counted.put(stretch, counts.sample());
    }

    /** By the default keyspace. In every keyspace, the shares of all nodes together have each slot once. */
    private static int ownSlots(OwnShare share, int stretch) {
        Keyspace keyspace = share.ring().keyspace(new byte[0], 0, 0);
        int slots = HashSlot.COUNT / KeySizes.STRETCHES;
        return (int) IntStream.range(stretch * slots, (stretch + 1) * slots)
                .filter(slot -> share.has(keyspace, HashSlot.firstToken(slot)))
                .count();
    }

    @Override
    public void close() {
        chore.close();
    }
}
