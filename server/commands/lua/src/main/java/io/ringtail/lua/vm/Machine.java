package io.ringtail.lua.vm;

import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls functions, catches errors and switches between coroutines. {@link Executor} runs the instructions.
 *
 * <p>A call from Lua to Lua takes a {@link Frame} and none of Java's stack. Only a call through Java <em>nests</em>:
 * a metamethod, {@code pcall}, a resumed coroutine. Lua 5.1 cannot yield across such a call, so a yield is a plain
 * return from the executor. After a run, however it has ended, the owner calls {@link #reset}.
 */
public final class Machine {
    private static final int MAX_NESTING = 200;
    private static final int NAME_BYTES = 60;
    private static final int ERROR_STEPS = 200;

    /** What the builtin {@code yield} returns. */
    private static final Object YIELD = new Object();

    private final Budget budget;
    private final Iterable<Table> kept;
    private final Operators operators;
    private final Executor executor;
    private final Coroutine main;
    private Coroutine current;
    private Table globals;
    private int nesting;

    /** {@code kept} are the tables that the owner keeps between runs; they count against the limit. */
    public Machine(long memoryLimitBytes, LongConsumer progress, Iterable<Table> kept) {
        this.kept = kept;
        budget = new Budget(memoryLimitBytes, progress, this::showRoots);
        operators = new Operators(this);
        executor = new Executor(this);
        main = new Coroutine(this, null);
        current = main;
        globals = new Table(budget);
    }

    public Budget budget() {
        return budget;
    }

    public Operators operators() {
        return operators;
    }

    /** The environment of new chunks. */
    public Table globals() {
        return globals;
    }

    public void globals(Table globals) {
        this.globals = globals;
    }

    public Closure closure(Code chunk) {
        return new Closure(budget, chunk, globals);
    }

    public void reset() {
        main.clear();
        nesting = 0;
        budget.releaseTo(0);
    }

    /** Calls a function and returns its first result. */
    public @Nullable Object call(@Nullable Object function, @Nullable Object... arguments) {
        int slot = current.frame().top;
        lay(slot, function, arguments);
        callAt(slot, arguments.length, 1);
        return current.stack[slot];
    }

    /** Calls a function. Returns true and its results, or false and its error. */
    public @Nullable Object[] protectedCall(@Nullable Object function, @Nullable Object... arguments) {
        int slot = current.frame().top;
        int depth = current.depth;
        int outerNesting = nesting;
        int held = budget.heldCount();
        try {
            lay(slot, function, arguments);
            callAt(slot, arguments.length, Frame.ALL);
            return success(slot, current.listEnd);
        } catch (LuaError e) {
            Object error = valueOf(e);
            current.unwind(depth);
            nesting = outerNesting;
            budget.releaseTo(held);
            // Checks the limit, now that the message exists and the failed call's values are gone.
            budget.allocate(0);
            return new Object[] {false, error};
        }
    }

    /** Continues a coroutine. Returns true and what it yields or returns, or false and its error. */
    public @Nullable Object[] resume(Coroutine coroutine, @Nullable Object[] arguments) {
        budget.allocateString(32);
        if (coroutine.status != Coroutine.Status.SUSPENDED) {
            return new Object[] {false, "cannot resume " + coroutine.status.text() + " coroutine"};
        }
        if (nesting >= MAX_NESTING) {
            return new Object[] {false, "C stack overflow"};
        }
        Coroutine resumer = current;
        resumer.status = Coroutine.Status.NORMAL;
        current = budget.hold(coroutine);
        coroutine.status = Coroutine.Status.RUNNING;
        coroutine.nesting = ++nesting;
        try {
            return proceed(arguments);
        } catch (LuaError e) {
            return new Object[] {false, valueOf(e)};
        } finally {
            if (coroutine.status != Coroutine.Status.SUSPENDED) {
                coroutine.status = Coroutine.Status.DEAD;
                coroutine.clear();
            }
            nesting = coroutine.nesting - 1;
            current = resumer;
            resumer.status = Coroutine.Status.RUNNING;
        }
    }

    private @Nullable Object[] proceed(@Nullable Object[] arguments) {
        if (current.depth == 0) {
            lay(1, current.stack[1], arguments);
            enter(1, arguments.length, Frame.ALL);
        } else {
            current.pop(arguments, 0, arguments.length);
        }
        executor.run(current, 0);
        return current.depth == 0 ? success(1, current.listEnd) : success(current.frame().base, current.frame().top);
    }

    /** A builtin returns the result of this method to yield its arguments. */
    public Object suspend() {
        if (nesting != current.nesting) {
            throw LuaError.runtime("attempt to yield across metamethod/C-call boundary");
        }
        current.status = Coroutine.Status.SUSPENDED;
        return YIELD;
    }

    /** The coroutine that runs; null for the main one. */
    public @Nullable Coroutine running() {
        return current.equals(main) ? null : current;
    }

    /** The function {@code level} calls below the current one, or null. */
    public @Nullable Object functionAt(int level) {
        int depth = depthOf(level);
        return depth == 0 ? null : current.stack[current.frames[depth].slot];
    }

    /** The beginning of an error message for a level, such as {@code "user_script:3: "}; empty for a builtin. */
    public String where(int level) {
        int depth = depthOf(level);
        Closure closure = current.closureAt(depth);
        if (closure == null) {
            return "";
        }
        Code code = closure.code;
        return Compiler.shortName(code.source, NAME_BYTES) + ":" + code.line(current.frames[depth].next) + ": ";
    }

    /** The source and line of the error that has ended the run; null if no function was running. */
    public @Nullable String place() {
        int depth = current.closureAt(current.depth) == null ? current.depth - 1 : current.depth;
        Closure closure = current.closureAt(depth);
        if (closure == null) {
            return depth > 0 ? "=[C]:-1" : null;
        }
        return closure.code.source + ":" + closure.code.line(current.frames[depth].next);
    }

    /** The value of an error that has just been caught. */
    public @Nullable Object valueOf(LuaError error) {
        Object value = error.level < 0 ? error.value() : where(error.level) + error.value();
        budget.owe(ERROR_STEPS);
        if (value instanceof String message) {
            budget.oweBytes(Budget.STRING_BYTES + message.length());
        }
        return value;
    }

    /** 0 if there is no such level, or if a tail call has replaced its frame. */
    private int depthOf(int level) {
        int depth = current.depth;
        while (level > 0 && depth > 0) {
            budget.owe(1);
            level -= current.frames[depth--].isTailCall ? 2 : 1;
        }
        return level == 0 ? depth : 0;
    }

    LuaError typeError(String verb, @Nullable Object value, int register) {
        Closure closure = current.closureAt(current.depth);
        Variable from = closure == null ? null : Variable.in(closure.code, current.frame().next - 1, register, budget);
        String type = "a " + Values.typeOf(value) + " value";
        String subject = from == null ? type : from.kind() + " '" + from.name() + "' (" + type + ")";
        return LuaError.runtime("attempt to " + verb + " " + subject);
    }

    /** Calls the function in a slot with the arguments behind it, and waits for its results. */
    void callAt(int slot, int count, int wanted) {
        if (++nesting > MAX_NESTING) {
            throw LuaError.runtime("C stack overflow");
        }
        int depth = current.depth;
        if (enter(slot, count, wanted)) {
            executor.run(current, depth);
        }
        nesting--;
    }

    /** Begins a call. Returns false if it is over already, and true if its frame is now the current one. */
    boolean enter(int slot, int count, int wanted) {
        Coroutine coroutine = current;
        budget.step(2L + count);
        Object function = coroutine.stack[slot];
        if (function instanceof Closure closure) {
            enterClosure(closure.code, slot, count, wanted);
            return true;
        }
        if (!(function instanceof Builtin builtin)) {
            insertCallHandler(slot, count);
            return enter(slot, count + 1, wanted);
        }
        int held = budget.heldCount();
        Object result = builtin.body.call(coroutine.push(slot, slot + 1, slot + 1 + count, wanted).arguments);
        if (YIELD.equals(result)) {
            return true;
        }
        if (result instanceof Object[] results) {
            coroutine.pop(results, 0, results.length);
        } else {
            coroutine.pop(result);
        }
        budget.releaseTo(held);
        return false;
    }

    /** Puts the metamethod {@code __call} before a value that is called and is no function. */
    void insertCallHandler(int slot, int count) {
        Object handler = operators.metamethod(current.stack[slot], "__call");
        if (!Values.isFunction(handler)) {
            throw typeError("call", current.stack[slot], slot - current.frame().base);
        }
        current.reserve(slot + count + 2);
        System.arraycopy(current.stack, slot, current.stack, slot + 1, count + 1);
        current.stack[slot] = handler;
    }

    private void enterClosure(Code code, int slot, int count, int wanted) {
        int base = slot + 1 + (code.takesVarargs ? count : 0);
        int top = base + code.registerCount;
        int named = Math.min(count, code.parameterCount);
        current.reserve(top);
        @Nullable Object[] stack = current.stack;
        if (code.takesVarargs) {
            System.arraycopy(stack, slot + 1, stack, base, named);
        }
        for (int i = base + named; i < top; i++) {
            stack[i] = null;
        }
        if (code.needsArgTable) {
            Table rest = Table.of(budget, "n", (double) (count - named));
            rest.fill(0, stack, slot + 1 + named, count - named);
            stack[base + code.parameterCount] = rest;
        }
        current.push(slot, base, top, wanted).varargCount = count - named;
    }

    private void lay(int slot, @Nullable Object function, @Nullable Object[] arguments) {
        current.reserve(slot + 1 + arguments.length);
        current.stack[slot] = function;
        for (int i = 0; i < arguments.length; i++) {
            current.stack[slot + 1 + i] = arguments[i];
        }
    }

    private @Nullable Object[] success(int from, int to) {
        @Nullable Object[] results = Arrays.copyOfRange(current.stack, from - 1, to);
        results[0] = true;
        return results;
    }

    private void showRoots(Census census) {
        census.add(main);
        census.add(globals);
        kept.forEach(census::add);
    }
}
