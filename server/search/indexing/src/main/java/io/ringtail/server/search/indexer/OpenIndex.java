package io.ringtail.server.search.indexer;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.protocol.Printable;
import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.index.LocalIndex;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.search.catalog.IndexPlacement;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One index at this node, and how far it equals the store. The {@link Indexer} changes it. Any thread may call the
 * public methods.
 */
public final class OpenIndex {
    private static final Logger LOG = LoggerFactory.getLogger(OpenIndex.class);
    private static final String SCANNED = "scanned";
    private static final String NODE = "node";
    private static final String FLOOR = "floor";
    private static final String CLEANED = "cleaned";
    private static final String OUTDATED = "outdated";
    private static final String FIELDS = "fields";
    private static final String COLUMNS = "columns";
    private static final int EXPIRED_AT_ONCE_MAX = 256;
    private static final int IDLE_SECONDS_MIN = 2;

    /** A key that stays unreadable for so long is left out until it changes again, so that it holds up no search. */
    private static final long UNREADABLE_MILLIS_MAX = 10_000;

    /**
     * How many fields at the start of the schema are in some documents.
     *
     * @param columns those whose columns can stand for the values of the keys
     */
    public record CompleteFields(int searchable, int columns) {}

    private final SearchIndex index;
    private final LocalIndex local;
    private final ClusterNode node;
    private final PartialKeys partialKeys = new PartialKeys();

    /**
     * The partitions in which it has a document for each key, as far as the change list is read. Replaced, not changed.
     */
    private volatile BitSet scanned;

    /**
     * The partitions that may have documents of an earlier definition or layout. Those answer for their fields until a
     * scan has replaced them. Replaced, not changed.
     */
    private volatile BitSet outdated;

    /** What those documents have. */
    private final CompleteFields earlierFields;

    /** Whether they lack only fields that were added during this run. */
    private volatile boolean isNewlyAltered;

    /** How often all partitions have become unscanned. */
    private volatile int rescans;

    /** The time through which the database was cleared when the scan began. */
    private long floor;

    /** The horizon for which the node had last dropped an old copy when the scan began. */
    private volatile long cleanedForHlc;

    private volatile BitSet stored = new BitSet();

    /** Searches see all changes up to here; null while they may not. */
    private volatile ChangePage.@Nullable End shown;

    /** Whether the index is new, and this run has not built it yet. */
    private volatile boolean isInFirstScan;

    /** Whether it may have documents that no scan has checked since its last commit or its broken position. */
    private boolean mayHaveStale;

    private int idleSeconds;

    /** Since when each of some keys cannot be read. */
    private final Map<ByteBuffer, Long> unreadable = new LinkedHashMap<>();

    OpenIndex(SearchIndex index, LocalIndex local, ClusterNode node, boolean isNew) {
        isInFirstScan = isNew;
        this.index = index;
        this.local = local;
        this.node = node;
        if (local.discarded() instanceof String why) {
            LOG.warn(
                    "the index {} is built again: {}",
                    Printable.line(index.definition().name()),
                    why);
        }
        Map<String, String> notes = local.committed();
        mayHaveStale = !notes.isEmpty();
        floor = notes.isEmpty() ? floorOfStore() : Long.parseLong(notes.getOrDefault(FLOOR, "0"));
        cleanedForHlc =
                notes.isEmpty() ? node.catalog().cleanedForHlc() : Long.parseLong(notes.getOrDefault(CLEANED, "0"));
        // Files that were copied from another node follow another change list.
        scanned = Long.toString(node.selfId()).equals(notes.get(NODE))
                ? BitSet.valueOf(HexFormat.of().parseHex(notes.getOrDefault(SCANNED, "")))
                : new BitSet();
        BitSet all = new BitSet();
        all.set(0, node.ring().topology().partitions());
        outdated =
                local.wasOutdated() ? all : BitSet.valueOf(HexFormat.of().parseHex(notes.getOrDefault(OUTDATED, "")));
        // Layout 1 has neither note.
        earlierFields = new CompleteFields(
                notes.get(FIELDS) instanceof String count ? Integer.parseInt(count) : fieldCount(),
                Integer.parseInt(notes.getOrDefault(COLUMNS, "0")));
    }

    public SearchIndex index() {
        return index;
    }

    public LocalIndex local() {
        return local;
    }

