package io.ringtail.server.command.data;

import static io.ringtail.engine.record.CollectionType.HASH;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import java.util.function.IntToLongFunction;

/**
 * When fields of a hash end: set, asked, taken away, and given with their values. A field that ends is gone as if it had
 * been removed. Stateless; each handler is confined to the thread that runs its call.
 */
final class FieldExpiryCommands {
    private static final String FIELDS = " FIELDS numfields field [field ...]";
    private static final long NO_FIELD = -2;
    private static final long NO_END = -1;

    /** An end that removes a field. Zero is never, and the beginning of 1970 is past. */
    private static final long PAST = 1;

    private FieldExpiryCommands() {}

    static void register(CommandTable table) {
        expire(table, "hexpire", true, true, "Has fields end after some seconds.", "key seconds");
        expire(table, "hpexpire", false, true, "Has fields end after some milliseconds.", "key milliseconds");
        expire(table, "hexpireat", true, false, "Has fields end at a time, in seconds since 1970.", "key unix-time-seconds");
        expire(table, "hpexpireat", false, false, "Has fields end at a time, in milliseconds since 1970.", "key unix-time-milliseconds");
        remaining(table, "httl", true, true, "Answers after how many seconds fields end.");
        remaining(table, "hpttl", false, true, "Answers after how many milliseconds fields end.");
        remaining(table, "hexpiretime", true, false, "Answers when fields end, in seconds since 1970.");
        remaining(table, "hpexpiretime", false, false, "Answers when fields end, in milliseconds since 1970.");
        table.addChange("hpersist", -5, FieldExpiryCommands::persist)
                .flags(FAST)
                .elements(HASH, 0, 1)
                .docs("7.4.0", "O(N), N fields named", "Has fields end no more.", "key" + FIELDS);
        table.addChange("hgetex", -5, FieldExpiryCommands::getAndExpire)
                .flags(FAST)
                .elements(HASH, 0, 1)
                .docs("8.0.0", "O(N), N fields named", "Answers the values of fields, and says when they end.",
                        "key [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|PERSIST]" + FIELDS);
        table.addChange("hsetex", -6, FieldExpiryCommands::setAndExpire)
                .flags(DENYOOM, FAST)
                .elements(HASH, 0, 2)
                .docs("8.0.0", "O(N), N fields named", "Sets fields, all or none, and says when they end.",
                        "key [NX|XX] [FNX|FXX] [EX seconds|PX milliseconds"
                                + "|EXAT unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]"
                                + " FIELDS numfields field value [field value ...]");
        table.addChange("hgetdel", -5, call -> getAndEnd(call, 2, PAST))
                .flags(FAST)
                .elements(HASH, 0, 1)
                .docs("8.0.0", "O(N), N fields named", "Answers the values of fields and removes them.",
                        "key" + FIELDS);
    }

    private static void expire(CommandTable table, String name, boolean seconds, boolean relative, String summary, String arguments) {
        table.addChange(name, -6, call -> expire(call, seconds, relative, name))
                .flags(DENYOOM, FAST)
                .elements(HASH, 0, 1)
                .docs("7.4.0", "O(N), N fields named", summary, arguments + " [NX|XX|GT|LT]" + FIELDS);
    }

    private static void remaining(CommandTable table, String name, boolean seconds, boolean relative, String summary) {
        table.addRead(name, -5, call -> remaining(call, seconds, relative))
                .flags(FAST)
                .elements(HASH, 0, 1)
                .docs("7.4.0", "O(N), N fields named", summary, "key" + FIELDS);
    }

