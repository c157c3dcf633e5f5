package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.CompareMessage.Floor;
import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.record.Key;
import java.util.List;

/**
 * The answer to CHANGES: what a replica holds now of the records that a page of its change list names. Layout in {@code
 * docs/formats/node-protocol.md}. Immutable.
 *
 * @param floors of all databases, if one was cleared within the page
 */
record ChangesMessage(PageHeader header, List<Floor> floors, List<Change> changes) {

    record Change(Key key, Digest digest) {}

    void write(MessageWriter out) {
        header.write(out);
        CompareMessage.writeFloors(out, floors);
        out.writeList(changes, change -> change.digest.write(out.writeKey(change.key)));
    }

    static ChangesMessage read(MessageReader in) {
        ChangesMessage message =
                new ChangesMessage(PageHeader.read(in), CompareMessage.readFloors(in), readChanges(in));
        in.finish();
        return message;
    }

    private static List<Change> readChanges(MessageReader in) {
        return in.readList(in.remaining(), _ -> new Change(in.readKey(new Key()), new Digest().read(in)));
    }
}
