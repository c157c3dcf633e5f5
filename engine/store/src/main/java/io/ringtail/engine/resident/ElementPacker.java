package io.ringtail.engine.resident;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.resident.KeptElements.State;
import io.ringtail.engine.tree.EntryBytes;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes {@link KeptElements} of the sets and hashes that commands scan, and keeps them current. An event loop only asks
 * for them. A thread that may wait packs them for its command, or else the store's maintenance does. Guarded by their
 * stripe, which the methods take that say so.
 */
final class ElementPacker {
    private static final int BYTES_MAX = 1 << 20;
    private static final int COUNT_MAX = 32_768;

    /** A set that is used as a queue has mostly removed members. */
    private static final int RECORDS_MAX = 4 * COUNT_MAX;

    private static final int WANTED_MAX = 4096;

    private static final long UNFIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Expired elements are packed too. Each reader leaves them out by its own clock. */
    static final long ANY_TIME = 0;

    /** Elements while they are packed. */
    private static final class Packing {
        final EntryBytes bytes = new EntryBytes();
        final HeldElements held = new HeldElements();
        int count;
        long digest;
        boolean hasVersions;
        long firstEndMillis = Long.MAX_VALUE;

        SortedElements elements() {
            return new SortedElements(
                    bytes.array(),
                    0,
                    bytes.size(),
                    count,
                    hasVersions ? OptionalLong.of(digest) : OptionalLong.empty(),
                    0);
        }

        /**
         * Adds an element if the header shows it. Returns false if the collection cannot be packed.
         *
         * @param stored the element's record; empty if it has none
         */
        boolean add(Record header, Key member, Record stored) {
            Record element = stored.isPart() ? null : held.withHeld(header, member, stored);
            if (element == null) {
                return false;
            }
            if (element.isEmpty() || !header.hasMember(element, ANY_TIME)) {
                return true;
            }
            long versions = hasVersions ? SortedElements.hashOfVersions(member, element) : 0;
            if (!header.withoutVoidCounts(element).isLive(ANY_TIME) || !SortedElements.takes(member, element)) {
                return false;
            }
            SortedElements.add(bytes, member, element);
            if (hasVersions) {
                bytes.addLong(versions);
            }
            count++;
            digest += versions;
            firstEndMillis =
                    element.expireAtMillis() == 0 ? firstEndMillis : Math.min(firstEndMillis, element.expireAtMillis());
            return bytes.size() <= BYTES_MAX;
        }

        /**
         * Takes the keys of held elements from a queue, and adds those that have no record.
         *
         * @param next the key of the next record; null if there is none
         */
        boolean addHeld(Record header, Queue<Key> keys, @Nullable Key next) {
            while (!keys.isEmpty() && (next == null || HeldElements.compare(keys.element(), next) <= 0)) {
                Key member = keys.remove();
                if ((next == null || !member.isSame(next)) && !add(header, member, new Record())) {
                    return false;
                }
            }
            return true;
        }
    }

    private final ResidentStripe residents;
    private final ResidentHost host;
    private final ArrayDeque<KeptElements> wanted = new ArrayDeque<>();
    private final ShownElements held = new ShownElements();
    private final Packing refreshed = new Packing();
    private final Key member = new Key();
    private final Record element = new Record();
    private byte[] before = {};

    ElementPacker(ResidentStripe residents) {
        this.residents = residents;
        this.host = residents.host;
    }

    /**
     * The current elements of a collection. Returns null if they are not packed, and has them packed if they can be.
     *
     * @param header live at that moment, and with elements that have records of their own
     */
    @Nullable
    KeptElements find(Key key, Record header, long nowMillis) {
        long outside = held.of(header, ANY_TIME).outside();
        if (outside > COUNT_MAX
                || (CollectionType.of(header.causal().type()) instanceof CollectionType type && type.isTree())) {
            return null;
        }
        Resident found = residents.find(key);
        if (found instanceof KeptElements kept
                && kept.hasVersions == residents.all.hasPeers()
                && kept.isMadeFor(header)) {
            kept.isUsed = true;
            if (kept.state == State.PACKED && (kept.changed == null || refresh(kept, key, header))) {
                if (Witnesses.ARE_ON) {
                    witness(kept, key, nowMillis);
                }
                return kept;
            }
            boolean isOutdated = kept.state == State.UNFIT && host.nanos() - kept.sinceNanos >= UNFIT_NANOS;
            if (kept.state != State.PACKED && !isOutdated) {
                return null;
            }
        }
        if (found instanceof KeptElements || found instanceof KeptChain) {
            residents.remove(found);
        }
        if (!(found instanceof KeptTree) && wanted.size() < WANTED_MAX && residents.hasRoom()) {
            KeptElements kept = new KeptElements(key, header, residents);
            residents.add(kept);
            wanted.add(kept);
            host.wake();
        }
        return null;
    }

    /** Returns whether a thread is packing the collection. */
    boolean packSoon(Key key, Predicate<Runnable> offload) {
        if (!(residents.find(key) instanceof KeptElements kept)) {
            return false;
        }
        if (kept.state == State.WANTED) {
            Key own = kept.key(new Key());
            kept.state = offload.test(() -> fill(kept, own)) ? State.PACKING : State.WANTED;
        }
        return kept.state == State.PACKING;
    }

