package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group in the tree of an {@link OpenStream}. Valid while the stream is open; confined to its thread.
 *
 * <pre>
 *   1 · name                           last delivered id (16) · entries read (8)
 *   2 · group · name                   seen at ms (8) · active at ms (8)                a consumer
 *   3 · group · id (16)                delivered at ms (8) · deliveries (8) · consumer  a pending entry
 *   4 · group · consumer · id (16)     no value                                         the same, by its consumer
 *   group, consumer                    size (4) · name
 * </pre>
 */
public final class ConsumerGroup {
    public static final int NAME_SIZE_MAX = 64 << 10;

    /** When a consumer was active that has not been given anything. */
    public static final long NEVER = -1;

    private static final int GROUP = 1;
    private static final int CONSUMER = 2;
    private static final int PENDING = 3;
    private static final int OWNED = 4;
    private static final int TWO_LONGS = 16;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Reader(byte[] name, long seenMillis, long activeMillis) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Pending(StreamId id, byte[] consumer, long deliveredMillis, long deliveries) {}

    private final Tree tree;
    private final byte[] name;
    private StreamId deliveredId = StreamId.ZERO;
    private long entriesRead;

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
        for (byte[] value : values) {
            byte[] consumer = behind(value, TWO_LONGS);
            if (!Arrays.equals(consumer, behind(values.getFirst(), TWO_LONGS))) {
                boolean ignored = tree.remove(group.pendingPrefix(consumer).add(key, idOffset, StreamId.SIZE));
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
        tree.put(new EntryBytes().addByte(GROUP).add(name), id.writeTo(new EntryBytes()).addLong(read));
    }

    public void destroy() {
        boolean ignored = tree.remove(new EntryBytes().addByte(GROUP).add(name));
        for (int kind = CONSUMER; kind <= OWNED; kind++) {
            tree.removeRanks(tree.rank(prefix(kind)), tree.rank(prefix(kind).behindPrefix()));
        }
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
        ByteBuffer value = ByteBuffer.wrap(tree.value());
        return new Pending(id, behind(value.array(), TWO_LONGS), value.getLong(), value.getLong());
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
        tree.add(entry.id.writeTo(pendingPrefix(entry.consumer)), value, 0, 0);
    }

    /** Returns whether the entry was pending. */
    public boolean acknowledge(StreamId id) {
        Pending entry = pending(id);
        if (entry != null) {
            tree.remove();
            tree.removeUnread(id.writeTo(pendingPrefix(entry.consumer)));
        }
        return entry != null;
    }
}
