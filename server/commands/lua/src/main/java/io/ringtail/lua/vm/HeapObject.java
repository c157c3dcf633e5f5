package io.ringtail.lua.vm;

import java.util.HexFormat;

/** Something that has an identity and occupies memory of a {@link Budget}. */
public abstract class HeapObject {
    /** Takes the place of an address. It is a serial number, so that a simulation can be repeated. */
    final int id;

    /** The last census that has counted this object. */
    int census;

    HeapObject(Budget budget, long size) {
        budget.allocate(size);
        id = budget.nextId();
    }

    /** Shows the census all that this object refers to, and returns the object's own bytes. */
    abstract long measure(Census census);

    /** What {@code type} returns for this. */
    String typeName() {
        return "userdata";
    }

    /** What {@code tostring} returns without a metamethod. */
    String describe() {
        return typeName() + ": 0x" + HexFormat.of().toHexDigits(id);
    }
}
