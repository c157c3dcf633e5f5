package io.ringtail.lua.vm;

import org.jspecify.annotations.Nullable;

/** A local variable that closures share. It is <em>open</em>, a slot of a stack, until its block ends. */
final class Upvalue {
    final int slot;

    /** The coroutine with the stack; null once the variable is closed. */
    @Nullable ValueStack owner;

    /** The next open variable further down the stack. */
    @Nullable Upvalue below;

    private @Nullable Object value;

    Upvalue(ValueStack owner, int slot, @Nullable Upvalue below) {
        this.owner = owner;
        this.slot = slot;
        this.below = below;
    }

    @Nullable Object get() {
        return owner == null ? value : owner.stack[slot];
    }

    void set(@Nullable Object value) {
        if (owner == null) {
            this.value = value;
        } else {
            owner.stack[slot] = value;
        }
    }

    void close() {
        value = get();
        owner = null;
        below = null;
    }
}
