package io.ringtail.server.command;

import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads and changes parts of strings. Confined to the thread of its {@link Call}. */
public final class StringEditor {
    private static final int MAX_KEPT_SCRATCH_BYTES = DataView.REUSABLE_BYTES_MAX;

    /** Longer values are changed where they are; shorter ones are written anew, which takes no longer. */
    private static final int MAX_REWRITTEN_BYTES = 4096;

    private final DataView data;
    private final CommandLimits limits;
    private final ValuePart part = new ValuePart();
    private final Record nothing = new Record();
    private final byte[] oneByte = new byte[1];
    private byte[] scratch = new byte[64];

    StringEditor(DataView data, CommandLimits limits) {
        this.data = data;
        this.limits = limits;
    }

    /** Reads a part of a string, as {@link Call#readString} reads all. {@code into} may have more of it. */
    public boolean read(Key of, Record into, ValuePart wanted) {
        boolean found = data.read(of, into, wanted);
        if (found && into.showsCollection()) {
            throw CommandException.WRONG_TYPE;
        }
        return found;
    }

    /**
     * {@link #read} for a command that goes on to {@link #change} the string: {@code into} has all of it when it
     * {@linkplain #isRewritten is rewritten}.
     */
    public boolean readToChange(Key of, Record into) {
        return read(of, into, part.bytes(0, MAX_REWRITTEN_BYTES - 1));
    }

    /** Whether a string of so many bytes is written anew when some of it changes. */
    public static boolean isRewritten(int size) {
        return size <= MAX_REWRITTEN_BYTES;
    }

    /**
     * Overwrites a part of a string, filling up with zero bytes as far as needed. Its expiry stays.
     *
     * @param read what {@link #readToChange} has found of it in the same exclusive stretch, or any part of it when that
     * is too long to be rewritten; null when the key holds nothing
     * @param size of the bytes
     */
    public void change(Key of, @Nullable Record read, int start, byte[] bytes, int offset, int size) {
        int before = read == null ? 0 : read.wholeValueSize();
        if ((long) start + size > before) {
            limits.checkValueSize((long) start + size);
        }
        if (read != null && !isRewritten(before) || start - before > DataView.COPIED_AT_ONCE_MAX) {
            data.patch(of, read == null ? nothing.clear() : read, start, bytes, offset, size);
            return;
        }
        int after = Math.max(before, start + size);
        byte[] value = scratch(after);
        if (read != null) {
            System.arraycopy(read.valueArray(), read.valueOffset(), value, 0, before);
        }
        Arrays.fill(value, before, Math.max(before, start), (byte) 0);
        System.arraycopy(bytes, offset, value, start, size);
        data.write(of, value, 0, after, read == null ? 0 : read.expireAtMillis());
    }

    /** {@link #change} of a single byte. */
    public void change(Key of, @Nullable Record read, int start, int value) {
        oneByte[0] = (byte) value;
        change(of, read, start, oneByte, 0, 1);
    }

    /**
     * An array of at least {@code size} bytes to build a value in, of any content; overwritten by the next use. A large
     * one is not kept.
     */
    public byte[] scratch(int size) {
        if (size > MAX_KEPT_SCRATCH_BYTES) {
            return new byte[size];
        }
        if (scratch.length < size) {
            scratch = new byte[Math.max(size, Math.min(2 * scratch.length, MAX_KEPT_SCRATCH_BYTES))];
        }
        return scratch;
    }
}
