package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Builtin;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Userdata;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The table {@code cjson}, and the settings that a script makes through it. */
final class JsonLibrary {
    /** The depth that no setting raises. */
    private static final int MAX_DEPTH = 1000;

    private static final List<String> SWITCH = List.of("off", "on", "null");

    /** A number or a switch. The value of a switch is the index of its word. */
    enum Setting {
        SPARSE_AS_OBJECT(0, 0, 1),
        SPARSE_RATIO(2, 0, Integer.MAX_VALUE),
        SPARSE_SAFE_LENGTH(10, 0, Integer.MAX_VALUE),
        ENCODE_DEPTH(MAX_DEPTH, 1, Integer.MAX_VALUE),
        DECODE_DEPTH(MAX_DEPTH, 1, Integer.MAX_VALUE),
        PRECISION(Numbers.DIGITS, 1, Numbers.DIGITS),
        KEEP_BUFFER(1, 0, 1),
        ENCODE_INVALID_NUMBERS(0, 0, 2),
        DECODE_INVALID_NUMBERS(1, 0, 1);

        private final int initial;
        private final int least;
        private final int most;

        Setting(int initial, int least, int most) {
            this.initial = initial;
            this.least = least;
            this.most = most;
        }
    }

    final Userdata nullValue;
    private final Map<Setting, Integer> changed = new HashMap<>();

    JsonLibrary(Userdata nullValue) {
        this.nullValue = nullValue;
    }

    void reset() {
        changed.clear();
    }

    int get(Setting setting) {
        Integer value = changed.get(setting);
        return value == null ? setting.initial : value;
    }

    boolean exceeds(Setting limit, int depth) {
        return depth > Math.min(MAX_DEPTH, get(limit));
    }

    Table create(Budget budget) {
        Table json = new Table(budget);
        json.set("null", nullValue);
        json.set("_NAME", "cjson");
        json.set("_VERSION", "2.1.0");
        return new Builtins(json).define("encode", call -> new JsonEncoder(budget, this).encode(single(call).get(1)))
                .define("decode", call -> new JsonDecoder(budget, this, single(call).string(1)).decode())
                .define("encode_sparse_array",
                        access(Setting.SPARSE_AS_OBJECT, Setting.SPARSE_RATIO, Setting.SPARSE_SAFE_LENGTH))
                .define("encode_max_depth", access(Setting.ENCODE_DEPTH))
                .define("decode_max_depth", access(Setting.DECODE_DEPTH))
                .define("encode_number_precision", access(Setting.PRECISION))
                .define("encode_keep_buffer", access(Setting.KEEP_BUFFER))
                .define("encode_invalid_numbers", access(Setting.ENCODE_INVALID_NUMBERS))
                .define("decode_invalid_numbers", access(Setting.DECODE_INVALID_NUMBERS))
                .define("new", _ -> new JsonLibrary(nullValue).create(budget))
                .table();
    }

    private static Arguments single(Arguments call) {
        call.check(call.count() == 1, 1, "expected 1 argument");
        return call;
    }

    /** A function that changes the settings for which it gets an argument, and returns all of them. */
    private Builtin.Body access(Setting... settings) {
        return call -> {
            call.check(call.count() <= settings.length, settings.length + 1, "found too many arguments");
            Object[] values = new Object[settings.length];
            Arrays.setAll(values, i -> settings[i].most < SWITCH.size()
                    ? accessSwitch(call, i + 1, settings[i])
                    : accessNumber(call, i + 1, settings[i]));
            return values;
        };
    }

    private Object accessNumber(Arguments call, int position, Setting setting) {
        int value = call.integer(position, get(setting));
        if (value < setting.least || value > setting.most) {
            throw call.bad(1, "expected integer between " + setting.least + " and " + setting.most);
        }
        changed.put(setting, value);
        return (double) value;
    }

    private Object accessSwitch(Arguments call, int position, Setting setting) {
        String word = call.get(position) instanceof Boolean on
                ? SWITCH.get(on ? 1 : 0)
                : call.string(position, SWITCH.get(get(setting)));
        int value = SWITCH.indexOf(word);
        if (value < 0 || value > setting.most) {
            throw call.bad(position, "invalid option '" + word + "'");
        }
        changed.put(setting, value);
        return value > 1 ? word : Boolean.valueOf(value == 1);
    }
}
