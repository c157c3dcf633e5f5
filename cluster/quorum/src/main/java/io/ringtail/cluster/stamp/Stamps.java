package io.ringtail.cluster.stamp;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.engine.KeyListener;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The stamps of a node. They listen to the store itself, so no way of writing can go past them. They are in memory
 * only: a node starts with all slots out of sync. One for each node. Safe for concurrent use.
 */
public final class Stamps {

    private final Store store;
    private final RingView ringView;
    private final Set<Flaw> flaws;
    private final AtomicLong names;
    private final Keeper keeper = new Keeper();
    /** Random, so that a tick from before the node's start means nothing. */
    private final long tickOrigin;

    private final AtomicLong tickCount = new AtomicLong();

    /** A bit for each slot that has a stamp to be looked at. */
    private final AtomicLongArray unsettled = new AtomicLongArray(HashSlot.COUNT / Long.SIZE);

    private volatile @Nullable StampLayout layout;
    private boolean isListening;

    /** @param names counts from a random number, so that no other node or start makes the same */
    public Stamps(Store store, RingView ringView, AtomicLong names, Set<Flaw> flaws) {
        this.store = store;
        this.ringView = ringView;
        this.names = names;
        this.flaws = flaws;
        tickOrigin = names.get();
    }

    /** Names the present moment, without a clock. */
    public long tick() {
        return tickOrigin + tickCount.incrementAndGet();
    }

    /** After a key has been read: whether its slot has been in sync, and has not changed, since a {@link #tick}. */
    public boolean isUnchangedSince(Key key, long tick) {
        long number = tick - tickOrigin;
        // Another thread may have stored a record, and not yet its count.
        return number <= tickCount.get()
                && !store.writeLock().isHeldByOther(Stripes.of(key))
                && layout().of(key) instanceof SlotStamp stamp
                && stamp.isUnchangedSince(number);
    }

    /** That of the newest ring. */
    public StampLayout layout() {
        StampLayout known = layout;
        return known != null && known.ring == ringView.ring() ? known : makeLayout();
    }

    /** It has no stamps if the ring is not the newest any more. */
    public StampLayout layout(Ring ring) {
        StampLayout newest = layout();
        return newest.ring == ring ? newest : new StampLayout(ring);
    }

    private synchronized StampLayout makeLayout() {
        Ring ring = ringView.ring();
        StampLayout known = layout;
        if (known == null || known.ring != ring) {
            known = (known == null ? new StampLayout(ring) : known).followedBy(ring, store.nodeId(), keeper);
            if (known.size() > 0 && !isListening) {
                isListening = true;
                store.addKeyListener(new Strays());
            }
            layout = known;
        }
        return known;
    }

    /** The store has dropped what it held from one token through another. */
    public void discarded(long firstToken, long lastToken) {
        StampLayout now = layout();
        for (int slot = HashSlot.ofToken(firstToken); slot <= HashSlot.ofToken(lastToken); slot++) {
            now.forEachOf(slot, SlotStamp::lose);
        }
    }

    /** Adds the slots that have come to need a {@linkplain SlotStamp#look look} since the last call. */
    public void takeUnsettled(BitSet slots) {
        for (int word = 0; word < unsettled.length(); word++) {
            long bits = unsettled.get(word) == 0 ? 0 : unsettled.getAndSet(word, 0);
            for (; bits != 0; bits &= bits - 1) {
                slots.set(word * Long.SIZE + Long.numberOfTrailingZeros(bits));
            }
        }
    }

    public void unsettle(SlotStamp stamp) {
        keeper.unsettle(stamp.position);
    }

    static long hash(Key key, Record record) {
        return new Digest().hash(key, record);
    }

    private final class Keeper implements StampKeeper {
        @Override
        public long newBase(int slot) {
            long token = HashSlot.firstToken(slot);
            boolean hasAmnesia = ringView.amnesia().covers(ringView.ring(), token, token);
            return hasAmnesia && !has(Flaw.AMNESIA_IGNORED) ? 0 : names.incrementAndGet();
        }

        @Override
        public void unsettle(int position) {
            int word = position % HashSlot.COUNT / Long.SIZE;
            if ((unsettled.get(word) & 1L << position) == 0) {
                unsettled.accumulateAndGet(word, 1L << position, (bits, bit) -> bits | bit);
            }
        }

        @Override
        public long tickCount() {
            return tickCount.get();
        }

        @Override
        public boolean has(Flaw flaw) {
            return flaws.contains(flaw);
        }
    }

    private final class Strays implements KeyListener {
        @Override
        public void changed(Key key, Record written) {
            SlotStamp stamp = layout().of(key);
            if (stamp == null) {
                return;
            }
            stamp.noteChange(key.token());
            if (stamp.minds()) {
                stamp.strayed(() -> hash(key, written));
            }
        }

        @Override
        public void changedInPlace(Key key, long hlc, long actor) {
            layout().forEachOf(key.slot(), SlotStamp::lose);
        }

        @Override
        public void cleared(int database) {
            long clearing = Digest.mix(Digest.mix(0, store.floor(database)), database);
            layout().forEach(stamp -> stamp.cleared(clearing));
        }
    }
}
