package io.ringtail.cluster.message;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Cuts one page off a scan over records. SCAN, LIST and hand-overs all page this way, and differ in their
 * {@link Projection}. A page ends when it has enough entries or bytes, or when it has looked at enough keys, so that a
 * range of unwanted records takes several short steps. The next page begins behind the last key that was looked at,
 * which need not be an entry. Nothing else is kept between pages.
 *
 * <pre>end of a page = more (1) · [ length, the last key looked at, when there is more ]</pre>
 *
 * <p>Made for one page; confined to one thread, which may wait for the disk.
 */
public final class Pager {
    /** Bytes of the internal key that a page goes on behind. */
    public static final int MAX_KEY_BYTES = Key.MAX_USER_KEY_SIZE + 64;

    /** What a page keeps of a record. */
    @FunctionalInterface
    public interface Projection {
        /** Adds an entry to the page and returns its bytes, or returns 0 to leave the record out. */
        int add(Key key, Record record);
    }

    private final int entriesMax;
    private final int bytesMax;
    private final int lookedAtMax;
    private int entries;
    private long bytes;
    private int lookedAt;
    private byte @Nullable [] last;

    public Pager(int entriesMax, int bytesMax, int lookedAtMax) {
        this.entriesMax = entriesMax;
        this.bytesMax = bytesMax;
        this.lookedAtMax = lookedAtMax;
    }

    /** Reads on until the page or the cursor ends. A page may be read from several cursors, one after the other. */
    public void read(RecordCursor cursor, Projection projection) {
        while (last == null && cursor.next()) {
            Key key = cursor.key();
            int size = projection.add(key, cursor.record());
            entries += size > 0 ? 1 : 0;
            bytes += size;
            if (entries >= entriesMax || bytes >= bytesMax || ++lookedAt >= lookedAtMax) {
                last = Arrays.copyOf(key.bytes(), key.size());
            }
        }
    }

    public int entries() {
        return entries;
    }

    public long bytes() {
        return bytes;
    }

    /** The internal key to go on behind; null if this is the last page. */
    public byte @Nullable [] last() {
        return last;
    }

    public void writeEnd(MessageWriter out) {
        out.writeBoolean(last != null);
        if (last != null) {
            out.writeBytes(last, 0, last.length);
        }
    }

    /** Reads the end of a page, which is the end of its message. Returns what {@link #last} was at the sender. */
    public static byte @Nullable [] readEnd(MessageReader in) {
        byte[] last = in.readBoolean() ? in.readBytes(MAX_KEY_BYTES) : null;
        if (last != null && last.length <= Key.PREFIX_SIZE) {
            throw new MalformedMessageException("a page that ends at a key of " + last.length + " bytes");
        }
        in.finish();
        return last;
    }
}
