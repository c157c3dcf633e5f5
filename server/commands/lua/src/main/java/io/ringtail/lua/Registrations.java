package io.ringtail.lua;

import static java.util.Objects.requireNonNull;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code redis.register_function}: collects the functions of the library that is loading. Confined to one thread. */
final class Registrations {
    private static final int MAX_FUNCTIONS = 65_536;

    private @Nullable Table callbacks;
    private List<Library.Function> functions = List.of();

    void open(Table callbacks, List<Library.Function> functions) {
        this.callbacks = callbacks;
        this.functions = functions;
    }

    void close() {
        callbacks = null;
        functions = List.of();
    }

    Object register(Arguments call) {
        require(call, callbacks != null, "%s can only be called on FUNCTION LOAD command");
        require(call, call.count() == 1 || call.count() == 2, "wrong number of arguments to %s");
        if (call.count() == 1) {
            require(call, call.get(1) instanceof Table,
                    "calling %s with a single argument is only applicable to Lua table "
                            + "(representing named arguments).");
            registerNamed(call, call.table(1));
        } else {
            require(call, Values.asString(call.get(1)) != null, "first argument to %s must be a string");
            require(call, Values.isFunction(call.get(2)), "second argument to %s must be a function");
            add(call, new Library.Function(call.string(1), null, Set.of()), call.get(2));
        }
        return Values.none();
    }

    private void registerNamed(Arguments call, Table named) {
        String name = null;
        String description = null;
        Object callback = null;
        Set<ScriptFlag> flags = Set.of();
        for (int slot = named.nextSlot(-1); slot >= 0; slot = named.nextSlot(slot)) {
            String key = text(call, named.keyAt(slot), "named argument key given to %s is not a string");
            Object value = named.valueAt(slot);
            switch (key.toLowerCase(Locale.ROOT)) {
                case "function_name" -> name = text(call, value, "function_name argument given to %s must be a string");
                case "description" -> description =
                        Strings.toText(text(call, value, "description argument given to %s must be a string"));
                case "callback" -> {
                    require(call, Values.isFunction(value), "callback argument given to %s must be a function");
                    callback = value;
                }
                case "flags" -> flags = flags(call, value);
                default -> throw error(call, "unknown argument given to %s");
            }
        }
        name = text(call, name, "%s must get a function name argument");
        require(call, callback != null, "%s must get a callback argument");
        add(call, new Library.Function(name, description, flags), callback);
    }

    private static Set<ScriptFlag> flags(Arguments call, Object value) {
        if (!(value instanceof Table names)) {
            throw error(call, "flags argument to %s must be a table representing function flags");
        }
        Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
        for (int i = 1; names.get(i) != null; i++) {
            ScriptFlag flag = ScriptFlag.of(text(call, names.get(i), "unknown flag given").toLowerCase(Locale.ROOT));
            require(call, flag != null, "unknown flag given");
            flags.add(flag);
        }
        return Collections.unmodifiableSet(flags);
    }

    private void add(Arguments call, Library.Function function, @Nullable Object callback) {
        Table known = requireNonNull(callbacks);
        require(call, Shebang.NAME.matcher(function.name()).matches(), Shebang.BAD_NAME);
        require(call, known.get(function.name()) == null, "Function already exists in the library");
        require(call, functions.size() < MAX_FUNCTIONS, "a library has at most " + MAX_FUNCTIONS + " functions");
        known.set(function.name(), callback);
        functions.add(function);
        // In the table, descriptions count against the memory limit.
        known.set(functions.size(), function.description());
    }

    private static String text(Arguments call, @Nullable Object value, String message) {
        String text = Values.asString(value);
        if (text == null) {
            throw error(call, message);
        }
        call.budget().allocateString(text.length());
        return text;
    }

    private static void require(Arguments call, boolean condition, String message) {
        if (!condition) {
            throw error(call, message);
        }
    }

    private static LuaError error(Arguments call, String message) {
        return LuaError.of(Table.of(call.budget(), "err", "ERR " + message.replace("%s", "redis.register_function")));
    }
}
