package io.ringtail.search.content;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The name of a document: the token of its key (8 bytes, big endian), and then the key. So ids are in the order of the
 * ring. Pure.
 */
public final class DocumentId {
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

    /** The hash slot is in the first 14 bits of a token. */
    public static int slot(byte[] id) {
        return (id[0] & 0xFF) << 6 | (id[1] & 0xFF) >>> 2;
    }
}
