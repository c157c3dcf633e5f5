package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.CompareMessage.Floor;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;

/**
 * The answer to CHANGES: what a replica holds now of the records that a page of its change list names. Layout in {@code
 * docs/formats/node-protocol.md}. Immutable.
 *
 * @param watchVersion of the catalog whose prefixes the replica lists
 * @param isBroken whether the position that was asked for is gone
 * @param floors of all databases, if one was cleared within the page
 */
record ChangesMessage(
        long watchVersion,
        boolean hasAmnesia,
        boolean isBroken,
        ChangePosition next,
        ChangePosition end,
        List<Floor> floors,
        List<Change> changes) {

    record Change(Key key, Digest digest) {}

    void write(MessageWriter out) {
        out.writeLong(watchVersion).writeBoolean(hasAmnesia).writeBoolean(isBroken);
        write(out, next);
        write(out, end);
        CompareMessage.writeFloors(out, floors);
        out.writeVarint(changes.size());
        changes.forEach(change -> change.digest.write(out.writeKey(change.key)));
    }

    static ChangesMessage read(MessageReader in) {
        ChangesMessage message = new ChangesMessage(
                in.readLong(),
                in.readBoolean(),
                in.readBoolean(),
                readPosition(in),
                readPosition(in),
                CompareMessage.readFloors(in),
                readChanges(in));
        in.finish();
        return message;
    }

    private static List<Change> readChanges(MessageReader in) {
        List<Change> changes = new ArrayList<>();
        for (int left = in.readVarint(in.remaining()); left > 0; left--) {
            changes.add(new Change(in.readKey(new Key()), new Digest().read(in)));
        }
        return changes;
    }

    static void write(MessageWriter out, ChangePosition position) {
        out.writeLong(position.mark()).writeLong(position.offset());
    }

    static ChangePosition readPosition(MessageReader in) {
        return new ChangePosition(in.readLong(), in.readLong());
    }
}
