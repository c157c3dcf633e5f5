package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.WORKER;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.GlobPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Whole databases: walked, counted and emptied. Stateless; each handler is confined to the thread that runs its call.
 *
 * <p>A {@code SCAN} cursor is a {@link ScanCursor} over tokens. Keys lie in token order and one call answers all keys
 * of a stretch or none, so a key that is there from the scan's beginning to its end is answered, once, whatever comes
 * and goes beside it; and the server keeps nothing between calls. A call looks at a bounded number of keys that are no
 * more, and may answer none.
 */
final class ScanCommands {
    private static final CommandException INVALID_CURSOR = new CommandException("ERR invalid cursor");
    /** A call stops once its keys or elements are so many bytes. */
    static final int MAX_SCAN_BYTES = KeyBatch.MAX_BYTES / 4;

    /** Deleted, ended and cleared keys that one call passes over at least, and for each key asked for. */
    static final int PASSED_MIN = 4096;

    private static final int PASSED_FOR_EACH = 10;

    /**
     * Keys among which RANDOMKEY chooses: the one behind a random place alone would be found as much more often as
     * nothing is before it.
     */
    private static final int CANDIDATES = 16;
    /** Random places at which RANDOMKEY looks before it asks where there are keys at all. */
    private static final int PLACES_TRIED = 8;

    /** What a string in a table of Lua takes beside its bytes. */
    private static final long SCRIPT_BYTES_PER_KEY = 60;

    private static final long LAST_TOKEN = -1L;

    private ScanCommands() {}

    static void register(CommandTable table) {
        table.add("scan", -2, ScanCommands::scan)
                .flags(READONLY, WORKER)
                .docs(
                        "2.8.0",
                        "O(1) a call, O(N) for all N keys",
                        "Walks the keys of the database, a batch a call.",
                        "cursor [MATCH pattern] [COUNT count] [TYPE type]");
        table.add("clusterscan", -2, ScanCommands::clusterscan)
                .flags(READONLY, WORKER)
                .docs(
                        "9.1.0",
                        "O(1) a call, O(N) for all N keys",
                        "Walks the keys of the whole cluster or of one slot, a batch a call.",
                        "cursor [MATCH pattern] [COUNT count] [TYPE type] [SLOT slot]");
        table.add("keys", 2, ScanCommands::keys)
                .flags(READONLY, WORKER)
                .docs("1.0.0", "O(N), N keys of the database", "Lists all keys that match a pattern.", "pattern");
        table.add("randomkey", 1, ScanCommands::randomkey)
                .flags(READONLY, WORKER)
                .docs("1.0.0", "O(1)", "Names some key of the database.", "");
        table.add("dbsize", 1, call -> call.reply().integer(AnsweredKeys.count(call)))
                .flags(READONLY, FAST, WORKER)
                .docs("server", "1.0.0", "O(N), N keys", "Counts the keys of the database.", "");
        table.add("flushdb", -1, ScanCommands::flushdb)
                .flags(WRITE)
                .docs("server", "1.0.0", "O(1)", "Deletes all keys of the database.", "[ASYNC|SYNC]");
        table.add("flushall", -1, ScanCommands::flushall)
                .flags(WRITE, CommandFlag.ALL_DATABASES)
                .docs("server", "1.0.0", "O(1)", "Deletes all keys of all databases.", "[ASYNC|SYNC]");
    }

    private static void scan(Call call) {
        long fromToken = cursor(call, 1);
        ScanOptions options = ScanOptions.of(call, null, false);
        answer(call, options, fromToken, () -> AnsweredKeys.scan(call, call.database(), fromToken, LAST_TOKEN));
    }

    /** Walks the whole cluster, also on the port where {@code SCAN} walks the slots of one node. */
    private static void clusterscan(Call call) {
        long place = cursor(call, 1);
        ScanOptions options = ScanOptions.of(call, null, true);
        int slot = options.slot();
        if (slot == ScanOptions.ALL_SLOTS) {
            answer(call, options, place, () -> call.data().scan(call.database(), place, LAST_TOKEN));
            return;
        }
        if (place != 0 && HashSlot.ofToken(place) != slot) {
            throw new CommandException("ERR Cursor slot mismatch with SLOT argument");
        }
        long fromToken = place == 0 ? HashSlot.firstToken(slot) : place;
        answer(call, options, fromToken, () -> call.data().scan(call.database(), fromToken, HashSlot.lastToken(slot)));
    }

    private static void answer(Call call, ScanOptions options, long fromToken, Supplier<PausingCursor> walk) {
        KeyBatch batch = new KeyBatch();
        String type = options.type();
        long next = 0;
        if (type == null || KeyCommands.isType(type)) {
            PausingCursor cursor = walk.get();
            next = walk(cursor, fromToken, options.count(), batch, Key::token, token -> {
                Key key = cursor.key();
                if ((type == null || type.equalsIgnoreCase(KeyCommands.typeOf(cursor.record())))
                        && options.pattern().matches(key.bytes(), key.userKeyOffset(), key.userKeySize())) {
                    checkRoom(batch, key.userKeySize(), token);
                    batch.add(key);
                }
            });
        }
        answer(call.reply(), next, batch);
    }

    static void answer(ReplyWriter reply, long next, KeyBatch batch) {
        reply.arrayHeader(2);
        reply.bulk(Long.toString(next));
        batch.writeTo(reply);
    }

