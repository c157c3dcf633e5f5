package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.CHANGES_PART;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.EXCLUSIVE;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.KEYWISE;
import static io.ringtail.server.command.CommandFlag.OVERWRITES;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.ManyStrings;

/**
 * Strings read, written and cut: {@code GET}, {@code SET} and their relatives.
 *
 * <p>Stateless; each handler is confined to the thread that runs its call. {@code GET} and {@code SET} without options
 * are the shortest way there is from a request to the data, and allocate nothing.
 */
final class StringCommands {
    private static final byte[] EMPTY = new byte[0];

    // Options of SET and GETEX, as bits in this order; the index of the expiry argument stands above them.
    private static final String[] OPTIONS = {"EX", "PX", "NX", "XX", "GET", "KEEPTTL", "EXAT", "PXAT", "PERSIST"};
    private static final long EX = 1;
    private static final long PX = 1 << 1;
    private static final long NX = 1 << 2;
    private static final long XX = 1 << 3;
    private static final long GET = 1 << 4;
    private static final long KEEPTTL = 1 << 5;
    private static final long EXAT = 1 << 6;
    private static final long PXAT = 1 << 7;
    private static final long PERSIST = 1 << 8;
    private static final long ANY_EXPIRY = EX | PX | EXAT | PXAT;
    private static final long IF_FIRST = 1 << 9;
    private static final long ANY_IF = 15 * IF_FIRST;
    private static final int INDEX_SHIFT = 16;

    private StringCommands() {}

    static void register(CommandTable table) {
        table.addRead("get", 2, StringCommands::get)
                .flags(FAST)
                .docs("1.0.0", "O(1)", "Reads the value of a key.", "key");
        table.addWrite("set", -3, StringCommands::set)
                .flags(DENYOOM, OVERWRITES, READS_FIRST)
                .docs(
                        "1.0.0",
                        "O(1)",
                        "Stores a value, on conditions and with an expiry if asked; creates or replaces the key.",
                        "key value [NX|XX|IFEQ value|IFNE value|IFDEQ digest|IFDNE digest] [GET] "
                                + "[EX seconds|PX milliseconds|EXAT unix-time-seconds"
                                + "|PXAT unix-time-milliseconds|KEEPTTL]");
        table.addWrite("setnx", 3, StringCommands::setnx)
                .flags(DENYOOM, FAST, READS_FIRST)
                .docs("1.0.0", "O(1)", "Stores a value if the key holds none.", "key value");
        table.addWrite("setex", 4, call -> setWithTime(call, true, "setex"))
                .flags(DENYOOM, OVERWRITES, READS_FIRST)
                .docs("2.0.0", "O(1)", "Stores a value that ends after some seconds.", "key seconds value");
        table.addWrite("psetex", 4, call -> setWithTime(call, false, "psetex"))
                .flags(DENYOOM, OVERWRITES, READS_FIRST)
                .docs("2.6.0", "O(1)", "Stores a value that ends after some milliseconds.", "key milliseconds value");
        table.addWrite("getset", 3, StringCommands::getset)
                .flags(DENYOOM, FAST, READS_FIRST)
                .docs("1.0.0", "O(1)", "Stores a value and answers the one it replaced.", "key value");
        table.addWrite("getdel", 2, StringCommands::getdel)
                .flags(FAST)
                .docs("6.2.0", "O(1)", "Reads the value of a key and deletes the key.", "key");
        table.addWrite("getex", -2, StringCommands::getex)
                .flags(FAST)
                .docs(
                        "6.2.0",
                        "O(1)",
                        "Reads the value of a key and changes when the key ends.",
                        "key [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|PERSIST]");
        table.addRead("mget", -2, StringCommands::mget)
                .flags(FAST, EXCLUSIVE)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N keys", "Reads the values of several keys at one moment.", "key [key ...]");
        table.addWrite("mset", -3, StringCommands::mset)
                .flags(KEYWISE, DENYOOM, READS_FIRST)
                .keys(1, -1, 2)
                .docs("1.0.1", "O(N), N keys", "Stores several values at one moment.", "key value [key value ...]");
        table.addWrite("msetnx", -3, StringCommands::msetnx)
                .flags(DENYOOM)
                .keys(1, -1, 2)
                .docs(
                        "1.0.1",
                        "O(N), N keys",
                        "Stores several values at one moment, if none of the keys holds one.",
                        "key value [key value ...]");
        table.add("msetex", -4, StringCommands::msetex)
                .flags(WRITE, DENYOOM)
                .keyFinder(ManyStrings::keys)
                .docs(
                        "8.4.0",
                        "O(N), N keys",
                        "Stores several values at one moment, on a condition and with an expiry if asked.",
                        "numkeys key value [key value ...] [NX|XX] [EX seconds|PX milliseconds"
                                + "|EXAT unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]");
        table.addWrite("append", 3, StringCommands::append)
                .flags(DENYOOM, FAST, CHANGES_PART, READS_FIRST)
                .docs(
                        "2.0.0",
                        "O(N), N bytes added; with several nodes of the whole value where a replica lacks it",
                        "Puts bytes at the end of a value; creates the key if it holds none.",
                        "key value");
        table.addRead("strlen", 2, StringCommands::strlen)
                .flags(FAST)
                .docs("2.2.0", "O(1)", "Counts the bytes of a value.", "key");
        table.addRead("getrange", 4, StringCommands::getrange)
                .docs("2.4.0", "O(N), N bytes answered", "Reads a part of a value.", "key start end");
        table.addRead("substr", 4, StringCommands::getrange)
                .docs("1.0.0", "O(N), N bytes answered", "The old name of GETRANGE.", "key start end");
        table.addWrite("setrange", 4, StringCommands::setrange)
                .flags(DENYOOM, CHANGES_PART, READS_FIRST)
                .docs(
                        "2.2.0",
                        "O(N), N bytes added; with several nodes of the whole value where a replica lacks it",
                        "Overwrites a part of a value, filling up with zero bytes when it is too short.",
                        "key offset value");
    }

