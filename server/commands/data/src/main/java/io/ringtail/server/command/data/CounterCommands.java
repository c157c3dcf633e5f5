package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Numbers;
import java.nio.charset.StandardCharsets;

/**
 * Strings counted with: {@code INCR} and its relatives. Stateless; each handler is confined to the thread that runs its
 * call.
 */
final class CounterCommands {
    private static final CommandException OVERFLOW =
            new CommandException("ERR increment or decrement would overflow");
    private static final CommandException DECREMENT_OVERFLOW = new CommandException("ERR decrement would overflow");
    private static final CommandException NOT_FINITE =
            new CommandException("ERR increment would produce NaN or Infinity");

    private static final CommandException NO_FLOATS = new CommandFailure(
            "ERR fractions are not counted where conflicts are kept as siblings: increments made at the same time could not be added up exactly");

    private CounterCommands() {}

    static void register(CommandTable table) {
        table.addWrite("incr", 2, call -> add(call, 1))
                .flags(DENYOOM, FAST, READS_FIRST)
                .docs("1.0.0", "O(1)", "Adds one to the integer a key holds; none counts as 0.", "key");
        table.addWrite("decr", 2, call -> add(call, -1))
                .flags(DENYOOM, FAST, READS_FIRST)
                .docs("1.0.0", "O(1)", "Takes one from the integer a key holds; none counts as 0.", "key");
        table.addWrite("incrby", 3, call -> add(call, call.integer(2)))
                .flags(DENYOOM, FAST, READS_FIRST)
                .docs("1.0.0", "O(1)", "Adds to the integer a key holds; none counts as 0.", "key increment");
        table.addWrite("decrby", 3, CounterCommands::decrby)
                .flags(DENYOOM, FAST, READS_FIRST)
                .docs("1.0.0", "O(1)", "Subtracts from the integer a key holds; none counts as 0.", "key decrement");
        BoundedIncrement.register(table);
        table.addWrite("incrbyfloat", 3, CounterCommands::incrbyfloat)
                .flags(DENYOOM, FAST)
                .docs(
                        "2.6.0",
                        "O(1)",
                        "Adds to the floating-point number a key holds; none counts as 0.",
                        "key increment");
    }

    private static void decrby(Call call) {
        long decrement = call.integer(2);
        if (decrement == Long.MIN_VALUE) {
            throw DECREMENT_OVERFLOW;
        }
        add(call, -decrement);
    }

    private static void add(Call call, long increment) {
        Key key = call.key(1);
        Record record = call.record();
        long value = 0;
        long expireAtMillis = 0;
        if (call.readString(key, record)) {
            value = Numbers.parseLong(record.valueArray(), record.valueOffset(), record.valueSize());
            expireAtMillis = record.expireAtMillis();
        }
        long sum = sum(value, increment);
        call.changed(KeyEvent.INCRBY, 1);
        if (call.data().mayCount(key, record, value, sum)) {
            call.data().increment(key, increment, record);
            call.reply().integer(sum);
            return;
        }
        byte[] digits = call.strings().scratch(Numbers.MAX_LONG_DIGITS);
        call.data().write(key, digits, 0, Numbers.formatLong(sum, digits), expireAtMillis);
        call.reply().integer(sum);
    }

    static long sum(long value, long increment) {
        try {
            return Math.addExact(value, increment);
        } catch (ArithmeticException e) {
            throw OVERFLOW;
        }
    }

    static byte[] sumAsText(LongDouble value, LongDouble increment) {
        LongDouble sum = value.plus(increment);
        if (!sum.isFinite()) {
            throw NOT_FINITE;
        }
        return sum.toText().getBytes(StandardCharsets.US_ASCII);
    }

    static void checkCountsFractions(Call call, Key key) {
        if (call.data().keepsSiblings(key)) {
            throw NO_FLOATS;
        }
    }

    private static void incrbyfloat(Call call) {
        Key key = call.key(1);
        checkCountsFractions(call, key);
        Record record = call.record();
        LongDouble value = LongDouble.ZERO;
        long expireAtMillis = 0;
        if (call.readString(key, record)) {
            value = LongDouble.parse(record.valueArray(), record.valueOffset(), record.valueSize());
            expireAtMillis = record.expireAtMillis();
        }
        Request request = call.request();
        LongDouble increment = LongDouble.parse(request.array(), request.offset(2), request.size(2));
        byte[] text = sumAsText(value, increment);
        call.data().write(key, text, 0, text.length, expireAtMillis);
        call.changed(KeyEvent.INCRBYFLOAT, 1);
        call.reply().bulk(text);
    }
}