    /** Compaction may have dropped expired elements, so there is nothing to compare without the time. */
    private void witness(KeptElements kept, Key key, long nowMillis) {
        boolean isComparable = nowMillis != ANY_TIME || kept.firstEndMillis == Long.MAX_VALUE;
        if (isComparable && scan(kept, key) instanceof Packing plain) {
            ResidentWitness.checkElements(
                    key,
                    kept.copy(HashSpan.ALL, nowMillis, new byte[kept.sizeOf(HashSpan.ALL)], 0),
                    plain.elements().liveAt(nowMillis));
        }
    }

    /** Takes in the elements that were written. Returns false if that needs the disk, or if they do not fit. */
    private boolean refresh(KeptElements kept, Key key, Record header) {
        EntryBytes names = Objects.requireNonNull(kept.changed);
        for (int at = 0; at < names.size(); ) {
            int size = EntryBytes.intAt(names.array(), at);
            MemberKeys.set(member, key, kept.type, names.array(), at + Integer.BYTES, size);
            at += Integer.BYTES + size;
            if (!refreshMember(kept, header)
                    || kept.buckets().size() > BYTES_MAX
                    || kept.buckets().isOutgrown()) {
                return false;
            }
        }
        kept.forgetChanged();
        residents.grown();
        return true;
    }

    private boolean refreshMember(KeptElements kept, Record header) {
        ElementBuckets buckets = kept.buckets();
        int bucket = buckets.bucketOf(MemberKeys.hash(member));
        int size = buckets.size(bucket, bucket + 1);
        before = before.length < size ? new byte[2 * size] : before;
        SortedElements old = buckets.copy(bucket, bucket + 1, before, 0, kept.knownDigest());
        refreshed.bytes.truncate();
        refreshed.count = old.count();
        refreshed.digest = kept.digest;
        refreshed.firstEndMillis = kept.firstEndMillis;
        refreshed.hasVersions = kept.hasVersions;
        boolean hasOld = old.next(MemberKeys.hash(member));
        while (hasOld && old.compareTo(member) < 0) {
            hasOld = old.next();
        }
        refreshed.bytes.add(before, 0, old.offset());
        if (hasOld && old.compareTo(member) == 0) {
            refreshed.count--;
            refreshed.digest -= kept.hasVersions ? old.versionsHash() : 0;
            boolean ignored = old.next();
        }
        if (!host.tryRead(member, element, false) || !refreshed.add(header, member, element)) {
            return false;
        }
        refreshed.bytes.add(before, old.offset(), size - old.offset());
        buckets.write(bucket, refreshed.bytes.array(), 0, refreshed.bytes.size(), refreshed.count);
        kept.digest = refreshed.digest;
        kept.firstEndMillis = refreshed.firstEndMillis;
        return true;
    }

    /** Packs the collection that has been wanted longest. Takes the lock. Returns false if there is none. */
    boolean packNext() {
        KeptElements kept;
        residents.lock();
        try {
            kept = wanted.poll();
        } finally {
            residents.unlock();
        }
        if (kept != null) {
            pack(kept.key(new Key()));
        }
        return kept != null;
    }

    /** Packs a collection if it is wanted, and nobody else is at it. Takes the lock, but not while it scans. */
    void pack(Key key) {
        KeptElements kept;
        residents.lock();
        try {
            if (!(residents.find(key) instanceof KeptElements found) || found.state != State.WANTED) {
                return;
            }
            kept = found;
            kept.state = State.PACKING;
        } finally {
            residents.unlock();
        }
        fill(kept, key);
    }

    private void fill(KeptElements kept, Key key) {
        Packing packing = null;
        try {
            packing = scan(kept, key);
        } finally {
            endPacking(kept, key, packing);
        }
    }

    /** Commands wait for a packing, so it has to end after any failure too. */
    private void endPacking(KeptElements kept, Key key, @Nullable Packing packing) {
        residents.lock();
        try {
            kept.state = State.UNFIT;
            kept.sinceNanos = host.nanos();
            if (residents.find(key) == kept && packing != null) {
                kept.digest = packing.digest;
                kept.firstEndMillis = packing.firstEndMillis;
                kept.pack(packing.elements(), packing.bytes.size());
            }
        } finally {
            residents.unlock();
        }
    }

    /** What is written meanwhile may be met or not. Its names are noted, so the first refresh puts it right. */
    private @Nullable Packing scan(KeptElements kept, Key key) {
        Packing packing = new Packing();
        packing.hasVersions = kept.hasVersions;
        Record header = new Record();
        try (RecordCursor all = host.scanMembers(key, kept.type, header)) {
            if (!header.isCollection() || !kept.isMadeFor(header)) {
                return null;
            }
            Queue<Key> inHeader = packing.held.keys(key, header);
            for (int met = 0; all.next() && MemberKeys.isMember(all.key(), key, kept.type); met++) {
                if (met == RECORDS_MAX
                        || !packing.addHeld(header, inHeader, all.key())
                        || !packing.add(header, all.key(), all.record())) {
                    return null;
                }
            }
            return packing.addHeld(header, inHeader, null) ? packing : null;
        } catch (UncheckedIOException e) {
            // The command that scans the records meets the same, and reports it.
            return null;
        }
    }
}
