package io.ringtail.lua.vm;

import org.jspecify.annotations.Nullable;

/** A function that is written in Java. */
public final class Builtin extends FunctionValue {
    private static final int BYTES = 128;

    final Body body;
    private final Object[] captured;

    /** The code of a function. It charges the budget for all work and memory that depend on its arguments. */
    public interface Body {
        /** Returns one value, or an {@code Object[]} of any number of values. */
        @Nullable Object call(Arguments arguments);
    }

    /** {@code captured} names the values that the body keeps alive. */
    public Builtin(Budget budget, Body body, Object... captured) {
        super(budget, BYTES);
        this.body = body;
        this.captured = captured;
    }

    @Override
    long measure(Census census) {
        census.addAll(captured);
        return BYTES;
    }
}