    private static void get(Call call) {
        Record record = call.record();
        bulkOrNull(call.reply(), record, call.readString(call.key(1), record));
    }

    private static void set(Call call) {
        if (call.count() == 3) {
            store(call, call.key(1), 2, 0);
            call.reply().ok();
        } else {
            setWithOptions(call);
        }
    }

    private static void setWithOptions(Call call) {
        long options = options(call, 3, NX | XX | ANY_IF | GET | KEEPTTL | ANY_EXPIRY);
        boolean compares = (options & ANY_IF) != 0;
        long expireAtMillis = (options & ANY_EXPIRY) != 0 ? expireAtMillis(call, options, "set") : 0;
        DataView data = call.data();
        ReplyWriter reply = call.reply();
        Key key = call.key(1);
        boolean get = (options & GET) != 0;
        boolean found = false;
        if ((options & (GET | KEEPTTL | ANY_IF)) != 0) {
            Record record = call.record();
            found = data.read(key, record, get || compares ? ValuePart.ALL : ValuePart.NONE);
            if ((get || compares) && found && record.showsCollection()) {
                throw CommandException.WRONG_TYPE;
            }
            if (found && (options & KEEPTTL) != 0) {
                expireAtMillis = record.expireAtMillis();
            }
            if (get) {
                bulkOrNull(reply, record, found);
            }
        } else if ((options & (NX | XX)) != 0) {
            found = data.exists(key);
        }
        if ((options & (found ? NX : XX)) != 0
                || (compares && !ConditionCommands.holds(call, conditionIndex(call), found ? call.record() : null))) {
            if (!get) {
                reply.nullBulk();
            }
            return;
        }
        if ((options & ANY_EXPIRY) != 0 && expireAtMillis <= data.nowMillis()) {
            data.delete(key);
            call.changed(KeyEvent.DEL, 1);
        } else {
            store(call, key, 2, expireAtMillis);
            if ((options & ANY_EXPIRY) != 0) {
                call.changed(KeyEvent.EXPIRE, 1);
            }
        }
        if (!get) {
            reply.ok();
        }
    }

    private static void setnx(Call call) {
        Key key = call.key(1);
        if (call.data().exists(key)) {
            call.reply().integer(0);
        } else {
            store(call, key, 2, 0);
            call.reply().integer(1);
        }
    }

    private static void setWithTime(Call call, boolean seconds, String command) {
        long expireAtMillis = ExpireTime.ofOption(call, 2, seconds, true, command);
        store(call, call.key(1), 3, expireAtMillis);
        call.changed(KeyEvent.EXPIRE, 1);
        call.reply().ok();
    }

    private static void getset(Call call) {
        Key key = call.key(1);
        Record record = call.record();
        bulkOrNull(call.reply(), record, call.readString(key, record));
        store(call, key, 2, 0);
    }

