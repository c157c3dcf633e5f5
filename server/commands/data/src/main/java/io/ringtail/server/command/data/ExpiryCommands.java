package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;

/**
 * When keys end: set, asked and taken away. Stateless; each handler is confined to the thread that runs its call.
 *
 * <p>An expiry that is past already deletes.
 */
final class ExpiryCommands {
    private static final int NX = 1;
    private static final int XX = 2;
    private static final int GT = 4;
    private static final int LT = 8;

    private ExpiryCommands() {}

    static void register(CommandTable table) {
        String options = " [NX|XX|GT|LT]";
        table.addWrite("expire", -3, call -> expire(call, true, true, "expire"))
                .flags(FAST, READS_FIRST)
                .docs("1.0.0", "O(1)", "Has a key end after some seconds.", "key seconds" + options);
        table.addWrite("pexpire", -3, call -> expire(call, false, true, "pexpire"))
                .flags(FAST, READS_FIRST)
                .docs("2.6.0", "O(1)", "Has a key end after some milliseconds.", "key milliseconds" + options);
        table.addWrite("expireat", -3, call -> expire(call, true, false, "expireat"))
                .flags(FAST, READS_FIRST)
                .docs(
                        "1.2.0",
                        "O(1)",
                        "Has a key end at a time, in seconds since 1970.",
                        "key unix-time-seconds" + options);
        table.addWrite("pexpireat", -3, call -> expire(call, false, false, "pexpireat"))
                .flags(FAST, READS_FIRST)
                .docs(
                        "2.6.0",
                        "O(1)",
                        "Has a key end at a time, in milliseconds since 1970.",
                        "key unix-time-milliseconds" + options);
        table.addRead("ttl", 2, call -> remaining(call, true, true))
                .flags(FAST)
                .docs("1.0.0", "O(1)", "Answers after how many seconds a key ends.", "key");
        table.addRead("pttl", 2, call -> remaining(call, false, true))
                .flags(FAST)
                .docs("2.6.0", "O(1)", "Answers after how many milliseconds a key ends.", "key");
        table.addRead("expiretime", 2, call -> remaining(call, true, false))
                .flags(FAST)
                .docs("7.0.0", "O(1)", "Answers when a key ends, in seconds since 1970.", "key");
        table.addRead("pexpiretime", 2, call -> remaining(call, false, false))
                .flags(FAST)
                .docs("7.0.0", "O(1)", "Answers when a key ends, in milliseconds since 1970.", "key");
        table.addWrite("persist", 2, ExpiryCommands::persist)
                .flags(FAST)
                .docs("2.2.0", "O(1)", "Takes a key's expiry away.", "key");
    }

    private static void expire(Call call, boolean seconds, boolean relative, String command) {
        int options = options(call);
        long expireAtMillis = ExpireTime.ofCommand(call, 2, seconds, relative, command);
        DataView data = call.data();
        Key key = call.key(1);
        Record record = call.record();
        boolean isPast = expireAtMillis <= data.nowMillis();
        boolean found;
        if (options == 0 && !isPast) {
            found = data.expireIfThere(key, expireAtMillis);
        } else {
            found = data.read(key, record, ValuePart.NONE) && allows(options, record.expireAtMillis(), expireAtMillis);
            if (found && isPast) {
                data.deleteFound(key, record);
            } else if (found) {
                data.expire(key, expireAtMillis);
            }
        }
        if (found) {
            call.changed(isPast ? KeyEvent.DEL : KeyEvent.EXPIRE, 1);
        }
        call.reply().integer(found ? 1 : 0);
    }

    /** The option that an argument is; 0 when it is none. */
    static int option(Call call, int argument) {
        return call.is(argument, "NX") ? NX : call.is(argument, "XX") ? XX : call.is(argument, "GT") ? GT : call.is(argument, "LT") ? LT : 0;
    }

    private static int options(Call call) {
        int options = 0;
        for (int i = 3; i < call.count(); i++) {
            int option = option(call, i);
            if (option == 0) {
                throw new CommandException("ERR Unsupported option " + call.quoted(i));
            }
            options |= option;
        }
        if ((options & NX) != 0 && options != NX) {
            throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if ((options & (GT | LT)) == (GT | LT)) {
            throw new CommandException("ERR GT and LT options at the same time are not compatible");
        }
        return options;
    }

    /**
     * Whether the options let a key that ends at {@code current} (0: never, which counts as latest) end at
     * {@code wanted}.
     */
    static boolean allows(int options, long current, long wanted) {
        boolean expires = current != 0;
        return ((options & NX) == 0 || !expires)
                && ((options & XX) == 0 || expires)
                && ((options & GT) == 0 || (expires && wanted > current))
                && ((options & LT) == 0 || !expires || wanted < current);
    }

    private static void remaining(Call call, boolean seconds, boolean relative) {
        Record record = call.record();
        if (!call.data().read(call.key(1), record, ValuePart.NONE)) {
            call.reply().integer(-2);
            return;
        }
        long expireAtMillis = record.expireAtMillis();
        if (expireAtMillis == 0) {
            call.reply().integer(-1);
            return;
        }
        long millis = relative ? Math.max(0, expireAtMillis - call.data().nowMillis()) : expireAtMillis;
        call.reply().integer(seconds ? millis / 1000 + (millis % 1000 >= 500 ? 1 : 0) : millis);
    }

    private static void persist(Call call) {
        Record record = call.record();
        Key key = call.key(1);
        boolean expires = call.data().read(key, record, ValuePart.NONE) && record.expireAtMillis() != 0;
        if (expires) {
            call.data().expire(key, 0);
            call.changed(KeyEvent.PERSIST, 1);
        }
        call.reply().integer(expires ? 1 : 0);
    }
}
