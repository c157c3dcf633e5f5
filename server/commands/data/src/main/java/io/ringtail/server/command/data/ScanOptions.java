package io.ringtail.server.command.data;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.SlotArgument;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code SCAN}, {@code CLUSTERSCAN} and the scans of elements. Immutable.
 *
 * @param type in lower case; null for any
 * @param slot that {@code CLUSTERSCAN} stays in
 */
record ScanOptions(int count, GlobPattern pattern, @Nullable String type, int slot, boolean withValues) {
    static final int ALL_SLOTS = -1;

    private static final int USUAL_COUNT = 10;

    /** Keys or elements that one call looks at, whatever COUNT asks for. */
    private static final int COUNT_MAX = 1 << 20;

    /** @param collection the type whose elements are scanned; null for a scan of keys */
    static ScanOptions of(Call call, @Nullable CollectionType collection, boolean takesSlot) {
        int count = USUAL_COUNT;
        boolean withValues = collection != null && collection.hasValues();
        byte[] pattern = {'*'};
        String type = null;
        int slot = ALL_SLOTS;
        for (int i = collection == null ? 2 : 3; i < call.count(); i++) {
            if (call.is(i, "NOVALUES")) {
                if (collection != CollectionType.HASH) {
                    throw new CommandException("ERR NOVALUES option can only be used in HSCAN");
                }
                withValues = false;
            } else if (collection != null && call.is(i, "NOSCORES")) {
                if (collection != CollectionType.SORTED_SET) {
                    throw new CommandException("ERR NOSCORES option can only be used in ZSCAN");
                }
                withValues = false;
            } else if (i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            } else if (call.is(i, "COUNT")) {
                count = (int) Math.min(call.integerAtLeast(++i, 1, "ERR syntax error"), COUNT_MAX);
            } else if (call.is(i, "MATCH")) {
                pattern = call.bytes(++i);
            } else if (collection == null && call.is(i, "TYPE")) {
                type = call.text(++i).toLowerCase(Locale.ROOT);
            } else if (!takesSlot || !call.is(i, "SLOT")) {
                throw CommandException.SYNTAX;
            } else if (slot != ALL_SLOTS) {
                throw new CommandException("ERR SLOT option can only be specified once");
            } else {
                slot = SlotArgument.of(call, ++i);
            }
        }
        slot = slot == ALL_SLOTS ? slotOf(pattern) : slot;
        return new ScanOptions(count, new GlobPattern(pattern), type, slot, withValues);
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