    private static void getdel(Call call) {
        Key key = call.key(1);
        Record record = call.record();
        boolean found = call.readString(key, record);
        bulkOrNull(call.reply(), record, found);
        if (found) {
            call.data().delete(key);
            call.changed(KeyEvent.DEL, 1);
        }
    }

    private static void getex(Call call) {
        long options = options(call, 2, PERSIST | ANY_EXPIRY);
        DataView data = call.data();
        Key key = call.key(1);
        Record record = call.record();
        if (!call.readString(key, record)) {
            call.reply().nullBulk();
            return;
        }
        long expireAtMillis = (options & ANY_EXPIRY) != 0 ? expireAtMillis(call, options, "getex") : 0;
        bulkOrNull(call.reply(), record, true);
        if ((options & ANY_EXPIRY) != 0) {
            if (expireAtMillis <= data.nowMillis()) {
                data.delete(key);
                call.changed(KeyEvent.DEL, 1);
            } else {
                data.expire(key, expireAtMillis);
                call.changed(KeyEvent.EXPIRE, 1);
            }
        } else if ((options & PERSIST) != 0 && record.expireAtMillis() != 0) {
            data.expire(key, 0);
            call.changed(KeyEvent.PERSIST, 1);
        }
    }

    private static void mget(Call call) {
        int count = call.count();
        Record record = call.record();
        ReplyWriter reply = call.reply();
        reply.arrayHeader(count - 1);
        for (int i = 1; i < count; i++) {
            bulkOrNull(reply, record, call.data().read(call.nextKey(i, 1), record) && !record.showsCollection());
        }
    }

    private static void mset(Call call) {
        checkPairs(call, "mset");
        storePairs(call);
        call.reply().ok();
    }

    private static void msetnx(Call call) {
        checkPairs(call, "msetnx");
        for (int i = 1; i < call.count(); i += 2) {
            if (call.data().exists(call.nextKey(i, 2))) {
                call.reply().integer(0);
                return;
            }
        }
        storePairs(call);
        call.reply().integer(1);
    }

    private static void msetex(Call call) {
        Request request = call.request();
        ManyStrings arguments = ManyStrings.of(request);
        boolean hasTime = arguments.hasTime(request);
        long endMillis = hasTime ? ExpireTime.ofNamed(call, arguments.expiry(), "msetex") : 0;
        if (arguments.condition() != ManyStrings.Condition.ANY && !arguments.isMetBy(countExisting(call, arguments))) {
            call.reply().integer(0);
            return;
        }
        DataView data = call.data();
        for (int i = ManyStrings.FIRST; i < arguments.end(); i += 2) {
            Key key = call.key(i);
            if (hasTime && endMillis <= data.nowMillis()) {
                data.delete(key);
                call.changed(KeyEvent.DEL, i);
                continue;
            }
            boolean keepsEnd = !hasTime && arguments.expiry() > 0 && data.read(key, call.record(), ValuePart.NONE);
            long keyEndMillis = keepsEnd ? call.record().expireAtMillis() : endMillis;
            data.write(key, request.array(), request.offset(i + 1), request.size(i + 1), keyEndMillis);
            if (hasTime) {
                call.changed(KeyEvent.EXPIRE, i);
            }
            call.changed(KeyEvent.SET, i);
        }
        call.reply().integer(1);
    }

    private static int countExisting(Call call, ManyStrings arguments) {
        int count = 0;
        for (int i = ManyStrings.FIRST; i < arguments.end(); i += 2) {
            count += call.data().exists(call.key(i)) ? 1 : 0;
        }
        return count;
    }

    private static void checkPairs(Call call, String command) {
        if ((call.count() & 1) == 0) {
            throw CommandException.wrongArity(command);
        }
        call.checkKeys(1, 2);
    }

    private static void storePairs(Call call) {
        for (int i = 1; i < call.count(); i += 2) {
            Request request = call.request();
            call.data().write(call.nextKey(i, 2), request.array(), request.offset(i + 1), request.size(i + 1), 0);
            call.changed(KeyEvent.SET, i);
        }
    }

    private static void append(Call call) {
        Request request = call.request();
        Key key = call.key(1);
        Record record = call.record();
        int added = request.size(2);
        call.changed(KeyEvent.APPEND, 1);
        if (!call.strings().readToChange(key, record)) {
            call.data().write(key, request.array(), request.offset(2), added, 0);
            call.reply().integer(added);
            return;
        }
        int before = record.wholeValueSize();
        int size = checkedSize(call, (long) before + added);
        call.strings().change(key, record, before, request.array(), request.offset(2), added);
        call.reply().integer(size);
    }