    /**
     * Looks that {@code FIELDS} stands at an argument, and that as many follow as it says.
     *
     * @param step arguments for each field
     * @return where the first field stands
     */
    private static int firstField(Call call, int at, int step) {
        if (at >= call.count() || !call.is(at, "FIELDS")) {
            throw new CommandException("ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        if (at + 1 == call.count() || call.integer(at + 1) <= 0) {
            throw new CommandException("ERR Parameter `numFields` should be greater than 0");
        }
        if (call.integer(at + 1) != (call.count() - at - 2) / step || (call.count() - at - 2) % step != 0) {
            throw new CommandException("ERR The `numfields` parameter must match the number of arguments");
        }
        return at + 2;
    }

    /** Answers a number for each field, {@link #NO_FIELD} where there is none, and makes the changes. */
    private static void forEachField(Call call, int first, long endMillis, IntToLongFunction answer) {
        boolean found = call.open(HASH);
        call.reply().arrayHeader(call.count() - first);
        for (int i = first; i < call.count(); i++) {
            call.reply().integer(found && call.finds(i) ? answer.applyAsLong(i) : NO_FIELD);
        }
        commit(call, endMillis);
    }

    /** Makes the changes, which have given fields an end, and names their event. */
    private static void commit(Call call, long endMillis) {
        OpenCollection hash = call.collection();
        hash.commit();
        if (hash.removed() > 0) {
            call.removed(KeyEvent.HDEL, 1);
        } else if (hash.hasChanges() && endMillis != Ends.UNCHANGED) {
            call.changed(endMillis == 0 ? KeyEvent.HPERSIST : KeyEvent.HEXPIRE, 1);
        }
    }

    /** Has the field that was found last end at a time; removes it when that has come. */
    private static void end(Call call, int field, long endMillis) {
        OpenCollection hash = call.collection();
        Request request = call.request();
        call.changesField(field);
        if (endMillis != 0 && endMillis <= call.data().nowMillis()) {
            hash.remove(request.array(), request.offset(field), request.size(field));
        } else {
            // What was found is valid until the next field is looked at.
            byte[] value = java.util.Arrays.copyOfRange(hash.valueArray(), hash.valueOffset(), hash.valueOffset() + hash.valueSize());
            hash.put(request.array(), request.offset(field), request.size(field), value, 0, value.length, endMillis, true);
        }
    }

    private static void expire(Call call, boolean seconds, boolean relative, String command) {
        long ignored = call.integerAtLeast(2, 0, "ERR invalid expire time, must be >= 0");
        long endMillis = ExpireTime.ofCommand(call, 2, seconds, relative, command);
        int options = ExpiryCommands.option(call, 3);
        int first = firstField(call, options == 0 ? 3 : 4, 1);
        forEachField(call, first, endMillis, field -> {
            if (!ExpiryCommands.allows(options, call.collection().endMillis(), endMillis)) {
                return 0;
            }
            end(call, field, Math.max(PAST, endMillis));
            return endMillis <= call.data().nowMillis() ? 2 : 1;
        });
    }

    private static void remaining(Call call, boolean seconds, boolean relative) {
        int first = firstField(call, 2, 1);
        forEachField(call, first, 0, field -> {
            long endMillis = call.collection().endMillis();
            if (endMillis == 0) {
                return NO_END;
            }
            long millis = relative ? Math.max(0, endMillis - call.data().nowMillis()) : endMillis;
            return seconds ? (millis + 999) / 1000 : millis;
        });
    }

    private static void persist(Call call) {
        int first = firstField(call, 2, 1);
        forEachField(call, first, 0, field -> {
            if (call.collection().endMillis() == 0) {
                return NO_END;
            }
            end(call, field, 0);
            return 1;
        });
    }

    // ---- with values

    /**
     * Reads the options before {@code FIELDS} that say when fields end. Nothing of them is used before all are read.
     */
    private static final class Ends {
        private static final long UNCHANGED = -1;

        long endMillis = UNCHANGED;
        boolean onlyNew;
        boolean onlyThere;
        boolean onlyNewKey;
        boolean onlyKeyThere;
        int at = 2;

        static Ends read(Call call, String command, String keeps) {
            Ends ends = new Ends();
            boolean isGiven = false;
            while (ends.at < call.count() && !call.is(ends.at, "FIELDS")) {
                boolean sets = command.equals("hsetex");
                if (sets && (call.is(ends.at, "FNX") || call.is(ends.at, "FXX")) && !ends.onlyNew && !ends.onlyThere) {
                    ends.onlyNew = call.is(ends.at, "FNX");
                    ends.onlyThere = !ends.onlyNew;
                } else if (sets && call.is(ends.at, "NX") && !ends.onlyKeyThere) {
                    ends.onlyNewKey = true;
                } else if (sets && call.is(ends.at, "XX") && !ends.onlyNewKey) {
                    ends.onlyKeyThere = true;
                } else if (isGiven) {
                    throw CommandException.SYNTAX;
                } else if (call.is(ends.at, keeps)) {
                    ends.endMillis = sets ? UNCHANGED : 0;
                    isGiven = true;
                } else if (!ExpireTime.isNamed(call, ends.at) || ends.at + 1 == call.count()) {
                    throw CommandException.SYNTAX;
                } else {
                    ends.endMillis = ExpireTime.ofNamed(call, ends.at++, command);
                    isGiven = true;
                }
                ends.at++;
            }
            if (!isGiven && command.equals("hsetex")) {
                ends.endMillis = 0;
            }
            return ends;
        }
    }

    private static void getAndExpire(Call call) {
        Ends ends = Ends.read(call, "hgetex", "PERSIST");
        getAndEnd(call, ends.at, ends.endMillis);
    }

    /** @param at the argument that has to be {@code FIELDS} */
    private static void getAndEnd(Call call, int at, long endMillis) {
        int first = firstField(call, at, 1);
        boolean found = call.open(HASH);
        call.reply().arrayHeader(call.count() - first);
        for (int i = first; i < call.count(); i++) {
            boolean isThere = found && call.finds(i);
            HashCommands.value(call, isThere);
            if (isThere && endMillis != Ends.UNCHANGED && endMillis != call.collection().endMillis()) {
                end(call, i, endMillis);
            }
        }
        commit(call, endMillis);
    }

    private static void setAndExpire(Call call) {
        Ends ends = Ends.read(call, "hsetex", "KEEPTTL");
        int first = firstField(call, ends.at, 2);
        boolean found = call.open(HASH);
        if ((ends.onlyNewKey || ends.onlyKeyThere) && call.data().exists(call.key(1)) != ends.onlyKeyThere) {
            call.reply().integer(0);
            return;
        }
        for (int i = first; i < call.count() && (ends.onlyNew || ends.onlyThere); i += 2) {
            if ((found && call.finds(i)) != ends.onlyThere) {
                call.reply().integer(0);
                return;
            }
        }
        Request request = call.request();
        OpenCollection hash = call.collection();
        for (int i = first; i < call.count(); i += 2) {
            boolean isThere = found && call.finds(i);
            long endMillis = ends.endMillis != Ends.UNCHANGED ? ends.endMillis : isThere ? hash.endMillis() : 0;
            Call.checkElement(call.key(1), request.size(i));
            if (endMillis == 0 || endMillis > call.data().nowMillis()) {
                hash.put(request.array(), request.offset(i), request.size(i), request.array(), request.offset(i + 1), request.size(i + 1), endMillis, isThere);
            } else if (isThere) {
                hash.remove(request.array(), request.offset(i), request.size(i));
            }
        }
        changesAllFields(call, first);
        call.changed(KeyEvent.HSET, 1);
        if (ends.endMillis > 0) {
            changesAllFields(call, first);
        }
        commit(call, ends.endMillis == 0 ? Ends.UNCHANGED : ends.endMillis);
        call.reply().integer(1);
    }

    private static void changesAllFields(Call call, int first) {
        for (int i = first; i < call.count(); i += 2) {
            call.changesField(i);
        }
    }
}
