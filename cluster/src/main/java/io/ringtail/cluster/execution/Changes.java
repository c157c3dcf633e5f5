package io.ringtail.cluster.execution;

import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.nio.ByteBuffer;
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
 * The staged changes of one command or transaction, in their order. The command reads them back, and nobody else sees
 * them before {@link #commit}. Reused for every command of a thread; confined to it.
 *
 * <ol>
 *   <li>A staged record with a value, a tombstone or a causal state says all that can be seen of its key. Only an
 *       expiry and a patch need what lies beneath them.
 *   <li>Values of up to {@value #COPIED_BYTES_MAX} bytes are copied. A larger one stays in its caller's array.
 * </ol>
 */
final class Changes {
    static final int COPIED_BYTES_MAX = 64 << 10;
    /** Changes that are searched without an index, and whose objects are kept for the next command. */
    private static final int FEW = 32;
    private static final int KEPT_BYTES_MAX = 4096;
    /** About what the objects of one change take. */
    private static final int CHANGE_BYTES = 300;
    private static final byte[] NONE = {};

    private enum Kind { RECORD, WHOLE_RECORD, SUPERSEDED, EXPIRY, PATCH, CLEAR }

    private static final class Change {
        final Key key = new Key();
        /** A register; of a patch, the register that it leaves, without its value. Empty for a causal record. */
        final Record register = new Record();
        Kind kind = Kind.RECORD;
        int index;
        /** Whether it is the last change of its command. */
        boolean isLast;
        /** A causal record is kept encoded: decoded it takes many objects. */
        byte[] encoded = NONE;
        /** Of the encoded record; of a patch, the size of the value that it leaves. */
        int size;
        /** What an expiry or a patch is laid over, or a whole record was made of; null for the source. */
        @Nullable Change beneath;
        @Nullable ValuePatch patch;
        /** Shared by the patches of a value. */
        @Nullable PatchedBytes patched;
        /** Only the first of these pages shows its tombstone: no root refers to them any more. */
        @Nullable FreedPages freed;
    }

    /** Whether pages of a tree may be among them, in a cluster. */
    boolean hasPages;

    private final ArrayList<Change> changes = new ArrayList<>();
    private final Map<Integer, Change> clears = new HashMap<>();
    private Record decoded = new Record();
    /** The latest change of each key, among the first {@link #indexed}. */
    private Map<ByteBuffer, Change> latest = Map.of();
    private int indexed;
    private int count;
    private int kept;
    private long bytes;
    private long borrowedBytes;
    private long keptBytes;
    private long keptBorrowedBytes;
    private int jobStart;
    private long jobStartBytes;
    private long jobStartBorrowedBytes;

    int count() {
        return count;
    }

    /** About what they have taken of the heap. */
    long bytes() {
        return bytes;
    }

    /** Of large values, which stay in arrays of their callers. */
    long borrowedBytes() {
        return borrowedBytes;
    }

    // ---- staging

    /** @param isWhole see {@link Commit#write} */
    void add(Key key, Record record, boolean isWhole) {
        Change change = next(key, isWhole ? Kind.WHOLE_RECORD : Kind.RECORD);
        if (record.isCausal()) {
            change.beneath = isWhole ? find(key) : null;
            change.size = record.size();
            change.encoded = change.encoded.length < change.size ? new byte[change.size] : change.encoded;
            bytes += record.encode(change.encoded, 0);
        } else if (record.valueSize() > COPIED_BYTES_MAX) {
            change.register.merge(record);
            borrowedBytes += record.valueSize();
        } else {
            bytes += change.register.copyOf(record).size();
            if (!record.hasValue()) {
                change.kind = Kind.EXPIRY;
                change.beneath = findValue(key);
            }
        }
        count++;
    }

    void addFreed(FreedPages pages) {
        add(pages.key(0, new Key()), pages.tombstone(), true);
        changes.get(count - 1).freed = pages;
        bytes += (long) FreedPages.ID_BYTES * pages.ids().size();
    }

    void addPatch(Key key, ValuePatch made, int sizeAfter) {
        ValuePatch patch = new ValuePatch()
                .base(made.baseHlc(), made.baseActor())
                .version(made.hlc(), made.actor(), made.expireAtMillis())
                .bytes(made.start(), Arrays.copyOfRange(made.array(), made.offset(), made.offset() + made.size()), 0,
                        made.size());
        Change before = findValue(key);
        Change change = next(key, Kind.PATCH);
        PatchedBytes patched = before == null || before.patched == null ? new PatchedBytes() : before.patched;
        change.beneath = before != null && before.kind == Kind.PATCH ? before.beneath : before;
        change.patch = patch;
        change.patched = patched;
        change.size = sizeAfter;
        patch.headerInto(change.register);
        bytes += patch.size();
        count++;
        patched.put(patch);
    }

    void addClear(int database, long hlc) {
        Change change = next(new Key().set(database, NONE), Kind.CLEAR);
        change.register.setTombstone(hlc, ReplicaData.FLOOR_ACTOR);
        count++;
        clears.put(database, change);
    }

    /** The place of the next change. It counts only once it is filled, which may fail for want of memory. */
    private Change next(Key key, Kind kind) {
        if (count == changes.size()) {
            changes.add(new Change());
        }
        Change change = changes.get(count);
        change.key.setEncoded(key.bytes(), 0, key.size());
        change.kind = kind;
        change.index = count;
        bytes += CHANGE_BYTES + key.size();
        return change;
    }

    // ---- reading back

    boolean touch(Key key) {
        return count > 0 && find(key) != null;
    }

    /** {@link Source#read} with the changes laid over it. */
    void read(Key key, Record into, ValuePart part, Source source) {
        read(find(key), key, into, part, source);
    }

    private void read(@Nullable Change change, Key key, Record into, ValuePart part, Source source) {
        if (change == null) {
            source.read(key, into, part);
        } else if (change.kind == Kind.EXPIRY) {
            read(change.beneath, key, into, part, source);
            into.merge(change.register);
        } else if (change.kind == Kind.PATCH) {
            readPatched(change, into, part, source);
        } else if (change.register.isEmpty()) {
            into.wrapOwn(change.encoded, 0, change.size);
        } else {
            into.clear().merge(change.register);
        }
    }

    private void readPatched(Change change, Record into, ValuePart part, Source source) {
        int start = part.start(change.size);
        int end = part.end(change.size);
        int header = change.register.headerSize();
        byte[] record = new byte[header + end - start];
        change.register.encodeHeader(record, 0);
        if (start < end) {
            read(change.beneath, change.key, into, new ValuePart().bytes(start, end - 1), source);
            int old = Math.min(end, into.wholeValueSize()) - start;
            if (old > 0) {
                System.arraycopy(into.valueArray(), into.valueOffset() + start - into.partStart(), record, header, old);
            }
            Objects.requireNonNull(change.patched).copyTo(start, end, record, header);
        }
        into.wrapPart(record, 0, record.length, start, header + change.size);
    }

    /** The names of the changed elements of a collection, the latest first; a name may come several times. */
    Stream<byte[]> elementsOf(Key key, int type) {
        return changes.subList(0, count).reversed().stream()
                .map(change -> change.key)
                .filter(each -> MemberKeys.isMember(each, key, type))
                .map(each -> Arrays.copyOfRange(each.bytes(), MemberKeys.memberOffset(each), each.size()));
    }

    /** The keys of a database that changes may have left alive; a key may come several times. */
    Stream<Key> writtenKeys(int database) {
        return changes.subList(0, count).stream()
                .filter(change -> !change.register.isTombstone())
                .map(change -> change.key)
                .filter(key -> key.database() == database && !key.hasSubkey());
    }

    /** The latest change of a key that is more than an expiry. */
    private @Nullable Change findValue(Key key) {
        Change found = find(key);
        return found != null && found.kind == Kind.EXPIRY ? found.beneath : found;
    }

    private @Nullable Change find(Key key) {
        Change own = count > FEW ? findInIndex(key) : findAmongFew(key);
        Change clear = clears.isEmpty() ? null : clears.get(key.database());
        return clear != null && (own == null || own.index < clear.index) ? clear : own;
    }

    private @Nullable Change findAmongFew(Key key) {
        for (int i = count - 1; i >= 0; i--) {
            if (Fetched.isSame(changes.get(i).key, key)) {
                return changes.get(i);
            }
        }
        return null;
    }

    private @Nullable Change findInIndex(Key key) {
        if (indexed == 0) {
            latest = new HashMap<>();
        }
        for (; indexed < count; indexed++) {
            Change change = changes.get(indexed);
            latest.put(Fetched.name(change.key), change);
        }
        return latest.get(Fetched.name(key));
    }

    // ---- ending

    /**
     * Puts the changes so far out of the reach of {@link #rollBack}. A state that a later one contains is left out,
     * unless it is the first of its key or its command has put it before elements: replicas need those in their turn.
     */
    void keep() {
        for (; kept < count; kept++) {
            Change change = changes.get(kept);
            change.isLast = kept == count - 1;
            Change before = change.kind == Kind.WHOLE_RECORD ? change.beneath : null;
            if (before != null && before.kind == Kind.WHOLE_RECORD && before.beneath != null && before.isLast
                    && before.index >= jobStart) {
                before.kind = Kind.SUPERSEDED;
                before.encoded = NONE;
                bytes -= before.size;
            }
        }
        keptBytes = bytes;
        keptBorrowedBytes = borrowedBytes;
    }

    /** Puts the changes so far out of the reach of {@link #rollBackJob}. */
    void keepJob() {
        keep();
        jobStart = count;
        jobStartBytes = bytes;
        jobStartBorrowedBytes = borrowedBytes;
    }

    /** Drops the changes since the last {@link #keepJob}. */
    void rollBackJob() {
        kept = jobStart;
        keptBytes = jobStartBytes;
        keptBorrowedBytes = jobStartBorrowedBytes;
        rollBack();
    }

    /** Drops the changes since the last {@link #keep}. */
    void rollBack() {
        if (count == kept) {
            return;
        }
        dropFrom(kept);
        bytes = keptBytes;
        borrowedBytes = keptBorrowedBytes;
        List<Change> left = changes.subList(0, count);
        left.stream().map(change -> change.patched).filter(Objects::nonNull).forEach(PatchedBytes::clear);
        for (Change change : left) {
            if (change.patched != null && change.patch != null) {
                change.patched.put(change.patch);
            } else if (change.kind == Kind.CLEAR) {
                clears.put(change.key.database(), change);
            }
        }
    }

    /** Whether the key of some change is as wanted. A clearing has none. */
    boolean hasKey(Predicate<Key> wanted) {
        for (int i = 0; i < count; i++) {
            if (changes.get(i).kind != Kind.CLEAR && wanted.test(changes.get(i).key)) {
                return true;
            }
        }
        return false;
    }

    void eachKey(Consumer<Key> consumer) {
        for (int i = 0; i < count; i++) {
            if (changes.get(i).kind != Kind.CLEAR) {
                consumer.accept(changes.get(i).key);
            }
        }
    }

    boolean clears() {
        return !clears.isEmpty();
    }

    /** The key of the only change, if that is a value or a tombstone; null otherwise. */
    @Nullable Key ofSoleRegister() {
        Change first = changes.getFirst();
        return count == 1 && first.kind == Kind.RECORD && !first.register.isEmpty() ? first.key : null;
    }

    /** About what the changes take in a message. */
    long encodedBytes() {
        return bytes + borrowedBytes - (long) CHANGE_BYTES * count;
    }

    void commit(ChangeSink to) {
        try {
            for (int i = 0; i < count; i++) {
                Change change = changes.get(i);
                if (change.patch != null) {
                    to.patch(change.key, change.patch);
                } else if (change.freed != null) {
                    to.bury(change.freed);
                } else if (change.kind == Kind.CLEAR) {
                    to.clear(change.key.database(), change.register.hlc());
                } else if (change.kind != Kind.SUPERSEDED) {
                    boolean isCausal = change.register.isEmpty();
                    Record record = isCausal ? decoded.wrapOwn(change.encoded, 0, change.size) : change.register;
                    to.write(change.key, record, change.kind == Kind.WHOLE_RECORD);
                }
            }
        } finally {
            clear();
        }
    }

    void clear() {
        if (bytes > 0) {
            dropFrom(0);
            decoded = bytes > COPIED_BYTES_MAX ? new Record() : decoded;
            hasPages = false;
            kept = 0;
            bytes = 0;
            borrowedBytes = 0;
            keptBytes = 0;
            keptBorrowedBytes = 0;
            jobStart = 0;
            jobStartBytes = 0;
            jobStartBorrowedBytes = 0;
        }
    }

    private void dropFrom(int first) {
        if (changes.size() > Math.max(first, FEW)) {
            changes.subList(Math.max(first, FEW), changes.size()).clear();
            changes.trimToSize();
        }
        for (int i = first; i < Math.min(count + 1, changes.size()); i++) {
            Change change = changes.get(i);
            change.register.clear();
            change.encoded = change.encoded.length > KEPT_BYTES_MAX ? NONE : change.encoded;
            change.beneath = null;
            change.patch = null;
            change.patched = null;
            change.freed = null;
        }
        count = first;
        indexed = 0;
        latest = Map.of();
        clears.clear();
    }
}
