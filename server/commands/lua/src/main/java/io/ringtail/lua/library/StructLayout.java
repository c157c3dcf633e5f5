package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Strings;

/** Walks over the fields in a format of {@code struct}. Sizes and the default byte order are those of x86-64. */
final class StructLayout {
    private static final int MAX_INTEGER_BYTES = 32;

    private final Arguments call;
    private final String format;
    private int at;
    private int alignment = 1;
    private boolean isBigEndian;

    /** The letter of the current field. */
    char type;

    /** Bytes of the current field; 0 if they depend on the data. */
    int size;

    StructLayout(Arguments call) {
        this.call = call;
        format = call.string(1);
    }

    /** Goes to the next field. Returns false at the end. */
    boolean next() {
        while (Strings.at(format, at) > 0) {
            call.budget().step(2);
            type = format.charAt(at++);
            if (type == '<' || type == '>') {
                isBigEndian = type == '>';
            } else if (type == '!') {
                alignment = number(8);
                if (Integer.bitCount(alignment) != 1) {
                    throw LuaError.library("alignment " + alignment + " is not a power of 2");
                }
            } else if (type != ' ') {
                size = readSize();
                return true;
            }
        }
        return false;
    }

    /** The bytes between an offset and the current field. */
    int padding(long offset) {
        int mask = Math.min(size, alignment) - 1;
        return size == 0 || type == 'c' ? 0 : (int) ((mask + 1 - (offset & mask)) & mask);
    }

    void write(long value, Buffer out) {
        for (int i = 0; i < size; i++) {
            out.add(shift(i) < Long.SIZE ? (int) (value >>> shift(i)) : 0);
        }
    }

    long read(String data, int offset) {
        long value = 0;
        for (int i = 0; i < size; i++) {
            value |= shift(i) < Long.SIZE ? (long) data.charAt(offset + i) << shift(i) : 0;
        }
        return value;
    }

    private int shift(int index) {
        return 8 * (isBigEndian ? size - 1 - index : index);
    }

    private int readSize() {
        return switch (type) {
            case 's' -> 0;
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'f' -> 4;
            case 'l', 'L', 'T', 'd' -> 8;
            case 'c' -> number(1);
            case 'i', 'I' -> {
                int bytes = number(4);
                if (bytes > MAX_INTEGER_BYTES) {
                    throw LuaError.library("integral size " + bytes + " is larger than limit of " + MAX_INTEGER_BYTES);
                }
                yield bytes;
            }
            default -> throw call.bad(1, "invalid format option '" + type + "'");
        };
    }

    private int number(int otherwise) {
        int from = at;
        long value = 0;
        while (Strings.isDigit(Strings.at(format, at))) {
            call.budget().step(1);
            value = value * 10 + format.charAt(at++) - '0';
            if (value > Integer.MAX_VALUE) {
                throw LuaError.library("integral size overflow");
            }
        }
        return at == from ? otherwise : (int) value;
    }
}
