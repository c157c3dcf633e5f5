package io.ringtail.cluster.view;

import io.ringtail.cluster.view.StagedChange.Kind;
import io.ringtail.cluster.view.StagedChange.Supersedes;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.tree.PageId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The staged changes of a command, a transaction or a group, in their order. Their commands read them back, and nobody
 * else sees them before {@link #commit}. Reused for every command of a thread; confined to it.
 *
 * <ol>
 *   <li>A staged record with a value, a tombstone or a causal state says all that can be seen of its key. Only an
 *       expiry and a patch need what lies beneath them.
 *   <li>Values of up to {@value #COPIED_BYTES_MAX} bytes are copied. A larger one stays in its caller's array.
 *   <li>A record that a later one of its key contains is dropped as soon as no rollback can need it. See
 *       {@link Supersedes} for the records that stay.
 * </ol>
 */
public final class Changes {
    public static final int COPIED_BYTES_MAX = 64 << 10;

    /** About what the objects of one change take. */
    private static final int CHANGE_BYTES = 300;

    /** What is kept for the next command: of one change's array, of all changes, and of the list. */
    private static final int KEPT_BYTES_MAX = 16 << 10;

    private static final int SPARE_BYTES_MAX = 256 << 10;
    private static final int KEPT_PLACES_MAX = 4096;
    private static final byte[] NONE = {};

    /** A dropped change leaves a null. */
    private final ArrayList<@Nullable StagedChange> changes = new ArrayList<>();

    private final KeyIndex<StagedChange> latest = new KeyIndex<>();
    private final Map<Integer, KeyIndex.Entry<StagedChange>> clears = new HashMap<>();
    private final ArrayList<StagedChange> spares = new ArrayList<>();
    private Record decoded = new Record();
    private boolean hasPages;
    private int count;
    private int commandStart;
    private int jobStart;
    private long copiedBytes;
    private long borrowedBytes;
    private int spareBytes;

    public int count() {
        return count;
    }

    /** About what they have taken of the heap, with or without the large values that stay in their callers' arrays. */
    long bytes(boolean withBorrowed) {
        return (withBorrowed ? encodedBytes() : copiedBytes) + (long) CHANGE_BYTES * count;
    }

    /** About what the changes take in a message. */
    public long encodedBytes() {
        return copiedBytes + borrowedBytes;
    }

    /** Whether pages of a tree, or their tombstones, may be among them. */
    boolean hasPages() {
        return hasPages;
    }

    // ---- staging

    /** Stages a record that supersedes no other. */
    public void add(Key key, Record record, boolean isWhole) {
        append(copy(latest.entryOf(key), record, isWhole));
    }

    /**
     * @param isWhole see {@link RecordSink#write}
     * @param isAtomic see {@link Commit#isAtomic}
     */
    void add(Key key, Record given, boolean isWhole, boolean isAtomic) {
        KeyIndex.Entry<StagedChange> entry = latest.entryOf(key);
        StagedChange before = visible(key, entry.value());
        Record record = given;
        if (isAtomic && isExpiry(given) && before != null && before.kind == Kind.RECORD && before.register.hasValue()) {
            record = decoded.clear().merge(before.register).merge(given);
        }
        StagedChange change = copy(entry, record, isWhole);
        if (change.kind == Kind.EXPIRY) {
            change.beneath = valueOf(before);
        }
        if (before != null) {
            change.supersedes = supersedes(change, record, before, isAtomic);
        }
        append(change);
    }

    private static boolean isExpiry(Record record) {
        return !record.isCausal() && !record.hasValue();
    }

    private StagedChange copy(KeyIndex.Entry<StagedChange> entry, Record record, boolean isWhole) {
        StagedChange change = next(entry, isExpiry(record) ? Kind.EXPIRY : isWhole ? Kind.WHOLE_RECORD : Kind.RECORD);
        hasPages |= MemberKeys.isOfTree(entry.key());
        if (!record.isCausal() && record.valueSize() > COPIED_BYTES_MAX) {
            change.register.merge(record);
            change.borrowedBytes = record.valueSize();
            return change;
        }
        change.size = record.size();
        if (change.encoded.length < change.size) {
            // The next state of a collection is often a little larger.
            change.encoded = new byte[change.size + Math.min(change.size / 4, CHANGE_BYTES)];
        }
        change.copiedBytes += record.encode(change.encoded, 0);
        if (!record.isCausal()) {
            change.register.wrapOwn(change.encoded, 0, change.size);
        }
        return change;
    }

    private Supersedes supersedes(StagedChange change, Record record, StagedChange before, boolean isAtomic) {
        if (before.freed != null || before.kind == Kind.PATCH || before.kind == Kind.CLEAR) {
            return Supersedes.NEVER;
        }
        boolean areWhole = change.kind == Kind.WHOLE_RECORD && before.kind == Kind.WHOLE_RECORD;
        // An entry that is too large goes to the replicas record by record after all.
        if (!isAtomic || (record.isCausal() && record.hasElementsOutside())) {
            return areWhole ? Supersedes.IN_ORDER : Supersedes.NEVER;
        }
        if (change.kind == Kind.EXPIRY && before.kind != Kind.EXPIRY) {
            return Supersedes.NEVER;
        }
        return areWhole || record.covers(recordOf(before)) ? Supersedes.ALWAYS : Supersedes.NEVER;
    }

    private Record recordOf(StagedChange change) {
        return change.register.isEmpty() ? decoded.wrapOwn(change.encoded, 0, change.size) : change.register;
    }

    void addFreed(FreedPages all, boolean isAtomic) {
        FreedPages pages = isAtomic && hasPages ? withoutStaged(all) : all;
        if (!pages.ids().isEmpty()) {
            StagedChange change = copy(latest.entryOf(pages.key(0, new Key())), pages.tombstone(), true);
            change.freed = pages;
            change.copiedBytes += (long) FreedPages.ID_BYTES * pages.ids().size();
            append(change);
        }
    }

    /** Takes back the staged ones of freed pages. Returns the others. */
    private FreedPages withoutStaged(FreedPages pages) {
        List<PageId> stored = new ArrayList<>();
        Key key = new Key();
        for (int i = 0; i < pages.ids().size(); i++) {
            StagedChange page = latest.get(pages.key(i, key));
            if (page == null || page.freed != null) {
                stored.add(pages.ids().get(i));
            } else {
                StagedChange change = next(page.entry, Kind.UNWRITTEN_PAGE);
                change.register.setTombstone(pages.hlc(), pages.actor());
                change.supersedes = Supersedes.ALWAYS;
                change.copiedBytes = 0;
                append(change);
            }
        }
        return new FreedPages(pages.collection(), pages.type(), stored, pages.hlc(), pages.actor());
    }

    void addPatch(Key key, ValuePatch made, int sizeAfter) {
        ValuePatch patch = new ValuePatch()
                .base(made.baseHlc(), made.baseActor())
                .version(made.hlc(), made.actor(), made.expireAtMillis())
                .bytes(
                        made.start(),
                        Arrays.copyOfRange(made.array(), made.offset(), made.offset() + made.size()),
                        0,
                        made.size());
        StagedChange before = valueOf(find(key));
        StagedChange change = next(latest.entryOf(key), Kind.PATCH);
        PatchedBytes patched = before == null || before.patched == null ? new PatchedBytes() : before.patched;
        change.beneath = before != null && before.kind == Kind.PATCH ? before.beneath : before;
        change.patch = patch;
        change.patched = patched;
        change.size = sizeAfter;
        change.copiedBytes += patch.size();
        patch.headerInto(change.register);
        append(change);
        patched.put(patch);
    }

    void addClear(int database, long hlc) {
        KeyIndex.Entry<StagedChange> entry = clears.computeIfAbsent(database, _ -> new KeyIndex.Entry<>());
        entry.key().set(database, NONE);
        StagedChange change = next(entry, Kind.CLEAR);
        change.register.setTombstone(hlc, StoreSession.FLOOR_ACTOR);
        append(change);
    }

    /** A change to be filled, which may fail for want of memory. It counts only from {@link #append} on. */
    private StagedChange next(KeyIndex.Entry<StagedChange> entry, Kind kind) {
        StagedChange change = spares.isEmpty() ? new StagedChange(entry) : spares.removeLast();
        spareBytes = Math.max(0, spareBytes - CHANGE_BYTES - change.encoded.length);
        change.entry = entry;
        change.kind = kind;
        change.supersedes = Supersedes.NEVER;
        change.isLast = false;
        change.copiedBytes = entry.key().size();
        change.borrowedBytes = 0;
        return change;
    }

    private void append(StagedChange change) {
        change.index = changes.size();
        changes.add(change);
        change.previous = change.entry.value();
        change.entry.set(change);
        count++;
        copiedBytes += change.copiedBytes;
        borrowedBytes += change.borrowedBytes;
    }

    // ---- reading back

    public boolean touch(Key key) {
        return count > 0 && find(key) != null;
    }

    /** {@link Source#read} with the changes laid over it. */
    void read(Key key, Record into, ValuePart part, Source source) {
        read(find(key), key, into, part, source);
    }

    private void read(@Nullable StagedChange change, Key key, Record into, ValuePart part, Source source) {
        if (change == null) {
            source.read(key, into, part);
        } else if (change.kind == Kind.EXPIRY) {
            read(change.beneath, key, into, part, source);
            into.merge(change.register);
        } else if (change.kind == Kind.PATCH) {
            Objects.requireNonNull(change.patched)
                    .read(change.register, change.size, part, into, of -> read(change.beneath, key, into, of, source));
        } else if (change.register.isEmpty()) {
            into.wrapOwn(change.encoded, 0, change.size);
        } else {
            into.clear().merge(change.register);
        }
    }

    /** The names of the changed elements of a collection, the latest first; a name may come several times. */
    public Stream<byte[]> elementsOf(Key key, int type) {
        return changes.reversed().stream()
                .filter(Objects::nonNull)
                .map(StagedChange::key)
                .filter(each -> MemberKeys.isMember(each, key, type))
                .map(each -> Arrays.copyOfRange(each.bytes(), MemberKeys.memberOffset(each), each.size()));
    }

    /** The keys of a database that changes may have left alive. */
    Stream<Key> writtenKeys(int database) {
        return latest.entries().stream()
                .filter(entry ->
                        entry.value() != null && !entry.value().register.isTombstone())
                .map(KeyIndex.Entry::key)
                .filter(key -> key.database() == database && !key.hasSubkey());
    }

    /** Whether the key of some change is as wanted. A clearing has none. */
    public boolean hasKey(Predicate<Key> wanted) {
        for (int i = 0; i < changes.size(); i++) {
            StagedChange change = changes.get(i);
            if (change != null && change.kind != Kind.CLEAR && wanted.test(change.key())) {
                return true;
            }
        }
        return false;
    }

    void eachKey(Consumer<Key> consumer) {
        latest.entries().stream().filter(entry -> entry.value() != null).forEach(entry -> consumer.accept(entry.key()));
    }

    public boolean clears() {
        return !clears.isEmpty() && clears.values().stream().anyMatch(entry -> entry.value() != null);
    }

    public boolean clears(int database) {
        KeyIndex.Entry<StagedChange> entry = clears.get(database);
        return entry != null && entry.value() != null;
    }

    /** The key of the only change, if that is a value or a tombstone; null otherwise. */
    public @Nullable Key ofSoleRegister() {
        StagedChange last = count == 1 ? changes.getLast() : null;
        return last != null && last.kind == Kind.RECORD && !last.register.isEmpty() ? last.key() : null;
    }

    /** A change, or what it lies over if it is only an expiry. */
    private static @Nullable StagedChange valueOf(@Nullable StagedChange change) {
        return change != null && change.kind == Kind.EXPIRY ? change.beneath : change;
    }

    private @Nullable StagedChange find(Key key) {
        return visible(key, latest.get(key));
    }

    /** The latest change of a key, or a later clearing of its database. */
    private @Nullable StagedChange visible(Key key, @Nullable StagedChange own) {
        KeyIndex.Entry<StagedChange> entry = clears.isEmpty() ? null : clears.get(key.database());
        StagedChange clear = entry == null ? null : entry.value();
        return clear != null && (own == null || own.index < clear.index) ? clear : own;
    }

    // ---- ending

    /** Sets a savepoint behind the changes so far. */
    void keep(Savepoint savepoint) {
        int end = changes.size();
        if (commandStart < end) {
            Objects.requireNonNull(changes.getLast()).isLast = true;
        }
        boolean endsJob = savepoint != Savepoint.COMMAND;
        for (int i = endsJob ? jobStart : commandStart; i < end; i++) {
            StagedChange change = changes.get(i);
            if (change != null) {
                dropSuperseded(change, endsJob ? 0 : jobStart);
            }
        }
        commandStart = end;
        jobStart = endsJob ? end : jobStart;
    }

    /** Drops the changes from {@code firstIndex} on that a change makes needless. */
    private void dropSuperseded(StagedChange change, int firstIndex) {
        for (StagedChange before = change.previous;
                before != null && before.index >= firstIndex;
                before = change.previous) {
            boolean isInTurn = before.previous == null || !before.isLast;
            if (change.supersedes == Supersedes.NEVER || (change.supersedes == Supersedes.IN_ORDER && isInTurn)) {
                return;
            }
            change.previous = before.previous;
            if (before.supersedes.compareTo(change.supersedes) < 0) {
                change.supersedes = before.supersedes;
            }
            changes.set(before.index, null);
            release(before);
        }
    }

    /** Drops the changes since a savepoint. */
    void rollBack(Savepoint savepoint) {
        jobStart = savepoint == Savepoint.COMMIT ? 0 : jobStart;
        commandStart = savepoint == Savepoint.COMMAND ? commandStart : jobStart;
        boolean hadPatches = false;
        while (changes.size() > commandStart) {
            StagedChange change = changes.removeLast();
            if (change != null) {
                hadPatches |= change.patch != null;
                change.entry.set(change.previous);
                release(change);
            }
        }
        if (changes.isEmpty()) {
            latest.clear();
            clears.clear();
            hasPages = false;
        } else if (hadPatches) {
            List<StagedChange> patches = changes.stream()
                    .filter(each -> each != null && each.patch != null)
                    .toList();
            patches.forEach(each -> Objects.requireNonNull(each.patched).clear());
            patches.forEach(each -> Objects.requireNonNull(each.patched).put(Objects.requireNonNull(each.patch)));
        }
    }

    private void release(StagedChange change) {
        count--;
        copiedBytes -= change.copiedBytes;
        borrowedBytes -= change.borrowedBytes;
        change.register.clear();
        change.encoded = change.encoded.length > KEPT_BYTES_MAX ? NONE : change.encoded;
        change.previous = null;
        change.beneath = null;
        change.patch = null;
        change.patched = null;
        change.freed = null;
        if (spareBytes < SPARE_BYTES_MAX) {
            spareBytes += CHANGE_BYTES + change.encoded.length;
            spares.add(change);
        }
    }

    public void commit(ChangeSink to) {
        try {
            keep(Savepoint.JOB);
            for (int i = 0; i < changes.size(); i++) {
                StagedChange change = changes.get(i);
                if (change != null && change.kind != Kind.UNWRITTEN_PAGE) {
                    commit(change, to);
                }
            }
        } finally {
            clear();
        }
    }

    private void commit(StagedChange change, ChangeSink to) {
        if (change.patch != null) {
            to.patch(change.key(), change.patch);
        } else if (change.freed != null) {
            to.bury(change.freed);
        } else if (change.kind == Kind.CLEAR) {
            to.clear(change.key().database(), change.register.hlc());
        } else {
            Record record = recordOf(change).keepEncoded(change.encoded, 0, change.size);
            to.write(change.key(), record, change.kind == Kind.WHOLE_RECORD);
        }
    }

    void clear() {
        int places = changes.size();
        if (places > 0) {
            decoded = encodedBytes() > COPIED_BYTES_MAX ? new Record() : decoded;
            rollBack(Savepoint.COMMIT);
            if (places > KEPT_PLACES_MAX) {
                changes.trimToSize();
            }
        }
    }
}
