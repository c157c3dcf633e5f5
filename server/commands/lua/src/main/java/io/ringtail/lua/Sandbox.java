package io.ringtail.lua;

import io.ringtail.lua.library.StandardLibraries;
import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Machine;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.function.LongSupplier;

/**
 * The global variables of scripts, of functions, and of libraries while they load. Every table here is read-only.
 * Confined to the thread of its {@link Interpreter}.
 */
final class Sandbox {
    private final Machine machine;
    private final StandardLibraries libraries;
    private final Table strict;
    private final Table scriptGlobals;
    private final Table functionGlobals;
    private final Table loadGlobals;

    /** The environment of all libraries. It is empty, and its metatable leads to the globals that apply now. */
    private final Table libraryEnvironment;

    private final Table libraryMetatable;

    Sandbox(Machine machine, RedisLibrary redis, Registrations registrations, LongSupplier seeds) {
        this.machine = machine;
        Budget budget = machine.budget();
        libraries = new StandardLibraries(machine, seeds);
        strict = new Builtins(new Table(budget)).define("__index", Sandbox::missing).table().freeze();
        scriptGlobals = seal(libraries.newGlobals(), redis.forScripts());
        functionGlobals = seal(libraries.newGlobals(), redis.forFunctions());
        Table loading = new Builtins(redis.forLoading()).define("register_function", registrations::register).table();
        loading.metatable(strict);
        loadGlobals = seal(new Table(budget), loading);
        libraryMetatable = new Table(budget).freeze();
        libraryEnvironment = new Table(budget);
        libraryEnvironment.metatable(libraryMetatable);
        libraryEnvironment.freeze();
        reset();
    }

    void enterScript(Table keys, Table arguments) {
        scriptGlobals.force("KEYS", keys);
        scriptGlobals.force("ARGV", arguments);
        machine.globals(scriptGlobals);
    }

    void enterFunction() {
        libraryMetatable.force("__index", functionGlobals);
        machine.globals(libraryEnvironment);
    }

    void enterLoad() {
        libraryMetatable.force("__index", loadGlobals);
        machine.globals(libraryEnvironment);
    }

    void reset() {
        scriptGlobals.force("KEYS", false);
        scriptGlobals.force("ARGV", false);
        machine.globals(scriptGlobals);
        libraries.reset();
    }

    private Table seal(Table globals, Table redis) {
        globals.set("redis", redis.freeze());
        globals.set("server", redis);
        globals.metatable(strict);
        return globals.freeze();
    }

    private static Object missing(Arguments arguments) {
        String name = Values.asString(arguments.get(2));
        throw LuaError.library(name == null
                ? "Second argument to luaProtectedTableError must be a string or number"
                : "Script attempted to access nonexistent global variable '" + name + "'");
    }
}
