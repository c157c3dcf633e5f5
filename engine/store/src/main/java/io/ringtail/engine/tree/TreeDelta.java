package io.ringtail.engine.tree;

import java.nio.ByteBuffer;

/**
 * A {@link DeltaDraft} in the log of a single node. It has the entries that a delta record of a cluster has, and a
 * {@link ChainReplay} makes them again. Its other steps stand for what a cluster writes beside that record: the summary
 * in the header, and large values. Pure.
 *
 * <pre>
 *   delta   HLC of the tree before (8) · varint HLC after, less that · step …
 *   step    3 · varint rank · varint count                           a long removal
 *           4 · index (1) · varint of the difference, zigzag         summary
 *           5 · varint rank · varint count                           a long removal of members of a sorted set
 *           6 · entry                                                without its version, which is the delta's
 *           7 · varint number · varint size · value                  a large value
 *           8 · id (16)                                              a large value is removed
 * </pre>
 */
public final class TreeDelta {
    /** Versions 0.3.0 and 0.4.0 have logged these two steps in place of entries. */
    private static final int ADD = 1;

    private static final int REPLACE = 2;
    private static final int REMOVE = 3;
    private static final int SUMMARY = 4;
    private static final int REMOVE_MEMBERS = 5;
    private static final int ENTRY = 6;
    private static final int VALUE = 7;
    private static final int FREE = 8;

    private TreeDelta() {}

    static void remove(DeltaDraft draft, long rank, long count) {
        moveEntries(draft, draft.steps).addByte(REMOVE).addVarint(rank).addVarint(count);
    }

    static void removeMembers(DeltaDraft draft, long rank, long count) {
        moveEntries(draft, draft.steps).addByte(REMOVE_MEMBERS).addVarint(rank).addVarint(count);
    }

    static void summary(DeltaDraft draft, int which, long difference) {
        draft.steps.addByte(SUMMARY).addByte(which).addVarint(difference << 1 ^ difference >> (Long.SIZE - 1));
    }

    private static EntryBytes moveEntries(DeltaDraft draft, EntryBytes out) {
        EntryBytes entries = draft.entries();
        for (int at = 0; at < entries.size(); ) {
            int head = Entries.head(entries.array(), at);
            out.addByte(ENTRY).add(entries.array(), at, Entries.unversionedSize(head));
            at += Entries.isRemoval(head) ? Entries.unversionedSize(head) : Entries.size(head);
        }
        entries.truncate();
        return out;
    }

    static void write(DeltaDraft draft, long baseHlc, long hlc, EntryBytes out) {
        out.addLong(baseHlc).addVarint(hlc - baseHlc);
        if (draft.hasValues()) {
            draft.eachValue((id, array, offset, size) ->
                    out.addByte(VALUE).addVarint(id.number()).addVarint(size).add(array, offset, size));
        }
        EntryBytes ignored = moveEntries(draft, out.add(draft.steps.array(), 0, draft.steps.size()));
        for (int i = 0; i < draft.freed().size(); i++) {
            PageId id = draft.freed().get(i);
            out.addByte(FREE).addLong(id.hlc()).addInt(id.writer()).addInt(id.number());
        }
    }

    /** Whether the bytes are long enough for {@link #baseHlc} and {@link #hlc}. */
    public static boolean hasVersions(ByteBuffer delta) {
        for (int at = delta.position() + Long.BYTES; at < delta.limit(); at++) {
            if (delta.get(at) >= 0) {
                return true;
            }
        }
        return false;
    }

    /** The version of the tree that the delta changes. */
    public static long baseHlc(ByteBuffer delta) {
        return delta.getLong(delta.position());
    }

    /** The version that the tree gets. */
    public static long hlc(ByteBuffer delta) {
        ByteBuffer in = delta.duplicate();
        return in.getLong() + varint(in);
    }

    /** Makes the changes again. Throws a {@link RuntimeException} if the bytes do not fit the tree. */
    public static void apply(ByteBuffer delta, ResidentCursor<?> tree) {
        ByteBuffer in = delta.duplicate();
        long ignored = in.getLong() + varint(in);
        EntryBytes key = new EntryBytes();
        while (in.hasRemaining()) {
            switch (in.get()) {
                case ADD -> {
                    int keySize = size(in);
                    key.clear().add(in.array(), skip(in, keySize), keySize);
                    int size = size(in);
                    tree.add(key, in.array(), skip(in, size), size);
                }
                case REPLACE -> {
                    tree.seek(varint(in));
                    int size = size(in);
                    tree.replace(in.array(), skip(in, size), size);
                }
                case REMOVE -> {
                    long rank = varint(in);
                    tree.removeRanks(rank, Math.addExact(rank, varint(in)));
                }
                case REMOVE_MEMBERS -> {
                    long rank = varint(in);
                    tree.removeMembers(rank, Math.addExact(rank, varint(in)));
                }
                case SUMMARY -> {
                    int which = in.get();
                    long zigzag = varint(in);
                    tree.summary(which, tree.summary(which) + (zigzag >>> 1 ^ -(zigzag & 1)));
                }
                case ENTRY -> {
                    int size = Entries.unversionedSize(in.getInt(in.position()));
                    tree.replay(in.array(), skip(in, size), size);
                }
                case VALUE -> {
                    PageId id = new PageId(tree.hlc(), tree.writer(), (int) varint(in));
                    int size = size(in);
                    tree.change().addValue(id, in.array(), skip(in, size), size);
                }
                case FREE -> tree.change().free(new PageId(in.getLong(), in.getInt(), in.getInt()));
                default -> throw new IllegalArgumentException("malformed delta: a step of an unknown kind");
            }
        }
    }

    private static int size(ByteBuffer in) {
        long size = varint(in);
        if (size < 0 || size > in.remaining()) {
            throw new IllegalArgumentException("malformed delta: it is cut off");
        }
        return (int) size;
    }

    /** Returns the offset in the array of what was skipped. */
    private static int skip(ByteBuffer in, int size) {
        return in.arrayOffset() + in.position(in.position() + size).position() - size;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
