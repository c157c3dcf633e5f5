package io.ringtail.server.peer;

import io.netty.buffer.ByteBuf;
import io.ringtail.cluster.transport.TransportListener;
import io.ringtail.server.loop.SharedReceiveBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * Cuts what comes from a socket into frames. Bytes are gathered in one array, which grows as they come, and the payload
 * of a frame that is whole is handed on where it lies.
 *
 * <p>Once {@value #KEPT_CAPACITY} bytes of a frame have come, it gets an array for all of it: a frame's length alone
 * takes no memory, and a large one is not copied. While there is no memory for that array, {@link #awaitsMemory} says
 * so, and the connection is not to be read. When the frame is whole the array is the listener's.
 *
 * <p>One per connection. Confined to its event loop. What its array occupies beyond the usual is the connections'
 * common {@link ReceiveMemory}; {@link #close} gives it back.
 */
final class FrameReader {
    private static final int FIRST_CAPACITY = 512;
    /** An array that had to be larger than this is given up with the frame that it was for. */
    private static final int KEPT_CAPACITY = TransportListener.BORROWED_BYTES;
    /** What is kept of a large frame without memory for it: as much as may be read before the connection is stopped. */
    private static final int MAX_WITHOUT_MEMORY = KEPT_CAPACITY + 2 * SharedReceiveBuffer.MAX_READS * SharedReceiveBuffer.SIZE;

    private final ReceiveMemory memory;
    private final CRC32C crc = new CRC32C();
    private byte[] bytes = new byte[FIRST_CAPACITY];
    private int start;
    private int end;
    private int payloadSizeMax;
    private byte[] payload = bytes;
    private int payloadOffset;
    private int payloadSize;
    private boolean awaitsMemory;

    FrameReader(ReceiveMemory memory, int payloadSizeMax) {
        this.memory = memory;
        this.payloadSizeMax = payloadSizeMax;
    }

    void payloadSizeMax(int size) {
        payloadSizeMax = size;
    }

    /** Bytes that are no whole frame yet. */
    int bufferedBytes() {
        return end - start;
    }

    int capacityBytes() {
        return bytes.length;
    }

    /** Takes all that {@code in} has. What {@link #next} found before is not valid any more. */
    void feed(ByteBuf in) {
        int count = in.readableBytes();
        if (bytes.length - end < count) {
            makeRoom(count);
        }
        in.readBytes(bytes, end, count);
        end += count;
    }

    /** The same for the piece in the payload of a {@linkplain CompressedFrames compressed frame}. */
    void feedCompressed(byte[] compressed, int offset, int size) {
        int count = CompressedFrames.pieceSize(compressed, offset, size);
        if (bytes.length - end < count) {
            makeRoom(count);
        }
        CompressedFrames.expand(compressed, offset, size, bytes, end);
        end += count;
    }

    private void makeRoom(int count) {
        int kept = end - start;
        long needed = (long) kept + count;
        if (needed <= bytes.length) {
            moveTo(bytes);
        } else {
            int capacity = capacityFor(needed, kept);
            if (memory.resize(bytes.length, capacity)) {
                awaitsMemory = false;
            } else if (needed <= MAX_WITHOUT_MEMORY) {
                capacity = (int) needed;
                memory.resizeAnyway(bytes.length, capacity);
                awaitsMemory = true;
            } else {
                throw noMemory();
            }
            move(capacity);
        }
    }

    private int capacityFor(long needed, int kept) {
        int size = kept < Frames.HEADER_SIZE ? 0 : Frames.intAt(bytes, start);
        // What is read with the end of a large one must not have it grow again.
        long whole = size < KEPT_CAPACITY ? Long.MAX_VALUE : (long) Frames.HEADER_SIZE + size + SharedReceiveBuffer.SIZE;
        long wanted = needed > KEPT_CAPACITY && whole != Long.MAX_VALUE ? whole : Math.min(2L * bytes.length, whole);
        // Doubling must not make an array too large to be kept for frames that are not.
        int capacityMax = needed <= KEPT_CAPACITY ? KEPT_CAPACITY : Integer.MAX_VALUE - 16;
        return (int) Math.min(Math.max(needed, wanted), capacityMax);
    }

    /** Puts what is kept into another array, whose size the memory has been told. */
    private void move(int capacity) {
        byte[] other;
        try {
            other = new byte[capacity];
        } catch (OutOfMemoryError e) {
            memory.resizeAnyway(capacity, bytes.length);
            throw e;
        }
        moveTo(other);
    }

    /** Moves what is kept to the beginning of an array, which may be the same one. */
    private void moveTo(byte[] target) {
        System.arraycopy(bytes, start, target, 0, end - start);
        bytes = target;
        end -= start;
        start = 0;
    }

    FrameException noMemory() {
        return new FrameException("its unfinished message of " + bufferedBytes() + " bytes so far finds no memory");
    }

    /** Whether a large frame has begun that there is no memory for now. */
    boolean awaitsMemory() {
        return awaitsMemory;
    }

    /** Asks again for the memory of the frame that has begun; whether there is any. */
    boolean findsMemory() {
        int kept = end - start;
        int capacity = capacityFor(kept + 1L, kept);
        if (capacity > bytes.length) {
            if (!memory.resize(bytes.length, capacity)) {
                return false;
            }
            move(capacity);
        }
        awaitsMemory = false;
        return true;
    }

    /**
     * Goes to the next whole frame; false when there is none. Between {@link #feed} and the last of these the array
     * stays as it is.
     */
    boolean next() {
        payload = bytes;
        int available = end - start;
        if (available < Frames.HEADER_SIZE) {
            maybeRelease();
            return false;
        }
        int size = Frames.intAt(bytes, start);
        if (size <= 0 || size > payloadSizeMax) {
            throw new FrameException("a frame of " + Integer.toUnsignedString(size) + " bytes, 1 to " + payloadSizeMax
                    + " are taken");
        }
        if (available - Frames.HEADER_SIZE < size) {
            return false;
        }
        int offset = start + Frames.HEADER_SIZE;
        crc.reset();
        crc.update(bytes, offset, size);
        if ((int) crc.getValue() != Frames.intAt(bytes, start + 4)) {
            throw new FrameException("a frame of " + size + " bytes whose checksum is wrong");
        }
        payloadOffset = offset;
        payloadSize = size;
        start = offset + size;
        awaitsMemory = false;
        if (bytes.length > KEPT_CAPACITY) {
            int kept = end - start;
            int capacity = Math.max(FIRST_CAPACITY, kept);
            memory.resizeAnyway(bytes.length, capacity);
            move(capacity);
        }
        return true;
    }

    byte[] payload() {
        return payload;
    }

    int payloadOffset() {
        return payloadOffset;
    }

    int payloadSize() {
        return payloadSize;
    }

    /** The first bytes of what is buffered, for people. */
    String preview() {
        return HexFormat.ofDelimiter(" ").formatHex(bytes, start, Math.min(end, start + 16));
    }

    private void maybeRelease() {
        if (start == end) {
            start = 0;
            end = 0;
        }
    }

    void close() {
        memory.resize(bytes.length, 0);
        bytes = new byte[0];
        payload = bytes;
        start = 0;
        end = 0;
    }
}
