package io.ringtail.server.waiting;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What a client waits for. Clients with equal wants compete, and stand in one line.
 *
 * @param key the internal key
 * @param rivals tells apart the lines of one stream: those of groups, and one for each plain reader
 */
public record Want(ByteBuffer key, CollectionType type, ByteBuffer rivals) {
    public static Want of(Key key, CollectionType type, byte[] rivals) {
        return new Want(ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())), type, ByteBuffer.wrap(rivals));
    }

    Key toKey() {
        return new Key().setEncoded(key.array(), 0, key.limit());
    }

    void write(MessageWriter out) {
        Key of = toKey();
        out.writeByte(of.database()).writeBytes(of.bytes(), of.userKeyOffset(), of.userKeySize());
        out.writeByte(type.id()).writeBytes(rivals.array(), 0, rivals.limit());
    }

    static Want read(MessageReader in) {
        Key key = new Key().set(in.readByte(), in.readBytes(Key.MAX_USER_KEY_SIZE));
        CollectionType type = CollectionType.of(in.readByte());
        if (type == null) {
            throw new MalformedMessageException("a client waits for an unknown type");
        }
        return of(key, type, in.readBytes(2 * Key.MAX_USER_KEY_SIZE));
    }
}
