package io.ringtail.server.command.dump;

import io.ringtail.server.command.CommandException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Reads an RDB file, or the commands that follow one, from a stream of any length. The bytes since {@link #mark} stay
 * in memory, which grows only by what has really come. Confined to one thread.
 */
public final class RdbInput {
    private static final int BUFFER_BYTES = 128 << 10;
    private static final long MARKED_BYTES_MAX = Math.min(Integer.MAX_VALUE - 64, Runtime.getRuntime().maxMemory() / 4);

    private final InputStream source;
    private final String name;

    private byte[] buffer = new byte[BUFFER_BYTES];
    private long bufferOffset;
    private int marked;
    private int at;
    private int end;

    /** Of all bytes before the buffer. */
    private long checksum;

    /** @param name for errors */
    public RdbInput(InputStream source, String name) {
        this.source = source;
        this.name = name;
    }

    /** How many bytes have been read. */
    public long offset() {
        return bufferOffset + at;
    }

    public IOException damage(String what) {
        return new IOException(name + " at offset " + offset() + ": " + what);
    }

    /** Lets go of what has been read. */
    public void mark() {
        marked = at;
    }

    public boolean hasBuffered() {
        return at < end;
    }

    /** The next byte, which stays unread; -1 at the end. */
    public int peek() throws IOException {
        return at < end || fill() ? buffer[at] & 0xFF : -1;
    }

    private boolean fill() throws IOException {
        if (end == buffer.length) {
            int kept = end - marked;
            if (kept >= MARKED_BYTES_MAX) {
                throw tooLarge();
            }
            checksum = Crc64.update(checksum, buffer, 0, marked);
            int capacity = (int) Math.clamp(2L * kept, BUFFER_BYTES, MARKED_BYTES_MAX);
            byte[] next = capacity == buffer.length ? buffer : new byte[capacity];
            System.arraycopy(buffer, marked, next, 0, kept);
            buffer = next;
            bufferOffset += marked;
            at -= marked;
            end = kept;
            marked = 0;
        }
        int count = source.read(buffer, end, Math.min(BUFFER_BYTES, buffer.length - end));
        end += Math.max(0, count);
        return count >= 0;
    }

    private IOException tooLarge() {
        return damage("a value of more than " + MARKED_BYTES_MAX + " bytes; the limit is a quarter of the heap");
    }

    void skip(long count) throws IOException {
        if (count < 0 || count > MARKED_BYTES_MAX) {
            throw tooLarge();
        }
        while (end - at < count) {
            if (!fill()) {
                throw new EOFException(name + " is cut off at offset " + (bufferOffset + end));
            }
        }
        at += (int) count;
    }

    public int u8() throws IOException {
        skip(1);
        return buffer[at - 1] & 0xFF;
    }

    public byte[] bytes(long count) throws IOException {
        skip(count);
        return Arrays.copyOfRange(buffer, at - (int) count, at);
    }

    long littleEndian(int width) throws IOException {
        long value = 0;
        for (int i = 0; i < width; i++) {
            value |= (long) u8() << 8 * i;
        }
        return value;
    }

    long length() throws IOException {
        int first = u8();
        if (first < RdbWriter.LENGTH_32) {
            return first < 0x40 ? first : (first & 0x3F) << 8 | u8();
        }
        return switch (first) {
            case RdbWriter.LENGTH_32 -> Long.reverseBytes(littleEndian(4)) >>> 32;
            case RdbWriter.LENGTH_64 -> Long.reverseBytes(littleEndian(8));
            default -> throw damage("byte " + first + " begins no length");
        };
    }

    void skipLengths(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            long ignored = length();
        }
    }

    void skipString() throws IOException {
        switch (peek()) {
            case RdbWriter.INT8 -> skip(2);
            case RdbWriter.INT16 -> skip(3);
            case RdbWriter.INT32 -> skip(5);
            case RdbWriter.LZF -> {
                skip(1);
                long compressedSize = length();
                if (length() > MARKED_BYTES_MAX) {
                    throw tooLarge();
                }
                skip(compressedSize);
            }
            default -> skip(length());
        }
    }

    /** Moves the mark. */
    byte[] string() throws IOException {
        mark();
        skipString();
        try {
            return new RdbReader(buffer, marked, at, _ -> {}).stringCopy();
        } catch (CommandException e) {
            throw damage("a damaged string");
        }
    }

    /** The bytes since the mark as a {@link DumpPayload}. */
    byte[] payload(int type, int version) {
        ByteBuffer out = ByteBuffer.allocate(1 + at - marked + DumpPayload.FOOTER_SIZE).order(ByteOrder.LITTLE_ENDIAN);
        out.put((byte) type).put(buffer, marked, at - marked).putShort((short) version);
        return out.putLong(Crc64.of(out.array(), 0, out.position())).array();
    }

    /** Of all that has been read. */
    long checksum() {
        return Crc64.update(checksum, buffer, 0, at);
    }
}
