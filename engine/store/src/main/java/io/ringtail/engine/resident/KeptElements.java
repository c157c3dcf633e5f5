package io.ringtail.engine.resident;

import io.ringtail.engine.io.BlockPool;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SortedElements} of a set or a hash whose elements have records of their own, in a block. The records stay
 * the truth. A write only notes the element's name here, and the next scan reads those records again. So this is right
 * whoever writes, in whatever order. Guarded by the store's write lock.
 */
final class KeptElements extends Resident {
    /** A collection that has changed more between two scans is packed anew. */
    private static final int CHANGED_BYTES_MAX = 8 << 10;

    enum State {
        WANTED,
        PACKING,
        PACKED,

        /** It is too large, or has elements that expire. This only remembers that for a while. */
        UNFIT
    }

    final int type;

    /**
     * The {@linkplain io.ringtail.engine.record.Causal#visibilityHash visibility} of the header that it was made for.
     */
    final long visibility;

    /** Whether it has the versions of its elements, and their {@link #digest}. */
    final boolean hasVersions;

    State state = State.WANTED;
    long sinceNanos;
    int size;
    int count;
    long digest;

    /** The names that were written since it was packed, each behind its size. */
    @Nullable
    EntryBytes changed;

    private final ResidentStripe residents;
    private final long generation;
    private long block;

    KeptElements(Key key, Record header, ResidentStripe residents) {
        super(key);
        this.residents = residents;
        type = header.causal().type();
        visibility = header.causal().visibilityHash();
        headerHlc = header.maxHlc();
        generation = residents.generation();
        hasVersions = residents.all.hasPeers();
    }

    @Override
    boolean follow(Key key, Record written) {
        if (!key.hasSubkey()) {
            return Long.compareUnsigned(written.maxHlc(), headerHlc) <= 0
                    || (written.isCollection() && written.causal().visibilityHash() == visibility);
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

    void pack(EntryBytes elements, int newCount, long newDigest) {
        BlockPool blocks = residents.memory.blocks;
        if (block == 0 || BlockPool.capacityFor(size) != BlockPool.capacityFor(elements.size())) {
            long old = block;
            block = blocks.allocate(elements.size());
            if (old != 0) {
                blocks.free(old);
            }
        }
        blocks.region(block).write(BlockPool.offset(block), elements.array(), 0, elements.size());
        size = elements.size();
        count = newCount;
        digest = newDigest;
        state = State.PACKED;
        residents.grown();
    }

    SortedElements copyTo(byte[] array, int offset) {
        residents.memory.blocks.region(block).read(BlockPool.offset(block), array, offset, size);
        return new SortedElements(array, offset, size, count, knownDigest());
    }

    OptionalLong knownDigest() {
        return hasVersions ? OptionalLong.of(digest) : OptionalLong.empty();
    }

    @Override
    void free() {
        forgetChanged();
        if (block != 0) {
            residents.memory.blocks.free(block);
            block = 0;
        }
    }
}
