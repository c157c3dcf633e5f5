package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SortedElements} of a set or a hash whose elements have records of their own. The records stay
 * the truth. A write only notes the element's name here, and the next scan reads those records again. So this is right
 * whoever writes, in whatever order. Guarded by the store's write lock.
 *
 * <p>There is no write-back, because it would still read and write the record of each changed element.
 */
final class KeptElements extends Resident {
    /** A collection that has changed more between two scans is packed anew. */
    private static final int CHANGED_BYTES_MAX = 8 << 10;

    enum State {
        WANTED,
        PACKING,
        PACKED,

        /** It is too large, or has an element that cannot be packed. This only remembers that for a while. */
        UNFIT
    }

    final int type;

    // Of the header that it was made for.
    private final long visibilityHash;
    private final long heldHash;

    /** Whether it has the versions of its elements, and their {@link #digest}. */
    final boolean hasVersions;

    State state = State.WANTED;
    long sinceNanos;

    /** Of expired elements too, so that it does not depend on the time. */
    long digest;

    /** No element expires earlier. */
    long firstEndMillis;

    /** The names that were written since it was packed, each behind its size. */
    @Nullable
    EntryBytes changed;

    private final ResidentStripe residents;
    private final long generation;
    private @Nullable ElementBuckets buckets;

    KeptElements(Key key, Record header, ResidentStripe residents) {
        super(key);
        this.residents = residents;
        type = header.causal().type();
        visibilityHash = header.causal().visibilityHash();
        heldHash = header.causal().heldHash();
        headerHlc = header.maxHlc();
        generation = residents.generation();
        hasVersions = residents.all.hasPeers();
    }

    /** Whether a header shows the same records as the one that this was made for, and holds the same elements. */
    boolean isMadeFor(Record header) {
        return header.causal().visibilityHash() == visibilityHash
                && header.causal().heldHash() == heldHash;
    }

    @Override
    boolean follow(Key key, Record written) {
        if (!key.hasSubkey()) {
            return Long.compareUnsigned(written.maxHlc(), headerHlc) <= 0
                    || (written.isCollection() && isMadeFor(written));
        }
        if (state == State.UNFIT || !MemberKeys.isMember(key, key, type)) {
            return true;
        }
        EntryBytes names = changed == null ? new EntryBytes() : changed;
        changed = names;
        int size = MemberKeys.memberSize(key);
        names.addInt(size).add(key.bytes(), MemberKeys.memberOffset(key), size);
        residents.changedBytes += Integer.BYTES + size;
        return names.size() <= CHANGED_BYTES_MAX;
    }

    void forgetChanged() {
        if (changed != null) {
            residents.changedBytes -= changed.size();
            changed = null;
        }
    }

    @Override
    boolean isClearedBy(long floorHlc) {
        return generation != residents.generation();
    }

    void pack(SortedElements all, int size) {
        buckets = new ElementBuckets(residents.memory.blocks, size);
        buckets.fill(all);
        state = State.PACKED;
        residents.grown();
    }

    ElementBuckets buckets() {
        return Objects.requireNonNull(buckets);
    }

    /** The bytes that {@link #copy} needs. */
    int sizeOf(HashSpan span) {
        return buckets().size(buckets().bucketOf(span.fromHash()), buckets().endOf(span));
    }

    SortedElements copy(HashSpan span, long nowMillis, byte[] array, int offset) {
        SortedElements all = buckets()
                .copy(buckets().bucketOf(span.fromHash()), buckets().endOf(span), array, offset, knownDigest());
        return firstEndMillis <= nowMillis ? all.liveAt(nowMillis) : all;
    }

    OptionalLong knownDigest() {
        return hasVersions ? OptionalLong.of(digest) : OptionalLong.empty();
    }

    @Override
    void free() {
        forgetChanged();
        if (buckets != null) {
            buckets.free();
            buckets = null;
        }
    }
}
