package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Builtin;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.Closure;
import io.ringtail.lua.vm.Coroutine;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The table {@code coroutine}. */
final class CoroutineLibrary {
    private CoroutineLibrary() {}

    static Table create(Budget budget) {
        return new Builtins(new Table(budget))
                .define("create", CoroutineLibrary::newCoroutine)
                .define("resume", call -> call.machine().resume(coroutine(call), call.from(2)))
                .define("running", call -> call.machine().running())
                .define("status", call -> coroutine(call).status().text().intern())
                .define("wrap", call -> wrap(budget, newCoroutine(call)))
                .define("yield", call -> call.machine().suspend())
                .table();
    }

    private static Coroutine newCoroutine(Arguments call) {
        if (call.get(1) instanceof Closure body) {
            return new Coroutine(call.machine(), body);
        }
        throw call.bad(1, "Lua function expected");
    }

    private static Coroutine coroutine(Arguments call) {
        if (call.get(1) instanceof Coroutine coroutine) {
            return coroutine;
        }
        throw call.bad(1, "coroutine expected");
    }

    private static Builtin wrap(Budget budget, Coroutine coroutine) {
        return new Builtin(budget, call -> unwrap(call.machine().resume(coroutine, call.from(1))), coroutine);
    }

    private static Object unwrap(@Nullable Object[] outcome) {
        if (Values.isTrue(outcome[0])) {
            return Arrays.copyOfRange(outcome, 1, outcome.length);
        }
        String message = Values.asString(outcome[1]);
        throw message == null ? LuaError.of(outcome[1]) : LuaError.library(message);
    }
}
