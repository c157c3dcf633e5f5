package io.ringtail.lua.vm;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The arguments of a {@link Builtin}, counted from 1, with Lua's conversions and errors. Valid during the call. */
public final class Arguments {
    /** How many arguments and results a builtin may have together. */
    private static final int MAX_VALUES = 8000;

    private final Machine machine;
    private final Coroutine coroutine;
    private final Frame frame;

    Arguments(Machine machine, Coroutine coroutine, Frame frame) {
        this.machine = machine;
        this.coroutine = coroutine;
        this.frame = frame;
    }

    public Machine machine() {
        return machine;
    }

    public Budget budget() {
        return machine.budget();
    }

    public int count() {
        return frame.top - frame.base;
    }

    public boolean canReturn(long resultCount) {
        return resultCount + count() <= MAX_VALUES;
    }

    /** An argument; nil if there are fewer. */
    public @Nullable Object get(int position) {
        return position <= count() ? coroutine.stack[frame.base + position - 1] : null;
    }

    /** A copy of the arguments from a position on. */
    public @Nullable Object[] from(int position) {
        return Arrays.copyOfRange(coroutine.stack, frame.base + Math.min(position - 1, count()), frame.top);
    }

    /** An argument that must be given, and may be nil. */
    public @Nullable Object any(int position) {
        check(position <= count(), position, "value expected");
        return get(position);
    }

    public Table table(int position) {
        if (get(position) instanceof Table table) {
            return table;
        }
        throw expected(position, "table");
    }

    public Object function(int position) {
        Object value = get(position);
        if (value == null || !Values.isFunction(value)) {
            throw expected(position, "function");
        }
        return value;
    }

    public String string(int position) {
        Object value = get(position);
        if (value instanceof String text) {
            return text;
        }
        if (value instanceof Double number) {
            return Numbers.toString(number, budget());
        }
        throw expected(position, "string");
    }

    public String string(int position, String otherwise) {
        return get(position) == null ? otherwise : string(position);
    }

    public double number(int position) {
        Double number = Values.asNumber(get(position), budget());
        if (number == null) {
            throw expected(position, "number");
        }
        return number;
    }

    /** The low 32 bits of a number's integer part. */
    public int integer(int position) {
        return (int) Numbers.toLong(number(position));
    }

    public int integer(int position, int otherwise) {
        return get(position) == null ? otherwise : integer(position);
    }

    public void check(boolean condition, int position, String problem) {
        if (!condition) {
            throw bad(position, problem);
        }
    }

    public LuaError expected(int position, String type) {
        String actual = position > count() ? "no value" : Values.typeOf(get(position));
        return bad(position, type + " expected, got " + actual);
    }

    public LuaError bad(int position, String problem) {
        Variable callee = Variable.callee(coroutine, budget());
        String name = callee == null ? "?" : callee.name();
        int written = callee != null && callee.kind().equals("method") ? position - 1 : position;
        return LuaError.library(written == 0
                ? "calling '" + name + "' on bad self (" + problem + ")"
                : "bad argument #" + written + " to '" + name + "' (" + problem + ")");
    }
}
