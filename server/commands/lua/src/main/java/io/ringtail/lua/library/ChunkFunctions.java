package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.Closure;
import io.ringtail.lua.vm.Compiler;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The global functions that compile source text and choose the environment of a function. */
final class ChunkFunctions {
    private ChunkFunctions() {}

    static void addTo(Table globals) {
        new Builtins(globals).define("loadstring", call -> compile(call, call.string(1), call.string(2, call.string(1))))
                .define("load", ChunkFunctions::load)
                .define("getfenv", ChunkFunctions::getEnvironment)
                .define("setfenv", ChunkFunctions::setEnvironment);
    }

    private static Object compile(Arguments call, String text, String name) {
        try {
            return call.machine().closure(Compiler.compile(text, name, call.budget()));
        } catch (LuaError e) {
            Object message = call.machine().valueOf(e);
            call.budget().allocate(0);
            return new Object[] {null, message};
        }
    }

    private static Object load(Arguments call) {
        Buffer text = Buffer.open(call.budget());
        while (true) {
            @Nullable Object[] outcome = Arrays.copyOf(call.machine().protectedCall(call.function(1)), 2);
            if (!Values.isTrue(outcome[0])) {
                return new Object[] {null, outcome[1]};
            }
            String piece = outcome[1] == null ? "" : Values.asString(outcome[1]);
            if (piece == null) {
                return new Object[] {null, call.machine().where(1) + "reader function must return a string"};
            }
            if (piece.isEmpty()) {
                return compile(call, text.finish(), call.string(2, "=(load)"));
            }
            text.add(piece);
        }
    }

    private static Table getEnvironment(Arguments call) {
        return subject(call) instanceof Closure closure ? closure.environment() : call.machine().globals();
    }

    private static Object setEnvironment(Arguments call) {
        Table environment = call.table(2);
        if (!Values.isFunction(call.get(1)) && call.number(1) == 0) {
            call.machine().globals(environment);
            return Values.none();
        }
        if (!(subject(call) instanceof Closure closure)) {
            throw LuaError.library("'setfenv' cannot change environment of given object");
        }
        closure.environment(environment);
        return closure;
    }

    /** The first argument is a function, or the level of one that is running. */
    private static @Nullable Object subject(Arguments call) {
        if (Values.isFunction(call.get(1))) {
            return call.get(1);
        }
        int level = call.integer(1, 1);
        call.check(level >= 0, 1, "level must be non-negative");
        Object function = call.machine().functionAt(level);
        call.check(function != null, 1, "invalid level");
        return function;
    }
}
