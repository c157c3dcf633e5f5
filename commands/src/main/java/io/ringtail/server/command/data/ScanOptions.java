package io.ringtail.server.command.data;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.SlotArgument;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code SCAN} and {@code CLUSTERSCAN}. Immutable.
 *
 * @param type in lower case; null for any
 * @param slot that {@code CLUSTERSCAN} stays in
 */
record ScanOptions(
        long count, GlobPattern pattern, @Nullable String type, int slot) {
    static final int ALL_SLOTS = -1;

    private static final int USUAL_COUNT = 10;

    static ScanOptions of(Call call, boolean takesSlot) {
        long count = USUAL_COUNT;
        byte[] pattern = {'*'};
        String type = null;
        int slot = ALL_SLOTS;
        for (int i = 2; i < call.count(); i += 2) {
            if (call.is(i, "NOVALUES")) {
                throw ScanCommands.NOVALUES_OF_NO_HASH;
            } else if (i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            } else if (call.is(i, "COUNT")) {
                count = call.integer(i + 1);
                if (count < 1) {
                    throw CommandException.SYNTAX;
                }
            } else if (call.is(i, "MATCH")) {
                pattern = call.bytes(i + 1);
            } else if (call.is(i, "TYPE")) {
                type = call.text(i + 1).toLowerCase(Locale.ROOT);
            } else if (!takesSlot || !call.is(i, "SLOT")) {
                throw CommandException.SYNTAX;
            } else if (slot != ALL_SLOTS) {
                throw new CommandException("ERR SLOT option can only be specified once");
            } else {
                slot = SlotArgument.of(call, i + 1);
            }
        }
        return new ScanOptions(count, new GlobPattern(pattern), type, slot == ALL_SLOTS ? slotOf(pattern) : slot);
    }

    /** The slot of all keys that match, if the pattern spells out a hash tag before its first wildcard. */
    private static int slotOf(byte[] pattern) {
        int open = -1;
        for (int i = 0; i < pattern.length && "*?[\\".indexOf(pattern[i]) < 0; i++) {
            if (pattern[i] == '{' && open < 0) {
                open = i;
            } else if (pattern[i] == '}' && open >= 0) {
                return i == open + 1 ? ALL_SLOTS : HashSlot.of(pattern, 0, i + 1);
            }
        }
        return ALL_SLOTS;
    }
}
