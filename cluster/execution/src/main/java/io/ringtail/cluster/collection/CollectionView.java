package io.ringtail.cluster.collection;

import io.ringtail.cluster.scan.KnownMembers;
import io.ringtail.cluster.scan.MemberCursor;
import io.ringtail.cluster.scan.MemberOrder;
import io.ringtail.cluster.scan.NameCursor;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.ElementTracker;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.PlainReads;
import io.ringtail.engine.Spill;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.resident.HashSpan;
import io.ringtail.engine.resident.SortedElements;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The elements of collections as a command sees and changes them. Most handlers use them through an
 * {@link OpenCollection} or an {@link OpenTree}. Each thread that runs commands has one; confined to that thread.
 */
public final class CollectionView implements ElementTracker {

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private static final int STEPS_PER_SEEK = 64;
    private static final int STEPS_PER_ROUND_TRIP = 512;
    private static final int PROBED_MAX = 16;
    /** A command may go on to read the record of each element that it has picked. */
    private static final int PICKED_MAX = 1024;

    final NodeCollections node;
    final Overlay overlay;
    final PageSource pages;
    final InodeRules inodes;
    final ChainRules chains;
    final CollectionWriter writer;

    private final CriticalSection section;
    private final KnownMembers known;
    private final Record probe = new Record();

    public CollectionView(
            NodeCollections node, Overlay overlay, PageSource pages, InodeRules inodes, ChainRules chains) {
        this.node = node;
        this.overlay = overlay;
        this.pages = pages;
        this.inodes = inodes;
        this.chains = chains;
        this.section = overlay.section();
        this.known = node.knownMembers();
        this.writer = new CollectionWriter(node, overlay);
    }

    /** Sends a command to the background that is about to walk a set or a hash, if that may be long. */
    public void maybeTakeLong(Record header) {
        if (overlay.bulk.mayBeLong(header, section.nowMillis())) {
            overlay.bulk.takeLong();
        }
    }

    /** Comes before a write with a client's context. A tree may survive that, but only with what its header has. */
    public void writeBackTree(Key key) {
        if (!overlay.isAlone()) {
            return;
        }
        overlay.read(key, probe, ValuePart.NONE);
        if (TreeHeader.hasSoleRoot(probe)) {
            // On an event loop the same transaction may have changed the tree in place, which cannot be written back.
            section.checkMayWait();
            overlay.writeBack(key);
        }
    }

    // ---- scanning

    /**
     * Scans the elements of a collection in the order of their hashes. A record of the scan may be empty: the element
     * is then read by its name.
     *
     * @param header what {@link DataView#readRecord} has found at {@code key}; neither may change before the cursor is
     *     closed
     * @param fromHash unsigned
     */
    public PausingCursor members(Key key, Record header, long fromHash) {
        return members(key, header, HashSpan.from(fromHash));
    }

    /** The same, but the scan may pause for good behind the span. */
    PausingCursor members(Key key, Record header, HashSpan span) {
        return sorted(key, header, span) instanceof SortedElements sorted
                ? new PackedMembers(sorted, key, header.causal().type(), span.fromHash())
                : records(key, header, span.fromHash());
    }

    /** The same without {@link #sorted} elements, which other replicas may have yet to confirm. */
    PausingCursor records(Key key, Record header, long fromHash) {
        MemberCursor spilled = spilled(key, header, fromHash);
        if (spilled != null) {
            return spilled;
        }
        if (!header.hasElementsOutside()) {
            return NameCursor.ofHeld(key, header, fromHash, section.nowMillis());
        }
        if (sourceShows(key)) {
            return overlay.source().members(key, header, fromHash);
        }
        // An event loop cannot wait for the pages of a scan. It has fetched all records before.
        return section.mayBlock()
                ? changed(key, header, fromHash)
                : NameCursor.of(key, header, gatherChanged(key, header, 0, Integer.MAX_VALUE), fromHash);
    }

    /** About how many steps of a scan cost as much as beginning another scan. */
    public long stepsPerScan() {
        long steps = overlay.isAlone() ? STEPS_PER_SEEK : section.mayBlock() ? STEPS_PER_ROUND_TRIP : Integer.MAX_VALUE;
        return steps + overlay.changes().count();
    }

