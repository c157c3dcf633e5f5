package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.CHANGES_PART;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.StringEditor;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Strings as rows of bits, bit 0 being the highest of the first byte. Stateless; each handler is confined to the thread
 * that runs its call. Fields of several bits are {@link BitfieldCommands}.
 */
final class BitmapCommands {
    private static final CommandException OFFSET_OUT_OF_RANGE =
            new CommandException("ERR bit offset is not an integer or out of range");
    private static final CommandException NO_BIT = new CommandException("ERR bit is not an integer or out of range");
    private static final CommandException NOT_ONE_OR_ZERO = new CommandException("ERR The bit argument must be 1 or 0.");
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    /**
     * What BITPOS reads at first, and how many times as much each time that it finds nothing: most look for a bit near
     * the start.
     */
    private static final int FIRST_SEARCHED_BYTES = 16 << 10;

    private static final int SEARCHED_GROWTH = 16;

    private BitmapCommands() {}

    static void register(CommandTable table) {
        table.addWrite("setbit", 4, BitmapCommands::setbit)
                .flags(DENYOOM, CHANGES_PART, READS_FIRST)
                .docs(
                        "2.2.0",
                        "O(1); with several nodes O(N) where a replica lacks the value, N its bytes",
                        "Sets or clears a bit, lengthening the value as far as needed; answers what it was.",
                        "key offset value");
        table.addRead("getbit", 3, BitmapCommands::getbit)
                .flags(FAST)
                .docs("2.2.0", "O(1)", "Reads a bit of a value.", "key offset");
        table.addRead("bitcount", -2, BitmapCommands::bitcount)
                .docs(
                        "2.6.0",
                        "O(N), N bytes looked at",
                        "Counts the bits set in a value or a part of it.",
                        "key [start [end [BYTE|BIT]]]");
        table.addRead("bitpos", -3, BitmapCommands::bitpos)
                .docs(
                        "2.8.7",
                        "O(N), N bytes looked at",
                        "Finds the first bit set, or the first clear, in a value or a part of it.",
                        "key bit [start [end [BYTE|BIT]]]");
        BitOperation.register(table);
    }

    /** Argument {@code index} as the offset of a bit. */
    static long bitOffset(Call call, int index) {
        Request request = call.request();
        return bitOffset(call, request.offset(index), request.size(index));
    }

    static long bitOffset(Call call, int textOffset, int textSize) {
        return checkBitOffset(call, Numbers.longOr(call.request().array(), textOffset, textSize, -1));
    }

    static long checkBitOffset(Call call, long offset) {
        if (offset < 0 || (offset >>> 3) >= call.limits().maxValueSize()) {
            throw OFFSET_OUT_OF_RANGE;
        }
        return offset;
    }

    private static void setbit(Call call) {
        long at = bitOffset(call, 2);
        Request request = call.request();
        int digit = request.size(3) == 1 ? request.array()[request.offset(3)] : 0;
        if (digit != '0' && digit != '1') {
            throw NO_BIT;
        }
        Key key = call.key(1);
        Record record = call.record();
        boolean found = call.strings().readToChange(key, record);
        int before = found ? record.wholeValueSize() : 0;
        int index = (int) (at >>> 3);
        int mask = 0x80 >>> (at & 7);
        if (!StringEditor.isRewritten(before)) {
            found = call.strings().read(key, record, call.part().bytes(index, index));
        }
        int old = index < before ? record.valueArray()[firstByte(record) + index] : 0;
        boolean was = (old & mask) != 0;
        boolean set = digit == '1';
        if (index >= before || was != set) {
            call.strings().change(key, found ? record : null, index, set ? old | mask : old & ~mask);
            call.changed(KeyEvent.SETBIT, 1);
        }
        call.reply().integer(was ? 1 : 0);
    }

    private static void getbit(Call call) {
        long at = bitOffset(call, 2);
        Record record = call.record();
        boolean set = call.strings().read(call.key(1), record, call.part().bits(at, at))
                && (at >>> 3) < record.wholeValueSize()
                && (record.valueArray()[firstByte(record) + (int) (at >>> 3)] & (0x80 >>> (at & 7))) != 0;
        call.reply().integer(set ? 1 : 0);
    }

    private static void bitcount(Call call) {
        int count = call.count();
        if (count > 5) {
            throw CommandException.SYNTAX;
        }
        long start = count > 2 ? call.integer(2) : 0;
        long end = count > 3 ? call.integer(3) : -1;
        boolean bits = count == 5 && inBits(call, 4);
        Record record = call.record();
        ValuePart part = bits ? call.part().bits(start, end) : call.part().bytes(start, end);
        if (!call.strings().read(call.key(1), record, part) || (start < 0 && end < 0 && start > end)) {
            call.reply().integer(0);
            return;
        }
        long limit = bits ? 8L * record.wholeValueSize() : record.wholeValueSize();
        start = fromStart(start, limit);
        end = Math.min(fromStart(end, limit), limit - 1);
        if (start > end) {
            call.reply().integer(0);
        } else if (bits) {
            call.reply().integer(countBits(record, start, end + 1));
        } else {
            call.reply().integer(countBits(record, 8 * start, 8 * (end + 1)));
        }
    }

