package io.ringtail.lua;

import static java.util.Objects.requireNonNull;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Code;
import io.ringtail.lua.vm.Compiler;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Machine;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts and functions, one at a time. Confined to one thread. Holds heap memory only, and needs no closing.
 *
 * <p>A script leaves nothing behind. A library may keep values in its local variables. Each interpreter has its own
 * instance of these variables, and makes the instance again after an aborted call or when memory was short.
 */
public final class Interpreter {
    public static final long DEFAULT_MEMORY_LIMIT_BYTES = 64 << 20;
    public static final String DEFAULT_REDIS_VERSION = "7.4.0";

    private static final int MAX_LIBRARY_INSTANCES = 256;
    private static final long LOAD_TIMEOUT_NANOS = 500_000_000;

    private final Machine machine;
    private final Budget budget;
    private final RedisLibrary redis;
    private final Registrations registrations = new Registrations();
    private final Sandbox sandbox;
    private final ResultWriter results;

    /** The callbacks of each library by name; the library that was used longest ago is first. */
    private final LinkedHashMap<Library, Table> instances = new LinkedHashMap<>(16, 0.75f, true);

    private @Nullable Host host;
    private boolean loadIsTimed;
    private long loadStartNanos;

    public Interpreter() {
        this(DEFAULT_MEMORY_LIMIT_BYTES);
    }

    public Interpreter(long memoryLimitBytes) {
        this(memoryLimitBytes, DEFAULT_REDIS_VERSION);
    }

    /**
     * @param memoryLimitBytes for the values that scripts can reach, and again for a reply; at least 1 MiB
     * @param redisVersion what scripts read in {@code redis.REDIS_VERSION}: three numbers up to 255, with dots
     */
    public Interpreter(long memoryLimitBytes, String redisVersion) {
        if (memoryLimitBytes < 1 << 20) {
            throw new IllegalArgumentException("scripts need at least 1 MiB, not " + memoryLimitBytes + " bytes");
        }
        machine = new Machine(memoryLimitBytes, this::progress, instances.values());
        budget = machine.budget();
        redis = new RedisLibrary(budget, this::host, redisVersion);
        sandbox = new Sandbox(machine, redis, registrations, () -> host().randomSeed());
        results = new ResultWriter(budget, memoryLimitBytes);
    }

    /**
     * Compiles a script unless that has been done. Of the host it uses {@link Host#progress} only.
     *
     * @throws ScriptException if the script is malformed
     */
    public void compile(Script script, Host host) {
        begin(host);
        try {
            script.code(budget);
        } finally {
            end();
        }
    }

    /**
     * Runs a script and writes its result. {@code KEYS} are the {@code keyCount} arguments of the request from index
     * {@code firstKey} on, and {@code ARGV} are all that follow.
     *
     * @return the text of the written reply if that is an error, otherwise null
     * @throws ScriptException if the script fails
     */
    public @Nullable String run(
            Script script, Request request, int firstKey, int keyCount, Host host, ReplyWriter reply) {
        begin(host);
        try {
            Code code = script.code(budget);
            Table keys = strings(request, firstKey, firstKey + keyCount);
            sandbox.enterScript(keys, strings(request, firstKey + keyCount, request.count()));
            return results.write(machine.call(machine.closure(code)), redis.protocolVersion(), reply);
        } catch (LuaError e) {
            throw failure(e, script.sha());
        } finally {
            end();
        }
    }

    /**
     * Compiles a library and has it register its functions, which may take 500 ms. Of the host it uses
     * {@link Host#progress} and {@link Host#log} only.
     *
     * @throws ScriptException if the library is malformed, fails or registers nothing
     */
    public Library load(byte[] code, Host host) {
        String text = Strings.of(code, 0, code.length);
        String name = Shebang.libraryName(text);
        begin(host);
        try {
            Code compiled = Compiler.compile(Shebang.strip(text), "@user_function", budget);
            List<Library.Function> functions = new ArrayList<>();
            loadIsTimed = true;
            loadStartNanos = System.nanoTime();
            instantiate(compiled, functions);
            if (functions.isEmpty()) {
                throw new ScriptException("ERR No functions registered");
            }
            return new Library(name, text, compiled, functions);
        } catch (LuaError e) {
            throw new ScriptException("ERR Error compiling function: " + e.value());
        } finally {
            end();
        }
    }

    /** Calls a function of a library, as {@link #run} runs a script. */
    public @Nullable String call(Library library, Library.Function function, Request request, int firstKey,
            int keyCount, Host host, ReplyWriter reply) {
        begin(host);
        try {
            Object callback = instance(library).get(function.name());
            sandbox.enterFunction();
            Table keys = strings(request, firstKey, firstKey + keyCount);
            Table arguments = strings(request, firstKey + keyCount, request.count());
            return results.write(machine.call(callback, keys, arguments), redis.protocolVersion(), reply);
        } catch (LuaError e) {
            throw failure(e, function.name());
        } catch (RuntimeException abort) {
            // The function may have changed only some of the library's variables.
            instances.remove(library);
            throw abort;
        } finally {
            end();
        }
    }

    private Table instance(Library library) {
        Table callbacks = instances.get(library);
        if (callbacks == null) {
            callbacks = instantiate(library.compiled(), new ArrayList<>());
            instances.put(library, callbacks);
            if (instances.size() > MAX_LIBRARY_INSTANCES) {
                instances.pollFirstEntry();
            }
        }
        return callbacks;
    }

    private Table instantiate(Code code, List<Library.Function> functions) {
        try {
            Table callbacks = budget.hold(new Table(budget));
            registrations.open(callbacks, functions);
            sandbox.enterLoad();
            machine.call(machine.closure(code));
            return callbacks;
        } catch (LuaError e) {
            throw new ScriptException("ERR Error registering functions: " + message(e));
        } finally {
            registrations.close();
        }
    }

    private Table strings(Request request, int from, int to) {
        Table table = budget.hold(new Table(budget, to - from, 0));
        for (int i = from; i < to; i++) {
            budget.allocateString(request.size(i));
            table.set(i - from + 1, Strings.of(request.array(), request.offset(i), request.size(i)));
        }
        return table;
    }

    private ScriptException failure(LuaError error, String name) {
        String place = machine.place();
        String where = place == null ? "" : " script: " + name + ", on " + place + ".";
        return new ScriptException(message(error) + where, error.isOutOfMemory());
    }

    private String message(LuaError error) {
        Object value = machine.valueOf(error);
        if (value instanceof Table table) {
            return Objects.requireNonNullElse(Values.asString(table.get("err")), "ERR unknown error");
        }
        return "ERR " + Strings.beforeZero(Values.describe(value));
    }

    private Host host() {
        return requireNonNull(host);
    }

    private void progress(long steps) {
        if (host != null) {
            host.progress(steps);
        }
        if (loadIsTimed && System.nanoTime() - loadStartNanos > LOAD_TIMEOUT_NANOS) {
            throw new ScriptException("ERR Error registering functions: ERR FUNCTION LOAD timeout");
        }
    }

    private void begin(Host host) {
        if (this.host != null) {
            throw new IllegalStateException("the interpreter is running a script already");
        }
        this.host = host;
        budget.beginRun();
    }

    private void end() {
        host = null;
        loadIsTimed = false;
        if (budget.wasShort()) {
            instances.clear();
        }
        machine.reset();
        sandbox.reset();
        redis.reset();
    }
}
