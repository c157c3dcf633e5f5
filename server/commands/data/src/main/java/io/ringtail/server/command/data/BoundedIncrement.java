package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One {@code INCREX}: an increment within bounds, with an expiry. A sum beyond a bound leaves the key alone, or with
 * {@code SATURATE} becomes that bound. Made for the command; confined to its thread.
 */
final class BoundedIncrement {
    private static final String NO_INTEGER = " is not an integer or out of range";
    private static final CommandException BOUNDS_CROSS =
            new CommandException("ERR LBOUND can't be greater than UBOUND");

    private final Call call;
    private long integerStep = 1;
    private @Nullable LongDouble floatStep;
    private boolean saturates;
    private boolean persists;
    private boolean keepsEarlierEnd;

    // The arguments that have the bounds and that name the expiry; 0 for none.
    private int lower;
    private int upper;
    private int expiry;

    private long askedEndMillis;

    static void register(CommandTable table) {
        table.addWrite("increx", -2, call -> new BoundedIncrement(call).run())
                .flags(DENYOOM, FAST)
                .docs(
                        "8.8.0",
                        "O(1)",
                        "Adds to the number that a key holds, within bounds, and says when the key ends.",
                        "key [BYFLOAT float|BYINT integer] [SATURATE] [LBOUND lowerbound] [UBOUND upperbound] [EX"
                                + " seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|PERSIST]"
                                + " [ENX]");
    }

    private BoundedIncrement(Call call) {
        this.call = call;
    }

    private void run() {
        readOptions();
        if (floatStep == null) {
            addInteger();
        } else {
            addFloat(floatStep);
        }
    }

    // ---- arguments

    private void readOptions() {
        boolean hasStep = false;
        for (int i = 2; i < call.count(); i++) {
            boolean hasValue = i + 1 < call.count();
            if (call.is(i, "BYINT") && hasValue && !hasStep) {
                hasStep = true;
                integerStep = call.integer(++i, Long.MIN_VALUE, "ERR Increment" + NO_INTEGER);
            } else if (call.is(i, "BYFLOAT") && hasValue && !hasStep) {
                hasStep = true;
                floatStep = real(++i, "Increment");
                if (!floatStep.isFinite()) {
                    throw new CommandException("ERR BYFLOAT increment cannot be Infinity");
                }
            } else if (call.is(i, "LBOUND") && hasValue && lower == 0) {
                lower = ++i;
            } else if (call.is(i, "UBOUND") && hasValue && upper == 0) {
                upper = ++i;
            } else if (call.is(i, "SATURATE") && !saturates) {
                saturates = true;
            } else if (call.is(i, "ENX") && !keepsEarlierEnd && !persists) {
                keepsEarlierEnd = true;
            } else if (call.is(i, "PERSIST") && !keepsEarlierEnd && !persists && expiry == 0) {
                persists = true;
            } else if (ExpireTime.isNamed(call, i) && hasValue && !persists && expiry == 0) {
                expiry = i++;
            } else {
                throw CommandException.SYNTAX;
            }
        }
    }

    /** Follows the checks of the bounds, so that a request with two mistakes gets the same error as from Redis. */
    private void readExpiry() {
        if (expiry > 0) {
            askedEndMillis = ExpireTime.ofNamed(call, expiry, "increx");
        } else if (keepsEarlierEnd) {
            throw new CommandException("ERR ENX flag requires an expiration");
        }
    }

    private LongDouble real(int index, String name) {
        Request request = call.request();
        try {
            return LongDouble.parse(request.array(), request.offset(index), request.size(index));
        } catch (CommandException e) {
            throw new CommandException("ERR " + name + " is not a valid float");
        }
    }

    // ---- adding

