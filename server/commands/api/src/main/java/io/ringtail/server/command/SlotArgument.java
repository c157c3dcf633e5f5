package io.ringtail.server.command;

import io.ringtail.engine.record.HashSlot;

/** Reads the number of a hash slot. Stateless. */
public final class SlotArgument {
    private static final String INVALID = "ERR Invalid or out of range slot";

    private SlotArgument() {}

    public static int of(Call call, int index) {
        long slot = call.integer(index, 0, INVALID);
        if (slot >= HashSlot.COUNT) {
            throw new CommandException(INVALID);
        }
        return (int) slot;
    }
}
