package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The table {@code cmsgpack}. */
final class MessagePackLibrary {
    private MessagePackLibrary() {}

    static Table create(Budget budget) {
        Table table = new Table(budget);
        table.set("_NAME", "cmsgpack");
        table.set("_VERSION", "lua-cmsgpack 0.4.0");
        return new Builtins(table).define("pack", MessagePackLibrary::pack)
                .define("unpack", call -> unpack(call, 0, 0))
                .define("unpack_one", call -> unpack(call, 1, call.integer(2, 0)))
                .define("unpack_limit", call -> unpack(call, call.integer(2), call.integer(3, 0)))
                .table();
    }

    private static String pack(Arguments call) {
        if (call.count() == 0) {
            throw LuaError.library("bad argument #0 to 'pack' (MessagePack pack needs input.)");
        }
        Buffer out = Buffer.open(call.budget());
        MessagePackEncoder encoder = new MessagePackEncoder(out);
        for (int i = 1; i <= call.count(); i++) {
            encoder.value(call.get(i), 0);
        }
        return out.finish();
    }

    /** With a limit or an offset, the first result is the offset of the next value, or -1 at the end. */
    private static Object unpack(Arguments call, int limit, int offset) {
        String data = call.string(1);
        if (offset < 0 || limit < 0) {
            throw LuaError.library(
                    "Invalid request to unpack with offset of " + offset + " and limit of " + data.length() + ".");
        }
        if (offset > data.length()) {
            throw LuaError.library("Start offset " + offset + " greater than input length " + data.length() + ".");
        }
        boolean takesAll = limit == 0 && offset == 0;
        MessagePackDecoder decoder = new MessagePackDecoder(call.budget(), data, offset);
        List<@Nullable Object> values = new ArrayList<>();
        while (decoder.offset() < data.length() && (takesAll || values.size() < limit)) {
            if (!call.canReturn(values.size() + 1)) {
                throw LuaError.library(
                        "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
            }
            try {
                values.add(decoder.value(0));
            } catch (StackOverflowError e) {
                throw LuaError.outOfStack();
            }
        }
        if (!takesAll) {
            values.addFirst(decoder.offset() == data.length() ? -1.0 : decoder.offset());
        }
        return values.toArray();
    }
}
