package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the records of a read from this node's own store, also from its disk, if their slots are in sync. Another
 * replica confirms the stamp, and does not have to read its disk too. Confined to the loop.
 */
final class SyncedFetches {
    private final Peers peers;
    private final Quorums quorums;
    /** Larger values are counted toward the clients' memory, which the quorum read does. */
    private final ValuePart small = new ValuePart().bytes(0, (256 << 10) - 1);

    SyncedFetches(Peers peers) {
        this.peers = peers;
        this.quorums = peers.quorums();
    }

    /**
     * Returns false, with nothing done, if the record has to be read at a quorum.
     *
     * @param told the record, or null if it has to be read at a quorum after all; not from within this call
     */
    boolean begin(ClientState client, Key key, Consumer<@Nullable Record> told) {
        Shards shards = peers.leaders().node.shards();
        boolean isInSync = client.reply.mayBeShown()
                && !client.intent.writes()
                && client.trace() == null
                && !client.pending.mayLackWrite(key)
                && shards.isPlain(key, client.recordLevel(), false)
                && peers.isReplicaOf(shards.ring, key)
                && shards.stamps.of(key) instanceof SlotStamp stamp
                && stamp.readableCount() != SlotStamp.NOT_IN_SYNC;
        if (!isInSync) {
            return false;
        }
        if (confirm(client, key, told)) {
            return true;
        }
        Key own = new Key().setEncoded(key.bytes(), 0, key.size());
        return peers.loop().offload(() -> {
            quorums.loadWaiting(own, small);
            peers.loop().execute(() -> {
                quorums.beginTurn();
                if (!confirm(client, own, told)) {
                    told.accept(null);
                }
            });
        });
    }

    /** Returns false if the record is not at hand, or nobody can confirm it. */
    private boolean confirm(ClientState client, Key key, Consumer<@Nullable Record> told) {
        Record record = new Record();
        ReadGroup group = new ReadGroup();
        try {
            if (!quorums.readHere(key, client.recordLevel(), record, small, group, 0)
                    || record.isPart()
                    || group.isDone()) {
                return false;
            }
        } catch (UncheckedIOException e) {
            // The quorum read meets the damage too, and asks another replica.
            return false;
        }
        Record kept = record.detach();
        group.whenDone(() -> told.accept(group.isDoubtful() ? null : kept));
        return true;
    }
}
