package io.ringtail.lua.vm;

import org.jspecify.annotations.Nullable;

/**
 * An error that a script can catch. The frames stay as they are while it is thrown, so {@link Machine#valueOf} can add
 * the script's line where the error is caught.
 */
public final class LuaError extends RuntimeException {
    private final @Nullable Object value;

    /** How many calls below the current one the error is blamed on; negative for none. */
    final int level;

    private final boolean isOutOfMemory;

    private LuaError(@Nullable Object value, int level) {
        this(value, level, false);
    }

    private LuaError(@Nullable Object value, int level, boolean isOutOfMemory) {
        super(null, null, false, false);
        this.isOutOfMemory = isOutOfMemory;
        this.value = value;
        this.level = level;
    }

    /** An error with exactly this value. */
    public static LuaError of(@Nullable Object value) {
        return new LuaError(value, -1);
    }

    /** The script has met the limit of its memory. */
    static LuaError outOfMemory(String limit) {
        return new LuaError("not enough memory: " + limit, -1, true);
    }

    public boolean isOutOfMemory() {
        return isOutOfMemory;
    }

    /** An operation of the language has failed. */
    public static LuaError runtime(String message) {
        return new LuaError(message, 0);
    }

    /** A builtin blames its caller. */
    public static LuaError library(String message) {
        return new LuaError(message, 1);
    }

    /**
     * A builtin's recursion has used up the thread's stack before reaching its own limit. That may happen deep inside
     * nested calls, because the size of a frame depends on how far the JVM has compiled its method.
     */
    public static LuaError outOfStack() {
        return library("C stack overflow");
    }

    /** The value, without a line. */
    public @Nullable Object value() {
        return value;
    }
}
