package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The key and the record of a write, encoded once as they stand in a message. The bytes lie in a chunk of the
 * {@link WritePool}. Confined to the loop.
 */
final class WriteBody {
    enum Form {
        /** A value or a tombstone. The later version wins. */
        VERSION,
        /** The state of a key with siblings. A later version would claim to supersede writes that it has not seen. */
        CAUSAL_STATE,
        /** Some bytes of a large value. This node holds the whole result. */
        PATCH
    }

    /** A buffer that holds the bodies of several writes, or the whole message of one large record. */
    static final class Chunk {
        final MessageWriter writer = new MessageWriter();
        final boolean isMessage;
        private int references;

        Chunk(boolean isMessage) {
            this.isMessage = isMessage;
        }
    }

    private static final byte[] NOTHING = new byte[0];

    private final MessageReader reader = new MessageReader();
    private Form form = Form.VERSION;
    private @Nullable Chunk chunk;
    private int offset;
    private int size;

    /** Takes the bytes from an offset to the present end of a chunk. */
    void retain(Chunk in, int fromOffset, Form as) {
        chunk = in;
        offset = fromOffset;
        size = in.writer.size() - fromOffset;
        form = as;
        in.references++;
    }

    /** Gives the bytes up. Returns whether no other body lies in their chunk. */
    boolean release() {
        Chunk held = chunk();
        chunk = null;
        MessageReader ignored = reader.wrap(NOTHING, 0, 0);
        return --held.references == 0;
    }

    boolean isReleased() {
        return chunk == null;
    }

    Chunk chunk() {
        return Objects.requireNonNull(chunk, "a write without its record");
    }

    Form form() {
        return form;
    }

    boolean isPatch() {
        return form == Form.PATCH;
    }

    int size() {
        return size;
    }

    void writeTo(MessageWriter message) {
        message.writeRaw(chunk().writer.bytes(), offset, size);
    }

    /** Completes the message that a large record lies in. The flags stand right before the body. */
    MessageWriter messageWith(int flags) {
        MessageWriter message = chunk().writer;
        message.bytes()[offset - 1] = (byte) flags;
        return message;
    }

    /** The record is valid until the body is released. */
    void decode(Key key, Record record) {
        assert !isPatch();
        decode(key);
        reader.readRecord(record);
    }

    void decode(Key key) {
        reader.wrap(chunk().writer.bytes(), offset, size);
        reader.readKey(key);
    }
}
