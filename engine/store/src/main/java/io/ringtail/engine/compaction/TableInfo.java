package io.ringtail.engine.compaction;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableProperties;

/**
 * What the picker knows of a table. Immutable. Tokens and hybrid logical times are unsigned; the numbers are those of
 * {@link SstableProperties}.
 *
 * @param bytes of the file
 * @param databases 256 bits, one for each database with an entry
 * @param voidMembers about how many entries are members of collections that go when the table is written again, by
 * {@link VoidMembers}
 */
@SuppressWarnings("ArrayRecordComponent") // tables are compared by file id
public record TableInfo(
        long fileId,
        long bytes,
        byte[] minKey,
        byte[] maxKey,
        long entries,
        long tombstones,
        long expiring,
        long expiryUpdates,
        long minExpireAtMillis,
        long maxExpireAtMillis,
        long minHlc,
        long maxHlc,
        long[] databases,
        long voidMembers) {
    private static final double RING = 0x1p64;
    /** With fewer entries the tokens say too little about the share of the ring the table stands for. */
    private static final int FEW_ENTRIES = 16;
    private static final double SMALLEST_SHARE = 0x1p-30;

    public static TableInfo of(Sstable table) {
        return of(table, 0);
    }

    static TableInfo of(Sstable table, long voidMembers) {
        SstableProperties properties = table.properties();
        return new TableInfo(
                table.fileId(),
                table.bytes(),
                properties.minKey(),
                properties.maxKey(),
                properties.entries(),
                properties.tombstones(),
                properties.expiring(),
                properties.expiryUpdates(),
                properties.minExpireAtMillis(),
                properties.maxExpireAtMillis(),
                properties.minHlc(),
                properties.maxHlc(),
                properties.databases(),
                voidMembers);
    }

    public long minToken() {
        return Key.token(minKey, 0);
    }

    public long maxToken() {
        return Key.token(maxKey, 0);
    }

    static int compare(byte[] key, byte[] other) {
        return Key.compare(key, 0, key.length, other, 0, other.length);
    }

    /** Whether all keys of the other lie between this one's first and last. */
    boolean spans(TableInfo other) {
        return compare(minKey, other.minKey) <= 0 && compare(other.maxKey, maxKey) <= 0;
    }

    /** By tokens: a header concerns all tables with members of its collection. */
    boolean overlaps(TableInfo other) {
        return Long.compareUnsigned(minToken(), other.maxToken()) <= 0
                && Long.compareUnsigned(other.minToken(), maxToken()) <= 0;
    }

    /** Bytes this table would have if the whole ring were as densely filled as its own part of it. */
    double density() {
        if (entries < FEW_ENTRIES) {
            return bytes;
        }
        if (minToken() != maxToken()) {
            return bytes / share(maxToken() - minToken());
        }
        // A collection that fills tables is a ring of its own, of the hashes of its members.
        return bytes / SMALLEST_SHARE / share(place(maxKey) - place(minKey));
    }

    private double share(long span) {
        return Math.clamp(((span >>> 1) * 2.0 + (span & 1)) / RING * (entries + 1) / (entries - 1), SMALLEST_SHARE, 1);
    }

    private static long place(byte[] encoded) {
        Key key = new Key().setEncoded(encoded, 0, encoded.length);
        return key.hasSubkey() ? key.subkeyPlace() : 0;
    }

    /** How many entries a reader at {@code nowMillis} would find expired: exact at both ends, in between a guess. */
    long expired(long nowMillis) {
        if (expiring == 0 || nowMillis < minExpireAtMillis) {
            return 0;
        }
        if (nowMillis >= maxExpireAtMillis) {
            return expiring;
        }
        double elapsed = (double) nowMillis - minExpireAtMillis;
        return (long) (expiring * (elapsed / ((double) maxExpireAtMillis - minExpireAtMillis)));
    }
}
