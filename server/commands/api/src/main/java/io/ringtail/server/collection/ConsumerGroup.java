package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group in the tree of an {@link OpenStream}. Valid while the stream is open; confined to its thread.
 *
 * <pre>
 *   1 · name                           last delivered id (16) · entries read (8) · [ 1, if it has an index ]
 *   2 · group · name                   seen at ms (8) · active at ms (8)                a consumer
 *   3 · group · id (16)                delivered at ms (8) · deliveries (8) · consumer  a pending entry
 *   4 · group · consumer · id (16)     no value                                         the same, by its consumer
 *   5 · group · time (8) · id (16)     no value                                         the same, by its delivery
 *   group, consumer                    size (4) · name
 * </pre>
 *
 * <p>An entry that {@code XNACK} has <i>released</i> is pending for no consumer, and has no key of kind 4. Its time is
 * negative, and grows with each release. So released entries come first by time, in the order of their release.
 *
 * <p>A group gets the index by time when a command first needs it, so that other groups do not pay for it. A merge may
 * bring in changes of a node that had no index yet. So the index is checked as far as it is read, and is made anew if
 * it is wrong. Until then, an entry that such a node has dated back can be claimed by its time before.
 */
public final class ConsumerGroup {
    public static final int NAME_SIZE_MAX = 64 << 10;

    /** When a consumer was active that has not been given anything. */
    public static final long NEVER = -1;

    private static final int GROUP = 1;
    private static final int CONSUMER = 2;
    private static final int PENDING = 3;
    private static final int OWNED = 4;
    private static final int BY_TIME = 5;
    private static final int TWO_LONGS = 16;
    private static final byte[] NOBODY = {};

    /** Entries of one time are in the order of their ids. */
    private static final Comparator<Pending> OLDEST_FIRST =
            Comparator.comparingLong(Pending::deliveredMillis).thenComparing(Pending::id);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Reader(byte[] name, long seenMillis, long activeMillis) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Pending(StreamId id, byte[] consumer, long deliveredMillis, long deliveries) {
        public boolean isReleased() {
            return deliveredMillis < 0 && consumer.length == 0;
        }

        /** The time of delivery as clients see it: 0 for a released entry. */
        public long shownMillis() {
            return Math.max(0, deliveredMillis);
        }

        /** The count after one more delivery. {@code XNACK … FATAL} sets it to its maximum. */
        public long nextDeliveries() {
            return Math.max(deliveries, deliveries + 1);
        }
    }

    private final Tree tree;
    private final byte[] name;
    private StreamId deliveredId = StreamId.ZERO;
    private long entriesRead;
    private boolean hasIndex;

    private ConsumerGroup(Tree tree, byte[] name) {
        this.tree = tree;
        this.name = name;
    }

    static @Nullable ConsumerGroup find(Tree tree, byte[] name) {
        return tree.find(new EntryBytes().addByte(GROUP).add(name)) ? current(tree) : null;
    }

    static List<ConsumerGroup> all(Tree tree, long firstRank) {
        long end = tree.rank(new EntryBytes().addByte(CONSUMER));
        return LongStream.range(firstRank, end).mapToObj(rank -> current(tree.seek(rank))).toList();
    }

    private static ConsumerGroup current(Tree tree) {
        ConsumerGroup group = new ConsumerGroup(tree, behind(tree.key(), 1));
        byte[] value = tree.value();
        group.deliveredId = StreamId.read(value, 0);
        group.entriesRead = EntryBytes.longAt(value, StreamId.SIZE);
        group.hasIndex = value.length > StreamId.SIZE + Long.BYTES;
        return group;
    }

    static ConsumerGroup create(Tree tree, byte[] name, StreamId deliveredId, long entriesRead) {
        ConsumerGroup group = new ConsumerGroup(tree, name);
        // Another node may have added to a group of this name while it was destroyed.
        group.destroy();
        group.moveTo(deliveredId, entriesRead);
        return group;
    }

    /** An entry was given to several consumers at the same time: it belongs to the latest. */
    static void resolve(Tree tree, byte[] key, List<byte[]> values) {
        if (key[0] != PENDING) {
            return;
        }
        int idOffset = key.length - StreamId.SIZE;
        ConsumerGroup group = new ConsumerGroup(tree, Arrays.copyOfRange(key, 1 + Integer.BYTES, idOffset));
        StreamId id = StreamId.read(key, idOffset);
        Pending latest = pending(id, values.getFirst());
        for (byte[] value : values) {
            Pending rival = pending(id, value);
            if (latest.isReleased() || !Arrays.equals(rival.consumer, latest.consumer)) {
                boolean ignored = tree.remove(id.writeTo(group.pendingPrefix(rival.consumer)));
            }
            if (rival.deliveredMillis != latest.deliveredMillis) {
                boolean ignored = tree.remove(group.indexKey(rival));
            }
        }
    }

