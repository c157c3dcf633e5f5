package io.ringtail.server.collection;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import io.ringtail.protocol.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream. Its entries come first in its tree, so their ranks are their indexes; each {@link ConsumerGroup} follows,
 * and then the {@link Producers}.
 *
 * <pre>
 *   0 · id (16) · writer (4)      { size (1, or FF · 4) · bytes } …         fields and values by turns
 *   summary                       length · entries ever added · last id (2) · greatest deleted id (2)
 * </pre>
 *
 * <p>The writer in the key keeps both entries when two nodes add the same id at the same time.
 */
public final class OpenStream extends OpenTree {
    /** In place of a number of entries that cannot be told. */
    public static final long UNKNOWN = -1;

    private static final int ENTRY = 0;
    private static final int LONG_SIZE = 0xFF;

    private static final int LENGTH = 0;
    private static final int ADDED = 1;
    private static final int LAST_ID = 2;
    private static final int DELETED_ID = 4;

    private static final MergeRule RULE = new MergeRule() {
        @Override
        public int summarySize() {
            return DELETED_ID + 2;
        }

        @Override
        public void mergeSummary(long[] summary, long[] other) {
            // Until the entries are counted: how many are gone.
            summary[ADDED] = Math.max(summary[ADDED] - summary[LENGTH], other[ADDED] - other[LENGTH]);
            summary[LENGTH] = 0;
            for (int at = LAST_ID; at <= DELETED_ID; at += 2) {
                if (Arrays.compareUnsigned(summary, at, at + 2, other, at, at + 2) < 0) {
                    System.arraycopy(other, at, summary, at, 2);
                }
            }
        }

        @Override
        public void resolve(Tree tree, byte[] key, List<byte[]> values) {
            ConsumerGroup.resolve(tree, key, values);
            Producers.resolve(tree, key, values);
        }

        @Override
        public void finish(Tree tree) {
            tree.summary(LENGTH, tree.rank(new EntryBytes().addByte(ENTRY + 1)));
            tree.summary(ADDED, tree.summary(ADDED) + tree.summary(LENGTH));
        }
    };

    private final DataView data;
    private final EntryBytes key = new EntryBytes();
    private final EntryBytes fields = new EntryBytes();

