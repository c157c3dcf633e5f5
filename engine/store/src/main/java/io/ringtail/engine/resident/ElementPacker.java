package io.ringtail.engine.resident;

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
import java.util.ArrayList;
import java.util.List;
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

    /** No element that is packed expires, so any time will do. */
    private static final long ANY_TIME = 0;

    /** Elements while they are packed. */
    private static final class Packing {
        final EntryBytes bytes = new EntryBytes();
        int count;
        long digest;
        boolean hasVersions;

        /** Adds an element if the header shows it. Returns false if the collection cannot be packed. */
        boolean add(Record header, Key member, Record element) {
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
            return bytes.size() <= BYTES_MAX;
        }
    }

    private final ResidentStripe residents;
    private final ResidentHost host;
    private final ArrayDeque<KeptElements> wanted = new ArrayDeque<>();
    private final ShownElements held = new ShownElements();
    private final Packing refreshed = new Packing();
    private final List<Key> members = new ArrayList<>();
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
        long outside = held.of(header, nowMillis).outside();
        if (outside > COUNT_MAX || held.outsideEndMillis() != 0 || held.next()) {
            return null;
        }
        Resident found = residents.find(key);
        if (found instanceof KeptElements kept
                && kept.hasVersions == residents.all.hasPeers()
                && kept.visibility == header.causal().visibilityHash()) {
            kept.isUsed = true;
            if (kept.state == State.PACKED && (kept.changed == null || refresh(kept, key, header))) {
                if (Witnesses.ARE_ON) {
                    witness(kept, key);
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

    private void witness(KeptElements kept, Key key) {
        if (scan(kept, key) instanceof Packing plain) {
            ResidentWitness.checkElements(
                    key,
                    kept.copyTo(new byte[kept.size], 0),
                    new SortedElements(plain.bytes.array(), 0, plain.bytes.size(), plain.count, kept.knownDigest()));
        }
    }

    /** Takes in the elements that were written. Returns false if that needs the disk, or if they do not fit. */
    private boolean refresh(KeptElements kept, Key key, Record header) {
        before = before.length < kept.size ? new byte[kept.size] : before;
        SortedElements old = kept.copyTo(before, 0);
        refreshed.bytes.truncate();
        refreshed.count = kept.count;
        refreshed.digest = kept.digest;
        refreshed.hasVersions = kept.hasVersions;
        boolean hasOld = old.next();
        int copiedTo = 0;
        Key last = null;
        for (Key member : changedMembers(kept, key)) {
            if (last != null && last.isSame(member)) {
                continue;
            }
            last = member;
            while (hasOld && old.compareTo(member) < 0) {
                hasOld = old.next();
            }
            refreshed.bytes.add(before, copiedTo, old.offset() - copiedTo);
            if (hasOld && old.compareTo(member) == 0) {
                refreshed.count--;
                refreshed.digest -= kept.hasVersions ? old.versionsHash() : 0;
                hasOld = old.next();
            }
            copiedTo = old.offset();
            if (!host.tryRead(member, element, false) || !refreshed.add(header, member, element)) {
                return false;
            }
        }
        refreshed.bytes.add(before, copiedTo, kept.size - copiedTo);
        kept.forgetChanged();
        kept.pack(refreshed.bytes, refreshed.count, refreshed.digest);
        return kept.size <= BYTES_MAX;
    }

    /** In the order of their keys. */
    private List<Key> changedMembers(KeptElements kept, Key key) {
        int count = 0;
        EntryBytes names = kept.changed;
        for (int at = 0; names != null && at < names.size(); count++) {
            if (count == members.size()) {
                members.add(new Key());
            }
            int size = EntryBytes.intAt(names.array(), at);
            MemberKeys.set(members.get(count), key, kept.type, names.array(), at + Integer.BYTES, size);
            at += Integer.BYTES + size;
        }
        List<Key> changed = members.subList(0, count);
        changed.sort((a, b) -> Key.compare(a.bytes(), 0, a.size(), b.bytes(), 0, b.size()));
        return changed;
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
                kept.pack(packing.bytes, packing.count, packing.digest);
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
            if (!header.isCollection() || header.causal().visibilityHash() != kept.visibility) {
                return null;
            }
            for (int met = 0; all.next() && MemberKeys.isMember(all.key(), key, kept.type); met++) {
                if (met == RECORDS_MAX || all.record().isPart() || !packing.add(header, all.key(), all.record())) {
                    return null;
                }
            }
            return packing;
        } catch (UncheckedIOException e) {
            // The command that scans the records meets the same, and reports it.
            return null;
        }
    }
}
