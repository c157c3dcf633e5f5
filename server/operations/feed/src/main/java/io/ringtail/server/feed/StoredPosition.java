package io.ringtail.server.feed;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.server.changes.ReaderPosition;
import org.jspecify.annotations.Nullable;

/**
 * The value of a feed's position key. Layout in {@code docs/formats/change-list.md}. Immutable.
 *
 * @param appends makes each value differ from the one before, also while the reader's position stays
 */
record StoredPosition(long feedId, long appends, ReaderPosition reader) {

    private static final int VERSION = 1;

    byte[] encode() {
        MessageWriter out = new MessageWriter().beginBare().writeByte(VERSION);
        reader.write(out.writeLong(feedId).writeLong(appends));
        return out.toByteArray();
    }

    /** Null if the bytes are no position of this feed. Any client may have written the key. */
    static @Nullable StoredPosition decode(byte[] bytes, FeedEntry feed) {
        try {
            MessageReader in = new MessageReader().wrap(bytes, 0, bytes.length);
            if (in.readByte() != VERSION || in.readLong() != feed.id()) {
                return null;
            }
            StoredPosition stored = new StoredPosition(feed.id(), in.readLong(), ReaderPosition.read(in));
            in.finish();
            return stored.reader.scans().keySet().stream().allMatch(database -> database == feed.database())
                    ? stored
                    : null;
        } catch (MalformedMessageException e) {
            return null;
        }
    }
}
