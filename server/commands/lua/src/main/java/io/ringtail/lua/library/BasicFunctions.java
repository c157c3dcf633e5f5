package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Builtin;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The global functions for values, tables and errors. */
final class BasicFunctions {
    private BasicFunctions() {}

    static Table create(Budget budget) {
        Builtin next = new Builtin(budget, BasicFunctions::next);
        Builtin nextIndex = new Builtin(budget, BasicFunctions::nextIndex);
        Table globals = new Table(budget, 0, 128);
        globals.set("_G", globals);
        globals.set("_VERSION", "Lua 5.1");
        return new Builtins(globals).define("assert", BasicFunctions::check)
                .define("collectgarbage", BasicFunctions::collectGarbage)
                .define("error", BasicFunctions::error)
                .define("gcinfo", _ -> (double) (budget.reachableBytes() >> 10))
                .define("getmetatable", BasicFunctions::getMetatable)
                .define("ipairs", call -> new Object[] {nextIndex, call.table(1), 0.0})
                .define("next", BasicFunctions::next)
                .define("pairs", call -> new Object[] {next, call.table(1), null})
                .define("pcall", BasicFunctions::pcall)
                .define("rawequal", call -> Values.rawEquals(call.any(1), call.any(2), budget))
                .define("rawget", call -> call.table(1).get(call.any(2)))
                .define("rawset", BasicFunctions::rawSet)
                .define("select", BasicFunctions::select)
                .define("setmetatable", BasicFunctions::setMetatable)
                .define("tonumber", BasicFunctions::toNumber)
                .define("tostring", BasicFunctions::describe)
                .define("type", call -> Values.typeOf(call.any(1)))
                .define("unpack", BasicFunctions::unpack)
                .define("xpcall", BasicFunctions::xpcall)
                .table();
    }

    private static Object check(Arguments call) {
        if (!Values.isTrue(call.any(1))) {
            throw LuaError.library(call.string(2, "assertion failed!"));
        }
        return call.from(1);
    }

    private static Object error(Arguments call) {
        int level = call.integer(2, 1);
        if (level <= 0 || !Values.isStringOrNumber(call.get(1))) {
            throw LuaError.of(call.get(1));
        }
        throw LuaError.of(call.machine().where(level) + call.string(1));
    }

    /** As in Redis, the error of a command arrives as a string and not as a table. */
    private static Object pcall(Arguments call) {
        @Nullable Object[] outcome = call.machine().protectedCall(call.any(1), call.from(2));
        if (!Values.isTrue(outcome[0]) && outcome[1] instanceof Table error) {
            Object message = error.get("err");
            outcome[1] = Values.isStringOrNumber(message) ? message : error;
        }
        return outcome;
    }

    private static Object xpcall(Arguments call) {
        Object handler = call.any(2);
        @Nullable Object[] outcome = call.machine().protectedCall(call.get(1));
        if (!Values.isTrue(outcome[0])) {
            @Nullable Object[] handled = Arrays.copyOf(call.machine().protectedCall(handler, outcome[1]), 2);
            outcome[1] = Values.isTrue(handled[0]) ? handled[1] : "error in error handling";
        }
        return outcome;
    }

    /** A script has no say in Java's collector. */
    private static Object collectGarbage(Arguments call) {
        String option = call.string(1, "collect");
        return switch (option) {
            case "count" -> call.budget().reachableBytes() / 1024.0;
            case "step" -> true;
            case "collect", "stop", "restart" -> 0.0;
            case "setpause", "setstepmul" -> 200.0;
            default -> throw call.bad(1, "invalid option '" + option + "'");
        };
    }

    private static @Nullable Object getMetatable(Arguments call) {
        Object substitute = call.machine().operators().metamethod(call.any(1), "__metatable");
        return substitute != null ? substitute : call.machine().operators().metatable(call.get(1));
    }

    private static Table setMetatable(Arguments call) {
        Table table = call.table(1);
        Object metatable = call.get(2);
        call.check(call.count() > 1 && (metatable == null || metatable instanceof Table), 2, "nil or table expected");
        if (call.machine().operators().metamethod(table, "__metatable") != null) {
            throw LuaError.library("cannot change a protected metatable");
        }
        table.metatable((Table) metatable);
        return table;
    }

    private static Table rawSet(Arguments call) {
        call.table(1).set(call.any(2), call.any(3));
        return call.table(1);
    }

    private static @Nullable Object next(Arguments call) {
        Table table = call.table(1);
        int slot = table.nextSlot(table.slotOf(call.get(2)));
        return slot < 0 ? null : new Object[] {table.keyAt(slot), table.valueAt(slot)};
    }

    private static Object nextIndex(Arguments call) {
        int index = call.integer(2) + 1;
        Object value = call.table(1).get(index);
        return value == null ? Values.none() : new Object[] {(double) index, value};
    }

    private static Object select(Arguments call) {
        if (call.get(1) instanceof String text && text.startsWith("#")) {
            return call.count() - 1.0;
        }
        int index = call.integer(1);
        int first = index < 0 ? call.count() + index : Math.min(index, call.count());
        call.check(first >= 1, 1, "index out of range");
        return call.from(first + 1);
    }

    private static Object unpack(Arguments call) {
        Table table = call.table(1);
        int first = call.integer(2, 1);
        long count = Math.max(0, call.integer(3, table.length()) + 1L - first);
        if (!call.canReturn(count)) {
            throw LuaError.library("too many results to unpack");
        }
        @Nullable Object[] values = new Object[(int) count];
        for (int i = 0; i < values.length; i++) {
            call.budget().step(1);
            values[i] = table.get(first + i);
        }
        return values;
    }

    private static @Nullable Object toNumber(Arguments call) {
        int radix = call.integer(2, 10);
        if (radix == 10) {
            return Values.asNumber(call.any(1), call.budget());
        }
        String text = call.string(1);
        call.check(radix >= 2 && radix <= 36, 2, "base out of range");
        call.budget().step(text.length());
        return Numbers.parseUnsigned(text, radix);
    }

    private static @Nullable Object describe(Arguments call) {
        Object value = call.any(1);
        if (Values.isStringOrNumber(value)) {
            return call.string(1);
        }
        call.budget().allocateString(20);
        Object handler = call.machine().operators().metamethod(value, "__tostring");
        return handler == null ? Values.describe(value) : call.machine().call(handler, value);
    }
}