    /** The partitions in which this node is a replica of its keys, or becomes one. Nobody changes the set. */
    public BitSet stored() {
        return stored;
    }

    /** Those of some partitions that a scan has yet to go over. */
    public BitSet unscannedOf(BitSet partitions) {
        BitSet left = (BitSet) partitions.clone();
        left.andNot(scanned);
        return left;
    }

    /** The same with those that a scan has yet to bring up to date. */
    public BitSet unfinishedOf(BitSet partitions) {
        BitSet left = unscannedOf(partitions);
        left.or(outdated);
        left.and(partitions);
        return left;
    }

    public CompleteFields completeFields(BitSet partitions) {
        return outdated.intersects(partitions) ? earlierFields : new CompleteFields(fieldCount(), fieldCount());
    }

    private int fieldCount() {
        return index.definition().fields().size();
    }

    /** Only then may it answer for fields that some documents lack. After a restart, clients may have seen it finished. */
    public boolean isNewlyAltered() {
        return isNewlyAltered;
    }

    /** A search reads this before it asks what is unscanned. Its answer counts only if the number stays the same. */
    public int rescans() {
        return rescans;
    }

    /** A search reads their count before it catches up. */
    public PartialKeys partialKeys() {
        return partialKeys;
    }

    /** Reads a key. A node that is alone looks for no missing parts. */
    public @Nullable Content read(KeyReader reader, byte[] id, Selection selection, KeyReader.Scrutiny scrutiny)
            throws IOException {
        boolean isBelieved = node.isAlone() || node.options().flaws().contains(Flaw.PARTIAL_KEY_BELIEVED);
        return reader.read(index, id, selection, isBelieved ? KeyReader.Scrutiny.NONE : scrutiny, partialKeys);
    }

    /** For a key that has a document: if the reader has just found it without a live field, it counts as a part. */
    public void doubtEmptied(KeyReader reader, byte[] id) {
        if (reader.emptiedHlc() != 0 && !node.isAlone()) {
            partialKeys.note(id, reader.emptiedHlc());
        }
    }

    /** Only during its first scan may an index answer for keys that it has not seen yet, as in Redis. */
    public boolean isInFirstScan() {
        return isInFirstScan;
    }

    /** The end of the change list, if a search would see all changes and expiries now; otherwise null. */
    public ChangePage.@Nullable End currentEnd() {
        ChangePage.End end = shown;
        return end != null
                        && !hasMissedDrop()
                        && node.store().changeList().endsAt(end)
                        && local.nextExpiryMillis() > node.clock().nowMillis()
                ? end
                : null;
    }

    // ---- for the indexer

    void noteBuilt() {
        isInFirstScan = false;
        mayHaveStale = false;
    }

    boolean mayHaveStale() {
        return mayHaveStale;
    }

    boolean isScanned(int partition) {
        return scanned.get(partition) && !outdated.get(partition);
    }

    /** Searches have to be shown the documents of the scan before they rely on them. */
    void noteScanned(int partition) {
        shown = null;
        BitSet more = (BitSet) scanned.clone();
        more.set(partition);
        scanned = more;
        BitSet fewer = (BitSet) outdated.clone();
        fewer.clear(partition);
        outdated = fewer;
    }

    /** Takes over from the same index before it was altered. */
    void succeed(OpenIndex earlier, boolean isAlteredInThisRun) {
        isNewlyAltered =
                isAlteredInThisRun && (earlier.isNewlyAltered || earlierFields.searchable == earlier.fieldCount());
        isInFirstScan = earlier.isInFirstScan;
        unreadable.putAll(earlier.unreadable);
    }

    /** A {@code FLUSHDB} that is older than the index leaves it in force, and may reach this replica after the scan. */
    boolean hasMissedClearing() {
        return floor != floorOfStore();
    }

    boolean hasMissedDrop() {
        return cleanedForHlc != node.catalog().cleanedForHlc();
    }

    private long floorOfStore() {
        return node.store().floor(index.entry().database());
    }

    void scanAgain() throws IOException {
        scanned = new BitSet();
        rescans = rescans + 1;
        cleanedForHlc = node.catalog().cleanedForHlc();
        floor = floorOfStore();
        // The scan looks for documents whose keys are gone among those that were shown.
        local.refresh();
        mayHaveStale = local.statistics().documents() > 0;
    }

