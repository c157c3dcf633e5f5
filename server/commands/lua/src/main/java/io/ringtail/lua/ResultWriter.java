package io.ringtail.lua;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import io.ringtail.protocol.ReplyWriter;
import org.jspecify.annotations.Nullable;

/** Writes what a script returns as one reply. Calls no metamethods. Confined to one thread. */
final class ResultWriter {
    /** A table may contain itself. At this depth an error takes its place. */
    private static final int MAX_DEPTH = 250;

    private final Budget budget;
    private final long limitBytes;
    private boolean keepsBooleans;
    private int start;

    ResultWriter(Budget budget, long limitBytes) {
        this.budget = budget;
        this.limitBytes = Math.min(limitBytes, 1 << 30);
    }

    /** Writes all of the reply or nothing. Returns the text of the reply if that is an error. */
    @Nullable String write(@Nullable Object result, int scriptProtocolVersion, ReplyWriter out) {
        keepsBooleans = scriptProtocolVersion == 3;
        start = out.mark();
        try {
            value(result, 0, out);
        } catch (RuntimeException e) {
            out.rollback(Math.min(start, out.size()));
            throw e;
        }
        return result instanceof Table table && table.get("err") instanceof String error ? Strings.toText(error) : null;
    }

    private void value(@Nullable Object value, int depth, ReplyWriter out) {
        budget.step(2);
        if (out.size() - start > limitBytes) {
            throw LuaError.of("the reply of the script is larger than " + limitBytes + " bytes");
        }
        if (value instanceof Double number) {
            out.integer(Numbers.toLong(number));
        } else if (value instanceof String text) {
            out.bulk(Strings.bytes(counted(text)));
        } else if (value instanceof Table table) {
            table(table, depth + 1, out);
        } else if (value instanceof Boolean truth && keepsBooleans) {
            out.bool(truth);
        } else if (value instanceof Boolean truth && truth) {
            out.integer(1);
        } else {
            out.nullBulk();
        }
    }

    private void table(Table table, int depth, ReplyWriter out) {
        if (depth > MAX_DEPTH) {
            out.error("ERR reached lua stack limit");
        } else if (table.isPlainArray()) {
            list(table, depth, out);
        } else if (table.get("err") instanceof String error) {
            raw(oneLine(Strings.trimLineEnds("-" + Strings.beforeZero(counted(error)))), out);
        } else if (table.get("ok") instanceof String status) {
            raw("+" + oneLine(Strings.beforeZero(counted(status))), out);
        } else if (table.get("double") instanceof Double number) {
            out.doubleValue(number);
        } else if (table.get("big_number") instanceof String digits) {
            out.bigNumber(Strings.toText(oneLine(counted(digits))));
        } else if (table.get("verbatim_string") instanceof Table parts
                && parts.get("format") instanceof String format
                && parts.get("string") instanceof String text) {
            verbatim(counted(format), counted(text), out);
        } else if (table.get("map") instanceof Table map) {
            out.mapHeader(map.count());
            for (int slot = map.nextSlot(-1); slot >= 0; slot = map.nextSlot(slot)) {
                value(map.keyAt(slot), depth, out);
                value(map.valueAt(slot), depth, out);
            }
        } else if (table.get("set") instanceof Table set) {
            out.setHeader(set.count());
            for (int slot = set.nextSlot(-1); slot >= 0; slot = set.nextSlot(slot)) {
                value(set.keyAt(slot), depth, out);
            }
        } else {
            list(table, depth, out);
        }
    }

    private void list(Table table, int depth, ReplyWriter out) {
        int count = 0;
        while (table.get(count + 1) != null) {
            budget.step(1);
            count++;
        }
        out.arrayHeader(count);
        for (int i = 1; i <= count; i++) {
            value(table.get(i), depth, out);
        }
    }

    private static void verbatim(String format, String text, ReplyWriter out) {
        if (out.protocolVersion() == 2) {
            out.bulk(Strings.bytes(text));
        } else {
            raw("=" + (text.length() + 4), out);
            raw((Strings.beforeZero(format) + "   ").substring(0, 3) + ":" + text, out);
        }
    }

    private String counted(String text) {
        budget.scan(text.length());
        return text;
    }

    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }

    private static void raw(String line, ReplyWriter out) {
        out.raw(Strings.bytes(line + "\r\n"), 0, line.length() + 2);
    }
}
