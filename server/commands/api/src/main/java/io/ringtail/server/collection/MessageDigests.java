package io.ringtail.server.collection;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** The name that {@code XADD … IDMPAUTO} gives a message. It is stored, so it must never change. Pure. */
public final class MessageDigests {
    private static final int SIZE = 16;

    private MessageDigests() {}

    /**
     * As in Redis, the order of the fields does not matter.
     *
     * @param fields fields and values by turns
     */
    public static byte[] of(List<byte[]> fields) {
        MessageDigest digest = sha256();
        Comparator<Integer> order = Comparator.<Integer, byte[]>comparing(fields::get, Arrays::compareUnsigned)
                .thenComparing(field -> fields.get(field + 1), Arrays::compareUnsigned);
        IntStream.range(0, fields.size() / 2)
                .mapToObj(pair -> 2 * pair)
                .sorted(order)
                .forEachOrdered(field -> {
                    for (byte[] part : fields.subList(field, field + 2)) {
                        digest.update(ByteBuffer.allocate(Integer.BYTES)
                                .putInt(part.length)
                                .array());
                        digest.update(part);
                    }
                });
        return Arrays.copyOf(digest.digest(), SIZE);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has SHA-256", e);
        }
    }
}
