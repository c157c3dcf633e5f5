package io.ringtail.lua;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import io.ringtail.protocol.Decimal;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Makes a Lua value of one reply of the {@link Host}, which is trusted to be well formed. Confined to one call. */
final class ReplyReader {
    private final Budget budget;
    private final byte[] array;
    private int at;

    ReplyReader(Budget budget, ByteBuffer reply) {
        this.budget = budget;
        array = reply.array();
        at = reply.arrayOffset() + reply.position();
    }

    @Nullable Object read() {
        byte type = array[at];
        int from = at + 1;
        int to = from;
        while (array[to] != '\r') {
            to++;
        }
        at = to + 2;
        return switch (type) {
            case ':' -> Double.valueOf((double) Decimal.parse(array, from, to));
            case '+' -> Table.of(budget, "ok", string(from, to));
            case '-' -> error(string(from, to));
            case '_' -> null;
            case '#' -> Boolean.valueOf(array[from] == 't');
            case ',' -> Table.of(budget, "double", Numbers.parse(string(from, to)));
            case '(' -> Table.of(budget, "big_number", string(from, to));
            default -> counted(type, (int) Decimal.parse(array, from, to));
        };
    }

    private @Nullable Object counted(byte type, int count) {
        if (count < 0) {
            return false;
        }
        return switch (type) {
            case '$' -> bulk(count);
            case '*', '>' -> list(count);
            case '%' -> Table.of(budget, "map", entries(count, true));
            case '~' -> Table.of(budget, "set", entries(count, false));
            case '=' -> verbatim(bulk(count));
            case '|' -> {
                entries(count, true);
                yield read();
            }
            default -> throw new IllegalArgumentException("no reply begins with the byte " + type);
        };
    }

    private Table error(String text) {
        Table error = Table.of(budget, "err", text);
        error.set("ignore_error_stats_update", true);
        return error;
    }

    private Table verbatim(String text) {
        Table parts = Table.of(budget, "string", text.substring(4));
        parts.set("format", text.substring(0, 3));
        return Table.of(budget, "verbatim_string", parts);
    }

    private Table list(int count) {
        Table table = budget.hold(new Table(budget, count, 0));
        for (int i = 1; i <= count; i++) {
            table.set(i, read());
        }
        return table;
    }

    private Table entries(int count, boolean haveValues) {
        Table table = budget.hold(new Table(budget));
        for (int i = 0; i < count; i++) {
            table.set(read(), haveValues ? read() : (Object) true);
        }
        return table;
    }

    private String bulk(int size) {
        String text = string(at, at + size);
        at += size + 2;
        return text;
    }

    private String string(int from, int to) {
        budget.allocateString(to - from);
        return Strings.of(array, from, to - from);
    }
}
