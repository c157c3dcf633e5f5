package io.ringtail.search.content;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The name of a document: the token of its key (8 bytes, big endian), and then the key. So ids are in the order of the
 * ring. Pure.
 */
public final class DocumentId {
    public static final int SLOT_COUNT = 1 << 14;

    private DocumentId() {}

    public static byte[] of(long token, byte[] source, int keyOffset, int keySize) {
        return ByteBuffer.allocate(Long.BYTES + keySize)
                .putLong(token)
                .put(source, keyOffset, keySize)
                .array();
    }

    public static byte[] key(byte[] id) {
        return Arrays.copyOfRange(id, Long.BYTES, id.length);
    }

    public static int compareKeys(byte[] left, byte[] right) {
        return Arrays.compareUnsigned(left, Long.BYTES, left.length, right, Long.BYTES, right.length);
    }

    public static int slot(byte[] id) {
        return slot(id, 0);
    }

    /** The hash slot is in the first 14 bits of a token. */
    public static int slot(byte[] source, int idOffset) {
        return (source[idOffset] & 0xFF) << 6 | (source[idOffset + 1] & 0xFF) >>> 2;
    }

    /** Bytes that sort before all ids of a slot, and behind all ids of lower slots. */
    public static byte[] firstOf(int slot) {
        return new byte[] {(byte) (slot >>> 6), (byte) (slot << 2)};
    }
}
