package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.ArrayList;
import java.util.List;

/** The table {@code struct}: values to and from the bytes of a {@link StructLayout}. */
final class StructLibrary {
    private StructLibrary() {}

    static Table create(Budget budget) {
        return new Builtins(new Table(budget))
                .define("pack", StructLibrary::pack)
                .define("unpack", StructLibrary::unpack)
                .define("size", StructLibrary::size)
                .table();
    }

    private static String pack(Arguments call) {
        StructLayout field = new StructLayout(call);
        Buffer out = Buffer.open(call.budget());
        int argument = 1;
        while (field.next()) {
            out.add("\0".repeat(field.padding(out.size())));
            if (field.type != 'x' && ++argument > call.count()) {
                boolean isString = field.type == 's' || field.type == 'c';
                throw call.bad(argument, (isString ? "string" : "number") + " expected, got nil");
            }
            switch (field.type) {
                case 'x' -> out.add(0);
                case 's' -> out.add(call.string(argument)).add(0);
                case 'c' -> {
                    String text = call.string(argument);
                    // Redis blames the argument that follows.
                    call.check(text.length() >= field.size, argument + 1, "string too short");
                    out.add(text, 0, field.size == 0 ? text.length() : field.size);
                }
                case 'f' -> field.write(Float.floatToRawIntBits((float) call.number(argument)), out);
                case 'd' -> field.write(Double.doubleToRawLongBits(call.number(argument)), out);
                default -> field.write(Numbers.toUnsignedLong(call.number(argument)), out);
            }
        }
        return out.finish();
    }

    private static Object unpack(Arguments call) {
        StructLayout field = new StructLayout(call);
        String data = call.string(2);
        long offset = call.integer(3, 1) - 1L;
        call.check(offset != -1, 3, "offset must be 1 or greater");
        List<Object> values = new ArrayList<>();
        while (field.next()) {
            offset += field.padding(offset);
            call.check(offset >= 0 && offset + field.size <= data.length(), 2, "data string too short");
            if (!call.canReturn(values.size() + 2)) {
                throw LuaError.library("stack overflow (too many results)");
            }
            offset = read(call, field, data, (int) offset, values);
        }
        values.add(offset + 1.0);
        return values.toArray();
    }

    /** Adds the value of a field, and returns where the field ends. */
    private static int read(Arguments call, StructLayout field, String data, int offset, List<Object> values) {
        if (field.type == 's') {
            int zero = data.indexOf(0, offset);
            if (zero < 0) {
                call.budget().scan(data.length());
                throw LuaError.library("unfinished string in data");
            }
            values.add(call.budget().substring(data, offset, zero));
            return zero + 1;
        }
        if (field.type == 'c') {
            int size = field.size > 0 ? field.size : takeSize(call, values);
            call.check(size >= 0 && size <= data.length() - offset, 2, "data string too short");
            values.add(call.budget().substring(data, offset, offset + size));
            return offset + size;
        }
        if (field.type != 'x') {
            values.add(number(field, field.read(data, offset)));
        }
        return offset + field.size;
    }

    private static int takeSize(Arguments call, List<Object> values) {
        Double size = values.isEmpty() ? null : Values.asNumber(values.removeLast(), call.budget());
        if (size == null) {
            throw LuaError.library("format 'c0' needs a previous size");
        }
        return size.intValue();
    }

    private static double number(StructLayout field, long bits) {
        int unused = Math.max(0, Long.SIZE - 8 * field.size);
        return switch (field.type) {
            case 'f' -> Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'i', 'l' -> (double) ((bits << unused) >> unused);
            default -> Numbers.ofUnsigned(bits);
        };
    }

    private static double size(Arguments call) {
        StructLayout field = new StructLayout(call);
        long size = 0;
        while (field.next()) {
            call.check(field.type != 's', 1, "option 's' has no fixed size");
            call.check(field.type != 'c' || field.size > 0, 1, "option 'c0' has no fixed size");
            size += field.padding(size) + field.size;
        }
        return (double) size;
    }
}
