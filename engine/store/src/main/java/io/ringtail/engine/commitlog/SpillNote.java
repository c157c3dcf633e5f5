package io.ringtail.engine.commitlog;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The note of the log that names the spills which are committed, and whose records may not all be in the log yet. Pure.
 */
public final class SpillNote {
    public static final long ID = -1;

    /** A spill has records of the key with this token. */
    public record Item(long spillNumber, long token) {}

    private SpillNote() {}

    public static byte[] encode(List<Item> items) {
        ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES * items.size());
        items.forEach(item -> out.putLong(item.spillNumber).putLong(item.token));
        return out.array();
    }

    public static List<Item> decode(byte[] note) {
        List<Item> items = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(note); in.remaining() >= 2 * Long.BYTES; ) {
            items.add(new Item(in.getLong(), in.getLong()));
        }
        return items;
    }
}
