package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import org.jspecify.annotations.Nullable;

/** The residents by their keys: a chained hash table that needs no object to look one up. Guarded by the write lock. */
final class ResidentTable {
    private static final int BITS_MIN = 6;

    /** Clients choose tokens with their keys. They must not be able to choose buckets. */
    private final long multiplier;

    private @Nullable Resident[] buckets = new Resident[1 << BITS_MIN];
    private int shift = Long.SIZE - BITS_MIN;
    private int count;

    ResidentTable(long seed) {
        multiplier = seed | 1;
    }

    int count() {
        return count;
    }

    int bucketCount() {
        return buckets.length;
    }

    @Nullable
    Resident firstOf(int bucket) {
        return buckets[bucket];
    }

    private int bucketOf(long token) {
        return (int) (token * multiplier >>> shift);
    }

    /** The first resident of a token's bucket, or of another bucket while the table grows. Needs no lock. */
    @Nullable
    Resident guess(long token) {
        @Nullable Resident[] seen = buckets;
        return seen[bucketOf(token) & seen.length - 1];
    }

    /** The resident that a key, or the key of a member, belongs to. */
    @Nullable
    Resident find(Key key) {
        Resident found = count == 0 ? null : buckets[bucketOf(key.token())];
        while (found != null && !found.owns(key)) {
            found = found.next;
        }
        return found;
    }

    void add(Resident resident) {
        if (2 * ++count > buckets.length) {
            @Nullable Resident[] old = buckets;
            buckets = new Resident[2 * old.length];
            shift--;
            for (Resident first : old) {
                for (Resident moved = first, next; moved != null; moved = next) {
                    next = moved.next;
                    link(moved);
                }
            }
        }
        link(resident);
    }

    private void link(Resident resident) {
        int bucket = bucketOf(resident.token);
        resident.next = buckets[bucket];
        buckets[bucket] = resident;
    }

    void remove(Resident resident) {
        int bucket = bucketOf(resident.token);
        if (buckets[bucket] == resident) {
            buckets[bucket] = resident.next;
        }
        for (Resident before = buckets[bucket]; before != null; before = before.next) {
            before.next = before.next == resident ? resident.next : before.next;
        }
        count--;
    }
}
