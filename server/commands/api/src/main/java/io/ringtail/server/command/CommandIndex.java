package io.ringtail.server.command;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Finds a command by the bytes of its name, in any case, without making a string of them: an open-addressed table at
 * most a quarter full.
 *
 * <p>Immutable.
 */
public final class CommandIndex {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOWER_CASE = 0x2020202020202020L;

    private final byte[][] names;
    /** Of names that are up to eight letters, so that one comparison tells; 0 for others. */
    private final long[] heads;

    private final @Nullable Command[] commands;
    private final int mask;

    CommandIndex(Collection<Command> all) {
        int capacity = Integer.highestOneBit(Math.max(all.size(), 1)) * 8;
        mask = capacity - 1;
        names = new byte[capacity][];
        heads = new long[capacity];
        commands = new @Nullable Command[capacity];
        for (Command command : all) {
            byte[] name = command.name().getBytes(StandardCharsets.US_ASCII);
            long head = head(name, 0, name.length);
            int at = place(head);
            while (commands[at] != null) {
                at = (at + 1) & mask;
            }
            names[at] = name;
            heads[at] = name.length <= Long.BYTES && command.name().chars().allMatch(Character::isLetter) ? head : 0;
            commands[at] = command;
        }
    }

    public @Nullable Command find(byte[] array, int offset, int size) {
        if (size == 0) {
            return null;
        }
        long head = head(array, offset, size);
        int at = place(head);
        while (true) {
            Command command = commands[at];
            if (command == null || (heads[at] == head && size <= Long.BYTES) || equal(names[at], array, offset, size)) {
                return command;
            }
            at = (at + 1) & mask;
        }
    }

    /** The first eight bytes, with letters in lower case. Other characters may change too, but never to letters. */
    private static long head(byte[] array, int offset, int size) {
        long bytes = array.length - offset >= Long.BYTES
                ? (long) LONG.get(array, offset)
                : (long) LONG.get(Arrays.copyOfRange(array, offset, offset + Long.BYTES), 0);
        return (bytes | LOWER_CASE) & (-1L >>> (Long.SIZE - Byte.SIZE * Math.min(size, Long.BYTES)));
    }

    private int place(long head) {
        return (int) ((head * 0x9E3779B97F4A7C15L) >>> 48) & mask;
    }

    private static boolean equal(byte[] name, byte[] array, int offset, int size) {
        if (name.length != size) {
            return false;
        }
        for (int i = 0; i < size; i++) {
            int c = array[offset + i];
            if (c >= 'A' && c <= 'Z') {
                c += 'a' - 'A';
            }
            if (c != name[i]) {
                return false;
            }
        }
        return true;
    }
}