    /** Forgets the partitions whose keys are elsewhere. Returns whether it had scanned any of them. */
    boolean retain(Ring ring) throws IOException {
        BitSet partitions =
                Placements.storedBy(node.selfId(), ring, index.definition().prefixes());
        stored = partitions;
        BitSet kept = (BitSet) scanned.clone();
        kept.and(partitions);
        boolean hasLost = !kept.equals(scanned);
        scanned = kept;
        BitSet keptOutdated = (BitSet) outdated.clone();
        keptOutdated.and(partitions);
        outdated = keptOutdated;
        local.retainSlots(IndexPlacement.slotsOf(ring, partitions));
        return hasLost;
    }

    /** Makes the document of a key what the store holds now. */
    void update(KeyReader reader, byte[] id) throws IOException {
        idleSeconds = 0;
        long nowMillis = node.clock().nowMillis();
        try {
            Content content = read(reader, id, index.definition().indexed(), KeyReader.Scrutiny.BRIEF);
            if (content != null && !node.isAlone() && local.mayLoseValues(id, content)) {
                content = read(reader, id, index.definition().indexed(), KeyReader.Scrutiny.FULL);
            }
            if (reader.emptiedHlc() != 0 && local.hasOtherWrite(id, reader.emptiedHlc())) {
                doubtEmptied(reader, id);
            }
            local.update(id, content == null || isSkipped(content) ? null : content, nowMillis);
        } catch (KeyReader.UnreadableException e) {
            if (nowMillis - unreadable.computeIfAbsent(ByteBuffer.wrap(id), _ -> nowMillis) < UNREADABLE_MILLIS_MAX) {
                return;
            }
            leaveOut(id, e, nowMillis);
        } catch (CommandException e) {
            leaveOut(id, e, nowMillis);
        }
        unreadable.remove(ByteBuffer.wrap(id));
    }

    /** The time of the write decides, and not whether this node was there, so that all replicas index the same keys. */
    private boolean isSkipped(Content content) {
        return index.definition().skipsInitialScan()
                && Long.compareUnsigned(content.writtenHlc(), index.entry().createdHlc()) <= 0;
    }

    private void leaveOut(byte[] id, Exception cause, long nowMillis) throws IOException {
        LOG.warn(
                "the index {} leaves out the key {}: {}",
                Printable.line(index.definition().name()),
                Printable.line(new String(DocumentId.key(id), StandardCharsets.UTF_8)),
                cause.getMessage());
        local.update(id, null, nowMillis);
    }

    /** Reads keys again that were unreadable or have expired. Returns whether none of either is left. */
    boolean updateDue(KeyReader reader) throws IOException {
        for (ByteBuffer id : List.copyOf(unreadable.keySet())) {
            update(reader, id.array());
        }
        long nowMillis = node.clock().nowMillis();
        if (local.nextExpiryMillis() > nowMillis) {
            return unreadable.isEmpty();
        }
        shown = null;
        List<byte[]> expired = local.expired(nowMillis, EXPIRED_AT_ONCE_MAX);
        for (byte[] id : expired) {
            update(reader, id);
        }

        return expired.size() < EXPIRED_AT_ONCE_MAX && unreadable.isEmpty();
    }

    boolean hasUnreadable() {
        return !unreadable.isEmpty();
    }

    /** @param end of the change list, if the indexer has read it so far */
    void show(ChangePage.@Nullable End end) throws IOException {
        local.show();
        shown = end;
    }

    /** Called once a second. */
    void maybeRest() throws IOException {
        if (local.showsRecent()) {
            local.refresh();
        }
        if (idleSeconds < IDLE_SECONDS_MIN) {
            idleSeconds++;
        } else {
            local.rest();
        }
    }

    boolean needsCommit() {
        return local.hasUncommitted() || !notes().equals(local.committed());
    }

    void commit() throws IOException {
        local.commit(notes());
    }

    private Map<String, String> notes() {
        return Map.of(
                OUTDATED,
                HexFormat.of().formatHex(outdated.toByteArray()),
                FIELDS,
                Integer.toString(completeFields(stored).searchable),
                COLUMNS,
                Integer.toString(completeFields(stored).columns),
                NODE,
                Long.toString(node.selfId()),
                FLOOR,
                Long.toString(floor),
                CLEANED,
                Long.toString(cleanedForHlc),
                SCANNED,
                HexFormat.of().formatHex(scanned.toByteArray()));
    }
}
