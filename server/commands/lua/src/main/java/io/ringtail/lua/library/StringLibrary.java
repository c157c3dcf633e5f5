package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.Closure;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import java.util.Arrays;

/** The table {@code string}. Letters are those of ASCII. */
final class StringLibrary {
    private StringLibrary() {}

    static Table create(Budget budget) {
        return new Builtins(new Table(budget))
                .define("byte", StringLibrary::bytes)
                .define("char", StringLibrary::ofBytes)
                .define("dump", StringLibrary::dump)
                .define("find", call -> PatternFunctions.search(call, true))
                .define("format", StringFormat::format)
                .define("gfind", PatternFunctions::iterate)
                .define("gmatch", PatternFunctions::iterate)
                .define("gsub", PatternFunctions::substitute)
                .define("len", call -> (double) call.string(1).length())
                .define("lower", call -> flipCase(call, 'A', 'Z'))
                .define("match", call -> PatternFunctions.search(call, false))
                .define("rep", StringLibrary::repeat)
                .define("reverse", StringLibrary::reverse)
                .define("sub", StringLibrary::sub)
                .define("upper", call -> flipCase(call, 'a', 'z'))
                .table();
    }

    /** A position that counts from the end if it is negative, as one between 0 and the length plus 1. */
    static int position(Arguments call, int argument, int otherwise, String text) {
        long position = call.get(argument) == null ? otherwise : Numbers.toLong(call.number(argument));
        return Math.clamp(position < 0 ? position + text.length() + 1 : position, 0, text.length() + 1);
    }

    private static String sub(Arguments call) {
        String text = call.string(1);
        int first = Math.max(1, position(call, 2, call.integer(2), text));
        int last = Math.min(text.length(), position(call, 3, -1, text));
        return first > last ? "" : call.budget().substring(text, first - 1, last);
    }

    private static Object bytes(Arguments call) {
        String text = call.string(1);
        int first = position(call, 2, 1, text);
        int from = Math.max(0, first - 1);
        int count = Math.max(0, Math.min(text.length(), position(call, 3, first, text)) - from);
        if (!call.canReturn(count)) {
            throw LuaError.library("stack overflow (string slice too long)");
        }
        call.budget().step(count);
        Object[] bytes = new Object[count];
        Arrays.setAll(bytes, i -> (double) text.charAt(from + i));
        return bytes;
    }

    private static String ofBytes(Arguments call) {
        Buffer out = Buffer.open(call.budget());
        for (int i = 1; i <= call.count(); i++) {
            int value = call.integer(i);
            call.check(value >= 0 && value <= 255, i, "invalid value");
            out.add(value);
        }
        return out.finish();
    }

    /** Nothing can load a binary chunk, so the signature stands for all of it. */
    private static String dump(Arguments call) {
        if (call.function(1) instanceof Closure) {
            return "\033LuaQ";
        }
        throw LuaError.library("unable to dump given function");
    }

    private static String flipCase(Arguments call, char first, char last) {
        byte[] bytes = Strings.bytes(toBeRewritten(call));
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] >= first && bytes[i] <= last) {
                bytes[i] ^= 0x20;
            }
        }
        return Strings.of(bytes, 0, bytes.length);
    }

    private static String reverse(Arguments call) {
        return new StringBuilder(toBeRewritten(call)).reverse().toString();
    }

    private static String toBeRewritten(Arguments call) {
        String text = call.string(1);
        call.budget().step(text.length() / 8);
        call.budget().allocateString(text.length());
        return text;
    }

    private static String repeat(Arguments call) {
        String text = call.string(1);
        int count = Math.max(0, (int) call.number(2));
        call.budget().allocateString((long) text.length() * count);
        return text.repeat(count);
    }
}
