package io.ringtail.lua.vm;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/** The operators of the language, with conversions and metamethods. Registers are passed for error messages only. */
public final class Operators {
    private static final int MAX_CHAIN = 100;
    private static final int INDEX_HASH = Strings.hash("__index");

    /** In the order of their operations. */
    private static final List<String> ARITHMETIC =
            List.of("__add", "__sub", "__mul", "__div", "__mod", "__pow", "__unm");

    private final Machine machine;
    private final Budget budget;
    private @Nullable Table stringMetatable;

    Operators(Machine machine) {
        this.machine = machine;
        budget = machine.budget();
    }

    public void stringMetatable(Table metatable) {
        stringMetatable = metatable;
    }

    public @Nullable Table metatable(@Nullable Object value) {
        if (value instanceof Table table) {
            return table.metatable();
        }
        return value instanceof String ? stringMetatable : null;
    }

    public @Nullable Object metamethod(@Nullable Object value, String event) {
        Table metatable = metatable(value);
        return metatable == null ? null : metatable.get(event);
    }

    public @Nullable Object index(Table table, @Nullable Object key) {
        return index(table, key, Variable.NO_REGISTER);
    }

    @Nullable Object index(@Nullable Object target, @Nullable Object key, int register) {
        for (int i = 0; i < MAX_CHAIN; i++) {
            Object value = target instanceof Table table ? table.get(key) : null;
            if (value != null) {
                return value;
            }
            Table metatable = metatable(target);
            Object handler = metatable == null ? null : metatable.field("__index", INDEX_HASH);
            if (handler == null) {
                requireTable(target, i == 0 ? register : Variable.NO_REGISTER);
                return null;
            }
            if (Values.isFunction(handler)) {
                return machine.call(handler, target, key);
            }
            budget.step(1);
            target = handler;
        }
        throw LuaError.runtime("loop in gettable");
    }

    void assign(@Nullable Object target, @Nullable Object key, @Nullable Object value, int register) {
        for (int i = 0; i < MAX_CHAIN; i++) {
            Table table = requireTable(target, i == 0 ? register : Variable.NO_REGISTER);
            Object handler = metamethod(table, "__newindex");
            if (handler == null || key == null || table.get(key) != null) {
                table.set(key, value);
                return;
            }
            if (Values.isFunction(handler)) {
                machine.call(handler, table, key, value);
                return;
            }
            budget.step(1);
            target = handler;
        }
        throw LuaError.runtime("loop in settable");
    }

    private Table requireTable(@Nullable Object target, int register) {
        if (target instanceof Table table) {
            return table;
        }
        throw machine.typeError("index", target, register);
    }

    static double compute(int operation, double x, double y) {
        return switch (operation) {
            case Lua.OP_ADD -> x + y;
            case Lua.OP_SUB -> x - y;
            case Lua.OP_MUL -> x * y;
            case Lua.OP_DIV -> x / y;
            case Lua.OP_MOD -> x - Math.floor(x / y) * y;
            case Lua.OP_POW -> power(x, y);
            default -> -x;
        };
    }

    /** Java says NaN for the powers of 1 and -1 where C says 1. */
    public static double power(double x, double y) {
        return x == 1 || (x == -1 && Double.isInfinite(y)) ? 1 : Math.pow(x, y);
    }

    @Nullable Object arithmetic(
            int operation, @Nullable Object left, @Nullable Object right, int leftRegister, int rightRegister) {
        if (operation == Lua.OP_POW && ConstantGuard.MARK.equals(right)) {
            return left;
        }
        Double x = Values.asNumber(left, budget);
        Double y = Values.asNumber(right, budget);
        if (x != null && y != null) {
            return compute(operation, x, y);
        }
        Object handler = eitherMetamethod(left, right, ARITHMETIC.get(operation - Lua.OP_ADD));
        if (handler == null) {
            throw machine.typeError(
                    "perform arithmetic on", x == null ? left : right, x == null ? leftRegister : rightRegister);
        }
        return machine.call(handler, left, right);
    }

    int length(@Nullable Object value, int register) {
        if (value instanceof Table table) {
            return table.length();
        }
        if (value instanceof String text) {
            return text.length();
        }
        throw machine.typeError("get length of", value, register);
    }

    /** Joins the slots from {@code first} to {@code last}, inclusive, from the right. It overwrites them. */
    @Nullable Object concatenate(Coroutine thread, int first, int last) {
        while (last > first) {
            int from = last + 1;
            while (from > first && Values.isStringOrNumber(thread.stack[from - 1])) {
                from--;
            }
            Object joined = from < last ? join(thread.stack, from, last) : joinByMetamethod(thread, last - 1);
            last = Math.min(from, last - 1);
            thread.stack[last] = joined;
        }
        return thread.stack[first];
    }

    private String join(@Nullable Object[] stack, int first, int last) {
        String[] parts = new String[last - first + 1];
        long size = 0;
        for (int i = 0; i < parts.length; i++) {
            Object part = stack[first + i];
            parts[i] = part instanceof Double number ? Numbers.toString(number, budget) : (String) part;
            size += parts[i].length();
        }
        budget.allocateString(size);
        return parts.length == 2 ? parts[0].concat(parts[1]) : String.join("", parts);
    }

    private @Nullable Object joinByMetamethod(Coroutine thread, int slot) {
        Object handler = eitherMetamethod(thread.stack[slot], thread.stack[slot + 1], "__concat");
        if (handler == null) {
            int wrong = Values.isStringOrNumber(thread.stack[slot]) ? slot + 1 : slot;
            throw machine.typeError("concatenate", thread.stack[wrong], wrong - thread.frame().base);
        }
        return machine.call(handler, thread.stack[slot], thread.stack[slot + 1]);
    }

    boolean areEqual(@Nullable Object left, @Nullable Object right) {
        if (Values.rawEquals(left, right, budget)) {
            return true;
        }
        Object handler = left instanceof Table ? sharedMetamethod(left, right, "__eq") : null;
        return handler != null && Values.isTrue(machine.call(handler, left, right));
    }

    public boolean isLess(@Nullable Object left, @Nullable Object right, boolean orEqual) {
        if (left instanceof Double x && right instanceof Double y) {
            return orEqual ? x <= y : x < y;
        }
        if (left instanceof String x && right instanceof String y) {
            budget.scan(Math.min(x.length(), y.length()));
            return orEqual ? x.compareTo(y) <= 0 : x.compareTo(y) < 0;
        }
        return isLessByMetamethod(left, right, orEqual);
    }

    private boolean isLessByMetamethod(@Nullable Object left, @Nullable Object right, boolean orEqual) {
        Object handler = sharedMetamethod(left, right, orEqual ? "__le" : "__lt");
        if (handler != null) {
            return Values.isTrue(machine.call(handler, left, right));
        }
        Object opposite = sharedMetamethod(left, right, "__lt");
        if (opposite != null) {
            return !Values.isTrue(machine.call(opposite, right, left));
        }
        String one = Values.typeOf(left);
        String other = Values.typeOf(right);
        throw LuaError.runtime(
                "attempt to compare " + (one.equals(other) ? "two " + one + " values" : one + " with " + other));
    }

    private @Nullable Object eitherMetamethod(@Nullable Object left, @Nullable Object right, String event) {
        Object handler = metamethod(left, event);
        return handler != null ? handler : metamethod(right, event);
    }

    private @Nullable Object sharedMetamethod(@Nullable Object left, @Nullable Object right, String event) {
        Object handler = metamethod(left, event);
        return handler != null && handler.equals(metamethod(right, event)) ? handler : null;
    }
}
