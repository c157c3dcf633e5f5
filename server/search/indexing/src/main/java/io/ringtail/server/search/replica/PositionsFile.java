package io.ringtail.server.search.replica;

import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.Store;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.server.config.SmallFile;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * Keeps the positions in other replicas' change lists through a restart, which would otherwise need a repair with each
 * replica. Layout in {@code docs/formats/change-list.md}. Both methods that use the file wait for the disk.
 */
record PositionsFile(Store store, SmallFile file) {
    private static final int SET_BYTES_MAX = Topology.MAX_PARTITIONS / Byte.SIZE;

    static byte[] encode(Topology topology, Collection<FollowedList> lists) {
        MessageWriter out = new MessageWriter().writeLong(topology.clusterId()).writeLong(topology.epoch());
        out.writeVarint(lists.size());
        for (FollowedList list : lists) {
            PageHeader.writePosition(out.writeLong(list.memberId), list.position);
            out.writeVarint(list.proven.size());
            list.proven.forEach((indexId, partitions) -> {
                byte[] bits = partitions.toByteArray();
                out.writeLong(indexId).writeBytes(bits, 0, bits.length);
            });
        }
        return out.toByteArray();
    }

    /** The positions promise that this node has some records. So those are made durable first. */
    void save(byte[] encoded) throws IOException {
        ChangePosition own = store.changeList().read(ChangePosition.NONE, 0).next();
        long ignored = store.append();
        store.awaitDurable();
        MessageWriter out = new MessageWriter();
        PageHeader.writePosition(out, own);
        file.write(out.writeRaw(encoded, 0, encoded.length).toByteArray());
    }

    /**
     * Empty if the file is damaged, or if this node may have lost records since: in another epoch it may have given
     * partitions away, and a tool that drops damaged data breaks the node's own list.
     */
    List<FollowedList> load(Topology topology) throws IOException {
        try {
            byte[] bytes = file.read();
            MessageReader in = new MessageReader().wrap(bytes, 0, bytes.length);
            if (bytes.length == 0
                    || store.changeList().read(PageHeader.readPosition(in), 0).isBroken()
                    || in.readLong() != topology.clusterId()
                    || in.readLong() != topology.epoch()) {
                return List.of();
            }
            return in.readList(Topology.MAX_MEMBERS, PositionsFile::readList);
        } catch (CorruptionException | MalformedMessageException e) {
            return List.of();
        }
    }

    private static FollowedList readList(MessageReader in) {
        FollowedList list = new FollowedList(in.readLong());
        list.position = PageHeader.readPosition(in);
        for (int left = in.readVarint(in.remaining()); left > 0; left--) {
            list.proven.put(in.readLong(), BitSet.valueOf(in.readBytes(SET_BYTES_MAX)));
        }
        return list;
    }
}
