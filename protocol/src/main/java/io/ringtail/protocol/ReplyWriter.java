package io.ringtail.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes replies into one buffer per connection, in RESP2 or RESP3 as the client asked. It grows up to
 * {@link #PART_BYTES}; what does not fit goes on in further parts, so that large replies are never copied to make room.
 *
 * <p>The calls are the model of a reply, the same for both versions; how a map, a null or a double looks on the wire is
 * decided here, as late as can be. Aggregates announce their element count first, and the caller writes that many
 * elements.
 *
 * <p>A writer that {@linkplain #usePool uses a pool} keeps its parts in direct buffers, which a socket takes without
 * another copy. Its owner must {@link #release} it. Other writers hold no memory that needs to be freed.
 *
 * <p>Confined to the connection's event loop, or to the worker that runs a command for it. The buffers
 * {@link #drain} gives away belong to who asked. Beyond {@link #KEPT_BYTES} it asks its
 * {@link BufferMemory} before it grows, and a reply that is refused memory ends with a {@link ReplyRefusedException};
 * errors are never refused. The server compares {@link #size} with the client's output limit.
 */
public final class ReplyWriter {
    /** Capacity it keeps after a {@link #drain}. */
    static final int KEPT_BYTES = 64 * 1024;

    /** From this size on a drained array is handed over as it is, since copying it would cost more than a new one. */
    static final int HANDED_OVER_BYTES = 256 * 1024;

    /** The buffer does not grow beyond this but for a single string. */
    private static final int PART_BYTES = 1 << 20;

    private static final int NEXT_PART_BYTES = 4096;

    /** From this size on a string goes straight into a pooled buffer. */
    private static final int POOLED_STRING_BYTES = 16 << 10;

    /** Room in a pooled buffer for the short replies that may follow a large one. */
    private static final int POOLED_SPARE_BYTES = 256;

    private static final int MIN_BYTES = 512;
    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** A bulk string of up to so many bytes is copied word by word. */
    private static final int SHORT_BYTES_MAX = 32;

    /** Of such a string with its two lines. */
    private static final int SHORT_BULK_BYTES_MAX = SHORT_BYTES_MAX + 7;

    /** By size, the first line of a short bulk string, as a word. */
    private static final long[] SHORT_BULK_LINES = IntStream.rangeClosed(0, SHORT_BYTES_MAX)
            .mapToLong(size -> (long) LONG.get(Arrays.copyOf(ascii("$" + size + "\r\n"), Long.BYTES), 0))
            .toArray();

    private static final byte[] EMPTY = new byte[0];

    private static final byte[] OK = ascii("+OK\r\n");
    private static final byte[] QUEUED = ascii("+QUEUED\r\n");
    private static final byte[] PONG = ascii("+PONG\r\n");
    private static final byte[] NULL = ascii("_\r\n");
    private static final byte[] NULL_BULK = ascii("$-1\r\n");
    private static final byte[] NULL_ARRAY = ascii("*-1\r\n");
    private static final byte[] TRUE = ascii("#t\r\n");
    private static final byte[] FALSE = ascii("#f\r\n");

    private final BufferMemory memory;
    private byte[] array = EMPTY;
    private int size;
    private boolean resp3;
    private @Nullable ByteBufAllocator pool;
    /** Full parts, oldest first; mostly none. Their sizes, and what they occupy. */
    private final ArrayList<ByteBuf> parts = new ArrayList<>(0);

    private int partsSize;
    private long partsCapacity;
    /** What {@link #memory} was told of. */
    private long countedBytes;

    /** Capacity to begin with after the array was given away: what was written before tells what will be. */
    private int firstBytes = MIN_BYTES;

    /** For replies that are known to be small, or to be wanted at any price. */
    public ReplyWriter() {
        this(BufferMemory.UNLIMITED);
    }

    public ReplyWriter(BufferMemory memory) {
        this.memory = memory;
    }

    /** Has large replies written into direct buffers of a pool. Called before anything is written. */
    public void usePool(ByteBufAllocator allocator) {
        pool = allocator;
    }

    /** 2 or 3. */
    public void protocolVersion(int version) {
        if (version != 2 && version != 3) {
            throw new IllegalArgumentException("protocol version must be 2 or 3, not " + version);
        }
        resp3 = version == 3;
    }

    public int protocolVersion() {
        return resp3 ? 3 : 2;
    }

    /** {@code +OK}. */
    public void ok() {
        constant(OK);
    }

    /** {@code +QUEUED}, the answer to a command inside {@code MULTI}. */
    public void queued() {
        constant(QUEUED);
    }

    /** {@code +PONG}. */
    public void pong() {
        constant(PONG);
    }

    /** A simple string; CR and LF in it become spaces. */
    public void simpleString(String text) {
        line('+', text);
    }

    /** An error; the text begins with its prefix ({@code ERR …}); CR and LF in it become spaces. */
    public void error(String text) {
        line('-', text);
    }

    public void integer(long value) {
        header(':', value);
    }

    public void bulk(byte[] source, int offset, int size) {
        boolean isShort = size <= SHORT_BYTES_MAX && offset <= source.length - Long.BYTES;
        if (isShort && array.length - this.size >= SHORT_BULK_BYTES_MAX) {
            shortBulk(source, offset, size);
        } else {
            header('$', size);
            payload(source, offset, size);
        }
    }

    /**
     * A copy of a few bytes would cost a call. The words overlap where the size is no multiple of theirs, and the
     * line's end goes over the rest of a sole word.
     */
    private void shortBulk(byte[] source, int offset, int bytes) {
        byte[] array = this.array;
        int at = shortLine(bytes);
        int last = Math.max(0, bytes - Long.BYTES);
        LONG.set(array, at, (long) LONG.get(source, offset));
        LONG.set(array, at + last, (long) LONG.get(source, offset + last));
        if (last > Long.BYTES) {
            LONG.set(array, at + Long.BYTES, (long) LONG.get(source, offset + Long.BYTES));
            LONG.set(array, at + last - Long.BYTES, (long) LONG.get(source, offset + last - Long.BYTES));
        }
        endLine(at + bytes);
    }

    public void bulk(byte[] source) {
        bulk(source, 0, source.length);
    }

    /** A bulk string of the text's UTF-8 bytes. */
    public void bulk(String text) {
        if (!maybeWriteAscii(text)) {
            header('$', Utf8.bytes(text));
            utf8(text);
            crlf();
        }
    }

    /** Names of fields, numbers and ids are short and plain, so one pass over their characters is enough. */
    private boolean maybeWriteAscii(String text) {
        int chars = text.length();
        byte[] array = this.array;
        if (chars > SHORT_BYTES_MAX || array.length - size < SHORT_BULK_BYTES_MAX) {
            return false;
        }
        int at = shortLine(chars);
        int allBits = 0;
        for (int i = 0; i < chars; i++) {
            allBits |= text.charAt(i);
            array[at + i] = (byte) text.charAt(i);
        }
        if (allBits < 0x80) {
            endLine(at + chars);
        }
        return allBits < 0x80;
    }

    /** Writes the first line of a short bulk string behind what is written. Returns where the string begins. */
    private int shortLine(int bytes) {
        LONG.set(array, size, SHORT_BULK_LINES[bytes]);
        return size + (bytes < 10 ? 4 : 5);
    }

    private void endLine(int at) {
        array[at] = '\r';
        array[at + 1] = '\n';
        size = at + 2;
    }

    /** A bulk string of the number's decimal digits. */
    public void bulk(long value) {
        header('$', Decimal.chars(value));
        makeRoom(Decimal.MAX_CHARS + 2);
        size = Decimal.write(value, array, size);
        crlf();
    }

    /** A null where a bulk string could stand: {@code $-1}, or {@code _} in RESP3. */
    public void nullBulk() {
        constant(resp3 ? NULL : NULL_BULK);
    }

    /** A null where an array could stand: {@code *-1}, or {@code _} in RESP3. */
    public void nullArray() {
        constant(resp3 ? NULL : NULL_ARRAY);
    }

    public void arrayHeader(int count) {
        header('*', count);
    }

    /** A map of {@code pairs} keys and values; in RESP2 an array of twice as many elements. */
    public void mapHeader(int pairs) {
        if (resp3) {
            header('%', pairs);
        } else {
            header('*', 2L * pairs);
        }
    }

    /** A set; in RESP2 an array. */
    public void setHeader(int count) {
        header(resp3 ? '~' : '*', count);
    }

    /** Out-of-band data; in RESP2 an array. */
    public void pushHeader(int count) {
        header(resp3 ? '>' : '*', count);
    }

    /** Attributes of the reply that follows; RESP3 only: in RESP2 the caller must not write them. */
    public void attributeHeader(int pairs) {
        if (!resp3) {
            throw new IllegalStateException("RESP2 has no attributes");
        }
        header('|', pairs);
    }

    /** A double; in RESP2 a bulk string of the same digits, spelt as Redis spells them. */
    public void doubleValue(double value) {
        if (!resp3 && DoubleText.isInteger(value)) {
            bulk((long) value);
        } else {
            doubleText(DoubleText.of(value));
        }
    }

    /** The same of a double that is spelt already. */
    public void doubleText(String text) {
        if (resp3) {
            line(',', text);
        } else {
            bulk(text);
        }
    }

    /** {@code #t} or {@code #f}; in RESP2 1 or 0. */
    public void bool(boolean value) {
        if (resp3) {
            constant(value ? TRUE : FALSE);
        } else {
            integer(value ? 1 : 0);
        }
    }

    /** A number of any length; in RESP2 a bulk string. */
    public void bigNumber(String digits) {
        if (resp3) {
            line('(', digits);
        } else {
            bulk(digits);
        }
    }

    /** Text with its format (three characters, {@code txt} or {@code mkd}); in RESP2 a bulk string. */
    public void verbatim(String format, String text) {
        if (format.length() != 3) {
            throw new IllegalArgumentException("a format has three characters, not: " + format);
        }
        if (!resp3) {
            bulk(text);
            return;
        }
        header('=', 4L + Utf8.bytes(text));
        utf8(format);
        utf8(":");
        utf8(text);
        crlf();
    }

    /** Bytes that are encoded already. */
    public void raw(byte[] source, int offset, int size) {
        if (size >= POOLED_STRING_BYTES && pool != null) {
            moveToPool(pool, source, offset, size, true);
            return;
        }
        makeRoom(size);
        System.arraycopy(source, offset, array, this.size, size);
        this.size += size;
    }

    /** An empty writer of the same protocol whose bytes count as this one's do. The caller releases it. */
    public ReplyWriter another() {
        ReplyWriter other = new ReplyWriter(memory);
        other.resp3 = resp3;
        return other;
    }

    /** Copies what another writer holds. */
    public void append(ReplyWriter other) {
        for (ByteBuf part : other.parts) {
            raw(ByteBufUtil.getBytes(part, 0, part.writerIndex(), false), 0, part.writerIndex());
        }
        raw(other.array, 0, other.size);
    }

    /** Where the next reply will begin: give it to {@link #rollback} to take back all that was written since. */
    public int mark() {
        return partsSize + size;
    }

    public void rollback(int mark) {
        if (mark < 0 || mark > size()) {
            throw new IllegalArgumentException("mark " + mark + " is not within the " + size() + " bytes written");
        }
        while (mark < partsSize) {
            ByteBuf last = parts.getLast();
            int start = partsSize - last.writerIndex();
            if (last.isDirect() && mark > start) {
                last.writerIndex(mark - start);
                partsSize = mark;
            } else {
                parts.removeLast();
                partsSize = start;
                partsCapacity -= last.capacity();
                array = last.isDirect() ? array : last.array();
                last.release();
            }
        }
        size = mark - partsSize;
        count();
    }

    /** Bytes written and not drained. */
    public int size() {
        return partsSize + size;
    }

    /** Bytes of memory its buffer occupies. */
    public long capacityBytes() {
        return partsCapacity + array.length;
    }

    /**
     * All that was written, as one buffer for the socket, which the caller owns; null when there is nothing. A large
     * one may be composite. Invalidates marks. What it keeps for itself afterwards is small, however much was written.
     */
    public @Nullable ByteBuf drain(ByteBufAllocator allocator) {
        int drained = size;
        if (!parts.isEmpty()) {
            return drainParts();
        }
        if (drained == 0) {
            shrink();
            return null;
        }
        ByteBuf out;
        if (drained >= HANDED_OVER_BYTES) {
            out = Unpooled.wrappedBuffer(array, 0, drained); // too large to be kept: shrink() forgets it
        } else {
            out = allocator.isDirectBufferPooled() ? allocator.directBuffer(drained) : allocator.buffer(drained);
            out.writeBytes(array, 0, drained);
        }
        size = 0;
        shrink();
        return out;
    }

    /** Whether the reply that begins at a {@link #mark} is an error. */
    public boolean isErrorAt(int mark) {
        int at = mark;
        for (ByteBuf part : parts) {
            if (at < part.writerIndex()) {
                return part.getByte(at) == '-';
            }
            at -= part.writerIndex();
        }
        return array[at] == '-';
    }

    /** {@link #drain} into an array. */
    public byte[] takeBytes() {
        byte[] all = new byte[size()];
        int at = 0;
        for (ByteBuf part : parts) {
            part.getBytes(0, all, at, part.writerIndex());
            at += part.writerIndex();
        }
        System.arraycopy(array, 0, all, at, size);
        rollback(0);
        shrink();
        return all;
    }

    private ByteBuf drainParts() {
        if (pool != null) {
            moveToPool(pool, EMPTY, 0, 0, false);
        } else if (size > 0) {
            parts.add(Unpooled.wrappedBuffer(array, 0, size));
            array = EMPTY;
            firstBytes = KEPT_BYTES;
        }
        ByteBuf out = parts.size() == 1
                ? parts.getFirst()
                : Unpooled.compositeBuffer(Integer.MAX_VALUE).addComponents(true, parts);
        parts.clear();
        partsSize = 0;
        partsCapacity = 0;
        size = 0;
        shrink();
        count();
        return out;
    }

    /** Gives its memory back if it holds nothing: for connections that idle. */
    public void trim() {
        if (size() == 0) {
            array = EMPTY;
            firstBytes = MIN_BYTES;
            count();
        }
    }

    /** Gives its memory back, whatever it holds: its connection is gone. */
    public void release() {
        parts.forEach(ByteBuf::release);
        parts.clear();
        partsSize = 0;
        partsCapacity = 0;
        size = 0;
        trim();
    }

    private void shrink() {
        if (array.length > KEPT_BYTES) {
            array = EMPTY;
            firstBytes = KEPT_BYTES;
            count();
        }
    }

    /** A type's byte, a number, and the line's end. */
    private void header(char type, long value) {
        makeRoom(Decimal.MAX_CHARS + 3);
        byte[] array = this.array;
        int at = size;
        array[at++] = (byte) type;
        if (value >= 0 && value < 10) {
            array[at++] = (byte) ('0' + value);
        } else if (value >= 10 && value < 100) {
            int tens = (int) value / 10;
            array[at++] = (byte) ('0' + tens);
            array[at++] = (byte) ('0' + (int) value - tens * 10);
        } else {
            at = Decimal.write(value, array, at);
        }
        endLine(at);
    }

    private void payload(byte[] source, int offset, int bytes) {
        if (bytes >= POOLED_STRING_BYTES && pool != null) {
            moveToPool(pool, source, offset, bytes, true);
            crlf();
            return;
        }
        makeRoom(bytes + 2L);
        System.arraycopy(source, offset, array, size, bytes);
        endLine(size + bytes);
    }

    private void constant(byte[] reply) {
        raw(reply, 0, reply.length);
    }

    /** A type's byte and text on one line: nothing in the text can end the line before its end. */
    private void line(char type, String text) {
        long needed = Utf8.MAX_BYTES_PER_CHAR * (long) text.length() + 3;
        if (needed > array.length - size) {
            grow(needed, type != '-');
        }
        array[size++] = (byte) type;
        int from = size;
        size = Utf8.write(text, array, size);
        for (int i = from; i < size; i++) {
            if (array[i] == '\r' || array[i] == '\n') {
                array[i] = ' ';
            }
        }
        crlf();
    }

    private void utf8(String text) {
        makeRoom(Utf8.MAX_BYTES_PER_CHAR * (long) text.length() + 2);
        size = Utf8.write(text, array, size);
    }

    private void crlf() {
        makeRoom(2);
        endLine(size);
    }

    private void makeRoom(long bytes) {
        if (bytes > array.length - size) {
            grow(bytes, true);
        }
    }

    /** @param asks whether it may be refused */
    private void grow(long bytes, boolean asks) {
        checkSize(bytes);
        if (pool != null && size > 0 && size + bytes > KEPT_BYTES) {
            moveToPool(pool, EMPTY, 0, 0, asks);
            if (bytes <= array.length) {
                return;
            }
        }
        long needed = size + bytes;
        boolean beginsPart = needed > PART_BYTES && size > 0;
        // Behind a part that one large string has filled there may be no more than the next one's size.
        long capacity = beginsPart
                ? Math.max(bytes, array.length == PART_BYTES ? PART_BYTES : NEXT_PART_BYTES)
                : Math.max(Math.max(firstBytes, needed), Math.min(PART_BYTES, 2L * array.length));
        if (asks && capacity > KEPT_BYTES) {
            ask(capacity);
        }
        if (beginsPart) {
            parts.add(Unpooled.wrappedBuffer(array).writerIndex(size));
            partsSize += size;
            partsCapacity += array.length;
            array = new byte[(int) capacity];
            size = 0;
        } else {
            array = Arrays.copyOf(array, (int) capacity);
        }
        count();
    }

    /** Moves the array's bytes to the pooled parts, and copies those of {@code source} behind them. */
    private void moveToPool(ByteBufAllocator allocator, byte[] source, int offset, int bytes, boolean asks) {
        checkSize(bytes);
        long moved = (long) size + bytes;
        if (asks && partsCapacity + moved > KEPT_BYTES) {
            ask(moved);
        }
        int before = partsSize;
        int held = size;
        try {
            copyToPool(allocator, array, 0, held, bytes);
        } catch (OutOfMemoryError e) {
            // The array still has all of its bytes.
            rollback(before);
            size = held;
            throw e;
        }
        size = 0;
        copyToPool(allocator, source, offset, bytes, 0);
        count();
    }

    /** @param followingBytes will be copied next, and share the last buffer if they can */
    private void copyToPool(ByteBufAllocator allocator, byte[] source, int offset, int bytes, int followingBytes) {
        int at = offset;
        int left = bytes;
        while (left > 0) {
            if (parts.isEmpty() || !parts.getLast().isWritable()) {
                int capacity = (int) Math.min(PART_BYTES, (long) left + followingBytes + POOLED_SPARE_BYTES);
                parts.add(allocator.directBuffer(capacity, capacity));
                partsCapacity += capacity;
            }
            int copied = Math.min(left, parts.getLast().writableBytes());
            parts.getLast().writeBytes(source, at, copied);
            partsSize += copied;
            at += copied;
            left -= copied;
        }
    }

    private void checkSize(long added) {
        long bytes = size() + added;
        if (bytes > MAX_ARRAY_BYTES) {
            throw new ReplyRefusedException("ERR a reply of " + bytes + " bytes is more than a client can be sent");
        }
    }

    private void ask(long bytes) {
        String refusal = memory.refusal(bytes);
        if (refusal != null) {
            throw new ReplyRefusedException(refusal);
        }
    }

    /** The part of {@link #capacityBytes} that its {@link BufferMemory} has not been told of. */
    public long uncountedBytes() {
        return capacityBytes() - countedBytes;
    }

    /** Small arrays are left to the writer's owner, which can count them without touching shared memory. */
    private void count() {
        long capacity = capacityBytes();
        long counted = capacity > KEPT_BYTES ? capacity : 0;
        if (counted != countedBytes) {
            memory.add(counted - countedBytes);
            countedBytes = counted;
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
