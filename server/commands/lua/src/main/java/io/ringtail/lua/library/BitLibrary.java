package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.Table;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntBinaryOperator;

/** The table {@code bit}: operations on signed integers of 32 bits. */
final class BitLibrary {
    private BitLibrary() {}

    static Table create(Budget budget) {
        return new Builtins(new Table(budget))
                .define("tobit", call -> (double) bits(call, 1))
                .define("bnot", call -> (double) ~bits(call, 1))
                .define("band", call -> fold(call, (x, y) -> x & y))
                .define("bor", call -> fold(call, (x, y) -> x | y))
                .define("bxor", call -> fold(call, (x, y) -> x ^ y))
                .define("lshift", call -> (double) (bits(call, 1) << bits(call, 2)))
                .define("rshift", call -> (double) (bits(call, 1) >>> bits(call, 2)))
                .define("arshift", call -> (double) (bits(call, 1) >> bits(call, 2)))
                .define("rol", call -> (double) Integer.rotateLeft(bits(call, 1), bits(call, 2)))
                .define("ror", call -> (double) Integer.rotateRight(bits(call, 1), bits(call, 2)))
                .define("bswap", call -> (double) Integer.reverseBytes(bits(call, 1)))
                .define("tohex", BitLibrary::toHex)
                .table();
    }

    /** The sum rounds the number to an integer, and moves that to the low bits of the mantissa. */
    private static int bits(Arguments call, int position) {
        return (int) Double.doubleToRawLongBits(call.number(position) + 0x1.8p52);
    }

    private static double fold(Arguments call, IntBinaryOperator operator) {
        int result = bits(call, 1);
        for (int i = call.count(); i > 1; i--) {
            result = operator.applyAsInt(result, bits(call, i));
        }
        return result;
    }

    private static String toHex(Arguments call) {
        String all = HexFormat.of().toHexDigits(bits(call, 1));
        int digits = call.count() < 2 ? 8 : Math.clamp(bits(call, 2), -8, 8);
        return call.budget().substring(digits < 0 ? all.toUpperCase(Locale.ROOT) : all, 8 - Math.abs(digits), 8);
    }
}