    private static byte[] behind(byte[] array, int offset) {
        return Arrays.copyOfRange(array, offset, array.length);
    }

    private EntryBytes prefix(int kind) {
        return new EntryBytes().addByte(kind).addInt(name.length).add(name);
    }

    private EntryBytes pendingPrefix(byte @Nullable [] consumer) {
        return consumer == null ? prefix(PENDING) : prefix(OWNED).addInt(consumer.length).add(consumer);
    }

    public byte[] name() {
        return name;
    }

    public StreamId deliveredId() {
        return deliveredId;
    }

    /** May be {@link OpenStream#UNKNOWN}. */
    public long entriesRead() {
        return entriesRead;
    }

    public void moveTo(StreamId id, long read) {
        deliveredId = id;
        entriesRead = read;
        EntryBytes value = id.writeTo(new EntryBytes()).addLong(read);
        tree.put(new EntryBytes().addByte(GROUP).add(name), hasIndex ? value.addByte(1) : value);
    }

    public void destroy() {
        boolean ignored = tree.remove(new EntryBytes().addByte(GROUP).add(name));
        for (int kind = CONSUMER; kind <= BY_TIME; kind++) {
            removeAll(kind);
        }
    }

    private void removeAll(int kind) {
        tree.removeRanks(tree.rank(prefix(kind)), tree.rank(prefix(kind).behindPrefix()));
    }

    private long count(int kind) {
        return tree.rank(prefix(kind).behindPrefix()) - tree.rank(prefix(kind));
    }

    // ---- consumers

    public @Nullable Reader consumer(byte[] consumer) {
        return tree.find(prefix(CONSUMER).add(consumer)) ? consumerAt(tree) : null;
    }

    /** In the order of their names. */
    public List<Reader> consumers() {
        LongStream ranks = LongStream.range(tree.rank(prefix(CONSUMER)), tree.rank(prefix(CONSUMER).behindPrefix()));
        return ranks.mapToObj(rank -> consumerAt(tree.seek(rank))).toList();
    }

    private Reader consumerAt(Tree entry) {
        ByteBuffer value = ByteBuffer.wrap(entry.value());
        return new Reader(behind(entry.key(), 1 + Integer.BYTES + name.length), value.getLong(), value.getLong());
    }

    public void putConsumer(Reader consumer) {
        EntryBytes times = new EntryBytes().addLong(consumer.seenMillis).addLong(consumer.activeMillis);
        tree.put(prefix(CONSUMER).add(consumer.name), times);
    }

    /** Returns how many entries were pending for it. */
    public long removeConsumer(byte[] consumer) {
        List<StreamId> ids = pendingOf(consumer).stream().map(Pending::id).toList();
        ids.forEach(this::acknowledge);
        boolean ignored = tree.remove(prefix(CONSUMER).add(consumer));
        return ids.size();
    }

    // ---- pending entries

    public @Nullable Pending pending(StreamId id) {
        return tree.find(id.writeTo(prefix(PENDING))) ? currentPending(id) : null;
    }

    private Pending currentPending(StreamId id) {
        return pending(id, tree.value());
    }

    private static Pending pending(StreamId id, byte[] value) {
        return new Pending(
                id, behind(value, TWO_LONGS), EntryBytes.longAt(value, 0), EntryBytes.longAt(value, Long.BYTES));
    }

    public List<Pending> pendingOf(byte @Nullable [] consumer) {
        return pendingOf(consumer, StreamId.ZERO, StreamId.MAX);
    }

    /**
     * The pending entries of a consumer, or of all if that is null, between two ids inclusively. The list reads the
     * tree when it is asked, and is valid until the stream changes.
     */
    public List<Pending> pendingOf(byte @Nullable [] consumer, StreamId first, StreamId last) {
        long from = tree.rank(first.writeTo(pendingPrefix(consumer)));
        long to = tree.rank(last.writeTo(pendingPrefix(consumer)).behindPrefix());
        return new AbstractList<>() {
            @Override
            public Pending get(int index) {
                int keyEnd = tree.seek(from + index).keyOffset() + tree.keySize();
                StreamId id = StreamId.read(tree.keyArray(), keyEnd - StreamId.SIZE);
                return consumer == null ? currentPending(id) : Objects.requireNonNull(pending(id));
            }

            @Override
            public int size() {
                return Math.clamp(to - from, 0, Integer.MAX_VALUE);
            }
        };
    }

    /** Makes an entry pending, in place of what was noted of it. */
    public void putPending(Pending entry) {
        boolean ignored = acknowledge(entry.id);
        byte[] value =
                new EntryBytes().addLong(entry.deliveredMillis).addLong(entry.deliveries).add(entry.consumer).copy();
        tree.add(entry.id.writeTo(prefix(PENDING)), value, 0, value.length);
        if (!entry.isReleased()) {
            tree.add(entry.id.writeTo(pendingPrefix(entry.consumer)), value, 0, 0);
        }
        if (hasIndex) {
            tree.put(indexKey(entry), new EntryBytes(0));
        }
    }