    /**
     * Walks until {@code count} records were looked at, and closes the cursor. Answers the cursor to go on with.
     *
     * @param taker is given the place of each record, and adds the record to the batch if it matches
     */
    static long walk(
            PausingCursor cursor, long from, int count, KeyBatch batch, ToLongFunction<Key> place, LongConsumer taker) {
        try (cursor) {
            int seen = 0;
            long last = from;
            cursor.pauseAfter(passedMax(count));
            while (true) {
                if (cursor.next()) {
                    long at = place.applyAsLong(cursor.key());
                    if ((seen >= count || batch.size() >= MAX_SCAN_BYTES) && ScanCursor.isInLaterStretch(at, last)) {
                        return ScanCursor.at(at);
                    }
                    last = at;
                    seen++;
                    taker.accept(at);
                } else if (!cursor.isPaused()) {
                    return 0;
                } else if (ScanCursor.isInLaterStretch(cursor.pausedAt(), last)) {
                    return ScanCursor.at(cursor.pausedAt());
                } else {
                    cursor.pauseAfter(passedMax(count));
                }
            }
        }
    }

    /**
     * One stretch can have more than fits only when somebody has chosen names to that end; the walk can go on behind
     * it.
     */
    static void checkRoom(KeyBatch batch, int size, long place) {
        if (!batch.hasRoomFor(size)) {
            long behind = ScanCursor.behind(place);
            throw new CommandFailure("ERR more than " + KeyBatch.MAX_BYTES
                    + " bytes lie at one place of this scan and are not answered; "
                    + (behind == 0 ? "it was the last" : "cursor " + behind + " goes on behind it"));
        }
    }

    /** What a call that is to look at so many keys or members passes over at most of those that are no more. */
    private static int passedMax(int count) {
        return Math.max(PASSED_MIN, PASSED_FOR_EACH * count);
    }

    /** Reads a cursor, unsigned, in decimal: the place it goes on with. */
    static long cursor(Call call, int index) {
        byte[] array = call.request().array();
        int offset = call.request().offset(index);
        int end = offset + call.request().size(index);
        long value = 0;
        for (int i = offset; i < end; i++) {
            int digit = array[i] - '0';
            if (digit < 0
                    || digit > 9
                    || Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, 10)) > 0) {
                throw INVALID_CURSOR;
            }
            value = value * 10 + digit;
        }
        return ScanCursor.place(value);
    }

    private static void keys(Call call) {
        GlobPattern pattern = new GlobPattern(call.bytes(1));
        KeyBatch batch = new KeyBatch();
        if (call.job().isInTransaction()) {
            call.data().eachKey(call.database(), pattern, key -> {
                if (AnsweredKeys.has(call, key)) {
                    batch.add(key);
                }
            });
            batch.writeTo(call.reply());
            return;
        }
        try (RecordCursor cursor = AnsweredKeys.scan(call, call.database(), 0, LAST_TOKEN)) {
            while (cursor.next()) {
                Key key = cursor.key();
                if (pattern.matches(key.bytes(), key.userKeyOffset(), key.userKeySize())) {
                    call.checkReplySize(batch.size() + SCRIPT_BYTES_PER_KEY * batch.count());
                    batch.add(key);
                }
            }
        }
        batch.writeTo(call.reply());
    }

    private static void randomkey(Call call) {
        List<byte[]> found = new ArrayList<>();
        for (int i = 0; i < PLACES_TRIED && found.isEmpty(); i++) {
            gatherAround(call, CANDIDATES, PASSED_MIN, found);
        }
        Key other = found.isEmpty() ? call.data().someKey(call.database()) : null;
        if (other != null && AnsweredKeys.has(call, other)) {
            found.add(other.userKey());
        } else if (other != null) {
            // There are others, but perhaps none among those that this client is told of.
            gatherAround(call, 1, Integer.MAX_VALUE, found);
        }
        if (found.isEmpty()) {
            call.reply().nullBulk();
        } else {
            call.reply().bulk(found.get(ThreadLocalRandom.current().nextInt(found.size())));
        }
    }

    /**
     * Gathers keys from a random place on, and behind the last key on from the first, until there are so many or so
     * many were passed over that are no more.
     */
    private static void gatherAround(Call call, int wanted, int passedMax, List<byte[]> into) {
        long token = AnsweredKeys.randomToken(call);
        if (gather(call, token, LAST_TOKEN, wanted, passedMax, into) && token != 0) {
            boolean ignored = gather(call, 0, token - 1, wanted, passedMax, into);
        }
    }

    /** Whether the stretch has come to its end first. */
    private static boolean gather(
            Call call, long fromToken, long throughToken, int wanted, int passedMax, List<byte[]> into) {
        try (PausingCursor cursor = AnsweredKeys.scan(call, call.database(), fromToken, throughToken)) {
            cursor.pauseAfter(passedMax);
            while (into.size() < wanted) {
                if (!cursor.next()) {
                    return !cursor.isPaused();
                }
                into.add(cursor.key().userKey());
            }
            return false;
        }
    }

    private static void flushdb(Call call) {
        checkFlushOption(call);
        call.data().clearDatabase(call.database());
        call.reply().ok();
    }

    private static void flushall(Call call) {
        checkFlushOption(call);
        for (int database = 0; database < call.databaseCount(); database++) {
            call.data().clearDatabase(database);
        }
        call.reply().ok();
    }

    /** Both modes are the same here: clearing costs the same however much there is, and space is freed later. */
    private static void checkFlushOption(Call call) {
        if (call.count() > 2 || (call.count() == 2 && !call.is(1, "ASYNC") && !call.is(1, "SYNC"))) {
            throw CommandException.SYNTAX;
        }
    }
}
