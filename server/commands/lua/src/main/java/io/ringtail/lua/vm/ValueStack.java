package io.ringtail.lua.vm;

import org.jspecify.annotations.Nullable;

/**
 * The values of a coroutine, as far as an open {@link Upvalue} needs them.
 */
public abstract class ValueStack extends HeapObject {
    @Nullable
    Object[] stack = new Object[16];

    ValueStack(Budget budget, long size) {
        super(budget, size);
    }
}
