package io.ringtail.lua.vm;

/**
 * A value that can be called, whether it is written in Lua or in Java.
 */
public abstract class FunctionValue extends HeapObject {
    FunctionValue(Budget budget, long size) {
        super(budget, size);
    }

    @Override
    String typeName() {
        return "function";
    }
}
