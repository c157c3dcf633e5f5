package io.ringtail.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Encodes replies into its {@linkplain ReplyBuffer buffer}, in RESP2 or RESP3 as the client asked.
 *
 * <p>The calls are the model of a reply, the same for both versions; how a map, a null or a double looks on the wire is
 * decided here, as late as can be. Aggregates announce their element count first, and the caller writes that many
 * elements.
 *
 * <p>Confined to the connection's event loop, or to the worker that runs a command for it.
 */
public final class ReplyWriter extends ReplyBuffer {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** A bulk string of up to so many bytes is copied word by word. */
    private static final int SHORT_BYTES_MAX = 32;

    /** Of such a string with its two lines. */
    private static final int SHORT_BULK_BYTES_MAX = SHORT_BYTES_MAX + 7;

    /** By size, the first line of a short bulk string, as a word. */
    private static final long[] SHORT_BULK_LINES = IntStream.rangeClosed(0, SHORT_BYTES_MAX)
            .mapToLong(size -> (long) LONG.get(Arrays.copyOf(ascii("$" + size + "\r\n"), Long.BYTES), 0))
            .toArray();

    private static final byte[] OK = ascii("+OK\r\n");
    private static final byte[] QUEUED = ascii("+QUEUED\r\n");
    private static final byte[] PONG = ascii("+PONG\r\n");
    private static final byte[] NULL = ascii("_\r\n");
    private static final byte[] NULL_BULK = ascii("$-1\r\n");
    private static final byte[] NULL_ARRAY = ascii("*-1\r\n");
    private static final byte[] TRUE = ascii("#t\r\n");
    private static final byte[] FALSE = ascii("#f\r\n");

    private boolean resp3;

    /** For replies that are known to be small, or to be wanted at any price. */
    public ReplyWriter() {
        this(BufferMemory.UNLIMITED);
    }

    public ReplyWriter(BufferMemory memory) {
        super(memory);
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

    /** An empty writer of the same protocol whose bytes count as this one's do. The caller releases it. */
    public ReplyWriter another() {
        ReplyWriter other = new ReplyWriter(memory);
        other.resp3 = resp3;
        return other;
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
        if (maybePool(source, offset, bytes)) {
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

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
