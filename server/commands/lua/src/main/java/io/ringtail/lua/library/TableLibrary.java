package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import org.jspecify.annotations.Nullable;

/** The table {@code table}. */
final class TableLibrary {
    private TableLibrary() {}

    static Table create(Budget budget) {
        return new Builtins(new Table(budget))
                .define("concat", TableLibrary::concat)
                .define("foreach", TableLibrary::forEach)
                .define("foreachi", TableLibrary::forEachIndex)
                .define("getn", call -> (double) call.table(1).length())
                .define("maxn", call -> largestKey(call.table(1)))
                .define("insert", TableLibrary::insert)
                .define("remove", TableLibrary::remove)
                .define("setn", _ -> {
                    throw LuaError.library("'setn' is obsolete");
                })
                .define("sort", TableSort::sort)
                .table();
    }

    private static String concat(Arguments call) {
        String separator = call.string(2, "");
        Table table = call.table(1);
        int first = call.integer(3, 1);
        int last = call.integer(4, table.length());
        Buffer out = Buffer.open(call.budget());
        for (long i = first; i <= last; i++) {
            Object value = table.get((int) i);
            String text = value instanceof Double n ? Numbers.toString(n, call.budget()) : Values.asString(value);
            if (text == null) {
                throw LuaError.library(
                        "invalid value (" + Values.typeOf(value) + ") at index " + i + " in table for 'concat'");
            }
            out.add(text).add(i < last ? separator : "");
        }
        return out.finish();
    }

    private static Object forEach(Arguments call) {
        Table table = call.table(1);
        Object action = call.function(2);
        for (int slot = table.nextSlot(-1); slot >= 0; slot = table.nextSlot(slot)) {
            Object result = call.machine().call(action, table.keyAt(slot), table.valueAt(slot));
            if (result != null) {
                return result;
            }
        }
        return Values.none();
    }

    private static Object forEachIndex(Arguments call) {
        Table table = call.table(1);
        Object action = call.function(2);
        for (int i = 1, length = table.length(); i <= length; i++) {
            Object result = call.machine().call(action, (double) i, table.get(i));
            if (result != null) {
                return result;
            }
        }
        return Values.none();
    }

    private static double largestKey(Table table) {
        double largest = 0;
        for (int slot = table.nextSlot(-1); slot >= 0; slot = table.nextSlot(slot)) {
            if (table.keyAt(slot) instanceof Double key) {
                largest = Math.max(largest, key);
            }
        }
        return largest;
    }

    /** The largest key if all keys are positive integers; otherwise -1. */
    static double arrayLength(Table table) {
        double largest = 0;
        for (int slot = table.nextSlot(-1); slot >= 0; slot = table.nextSlot(slot)) {
            if (!(table.keyAt(slot) instanceof Double key) || key < 1 || key != Math.floor(key)) {
                return -1;
            }
            largest = Math.max(largest, key);
        }
        return largest;
    }

    private static Object insert(Arguments call) {
        Table table = call.table(1);
        if (call.count() != 2 && call.count() != 3) {
            throw LuaError.library("wrong number of arguments to 'insert'");
        }
        int end = table.length() + 1;
        int position = call.count() == 2 ? end : call.integer(2);
        for (int i = end; i > position; i--) {
            call.budget().step(1);
            table.set(i, table.get(i - 1));
        }
        table.set(position, call.get(call.count()));
        return Values.none();
    }

    private static @Nullable Object remove(Arguments call) {
        Table table = call.table(1);
        int last = table.length();
        int position = call.integer(2, last);
        if (position < 1 || position > last) {
            return Values.none();
        }
        Object removed = table.get(position);
        for (int i = position; i < last; i++) {
            call.budget().step(1);
            table.set(i, table.get(i + 1));
        }
        table.set(last, null);
        return removed;
    }
}
