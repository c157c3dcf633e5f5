package io.ringtail.server.command.dump;

import io.ringtail.engine.tree.EntryBytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Writes a listpack, as {@link PackedElements} reads it. Made for one listpack. */
final class ListpackWriter {
    private static final int HEADER_SIZE = 6;
    private static final int UNKNOWN_COUNT = 0xFFFF;

    private final EntryBytes out = new EntryBytes().add(new byte[HEADER_SIZE]);
    private final BackLength backLength;
    private int count;

    ListpackWriter(BackLength backLength) {
        this.backLength = backLength;
    }

    ListpackWriter number(long value) {
        int start = out.size();
        if (value >= 0 && value < 0x80) {
            out.addByte((int) value);
        } else if (value == (int) value) {
            out.addByte(0xF3).addInt(Integer.reverseBytes((int) value));
        } else {
            out.addByte(0xF4).addLong(Long.reverseBytes(value));
        }
        endEntry(out.size() - start);
        return this;
    }

    void string(byte[] value) {
        int start = out.size();
        if (value.length < 1 << 6) {
            out.addByte(0x80 | value.length);
        } else if (value.length < 1 << 12) {
            out.addByte(0xE0 | value.length >> 8).addByte(value.length);
        } else {
            out.addByte(0xF0).addInt(Integer.reverseBytes(value.length));
        }
        endEntry(out.add(value).size() - start);
    }

    /** @param entry as {@link PackedElements#nextEncoded} returns it */
    void encoded(byte[] entry) {
        out.add(entry);
        endEntry(entry.length);
    }

    private void endEntry(int size) {
        int width = backLength.width(size);
        for (int i = width - 1; i >= 0; i--) {
            out.addByte((size >>> (7 * i) & 0x7F) | (i == width - 1 ? 0 : 0x80));
        }
        count++;
    }

    byte[] finish() {
        ByteBuffer all = ByteBuffer.wrap(out.addByte(0xFF).copy()).order(ByteOrder.LITTLE_ENDIAN);
        return all.putInt(out.size()).putShort((short) Math.min(count, UNKNOWN_COUNT)).array();
    }
}
