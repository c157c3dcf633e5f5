package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.FAST;

import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import net.openhft.hashing.LongHashFunction;
import org.jspecify.annotations.Nullable;

/** Conditions on the value of a string, with which a lock is given back or prolonged without a script. Stateless. */
final class ConditionCommands {
    private static final int DIGEST_SIZE = 16;
    private static final List<String> CONDITIONS = List.of("IFEQ", "IFNE", "IFDEQ", "IFDNE");

    private ConditionCommands() {}

    static void register(CommandTable table) {
        table.addWrite("delex", -2, ConditionCommands::delex)
                .flags(FAST)
                .docs("8.4.0", "O(N), N bytes of the value", "Deletes a key, on a condition if asked.",
                        "key [IFEQ value|IFNE value|IFDEQ digest|IFDNE digest]");
        table.addWrite("delifeq", 3, ConditionCommands::delifeq)
                .flags(FAST)
                .docs("9.0.0", "O(N), N bytes of the value", "Deletes a key if it has a value.", "key value");
        table.addRead("digest", 2, ConditionCommands::digest)
                .flags(FAST)
                .docs("8.4.0", "O(N), N bytes of the value", "The XXH3 hash of a string.", "key");
    }

    /** Which of the four conditions an argument names; -1 for none. */
    static int condition(Call call, int index) {
        for (int i = 0; i < CONDITIONS.size(); i++) {
            if (call.is(index, CONDITIONS.get(i))) {
                return i;
            }
        }
        return -1;
    }

    /** Whether the condition at an index holds, with the argument behind it, for a string or for none. */
    static boolean holds(Call call, int index, @Nullable Record string) {
        boolean isOfDigest = call.is(index, "IFDEQ") || call.is(index, "IFDNE");
        byte[] wanted = call.bytes(index + 1);
        if (string != null && isOfDigest && wanted.length != DIGEST_SIZE) {
            throw new CommandException("ERR must be exactly " + DIGEST_SIZE + " hexadecimal characters");
        }
        boolean isEqual = string != null && (isOfDigest
                ? digestOf(string).equalsIgnoreCase(new String(wanted, StandardCharsets.US_ASCII))
                : has(string, wanted));
        return isEqual == (call.is(index, "IFEQ") || call.is(index, "IFDEQ"));
    }

    private static boolean has(Record string, byte[] value) {
        int from = string.valueOffset();
        return Arrays.equals(string.valueArray(), from, from + string.valueSize(), value, 0, value.length);
    }

    private static String digestOf(Record string) {
        long hash = LongHashFunction.xx3().hashBytes(string.valueArray(), string.valueOffset(), string.valueSize());
        return HexFormat.of().toHexDigits(hash);
    }

    private static void delex(Call call) {
        boolean hasCondition = call.count() == 4;
        if (!hasCondition && call.count() != 2) {
            throw CommandException.wrongArity("delex");
        }
        boolean isFound = call.data().read(call.key(1), call.record(), hasCondition ? ValuePart.ALL : ValuePart.NONE);
        if (isFound && hasCondition && call.record().showsCollection()) {
            throw new CommandException("ERR Key should be of string type if conditions are specified");
        }
        if (isFound && hasCondition && condition(call, 2) < 0) {
            throw new CommandException("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        }
        delete(call, isFound && (!hasCondition || holds(call, 2, call.record())));
    }

    private static void delifeq(Call call) {
        delete(call, call.readString(call.key(1), call.record()) && has(call.record(), call.bytes(2)));
    }

    private static void delete(Call call, boolean deletes) {
        if (deletes) {
            call.data().deleteFound(call.key(1), call.record());
            call.changed(KeyEvent.DEL, 1);
        }
        call.reply().integer(deletes ? 1 : 0);
    }

    private static void digest(Call call) {
        if (call.readString(call.key(1), call.record())) {
            call.reply().bulk(digestOf(call.record()));
        } else {
            call.reply().nullBulk();
        }
    }
}