    public OpenStream(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.STREAM, RULE);
        this.data = data;
    }

    @Override
    protected boolean mayBeEmpty() {
        return true;
    }

    @Override
    public long size() {
        return tree.summary(LENGTH);
    }

    public long entriesAdded() {
        return tree.summary(ADDED);
    }

    public void entriesAdded(long count) {
        tree.summary(ADDED, count);
    }

    /** The id of the last entry that was added, deleted or not. */
    public StreamId lastId() {
        return new StreamId(tree.summary(LAST_ID), tree.summary(LAST_ID + 1));
    }

    public void lastId(StreamId id) {
        note(LAST_ID, id);
    }

    /** The greatest id that was deleted, and not trimmed. */
    public StreamId deletedId() {
        return new StreamId(tree.summary(DELETED_ID), tree.summary(DELETED_ID + 1));
    }

    public void deletedId(StreamId id) {
        note(DELETED_ID, id);
    }

    private void note(int where, StreamId id) {
        tree.summary(where, id.millis());
        tree.summary(where + 1, id.sequence());
    }

    /** Throws while a node is too old for a feature of Redis 8, because that node would misread the stream. */
    public void checkUpgraded(String feature) {
        checkVersion(ProtocolVersion.STREAMS_OF_REDIS_8, feature);
    }

    /** @param usual the window of a stream that has none of its own */
    public Producers producers(Producers.Window usual) {
        return new Producers(this, tree, usual, data.nowMillis());
    }

    // ---- entries

    /** {@link StreamId#ZERO} if there are no entries. */
    public StreamId firstId() {
        return size() == 0 ? StreamId.ZERO : idAt(0);
    }

    /**
     * Changes whenever an entry is added or removed, or the stream is replaced: a copy's entries get a new time. It does
     * not change with the groups. Empty if there is no entry, because then nothing tells one stream from another.
     */
    public List<Long> entriesVersion() {
        return size() == 0 ? List.of() : List.of(size(), entriesAdded(), tree.seek(size() - 1).entryHlc());
    }

    public StreamId idAt(long index) {
        return StreamId.read(tree.seek(index).keyArray(), tree.keyOffset() + 1);
    }

    /** The fields and values of an entry, by turns. */
    public List<byte[]> fieldsAt(long index) {
        ByteBuffer in = ByteBuffer.wrap(tree.seek(index).valueArray(), tree.valueOffset(), tree.valueSize());
        List<byte[]> all = new ArrayList<>();
        while (in.hasRemaining()) {
            int size = in.get() & 0xFF;
            all.add(new byte[size == LONG_SIZE ? in.getInt() : size]);
            in.get(all.getLast());
        }
        return all;
    }

    public long countBefore(StreamId id) {
        return id.equals(StreamId.ZERO) ? 0 : countThrough(id.previous());
    }

    public long countThrough(StreamId id) {
        return id.isBefore(lastId()) ? tree.rank(id.next().writeTo(key.clear().addByte(ENTRY))) : size();
    }

    /** -1 if there is no such entry. */
    public long indexOf(StreamId id) {
        long index = countBefore(id);
        return index < size() && idAt(index).equals(id) ? index : -1;
    }

    /** Adds an entry whose id is not less than the last one. Its fields are the arguments from {@code first} on. */
    public void add(StreamId id, Request arguments, int first) {
        fields.clear();
        for (int i = first; i < arguments.count(); i++) {
            int size = arguments.size(i);
            if (size < LONG_SIZE) {
                fields.addByte(size);
            } else {
                fields.addByte(LONG_SIZE).addInt(size);
            }
            fields.add(arguments.array(), arguments.offset(i), size);
        }
        // A dump may bring two entries of one id.
        int writer = tree.writer() + (id.equals(lastId()) ? (int) size() : 0);
        tree.add(id.writeTo(key.clear().addByte(ENTRY)).addInt(writer), fields.array(), 0, fields.size());
        fields.clear();
        tree.summary(LENGTH, size() + 1);
        // XSETID may have set the count to its maximum.
        entriesAdded(Math.max(entriesAdded(), entriesAdded() + 1));
        lastId(id);
    }

    /** Removes the entries of the indexes {@code [from, to)}. */
    public void remove(long from, long to) {
        if (from < to) {
            maybeTakeLongToRemove(to - from);
            tree.removeRanks(from, to);
            tree.summary(LENGTH, size() - (to - from));
        }
    }

    /** Removes the entries of an id, and notes the hole. Returns whether there were any. */
    public boolean delete(StreamId id) {
        long from = countBefore(id);
        long to = countThrough(id);
        remove(from, to);
        if (from < to && deletedId().isBefore(id)) {
            deletedId(id);
        }
        return from < to;
    }

    // ---- groups

    /** Null if there is none of that name. */
    public @Nullable ConsumerGroup group(byte[] name) {
        return ConsumerGroup.find(tree, name);
    }

    /** Makes a group that does not exist. */
    public ConsumerGroup createGroup(byte[] name, StreamId deliveredId, long entriesRead) {
        // A large stream is imported groups first, then its entries, then its counts.
        long read = entriesAdded() == 0 ? Math.max(UNKNOWN, entriesRead) : capped(entriesRead);
        return ConsumerGroup.create(tree, name, deliveredId, read);
    }

    /** A group cannot have read more entries than were ever added, whatever a client or a dump says. */
    public long capped(long entriesRead) {
        return Math.max(UNKNOWN, Math.min(entriesRead, entriesAdded()));
    }

    /** Lowers the count of each group that has read more entries than were ever added. */
    public void capGroups() {
        for (ConsumerGroup group : groups()) {
            if (group.entriesRead() > entriesAdded()) {
                group.moveTo(group.deliveredId(), entriesAdded());
            }
        }
    }

    /** In the order of their names. */
    public List<ConsumerGroup> groups() {
        return ConsumerGroup.all(tree, size());
    }

    /** Whether an entry may have been deleted from the middle, at an id or behind it. */
    public boolean hasHoleFrom(StreamId id) {
        StreamId deleted = deletedId();
        return size() > 0 && !deleted.equals(StreamId.ZERO) && !deleted.isBefore(id);
    }

    /** How many entries were ever added up to an id; {@link #UNKNOWN} unless the id is at an end. */
    public long addedThrough(StreamId id) {
        if (entriesAdded() == 0 || id.equals(lastId()) || (size() == 0 && id.isBefore(lastId()))) {
            return entriesAdded();
        }
        StreamId first = firstId();
        if (first.isBefore(id) || hasHoleFrom(first)) {
            return UNKNOWN;
        }
        return entriesAdded() - size() + (id.equals(first) ? 1 : 0);
    }
}
