package io.ringtail.lua.vm;

/** A function that is written in Lua: its code, the outer variables that it uses, and its globals. */
public final class Closure extends FunctionValue {
    final Code code;
    final Upvalue[] upvalues;
    private Table environment;

    Closure(Budget budget, Code code, Table environment) {
        super(budget, size(code));
        this.code = code;
        this.environment = environment;
        upvalues = new Upvalue[code.upvalueNames.length];
    }

    public Table environment() {
        return environment;
    }

    public void environment(Table environment) {
        this.environment = environment;
    }

    private static long size(Code code) {
        return 48 + 48L * code.upvalueNames.length;
    }

    @Override
    long measure(Census census) {
        census.add(environment);
        census.add(code);
        for (Upvalue upvalue : upvalues) {
            census.add(upvalue.owner == null ? upvalue.get() : upvalue.owner);
        }
        return size(code);
    }
}
