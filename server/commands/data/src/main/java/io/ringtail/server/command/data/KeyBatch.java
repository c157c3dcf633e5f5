package io.ringtail.server.command.data;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ShortBytes;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.CommandFailure;
import java.util.Arrays;

/**
 * Keys gathered for one reply, which must say how many there are before the first of them. Made for one command and
 * dropped with it.
 */
final class KeyBatch {
    /** Bytes of the keys that one reply takes; a scan in batches is for more. */
    static final int MAX_BYTES = 256 << 20;

    private static final int QUICK_GROWTH_MAX = 4096;

    private final String instead;
    private byte[] bytes = new byte[256];
    private int[] ends = new int[16];
    private int count;
    private int size;

    KeyBatch() {
        this("SCAN");
    }

    /** @param instead the command that is for more */
    KeyBatch(String instead) {
        this.instead = instead;
    }

    boolean hasRoomFor(int keySize) {
        return keySize <= MAX_BYTES - size;
    }

    void add(Key key) {
        add(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    void add(byte[] source, int offset, int keySize) {
        if (!hasRoomFor(keySize)) {
            throw new CommandFailure("ERR the " + (instead.equals("SCAN") ? "keys" : "members")
                    + " are too many for one reply; use " + instead);
        }
        if (size + keySize > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(MAX_BYTES, Math.max(size + keySize, grown(bytes.length))));
        }
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, Math.toIntExact(grown(count)));
        }
        ShortBytes.copy(source, offset, bytes, size, keySize);
        size += keySize;
        ends[count++] = size;
    }

    /** Most batches have a few keys or about a hundred, which two steps reach. */
    private static long grown(int length) {
        return (length < QUICK_GROWTH_MAX ? 4L : 2L) * length;
    }

    /** Bytes of all keys together. */
    int size() {
        return size;
    }

    void writeTo(ReplyWriter reply) {
        reply.arrayHeader(count);
        writeAll(reply);
    }

    /** As a set, which RESP3 tells from an array. */
    void writeSetTo(ReplyWriter reply) {
        reply.setHeader(count);
        writeAll(reply);
    }

    void writeOneTo(ReplyWriter reply, int index) {
        int from = index == 0 ? 0 : ends[index - 1];
        reply.bulk(bytes, from, ends[index] - from);
    }

    /** How many there are. */
    int count() {
        return count;
    }

    void writeAll(ReplyWriter reply) {
        for (int i = 0; i < count; i++) {
            writeOneTo(reply, i);
        }
    }
}
