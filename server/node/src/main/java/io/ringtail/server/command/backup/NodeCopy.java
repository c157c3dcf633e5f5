package io.ringtail.server.command.backup;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.StoreBackups.Checkpoint;
import io.ringtail.engine.StoreBackups.Item;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a backup has of one node. Immutable.
 *
 * @param closedHlc the node had no hints of this time or before
 * @param segments the log behind the tables, without a gap
 */
public record NodeCopy(long nodeId, long closedHlc, Checkpoint checkpoint, List<Item> segments) {

    public List<BackupFile> tableFiles() {
        return checkpoint.tables().stream().map(table -> new BackupFile(nodeId, true, table)).toList();
    }

    public List<BackupFile> segmentFiles() {
        return segments.stream().map(segment -> new BackupFile(nodeId, false, segment)).toList();
    }

    /** The position up to which the log is copied. */
    public long logEnd() {
        return segments.isEmpty()
                ? checkpoint.logStart()
                : new LogPosition(segments.getLast().id(), segments.getLast().size()).toLong();
    }

    /** With the segments from {@link #logEnd} on; null if they belong to another history of the node. */
    public @Nullable NodeCopy with(List<Item> more) {
        List<Item> all = new ArrayList<>(segments);
        if (!all.isEmpty()) {
            Item last = all.removeLast();
            if (more.isEmpty() || more.getFirst().mark() != last.mark() || more.getFirst().size() < last.size()) {
                return null;
            }
        }
        all.addAll(more);
        return new NodeCopy(nodeId, closedHlc, checkpoint, all);
    }

    public void write(MessageWriter out) {
        out.writeLong(nodeId).writeLong(closedHlc).writeLong(checkpoint.logStart());
        out.writeVarint(checkpoint.floors().size());
        checkpoint.floors().forEach((database, hlc) -> out.writeByte(database).writeLong(hlc));
        writeItems(out, checkpoint.tables());
        writeItems(out, segments);
    }

    public static NodeCopy read(MessageReader in) {
        long nodeId = in.readLong();
        long closedHlc = in.readLong();
        long logStart = in.readLong();
        SortedMap<Integer, Long> floors = new TreeMap<>();
        for (int left = in.readVarint(Key.MAX_DATABASES); left > 0; left--) {
            floors.put(in.readByte(), in.readLong());
        }
        return new NodeCopy(nodeId, closedHlc, new Checkpoint(logStart, floors, readItems(in)), readItems(in));
    }

    public static void writeItems(MessageWriter out, List<Item> items) {
        out.writeVarint(items.size());
        items.forEach(item -> out.writeLong(item.id()).writeLong(item.mark()).writeLong(item.size()));
    }

    public static List<Item> readItems(MessageReader in) {
        return Backup.readList(in, _ -> new Item(in.readLong(), in.readLong(), in.readLong()));
    }
}
