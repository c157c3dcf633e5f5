package io.ringtail.server.cache;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.watch.KeySizes;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.service.OwnShare;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.Chore;
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.metrics.RecentUse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps caches near their {@code maxmemory}. A write does not read the old value, so nobody can keep a sum. Instead
 * each node walks its {@link OwnShare} in rounds: one walk measures, and if there is too much, a second one evicts.
 *
 * <p>A node may keep its part of the limit, or all that the other nodes leave, whichever is more. So keys that crowd
 * into one slot can use the whole limit, and a node never empties its share because another node is late.
 *
 * <p>The walk that measures also measures the keyspaces that have a quota, for {@link QuotaUse}.
 *
 * <p>Confined to its own thread, except {@link #look} and {@link #close}.
 */
public final class Evictor implements AutoCloseable {
    /** How often {@link #look} is to be called, and the least time between rounds. */
    public static final int LOOK_MILLIS = 100;

    /** A round evicts down to this part of the limit, so that the next write does not need another. */
    private static final double GOAL = 0.95;
    /** The rest after a round, as a multiple of the time that measuring took. */
    private static final int REST_WHEN_FULL = 2;
    private static final int REST = 10;
    private static final int MANY_CHANGES_MIN = 20_000;
    /** Fields of hashes expire without a change of the store, so a size that refuses writes is not trusted longer. */
    private static final int EXCEEDED_HOLDS_MILLIS = 2_000;
    /** Of {@code memory-limit}, one part in so many is for the table of recent use. */
    private static final int TABLE_SHARE = 64;

    /** A measurement holds while these stay the same, and no key expires. */
    private record Basis(long changeCount, long epoch, List<Double> parts) {}

    private final Services services;
    private final Metrics metrics;
    private final ClusterNode node;
    private final OwnCommands commands;
    private final CacheUse use;
    private final QuotaUse quotaUse;
    private final KeySizes sizes;
    private final Chore chore;
    private final ThreadHost threads;
    private final Map<String, Measurement> measured = new HashMap<>();
    private @Nullable Basis basis;
    private long firstExpiryMillis;
    private long measuredMillis;
    private long walkedKeys;
    private long roundChangeCount;
    private long roundEpoch;
    private long dueNanos;
    private long dueOverQuotaNanos;

    public Evictor(Services services, ClusterNode node, Survey survey, OwnCommands commands, ThreadHost threads) {
        this.threads = threads;
        chore = new Chore(threads, "eviction", this::round);
        dueNanos = threads.nanoTime();
        dueOverQuotaNanos = dueNanos;
        this.services = services;
        this.node = node;
        this.commands = commands;
        metrics = services.metrics();
        use = new CacheUse(metrics, survey);
        quotaUse = new QuotaUse(node, survey, services.quotas(), threads);
        sizes = node.keySizes();
    }

    /** Begins to work if a keyspace has a policy or a quota. Does not block. */
    public void look() {
        quotaUse.look();
        if (node.ring().topology().keyspaces().stream().anyMatch(Evictor::isFollowed)) {
            chore.wake();
        }
    }

    private static boolean isFollowed(Keyspace keyspace) {
        return keyspace.eviction().isOn() || keyspace.eviction().policy().goesByUse() || keyspace.hasQuota();
    }

    private List<Keyspace> caches(Ring ring) {
        return ring.topology().keyspaces().stream().filter(each -> each.eviction().isOn() && node.isMember()).toList();
    }

    private List<Keyspace> withQuota(Ring ring) {
        return ring.topology().keyspaces().stream().filter(each -> each.hasQuota() && node.isMember()).toList();
    }

    private long round() {
        OwnShare share = OwnShare.of(node);
        List<Keyspace> caches = caches(share.ring());
        // A policy without a limit evicts nothing, but OBJECT FREQ tells what it counts.
        followUse(share.ring().topology().keyspaces());
        if (caches.isEmpty() && withQuota(share.ring()).isEmpty()) {
            quotaUse.measured(Map.of());
            measured.clear();
            basis = null;
            publish();
            return metrics.recentUse == null ? Chore.DONE : LOOK_MILLIS;
        }
        if (isDue(share)) {
            long startNanos = threads.nanoTime();
            roundChangeCount = sizes.changeCount();
            roundEpoch = share.ring().epoch();
            measure(share, caches);
            long tookNanos = threads.nanoTime() - startNanos;
            dueOverQuotaNanos = tookNanos * REST_WHEN_FULL + threads.nanoTime();
            dueNanos = tookNanos * evict(share) + threads.nanoTime();
        }
        return LOOK_MILLIS;
    }

    /** Many writes end a rest: they may fill a cache, and a walk costs little beside them. */
    private boolean isDue(OwnShare share) {
        return threads.nanoTime() - dueNanos >= 0
                || (services.quotas().isAnyExceeded() && threads.nanoTime() - dueOverQuotaNanos >= 0)
                || share.ring().epoch() != roundEpoch
                || sizes.changeCount() - roundChangeCount > Math.max(MANY_CHANGES_MIN, walkedKeys);
    }

    private void followUse(List<Keyspace> caches) {
        List<byte[]> prefixes = caches.stream()
                .filter(cache -> cache.eviction().policy().goesByUse())
                .map(cache -> cache.prefix().getBytes(StandardCharsets.UTF_8))
                .toList();
        if (prefixes.isEmpty()) {
            metrics.recentUse = null;
            return;
        }
        long bytes =
                Math.min(services.configuration().number(Settings.MEMORY_LIMIT), Runtime.getRuntime().maxMemory() * 2);
        RecentUse known = metrics.recentUse;
        RecentUse table = known == null ? new RecentUse(bytes / TABLE_SHARE, threads.nanoTime()) : known;
        table.follow(prefixes);
        metrics.recentUse = table;
    }

    private void measure(OwnShare share, List<Keyspace> caches) {
        Basis now = new Basis(sizes.changeCount(), share.ring().epoch(), caches.stream().map(share::part).toList());
        long nowMillis = node.clock().nowMillis();
        boolean isOld = services.quotas().isAnyExceeded() && nowMillis - measuredMillis > EXCEEDED_HOLDS_MILLIS;
        if (now.equals(basis) && nowMillis < firstExpiryMillis && !isOld) {
            return;
        }
        basis = null;
        firstExpiryMillis = Long.MAX_VALUE;
        walkedKeys = 0;
        measured.clear();
        caches.forEach(cache -> measured.put(cache.prefix(), new Measurement(cache)));
        Topology topology = share.ring().topology();
        List<Keyspace> limited = withQuota(share.ring());
        Map<String, PartitionSizes> found = limited.stream()
                .collect(Collectors.toMap(Keyspace::prefix, _ -> new PartitionSizes(topology.partitions())));
        walk(share, (key, record, bytes) -> {
            walkedKeys++;
            Measurement cache = of(measured, share, key);
            if (cache != null) {
                cache.add(key, record, bytes);
            }
            PartitionSizes ofQuota = found.isEmpty() ? null : found.get(share.keyspace(key).prefix());
            if (ofQuota != null) {
                ofQuota.add(topology.partitionOf(key.token()), bytes);
            }
            if ((cache != null || ofQuota != null) && record.expireAtMillis() != 0) {
                firstExpiryMillis = Math.min(firstExpiryMillis, record.expireAtMillis());
            }
        });
        quotaUse.measured(limited.stream().collect(Collectors.toMap(Keyspace::prefix, keyspace ->
                Objects.requireNonNull(found.get(keyspace.prefix())).report(each -> share.isReplica(keyspace, each)))));
        measuredMillis = nowMillis;
        basis = now;
        publish();
    }

    /** Returns how long to rest, as a multiple like {@link #REST}. */
    private int evict(OwnShare share) {
        Map<String, Sweep> sweeps = new HashMap<>();
        measured.forEach((prefix, cache) -> {
            long limit = cache.keyspace.eviction().bytesMax();
            long allowed = (long) (limit * share.part(cache.keyspace));
            if (cache.bytes > allowed) {
                allowed = Math.max(allowed, limit - use.bytesElsewhere(prefix));
            }
            if (cache.bytes > allowed && !cache.sample().isEmpty()) {
                Sweep sweep = new Sweep(cache, use, commands, metrics.evictedKeys, chore);
                sweep.aimAt((long) (allowed * GOAL));
                sweeps.put(prefix, sweep);
            }
        });
        if (sweeps.isEmpty()) {
            return REST;
        }
        basis = null;
        walk(share, (key, record, bytes) -> {
            Sweep sweep = of(sweeps, share, key);
            if (sweep != null) {
                sweep.offer(key, record, bytes);
            }
        });
        sweeps.values().forEach(Sweep::flush);
        publish();
        return sweeps.values().stream().anyMatch(Sweep::isBehind) ? 0 : REST_WHEN_FULL;
    }

    private static <T> @Nullable T of(Map<String, T> byPrefix, OwnShare share, Key key) {
        Keyspace keyspace = share.keyspace(key);
        return keyspace.eviction().isOn() && share.has(keyspace, key) ? byPrefix.get(keyspace.prefix()) : null;
    }

    /** A new epoch ends the round: a limit may have been raised. */
    private void walk(OwnShare share, KeySizes.Visitor visitor) {
        BooleanSupplier isStopped = () -> chore.isClosed() || node.ring().epoch() != share.ring().epoch();
        int first = ThreadLocalRandom.current().nextInt(KeySizes.STRETCHES);
        sizes.catchUp();
        for (int i = 0; i < KeySizes.STRETCHES; i++) {
            sizes.walk((first + i) % KeySizes.STRETCHES, node.clock().nowMillis(), isStopped, visitor);
        }
    }

    private void publish() {
        metrics.cacheBytes = measured.values().stream()
                .collect(Collectors.toUnmodifiableMap(cache -> cache.keyspace.prefix(), cache -> cache.bytes));
    }

    @Override
    public void close() {
        quotaUse.close();
        chore.close();
    }
}
