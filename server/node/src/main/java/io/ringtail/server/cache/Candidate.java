package io.ringtail.server.cache;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.topology.Eviction;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.server.command.service.UsedKeys;
import io.ringtail.server.metrics.RecentUse;

/** A key that may be evicted, and what is known of its use. Confined to the evictor's thread. */
final class Candidate {
    private static final int MILLIS_BITS = 48;

    final int database;
    final long hash;
    final long hlc;
    final long bytes;
    /** Empty until the key is chosen: names may be long. */
    byte[] name = {};

    private final long expireAtMillis;
    private long usedMillis;
    private long useCount;

    Candidate(Key key, Record record, long bytes) {
        this.bytes = bytes;
        database = key.database();
        hash = UsedKeys.hash(key.bytes(), key.userKeyOffset(), key.userKeySize());
        hlc = record.maxHlc();
        expireAtMillis = record.expireAtMillis();
        usedMillis = HybridLogicalClock.millis(hlc);
    }

    /** Adds what one node knows. That never lowers the worth. */
    void used(long atMillis, int count) {
        usedMillis = Math.max(usedMillis, atMillis);
        useCount = Math.min(useCount + count, RecentUse.COUNT_MAX);
    }

    /** The keys of least worth go first. {@code seed} chooses the random order. */
    long worth(Eviction.Policy policy, long seed) {
        return switch (policy) {
            case ALLKEYS_LRU, VOLATILE_LRU -> usedMillis;
            case ALLKEYS_LFU, VOLATILE_LFU -> (useCount << MILLIS_BITS) | usedMillis;
            case ALLKEYS_RANDOM, VOLATILE_RANDOM -> hash * (seed | 1);
            case VOLATILE_TTL -> expireAtMillis;
            case NOEVICTION -> throw new IllegalStateException("a candidate where nothing is evicted");
        };
    }
}