    /** Scans what the source has, with the staged elements laid over it. */
    private MemberCursor changed(Key key, Record header, long fromHash) {
        long nowMillis = section.nowMillis();
        int type = header.causal().type();
        Record before = storedHeader(key, type);
        RecordCursor stored = before.isEmpty()
                ? NameCursor.ofHeld(key, before, 0, nowMillis)
                : overlay.source().members(key, before, fromHash);
        byte[][] held = NameCursor.ofHeld(key, before, 0, nowMillis).names();
        RecordCursor records = new ChangedElements(overlay, key, type, stored, held, fromHash);
        return new MemberCursor(records, key, header, fromHash, nowMillis);
    }

    /** The header that the source has; empty unless records of elements of the type count beneath the staged ones. */
    private Record storedHeader(Key key, int type) {
        Record before = new Record();
        overlay.source().read(key, before, ValuePart.ALL);
        boolean hasElements = before.isLive(section.nowMillis())
                && before.hasElementsOutside()
                && before.causal().type() == type
                && !overlay.changes().clears(key.database());
        return hasElements ? before.detach() : before.clear();
    }

    /** Null unless an earlier command of the job has spilled the collection. */
    private @Nullable MemberCursor spilled(Key key, Record header, long fromHash) {
        if (!overlay.isSuspended() || !header.hasElementsOutside()) {
            return null;
        }
        int type = header.causal().type();
        Key member = MemberKeys.set(new Key(), key, type, key.bytes(), 0, 0);
        Spill spill = overlay.bulk.spillOf(member);
        if (spill == null) {
            return null;
        }
        RecordCursor records =
                new ChangedElements(overlay, key, type, spill.elements(member, fromHash), new byte[0][], fromHash);
        return new MemberCursor(records, key, header, fromHash, section.nowMillis());
    }

    /** All elements of a set or a hash in the order of their hashes, if they are at hand; else null. */
    public @Nullable SortedElements sorted(Key key, Record header) {
        return sorted(key, header, HashSpan.ALL);
    }

    private @Nullable SortedElements sorted(Key key, Record header, HashSpan span) {
        if (!header.hasElementsOutside()) {
            return header.showsCollection() ? SortedElements.of(header, section.nowMillis()) : null;
        }
        return overlay.changes().touch(key) ? null : overlay.source().packed(key, header, span);
    }

    long count(Key key, Record header) {
        return sourceShows(key)
                ? overlay.source().countMembers(key, header)
                : members(key, header, 0).countRest();
    }

