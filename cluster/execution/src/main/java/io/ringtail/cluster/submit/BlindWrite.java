package io.ringtail.cluster.submit;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** A write of one key that has read nothing, such as a plain {@code SET}, from its client's node to its leader. */
final class BlindWrite {

    /** Its ordinal is a byte of the protocol. */
    enum State {
        DONE,
        /** It has had no effect, and will have none unless it is submitted again. */
        UNDONE,
        UNKNOWN
    }

    /** About what the objects of a write take. */
    private static final int OBJECT_BYTES = 100;

    /** Key and record, as in a message. The leader gives the record its version. */
    final byte[] bytes;

    int slot;
    int replyIndex;

    /** It takes effect in this term or not at all. */
    long term;

    State state = State.UNDONE;

    /** At the leader: the base that the followers have to confirm for it; 0 if they need not. */
    long trustedBase;

    BlindWrite(byte[] bytes) {
        this.bytes = bytes;
    }

    Key key(Key into) {
        return new MessageReader().wrap(bytes, 0, bytes.length).readKey(into);
    }

    void read(Key key, Record record) {
        MessageReader in = new MessageReader().wrap(bytes, 0, bytes.length);
        in.readKey(key);
        if (in.readRecord(record).isCausal() || !record.hasValue()) {
            throw new MalformedMessageException("a submitted record that is neither a value nor a tombstone");
        }
    }

    int memoryBytes() {
        return OBJECT_BYTES + bytes.length;
    }
}
