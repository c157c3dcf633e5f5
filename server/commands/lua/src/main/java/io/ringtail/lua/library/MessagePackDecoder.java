package io.ringtail.lua.library;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Table;
import org.jspecify.annotations.Nullable;

/** Reads MessagePack without the types {@code bin} and {@code ext}, as Redis does. It allocates nothing ahead. */
final class MessagePackDecoder {
    private static final int MAX_DEPTH = 1000;

    private final Budget budget;
    private final String data;
    private int offset;

    MessagePackDecoder(Budget budget, String data, int offset) {
        this.budget = budget;
        this.data = data;
        this.offset = offset;
    }

    int offset() {
        return offset;
    }

    @Nullable Object value(int depth) {
        budget.step(2);
        int tag = (int) unsigned(1);
        return switch (tag >> 4) {
            case 0x8, 0x9 -> table(tag & 15, tag < 0x90, depth);
            case 0xa, 0xb -> string(tag & 31);
            case 0xc, 0xd -> tagged(tag, depth);
            default -> Double.valueOf((byte) tag);
        };
    }

    private @Nullable Object tagged(int tag, int depth) {
        return switch (tag) {
            case 0xc0 -> null;
            case 0xc2, 0xc3 -> Boolean.valueOf(tag == 0xc3);
            case 0xca -> Double.valueOf(Float.intBitsToFloat((int) unsigned(4)));
            case 0xcb -> Double.valueOf(Double.longBitsToDouble(unsigned(8)));
            case 0xcc, 0xcd, 0xce, 0xcf -> Double.valueOf((double) unsigned(1 << (tag - 0xcc)));
            case 0xd0, 0xd1, 0xd2, 0xd3 -> Double.valueOf((double) signed(1 << (tag - 0xd0)));
            case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (tag - 0xd9)));
            case 0xdc, 0xdd, 0xde, 0xdf -> table(unsigned(2 << (tag & 1)), tag >= 0xde, depth);
            default -> throw LuaError.library("Bad data format in input.");
        };
    }

    private Table table(long count, boolean isMap, int depth) {
        if (depth == MAX_DEPTH) {
            throw LuaError.library("stack overflow (more than " + MAX_DEPTH + " nested tables in input)");
        }
        Table table = budget.hold(new Table(budget));
        for (long i = 1; i <= count; i++) {
            Object key = isMap ? value(depth + 1) : Double.valueOf((double) i);
            table.set(key, value(depth + 1));
        }
        return table;
    }

    private String string(long size) {
        int from = take(size);
        return budget.substring(data, from, offset);
    }

    private long signed(int size) {
        int unused = Long.SIZE - 8 * size;
        return (unsigned(size) << unused) >> unused;
    }

    private long unsigned(int size) {
        long value = 0;
        for (int at = take(size); at < offset; at++) {
            value = (value << 8) | data.charAt(at);
        }
        return value;
    }

    /** Moves over bytes, and returns where they begin. */
    private int take(long size) {
        if (size > data.length() - offset) {
            throw LuaError.library("Missing bytes in input.");
        }
        offset += (int) size;
        return offset - (int) size;
    }
}