    /**
     * The names of some elements, or of all: from a hash on, and behind the last element on from the first.
     *
     * @param wanted how many, if there are so many
     * @param toChange whether the command goes on to change them
     */
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        if (!header.hasElementsOutside()) {
            return NameCursor.ofHeld(key, header, 0, section.nowMillis()).some(fromHash, wanted);
        }
        MemberCursor spilled = spilled(key, header, fromHash);
        if (spilled != null) {
            return MemberCursor.gather(
                    spilled, () -> Objects.requireNonNull(spilled(key, header, 0)), fromHash, wanted);
        }
        if (sourceShows(key)) {
            return gatherStored(key, header, fromHash, wanted, toChange);
        }
        // A node alone finds a few members without a scan, which may have to pass very many removed ones.
        return section.mayBlock() && (!overlay.isAlone() || overlay.bulk.isLong(wanted, 0))
                ? MemberCursor.gather(changed(key, header, fromHash), () -> changed(key, header, 0), fromHash, wanted)
                : gatherChanged(key, header, fromHash, wanted);
    }

    /** A probe of a few elements, as for {@code EXISTS}, is not worth packing all of them. */
    private List<byte[]> gatherStored(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        List<byte[]> names = wanted <= PROBED_MAX || wanted > PICKED_MAX
                ? null
                : PackedMembers.names(span -> overlay.source().packed(key, header, span), fromHash, wanted);
        return names != null ? names : overlay.source().gather(key, header, fromHash, wanted, toChange);
    }

    @Override
    public boolean areGone(Key key, Record header) {
        FieldCount.Tally counted = node.fieldCounts.known(overlay, key, header);
        if (counted != null) {
            return counted.count() == 0;
        }
        // Any start will do. One that follows from the header lets a simulated run repeat itself.
        boolean isEmpty =
                gather(key, header, header.maxHlc() * GOLDEN_RATIO, 1, false).isEmpty();
        if (isEmpty) {
            node.fieldCounts.foundEmpty(overlay, key, header);
        }
        return isEmpty;
    }

    /** Whether the source shows a collection as the command has left it. A node alone sees to that. */
    private boolean sourceShows(Key key) {
        // Every change of an element changes its header.
        if (overlay.isAlone() && overlay.changes().touch(key)) {
            overlay.commitEarly();
        }
        return !overlay.changes().touch(key);
    }

    /** Takes the elements that the source has and those that were staged, as far as the staged header shows them. */
    private List<byte[]> gatherChanged(Key key, Record header, long fromHash, int wanted) {
        long nowMillis = section.nowMillis();
        int type = header.causal().type();
        Record before = storedHeader(key, type);
        // Each change may have removed one. Rounded up, so that a long transaction asks the replicas only a few times.
        long enough = 2
                * Long.highestOneBit(
                        (long) wanted + overlay.changes().elementsOf(key, type).count());
        List<byte[]> stored = before.isEmpty()
                ? List.of()
                : gatherStored(key, before, fromHash, Math.clamp(enough, 1, Integer.MAX_VALUE), true);
        TreeSet<byte[]> found = new TreeSet<>(MemberOrder::compare);
        found.addAll(List.of(NameCursor.ofHeld(key, header, 0, nowMillis).names()));
        Key element = new Key();
        // Unless the staged header voids more, a set's member stays until it is changed itself. A field may expire.
        boolean showsStored = CollectionType.of(type) == CollectionType.SET
                && !before.isEmpty()
                && before.causal().visibilityHash() == header.causal().visibilityHash();
        Iterator<byte[]> names = Stream.concat(
                        stored.stream(), overlay.changes().elementsOf(key, type))
                .iterator();
        while (found.size() < wanted && names.hasNext()) {
            byte[] name = names.next();
            MemberKeys.set(element, key, type, name, 0, name.length);
            boolean isAsStored = showsStored && !overlay.changes().touch(element);
            if (Witnesses.ARE_ON && isAsStored) {
                witness(before, header, element);
            }
            if (isAsStored || hasMember(header, element)) {
                found.add(name);
            }
        }
        return MemberOrder.from(found.toArray(byte[][]::new), fromHash, wanted);
    }

    private void witness(Record storedHeader, Record header, Key element) {
        Record stored = new PlainReads(node.store).read(element);
        long nowMillis = section.nowMillis();
        Shortcut.UNCHANGED_ELEMENT.compare(
                element, storedHeader.hasMember(stored, nowMillis), header.hasMember(stored, nowMillis));
    }

    private boolean hasMember(Record header, Key element) {
        overlay.read(element, probe, ValuePart.ALL);
        return header.hasMember(probe, section.nowMillis());
    }

    // ---- changing

    /**
     * Changes elements of a collection as one event.
     *
     * @param read what {@link DataView#readRecord} has found at the key, used up; null when it is to be read again
     * @param begins whether there was no such collection: whatever else was there is void, and elements are only added
     */
    public void change(Key key, @Nullable Record read, ElementChanges changes, boolean begins) {
        writer.change(key, read, null, changes, begins);
    }

    @Override
    public void expire(Key key, Record header, Runnable change) {
        long before = header.maxHlc();
        FieldCount counted = node.fieldCounts.beginExpire(overlay, key, header);
        change.run();
        FieldCounts.end(counted, header);
        if (overlay.isAlone()) {
            // In a cluster an earlier change of members may arrive later, and leave the header's time as it is.
            known.keep(key, before, header.maxHlc());
        }
    }

    KeptHeader newKeptHeader() {
        return new KeptHeader(overlay, node.store);
    }
}