    private static boolean inBits(Call call, int index) {
        boolean bits = call.is(index, "BIT");
        if (!bits && !call.is(index, "BYTE")) {
            throw CommandException.SYNTAX;
        }
        return bits;
    }

    /** A position that may count from the end, as one from the start. */
    private static long fromStart(long position, long limit) {
        return Math.max(0, position < 0 ? position + limit : position);
    }

    /**
     * Where in a record's array its value's first byte is, or would be if it had been read: what was read is at its
     * place from there.
     */
    private static int firstByte(Record record) {
        return record.valueOffset() - record.partStart();
    }

    /** Bits set in {@code [fromBit, toBit)}, which is not empty. */
    private static long countBits(Record record, long fromBit, long toBit) {
        byte[] array = record.valueArray();
        int first = firstByte(record) + (int) (fromBit >>> 3);
        int last = firstByte(record) + (int) ((toBit - 1) >>> 3);
        int firstMask = 0xFF >>> (fromBit & 7);
        int lastMask = 0xFF << (7 - ((toBit - 1) & 7));
        if (first == last) {
            return Integer.bitCount(array[first] & firstMask & lastMask & 0xFF);
        }
        long count = Integer.bitCount(array[first] & firstMask & 0xFF) + Integer.bitCount(array[last] & lastMask & 0xFF);
        int at = first + 1;
        for (; at <= last - 8; at += 8) {
            count += Long.bitCount((long) LONG.get(array, at));
        }
        for (; at < last; at++) {
            count += Integer.bitCount(array[at] & 0xFF);
        }
        return count;
    }

    private static void bitpos(Call call) {
        long bit = call.integer(2);
        if (bit != 0 && bit != 1) {
            throw NOT_ONE_OR_ZERO;
        }
        int count = call.count();
        if (count > 6) {
            throw CommandException.SYNTAX;
        }
        long start = count > 3 ? call.integer(3) : 0;
        boolean bits = count == 6 && inBits(call, 5);
        boolean endGiven = count > 4;
        long end = endGiven ? call.integer(4) : -1;
        call.reply().integer(bitpos(call, bit == 1, start, end, endGiven, bits));
    }

    private static long bitpos(Call call, boolean set, long start, long end, boolean endGiven, boolean bits) {
        Record record = call.record();
        long searchedBytes = FIRST_SEARCHED_BYTES;
        while (true) {
            // A start that counts from the value's end says little of where that is: then all is read from there on.
            long readThrough = start < 0 ? -1 : start + (bits ? 8 : 1) * searchedBytes - 1;
            ValuePart part = bits ? call.part().bits(start, readThrough) : call.part().bytes(start, readThrough);
            if (!call.strings().read(call.key(1), record, part)) {
                return set ? -1 : 0;
            }
            long limit = bits ? 8L * record.wholeValueSize() : record.wholeValueSize();
            long first = fromStart(start, limit);
            long last = endGiven ? Math.min(fromStart(end, limit), limit - 1) : limit - 1;
            if (first > last) {
                return -1;
            }
            long fromBit = bits ? first : 8 * first;
            long toBit = bits ? last + 1 : 8 * (last + 1);
            long readToBit = Math.min(toBit, 8L * (record.partStart() + record.valueSize()));
            long found = findBit(record, set, fromBit, readToBit);
            if (found < readToBit) {
                return found;
            } else if (readToBit == toBit) {
                // Without an end, the value counts as followed by clear bits.
                return !set && !endGiven ? toBit : -1;
            }
            searchedBytes *= SEARCHED_GROWTH;
        }
    }

    /** The first bit in {@code [fromBit, toBit)} that is as wanted, or {@code toBit}. */
    private static long findBit(Record record, boolean set, long fromBit, long toBit) {
        byte[] array = record.valueArray();
        int offset = firstByte(record);
        int flip = set ? 0 : 0xFF;
        int index = (int) (fromBit >>> 3);
        int end = (int) ((toBit + 7) >>> 3);
        int b = (array[offset + index] ^ flip) & (0xFF >>> (fromBit & 7));
        if (b == 0) {
            index++;
            long skipped = set ? 0 : -1;
            while (index <= end - 8 && (long) LONG.get(array, offset + index) == skipped) {
                index += 8;
            }
            while (index < end && (b = (array[offset + index] ^ flip) & 0xFF) == 0) {
                index++;
            }
            if (index == end) {
                return toBit;
            }
        }
        return Math.min(toBit, 8L * index + Integer.numberOfLeadingZeros(b) - 24);
    }
}
