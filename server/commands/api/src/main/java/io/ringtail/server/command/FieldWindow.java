package io.ringtail.server.command;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.Arrays;

/**
 * The bytes of a string that the operations of one {@code BITFIELD} work on, and what they have changed in them: one
 * stretch for all operations if they are near each other, else one after the other.
 *
 * <p>Reused for every command of a {@link Call}: first each field is {@linkplain #add added}, then the window is
 * {@linkplain #begin begun}, used, and {@linkplain #save saved}. Confined to the call's thread.
 */
public final class FieldWindow {
    /** As far as fields may be apart to be read and written together. */
    private static final int NEAR_BYTES = 64 << 10;

    private final Call call;
    private Key key = new Key();

    /** Bytes that any operation looks at: from the first through the last. */
    private int firstByte;

    private int endByte;
    /** The string has at least so many bytes once the command has ended; 0 when nothing is written. */
    private int leastSize;

    private boolean isOne;
    private boolean found;
    private byte[] bytes = new byte[64];
    private int start;
    private int size;
    private int changedFrom;
    private int changedTo;
    private int messagesBefore;

    FieldWindow(Call call) {
        this.call = call;
    }

    /** Forgets the fields of the command before. */
    public void clear() {
        firstByte = Integer.MAX_VALUE;
        endByte = 0;
        leastSize = 0;
    }

    /** Takes note of a field that the command will read, or write too. */
    public void add(long firstBit, int width, boolean isWritten) {
        int end = endOf(firstBit, width);
        firstByte = Math.min(firstByte, (int) (firstBit >>> 3));
        endByte = Math.max(endByte, end);
        if (isWritten) {
            leastSize = Math.max(leastSize, end);
        }
    }

    /** Whether any field is written. */
    public boolean isWritten() {
        return leastSize > 0;
    }

    private static int endOf(long firstBit, int width) {
        return (int) ((firstBit + width + 7) >>> 3);
    }

    /** Reads the string, as far as fields are in it. */
    public void begin(Key of) {
        messagesBefore = call.messages().count();
        key = of;
        changedTo = 0;
        // What only reads has all fields at one moment: others may write in between.
        isOne = !isWritten() || endByte - firstByte <= NEAR_BYTES;
        if (isOne) {
            load(Math.min(firstByte, endByte), endByte);
        } else {
            load(leastSize - 1, leastSize);
        }
    }

    /** Sees to it that a field can be read and written. */
    public void moveTo(long firstBit, int width) {
        int from = (int) (firstBit >>> 3);
        int to = endOf(firstBit, width);
        if (!isOne && (from < start || to > start + size)) {
            save();
            load(from, to);
        }
    }

    /** Takes in those bytes of a stretch that are there or will be. */
    private void load(int from, int to) {
        Record record = call.record();
        found = call.strings().readToChange(key, record);
        int before = found ? record.wholeValueSize() : 0;
        int end = Math.max(from, Math.min(to, Math.max(before, leastSize)));
        if (!StringEditor.isRewritten(before) && from < end) {
            found = call.strings().read(key, record, call.part().bytes(from, end - 1));
        }
        start = from;
        size = end - from;
        if (bytes.length < size || bytes.length > NEAR_BYTES) {
            bytes = new byte[Math.max(64, size)];
        }
        int copied = Math.max(0, Math.min(before, end) - from);
        if (copied > 0) {
            System.arraycopy(record.valueArray(), record.valueOffset() - record.partStart() + from, bytes, 0, copied);
        }
        Arrays.fill(bytes, copied, size, (byte) 0);
        changedFrom = end;
        if (before < leastSize) {
            // It is lengthened even if no field is changed in the end.
            noteChange(leastSize - 1, leastSize);
        }
    }

    private void noteChange(int from, int to) {
        changedFrom = Math.min(changedFrom, from);
        changedTo = Math.max(changedTo, to);
    }

    /** The field's bits, the lowest of them last. */
    public long read(long firstBit, int width) {
        long value = 0;
        int rest = width;
        long bit = firstBit - 8L * start;
        while (rest > 0) {
            int within = (int) (bit & 7);
            int taken = Math.min(8 - within, rest);
            long index = bit >>> 3;
            int b = index < size ? bytes[(int) index] & 0xFF : 0;
            value = (value << taken) | ((b >>> (8 - within - taken)) & ((1 << taken) - 1));
            bit += taken;
            rest -= taken;
        }
        return value;
    }

    public void write(long firstBit, int width, long value) {
        int rest = width;
        long bit = firstBit - 8L * start;
        while (rest > 0) {
            int within = (int) (bit & 7);
            int taken = Math.min(8 - within, rest);
            int index = (int) (bit >>> 3);
            int shift = 8 - within - taken;
            int mask = ((1 << taken) - 1) << shift;
            bytes[index] = (byte) ((bytes[index] & ~mask) | ((int) (value >>> (rest - taken)) << shift & mask));
            bit += taken;
            rest -= taken;
        }
        noteChange((int) (firstBit >>> 3), endOf(firstBit, width));
    }

    /** Writes what has changed. */
    public void save() {
        if (changedFrom < changedTo) {
            Record read = found ? call.record() : null;
            call.strings().change(key, read, changedFrom, bytes, changedFrom - start, changedTo - changedFrom);
            if (call.messages().count() == messagesBefore) {
                call.changed(KeyEvent.SETBIT, 1);
            }
        }
        changedTo = 0;
    }
}
