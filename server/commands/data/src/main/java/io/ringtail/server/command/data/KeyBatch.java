package io.ringtail.server.command.data;

import io.ringtail.engine.record.Key;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.CommandFailure;

/**
 * Keys gathered for one reply, which must say how many there are before the first of them. Made for one command and
 * dropped with it.
 */
final class KeyBatch {
    /** Bytes of the keys that one reply takes; a scan in batches is for more. */
    static final int MAX_BYTES = 256 << 20;

    private final String instead;

    /** A bulk string is the same in both versions of the protocol. */
    private final ReplyWriter encoded = new ReplyWriter();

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
        encoded.bulk(source, offset, keySize);
        size += keySize;
        count++;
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

    /** How many there are. */
    int count() {
        return count;
    }

    void writeAll(ReplyWriter reply) {
        reply.append(encoded);
    }
}