    /** Returns whether the entry was pending. */
    public boolean acknowledge(StreamId id) {
        Pending entry = pending(id);
        if (entry != null) {
            tree.remove();
            if (!entry.isReleased()) {
                tree.removeUnread(id.writeTo(pendingPrefix(entry.consumer)));
            }
            if (hasIndex) {
                boolean ignored = tree.remove(indexKey(entry));
            }
        }
        return entry != null;
    }

    // ---- pending entries by time

    /** Makes an entry pending for no consumer, behind those that were released before. Needs the {@link #index}. */
    public void release(StreamId id, long deliveries) {
        long end = tree.rank(timePrefix(0));
        long time = end == tree.rank(prefix(BY_TIME)) ? Long.MIN_VALUE : indexedTime(end - 1) + 1;
        putPending(new Pending(id, NOBODY, Math.min(time, -1), deliveries));
    }

    public long releasedCount() {
        return count(PENDING) - count(OWNED);
    }

    /** In the order of their release. */
    public List<Pending> released() {
        return releasedCount() == 0 ? List.of() : sorted(Long.MAX_VALUE, Pending::isReleased);
    }

    /** Gives the group its index by time, unless it has a whole one. */
    public void index(OpenStream stream) {
        if (!isIndexed()) {
            indexAnew(stream);
        }
    }

    private boolean isIndexed() {
        return hasIndex && count(BY_TIME) == count(PENDING);
    }

    private void indexAnew(OpenStream stream) {
        stream.maybeTakeLong(count(PENDING));
        List<Pending> all = sorted(Long.MAX_VALUE, _ -> true);
        removeAll(BY_TIME);
        all.forEach(entry -> tree.add(indexKey(entry), NOBODY, 0, 0));
        hasIndex = true;
        moveTo(deliveredId, entriesRead);
    }

    /**
     * The pending entries that the stream still has, and that were delivered up to a time inclusively; oldest first.
     * Makes the index if that is needed, so the stream has to be open for a change.
     */
    public List<Pending> claimable(OpenStream stream, long throughMillis, long most) {
        List<Pending> found = readIndex(stream, throughMillis, most, stream::maybeTakeLong);
        if (found == null) {
            indexAnew(stream);
            found = readIndex(stream, throughMillis, most, stream::maybeTakeLong);
        }
        return Objects.requireNonNull(found);
    }

    /** The entry that becomes {@linkplain #claimable claimable} first, or null. Changes nothing. */
    public @Nullable Pending oldest(OpenStream stream) {
        List<Pending> found = readIndex(stream, Long.MAX_VALUE, 1, _ -> {});
        if (found == null) {
            found = sorted(1, entry -> stream.indexOf(entry.id) >= 0);
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Returns null if the index is missing or wrong.
     *
     * @param walked is told how many entries have been passed. Only a write may go to the background for that
     */
    private @Nullable List<Pending> readIndex(OpenStream stream, long throughMillis, long most, LongConsumer walked) {
        if (!isIndexed()) {
            return null;
        }
        List<Pending> found = new ArrayList<>();
        long from = tree.rank(prefix(BY_TIME));
        long to = tree.rank(timePrefix(throughMillis).behindPrefix());
        for (long rank = from; rank < to && found.size() < most; rank++) {
            walked.accept(rank - from);
            long time = indexedTime(rank);
            Pending entry = pending(StreamId.read(tree.keyArray(), tree.keyOffset() + tree.keySize() - StreamId.SIZE));
            if (entry == null || entry.deliveredMillis != time) {
                return null;
            }
            if (stream.indexOf(entry.id) >= 0) {
                found.add(entry);
            }
        }
        return found;
    }

    private List<Pending> sorted(long most, Predicate<Pending> isWanted) {
        return pendingOf(null).stream().filter(isWanted).sorted(OLDEST_FIRST).limit(most).toList();
    }

    /** The sign is flipped, so that the bytes sort as the numbers do. */
    private EntryBytes timePrefix(long millis) {
        return prefix(BY_TIME).addLong(millis ^ Long.MIN_VALUE);
    }

    private EntryBytes indexKey(Pending entry) {
        return entry.id.writeTo(timePrefix(entry.deliveredMillis));
    }

    /** Leaves the tree at that key of the index. */
    private long indexedTime(long rank) {
        int keyEnd = tree.seek(rank).keyOffset() + tree.keySize();
        return EntryBytes.longAt(tree.keyArray(), keyEnd - StreamId.SIZE - Long.BYTES) ^ Long.MIN_VALUE;
    }
}
