package io.ringtail.server.changes;

import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.record.Key;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How far a {@link ChangeReader} has come. Another reader can go on from it, at any node. Layout in {@code
 * docs/formats/change-list.md}. Nobody changes its collections.
 *
 * @param epoch in which the members were last looked at
 * @param gapsMax the fewest gaps that any ring has tolerated since the lists were last read to their ends
 * @param lists by member
 * @param gaps the members that may have stored changes which their lists have not told
 * @param floors by database: the clearing that has been passed on
 * @param scans by database: the cursor of a scan that is not finished
 */
public record ReaderPosition(
        long epoch,
        int gapsMax,
        SortedMap<Long, ChangePosition> lists,
        SortedSet<Long> gaps,
        SortedMap<Integer, Long> floors,
        SortedMap<Integer, Long> scans) {

    public void write(MessageWriter out) {
        out.writeLong(epoch).writeByte(gapsMax).writeVarint(lists.size());
        lists.forEach((memberId, position) -> PageHeader.writePosition(out.writeLong(memberId), position));
        out.writeList(gaps, out::writeLong);
        writeByDatabase(out, floors);
        writeByDatabase(out, scans);
    }

    /** @throws io.ringtail.cluster.message.MalformedMessageException if the bytes are no position */
    public static ReaderPosition read(MessageReader in) {
        long epoch = in.readLong();
        int gapsMax = in.readByte();
        SortedMap<Long, ChangePosition> lists = new TreeMap<>();
        for (int left = in.readVarint(in.remaining()); left > 0; left--) {
            lists.put(in.readLong(), PageHeader.readPosition(in));
        }
        SortedSet<Long> gaps = new TreeSet<>(in.readList(in.remaining(), MessageReader::readLong));
        return new ReaderPosition(epoch, gapsMax, lists, gaps, readByDatabase(in), readByDatabase(in));
    }

    static void writeByDatabase(MessageWriter out, SortedMap<Integer, Long> numbers) {
        out.writeVarint(numbers.size());
        numbers.forEach((database, number) -> out.writeByte(database).writeLong(number));
    }

    static SortedMap<Integer, Long> readByDatabase(MessageReader in) {
        SortedMap<Integer, Long> numbers = new TreeMap<>();
        for (int left = in.readVarint(Key.MAX_DATABASES); left > 0; left--) {
            numbers.put(in.readByte(), in.readLong());
        }
        return numbers;
    }
}
