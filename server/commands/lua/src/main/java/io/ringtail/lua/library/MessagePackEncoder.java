package io.ringtail.lua.library;

import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Table;
import org.jspecify.annotations.Nullable;

/** Writes values as MessagePack, each in its shortest form. What has no such form is nil. */
record MessagePackEncoder(Buffer out) {
    /** A table at this depth is nil, so a table may contain itself. */
    private static final int MAX_DEPTH = 16;

    void value(@Nullable Object value, int depth) {
        switch (value) {
            case String text -> string(text);
            case Double number -> number(number);
            case Boolean truth -> out.add(truth ? 0xc3 : 0xc2);
            case Table table when depth < MAX_DEPTH -> table(table, depth + 1);
            case null, default -> out.add(0xc0);
        }
    }

    private void string(String text) {
        if (text.length() < 32) {
            out.add(0xa0 + text.length());
        } else {
            shortest(0xd9, text.length(), bitsOf(text.length()));
        }
        out.add(text);
    }

    private void number(double number) {
        long integer = Numbers.toLong(number);
        if ((double) integer != number) {
            if ((float) number == number) {
                tagged(0xca, Float.floatToRawIntBits((float) number), Float.BYTES);
            } else {
                tagged(0xcb, Double.doubleToRawLongBits(number), Double.BYTES);
            }
        } else if (integer >= 128) {
            shortest(0xcc, integer, bitsOf(integer));
        } else if (integer < -32) {
            shortest(0xd0, integer, bitsOf(~integer) + 1);
        } else {
            out.add((int) integer);
        }
    }

    private void table(Table table, int depth) {
        int count = table.count();
        if (TableLibrary.arrayLength(table) == count) {
            header(0x90, 0xdc, count);
            for (int i = 1; i <= count; i++) {
                value(table.get(i), depth);
            }
        } else {
            header(0x80, 0xde, count);
            for (int slot = table.nextSlot(-1); slot >= 0; slot = table.nextSlot(slot)) {
                value(table.keyAt(slot), depth);
                value(table.valueAt(slot), depth);
            }
        }
    }

    private void header(int smallTag, int tag, int count) {
        if (count < 16) {
            out.add(smallTag + count);
        } else if (count < 65_536) {
            tagged(tag, count, 2);
        } else {
            tagged(tag + 1, count, 4);
        }
    }

    private static int bitsOf(long value) {
        return Long.SIZE - Long.numberOfLeadingZeros(value);
    }

    /** The tags for 1, 2, 4 and 8 bytes follow each other. */
    private void shortest(int firstTag, long value, int bits) {
        int doublings = bitsOf((bits - 1) / 8);
        tagged(firstTag + doublings, value, 1 << doublings);
    }

    private void tagged(int tag, long value, int size) {
        out.add(tag);
        for (int i = size - 1; i >= 0; i--) {
            out.add((int) (value >> (8 * i)));
        }
    }
}
