package io.ringtail.lua.vm;

/** A value that has nothing but its identity, such as {@code cjson.null}. */
public final class Userdata extends HeapObject {
    public Userdata(Budget budget) {
        super(budget, 0);
    }

    @Override
    long measure(Census census) {
        return 0;
    }

    @Override
    String describe() {
        return "userdata: (nil)";
    }
}