    private static void strlen(Call call) {
        Record record = call.record();
        call.reply().integer(call.strings().read(call.key(1), record, ValuePart.NONE) ? record.wholeValueSize() : 0);
    }

    private static void getrange(Call call) {
        long start = call.integer(2);
        long end = call.integer(3);
        Record record = call.record();
        ValuePart part = call.part().bytes(start, end);
        if (!call.strings().read(call.key(1), record, part) || (start < 0 && end < 0 && start > end)) {
            call.reply().bulk(EMPTY);
            return;
        }
        int from = part.start(record.wholeValueSize());
        int to = part.end(record.wholeValueSize());
        if (from == to) {
            call.reply().bulk(EMPTY);
        } else {
            call.reply().bulk(record.valueArray(), record.valueOffset() + from - record.partStart(), to - from);
        }
    }

    private static void setrange(Call call) {
        Request request = call.request();
        long at = call.integerAtLeast(2, 0, "ERR offset is out of range");
        Key key = call.key(1);
        Record record = call.record();
        boolean found = call.strings().readToChange(key, record);
        int before = found ? record.wholeValueSize() : 0;
        int added = request.size(3);
        if (added == 0) {
            call.reply().integer(before);
            return;
        }
        int end = checkedSize(call, at > call.limits().maxValueSize() ? at : at + added);
        call.strings().change(key, found ? record : null, (int) at, request.array(), request.offset(3), added);
        call.changed(KeyEvent.SETRANGE, 1);
        call.reply().integer(Math.max(before, end));
    }

    /** Writes argument {@code index} as the value of {@code key}, as the command's last change. */
    private static void store(Call call, Key key, int index, long expireAtMillis) {
        Request request = call.request();
        call.data().writeLast(key, request.array(), request.offset(index), request.size(index), expireAtMillis);
        call.changed(KeyEvent.SET, key);
    }

    private static void bulkOrNull(ReplyWriter reply, Record record, boolean found) {
        if (found) {
            reply.bulk(record.valueArray(), record.valueOffset(), record.valueSize());
        } else {
            reply.nullBulk();
        }
    }

    private static int checkedSize(Call call, long size) {
        call.limits().checkValueSize(size);
        return (int) size;
    }

    /**
     * Reads the options from argument {@code from} on: their bits, and above them the index of the last expiry time. An
     * option may come twice, but not with one that contradicts it.
     */
    private static long options(Call call, int from, long allowed) {
        long options = 0;
        for (int i = from; i < call.count(); i++) {
            long option = option(call, i);
            long contradicting =
                    switch ((int) option) {
                        case (int) NX -> XX | ANY_IF;
                        case (int) XX -> NX | ANY_IF;
                        case (int) GET -> 0;
                        default -> ((option & ANY_IF) != 0
                                ? NX | XX | ANY_IF : ANY_EXPIRY | KEEPTTL | PERSIST) & ~option;
                    };
            if ((option & allowed) == 0 || (options & contradicting) != 0) {
                throw CommandException.SYNTAX;
            }
            options |= option;
            if ((option & (ANY_EXPIRY | ANY_IF)) != 0 && ++i == call.count()) {
                throw CommandException.SYNTAX;
            }
            if ((option & ANY_EXPIRY) != 0) {
                options = (options & ((1L << INDEX_SHIFT) - 1)) | ((long) i << INDEX_SHIFT);
            }
        }
        return options;
    }

    private static long option(Call call, int index) {
        for (int bit = 0; bit < OPTIONS.length; bit++) {
            if (call.is(index, OPTIONS[bit])) {
                return 1L << bit;
            }
        }
        int condition = ConditionCommands.condition(call, index);
        return condition < 0 ? 0 : IF_FIRST << condition;
    }

    /** Where the last condition of a {@code SET} stands. */
    private static int conditionIndex(Call call) {
        int found = 0;
        for (int i = 3; i < call.count(); i += (option(call, i) & (ANY_EXPIRY | ANY_IF)) != 0 ? 2 : 1) {
            found = (option(call, i) & ANY_IF) != 0 ? i : found;
        }
        return found;
    }

    private static long expireAtMillis(Call call, long options, String command) {
        int index = (int) (options >>> INDEX_SHIFT);
        return ExpireTime.ofOption(call, index, (options & (EX | EXAT)) != 0, (options & (EX | PX)) != 0, command);
    }
}