    private void addInteger() {
        long least = lower == 0 ? Long.MIN_VALUE : call.integer(lower, Long.MIN_VALUE, "ERR LBOUND" + NO_INTEGER);
        long most = upper == 0 ? Long.MAX_VALUE : call.integer(upper, Long.MIN_VALUE, "ERR UBOUND" + NO_INTEGER);
        if (least > most) {
            throw BOUNDS_CROSS;
        }
        readExpiry();
        Key key = call.key(1);
        Record record = call.record();
        boolean exists = call.readString(key, record);
        long value = exists ? Numbers.parseLong(record.valueArray(), record.valueOffset(), record.valueSize()) : 0;
        long sum = value + integerStep;
        boolean overflows = ((value ^ sum) & (integerStep ^ sum)) < 0;
        long bounded = overflows ? (integerStep > 0 ? most : least) : Math.clamp(sum, least, most);
        boolean changes = saturates || (!overflows && bounded == sum);
        long result = changes ? bounded : value;
        long applied = result - value;
        if (((result ^ value) & (result ^ applied)) < 0) {
            throw new CommandException("ERR applied increment would overflow");
        }
        if (changes) {
            long earlierEndMillis = exists ? record.expireAtMillis() : 0;
            change(exists, earlierEndMillis, KeyEvent.INCRBY, endMillis -> {
                if (call.data().mayCount(key, record, value, result)) {
                    // Increments of several nodes add up there, which written values would not.
                    call.data().increment(key, applied, record);
                    if (endMillis != earlierEndMillis) {
                        call.data().expire(key, endMillis);
                    }
                } else {
                    byte[] digits = call.strings().scratch(Numbers.MAX_LONG_DIGITS);
                    call.data().write(key, digits, 0, Numbers.formatLong(result, digits), endMillis);
                }
            });
        }
        call.reply().arrayHeader(2);
        call.reply().integer(result);
        call.reply().integer(applied);
    }

    private void addFloat(LongDouble step) {
        LongDouble least = lower == 0 ? LongDouble.LARGEST.negated() : real(lower, "LBOUND");
        LongDouble most = upper == 0 ? LongDouble.LARGEST : real(upper, "UBOUND");
        if (most.isBelow(least)) {
            throw BOUNDS_CROSS;
        }
        readExpiry();
        Key key = call.key(1);
        CounterCommands.checkCountsFractions(call, key);
        Record record = call.record();
        boolean exists = call.readString(key, record);
        LongDouble value = exists
                ? LongDouble.parse(record.valueArray(), record.valueOffset(), record.valueSize())
                : LongDouble.ZERO;
        if (!value.isFinite()) {
            throw new CommandException("ERR value cannot be Infinity");
        }
        LongDouble sum = value.plus(step);
        boolean changes = saturates || (sum.isFinite() && !sum.isBelow(least) && !most.isBelow(sum));
        LongDouble result = !changes ? value : sum.isBelow(least) ? least : most.isBelow(sum) ? most : sum;
        LongDouble applied = result.plus(value.negated());
        if (!applied.isFinite()) {
            throw new CommandException("ERR applied increment would be Infinity");
        }
        String text = result.toText();
        if (changes) {
            byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
            change(
                    exists,
                    exists ? record.expireAtMillis() : 0,
                    KeyEvent.INCRBYFLOAT,
                    endMillis -> call.data().write(key, bytes, 0, bytes.length, endMillis));
        }
        call.reply().arrayHeader(2);
        call.reply().doubleText(text);
        call.reply().doubleText(applied.toText());
    }

    /**
     * Finds the key's new expiry, and names the events.
     *
     * @param write stores the sum with an expiry; not called if that expiry has passed
     */
    private void change(boolean exists, long earlierEndMillis, KeyEvent event, LongConsumer write) {
        boolean setsEnd = expiry > 0 && !(keepsEarlierEnd && earlierEndMillis != 0);
        if (setsEnd && askedEndMillis <= call.data().nowMillis()) {
            if (exists) {
                call.data().delete(call.key(1));
                call.changed(KeyEvent.DEL, 1);
            }
            return;
        }
        write.accept(setsEnd ? askedEndMillis : persists ? 0 : earlierEndMillis);
        call.changed(event, 1);
        if (setsEnd) {
            call.changed(KeyEvent.EXPIRE, 1);
        } else if (persists && earlierEndMillis != 0) {
            call.changed(KeyEvent.PERSIST, 1);
        }
    }
}
