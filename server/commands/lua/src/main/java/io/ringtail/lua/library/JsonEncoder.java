package io.ringtail.lua.library;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Userdata;
import io.ringtail.lua.vm.Values;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** One call of {@code cjson.encode}. An empty table is an object, and a number has at most 14 digits. */
final class JsonEncoder {
    /** The characters that have a short escape, and at the same index what follows the backslash. */
    static final String ESCAPED = "\"\\/\b\f\n\r\t";

    static final String ESCAPES = "\"\\/bfnrt";

    private final Budget budget;
    private final JsonLibrary settings;
    private final Buffer out;

    JsonEncoder(Budget budget, JsonLibrary settings) {
        this.budget = budget;
        this.settings = settings;
        out = Buffer.open(budget);
    }

    String encode(@Nullable Object value) {
        try {
            value(value, 1);
        } catch (StackOverflowError e) {
            throw LuaError.outOfStack();
        }
        return out.finish();
    }

    private void value(@Nullable Object value, int depth) {
        switch (value) {
            case null -> out.add("null");
            case String text -> string(text);
            case Double number -> out.add(number(number));
            case Table table -> table(table, depth);
            case Boolean truth -> out.add(truth.toString());
            case Userdata _ -> out.add("null");
            default -> throw refusal(value, "type not supported");
        }
    }

    private void table(Table table, int depth) {
        if (settings.exceeds(JsonLibrary.Setting.ENCODE_DEPTH, depth)) {
            throw LuaError.library("Cannot serialise, excessive nesting (" + depth + ")");
        }
        int length = arrayLength(table);
        if (length > 0) {
            for (int i = 0; i < length; i++) {
                out.add(i == 0 ? '[' : ',');
                value(table.get(i + 1), depth + 1);
            }
            out.add(']');
            return;
        }
        out.add('{');
        String separator = "";
        for (int slot = table.nextSlot(-1); slot >= 0; slot = table.nextSlot(slot)) {
            key(separator, table.keyAt(slot));
            value(table.valueAt(slot), depth + 1);
            separator = ",";
        }
        out.add('}');
    }

    private void key(String separator, Object key) {
        if (!Values.isStringOrNumber(key)) {
            throw refusal(key, "table key must be a number or string");
        }
        out.add(separator);
        string(key instanceof Double number ? number(number) : (String) key);
        out.add(':');
    }

    /** Not positive for a table that becomes an object. */
    private int arrayLength(Table table) {
        double length = TableLibrary.arrayLength(table);
        if (length > Integer.MAX_VALUE) {
            return 0;
        }
        double ratio = settings.get(JsonLibrary.Setting.SPARSE_RATIO);
        boolean isSparse = ratio > 0
                && length > settings.get(JsonLibrary.Setting.SPARSE_SAFE_LENGTH)
                && length > ratio * table.count();
        if (isSparse && settings.get(JsonLibrary.Setting.SPARSE_AS_OBJECT) == 0) {
            throw refusal(table, "excessively sparse array");
        }
        return isSparse ? 0 : (int) length;
    }

    private String number(double number) {
        if (!Double.isFinite(number)) {
            return switch (settings.get(JsonLibrary.Setting.ENCODE_INVALID_NUMBERS)) {
                case 0 -> throw refusal(number, "must not be NaN or Inf");
                case 1 -> Double.isNaN(number) ? "nan" : Numbers.toString(number);
                default -> "null";
            };
        }
        int digits = settings.get(JsonLibrary.Setting.PRECISION);
        if (digits == Numbers.DIGITS) {
            return Numbers.toString(number, budget);
        }
        budget.step(Numbers.formatSteps(number));
        return Numbers.withDigits(number, digits);
    }

    private void string(String text) {
        budget.step(text.length() / 8);
        out.add('"');
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\' || c == '/' || c == 127) {
                out.add(text, copied, i).add('\\');
                copied = i + 1;
                int escape = ESCAPED.indexOf(c);
                if (escape >= 0) {
                    out.add(ESCAPES.charAt(escape));
                } else {
                    out.add('u').add(HexFormat.of().toHexDigits(c));
                }
            }
        }
        out.add(text, copied, text.length()).add('"');
    }

    private static LuaError refusal(Object value, String reason) {
        return LuaError.library("Cannot serialise " + Values.typeOf(value) + ": " + reason);
    }
}
