package io.ringtail.engine.tree;

import java.nio.ByteBuffer;

/**
 * The bytes that say what one command has changed in a {@link ResidentTree}. They name keys and ranks and no pages, so
 * they fit any tree with the same entries. Pure.
 *
 * <pre>
 *   delta   HLC of the tree before (8) · varint HLC after, less that · step …
 *   step    1 · varint size · key · varint size · value              add
 *           2 · varint rank · varint size · value                    replace
 *           3 · varint rank · varint count                           remove
 *           4 · index (1) · varint of the difference, zigzag         summary
 *           5 · varint rank · varint count                           remove members of a sorted set
 * </pre>
 */
public final class TreeDelta {
    private static final int ADD = 1;
    private static final int REPLACE = 2;
    private static final int REMOVE = 3;
    private static final int SUMMARY = 4;
    private static final int REMOVE_MEMBERS = 5;

    private TreeDelta() {}

    static void begin(EntryBytes out, long baseHlc, long hlc) {
        out.addLong(baseHlc).addVarint(hlc - baseHlc);
    }

    static void add(EntryBytes out, EntryBytes key, byte[] value, int offset, int size) {
        out.addByte(ADD).addVarint(key.size()).add(key.array(), 0, key.size());
        out.addVarint(size).add(value, offset, size);
    }

    static void replace(EntryBytes out, long rank, byte[] value, int offset, int size) {
        out.addByte(REPLACE).addVarint(rank).addVarint(size).add(value, offset, size);
    }

    static void remove(EntryBytes out, long rank, long count) {
        out.addByte(REMOVE).addVarint(rank).addVarint(count);
    }

    static void removeMembers(EntryBytes out, long rank, long count) {
        out.addByte(REMOVE_MEMBERS).addVarint(rank).addVarint(count);
    }

    static void summary(EntryBytes out, int which, long difference) {
        out.addByte(SUMMARY).addByte(which).addVarint(difference << 1 ^ difference >> (Long.SIZE - 1));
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
    public static void apply(ByteBuffer delta, Tree tree) {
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
