package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Operators;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.function.LongSupplier;

/** The table {@code math}. Its generator is POSIX's {@code lrand48}, so a seed gives the numbers it gives in Redis. */
final class MathLibrary {
    private static final long UNSEEDED = -1;
    private static final long STATE_MASK = (1L << 48) - 1;
    private static final double DEGREE = Math.PI / 180;

    private final LongSupplier seeds;
    private long state = UNSEEDED;

    MathLibrary(LongSupplier seeds) {
        this.seeds = seeds;
    }

    void reset() {
        state = UNSEEDED;
    }

    Table create(Budget budget) {
        Table math = new Table(budget);
        math.set("pi", Math.PI);
        math.set("huge", Double.POSITIVE_INFINITY);
        return new Builtins(math).define("abs", call -> Math.abs(call.number(1)))
                .define("acos", call -> Math.acos(call.number(1)))
                .define("asin", call -> Math.asin(call.number(1)))
                .define("atan", call -> Math.atan(call.number(1)))
                .define("atan2", call -> Math.atan2(call.number(1), call.number(2)))
                .define("ceil", call -> Math.ceil(call.number(1)))
                .define("cos", call -> Math.cos(call.number(1)))
                .define("cosh", call -> Math.cosh(call.number(1)))
                .define("deg", call -> call.number(1) / DEGREE)
                .define("exp", call -> Math.exp(call.number(1)))
                .define("floor", call -> Math.floor(call.number(1)))
                .define("fmod", call -> call.number(1) % call.number(2))
                .define("frexp", call -> mantissaAndExponent(call.number(1)))
                .define("ldexp", call -> Math.scalb(call.number(1), call.integer(2)))
                .define("log", call -> Math.log(call.number(1)))
                .define("log10", call -> Math.log10(call.number(1)))
                .define("max", call -> extreme(call, true))
                .define("min", call -> extreme(call, false))
                .define("mod", call -> call.number(1) % call.number(2))
                .define("modf", call -> wholeAndFraction(call.number(1)))
                .define("pow", call -> Operators.power(call.number(1), call.number(2)))
                .define("rad", call -> call.number(1) * DEGREE)
                .define("random", this::random)
                .define("randomseed", this::seed)
                .define("sin", call -> Math.sin(call.number(1)))
                .define("sinh", call -> Math.sinh(call.number(1)))
                .define("sqrt", call -> Math.sqrt(call.number(1)))
                .define("tan", call -> Math.tan(call.number(1)))
                .define("tanh", call -> Math.tanh(call.number(1)))
                .table();
    }

    private static double extreme(Arguments call, boolean largest) {
        double best = call.number(1);
        for (int i = 2; i <= call.count(); i++) {
            double number = call.number(i);
            if (largest ? number > best : number < best) {
                best = number;
            }
        }
        return best;
    }

    private static Object mantissaAndExponent(double x) {
        if (x == 0 || !Double.isFinite(x)) {
            return new Object[] {x, 0.0};
        }
        int exponent = 1 + (Math.abs(x) < Double.MIN_NORMAL ? Math.getExponent(x * 0x1p54) - 54 : Math.getExponent(x));
        return new Object[] {Math.scalb(x, -exponent), (double) exponent};
    }

    private static Object wholeAndFraction(double x) {
        double whole = x < 0 ? Math.ceil(x) : Math.floor(x);
        return new Object[] {whole, Math.copySign(Double.isInfinite(x) ? 0 : x - whole, x)};
    }

    private Object seed(Arguments call) {
        state = (Integer.toUnsignedLong(call.integer(1)) << 16) | 0x330E;
        return Values.none();
    }

    private double random(Arguments call) {
        if (state == UNSEEDED) {
            // The product spreads seeds that are close to each other, such as times.
            state = (seeds.getAsLong() * 0x9E3779B97F4A7C15L) >>> 16;
        }
        state = (state * 0x5DEECE66DL + 11) & STATE_MASK;
        double fraction = (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        if (call.count() == 0) {
            return fraction;
        }
        if (call.count() > 2) {
            throw LuaError.library("wrong number of arguments");
        }
        double lowest = call.count() == 1 ? 1 : call.integer(1);
        double highest = call.integer(call.count());
        call.check(lowest <= highest, call.count(), "interval is empty");
        return lowest + Math.floor(fraction * (highest - lowest + 1));
    }
}
