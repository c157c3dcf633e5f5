package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.EXCLUSIVE;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.FIRST_KEY;
import static io.ringtail.server.command.CommandFlag.KEYWISE;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.collection.Pointer;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Keys deleted, looked for, renamed and copied. Stateless; each handler is confined to the thread that runs its call.
 */
public final class KeyCommands {
    private static final CommandException SAME_OBJECT =
            new CommandException("ERR source and destination objects are the same");
    static final CommandException DATABASE_OUT_OF_RANGE = new CommandException("ERR DB index is out of range");

    private KeyCommands() {}

    static void register(CommandTable table) {
        table.addWrite("del", -2, KeyCommands::del)
                .flags(KEYWISE)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N keys", "Deletes keys and answers how many there were.", "key [key ...]");
        table.addWrite("unlink", -2, KeyCommands::del)
                .flags(KEYWISE, FAST)
                .keys(1, -1, 1)
                .docs(
                        "4.0.0",
                        "O(N), N keys",
                        "Deletes keys; their space is freed later, as with every delete.",
                        "key [key ...]");
        table.addRead("exists", -2, KeyCommands::exists)
                .flags(FAST, EXCLUSIVE)
                .keys(1, -1, 1)
                .docs(
                        "1.0.0",
                        "O(N), N keys",
                        "Counts how many of the named keys exist, each as often as it is named.",
                        "key [key ...]");
        table.addRead("touch", -2, KeyCommands::exists)
                .flags(FAST, EXCLUSIVE)
                .keys(1, -1, 1)
                .docs("3.2.1", "O(N), N keys", "Looks keys up and counts those that exist.", "key [key ...]");
        table.addRead("type", 2, KeyCommands::type)
                .flags(FAST)
                .docs("1.0.0", "O(1)", "Names the type of the value a key holds.", "key");
        table.addWrite("rename", 3, call -> rename(call, false))
                .flags(FIRST_KEY, MAY_TAKE_LONG)
                .keys(1, 2, 1)
                .docs(
                        "1.0.0",
                        "O(N), N bytes of the value",
                        "Gives a value another key, over any value that is there.",
                        "key newkey");
        table.addWrite("renamenx", 3, call -> rename(call, true))
                .flags(FAST, MAY_TAKE_LONG)
                .keys(1, 2, 1)
                .docs(
                        "1.0.0",
                        "O(N), N bytes of the value",
                        "Gives a value another key, if that one holds nothing.",
                        "key newkey");
        table.addWrite("copy", -3, KeyCommands::copy)
                .flags(DENYOOM, MAY_TAKE_LONG)
                .keys(1, 2, 1)
                .docs(
                        "6.2.0",
                        "O(N), N bytes of the value",
                        "Copies a value and its expiry to another key, in another database if asked.",
                        "source destination [DB destination-db] [REPLACE]");
        table.addWrite("move", 3, KeyCommands::move)
                .flags(FAST, MAY_TAKE_LONG)
                .docs(
                        "1.0.0",
                        "O(N), N bytes of the value",
                        "Moves a key to another database, if that does not have it.",
                        "key db");
    }

    private static void del(Call call) {
        int deleted = 0;
        for (int i = 1; i < call.count(); i++) {
            Key key = call.nextKey(i, 1);
            if (call.data().read(key, call.record(), ValuePart.NONE)) {
                call.data().deleteFound(key, call.record());
                call.changed(KeyEvent.DEL, i);
                deleted++;
            }
        }
        call.reply().integer(deleted);
    }

    private static void exists(Call call) {
        int found = 0;
        for (int i = 1; i < call.count(); i++) {
            if (call.data().exists(call.nextKey(i, 1))) {
                found++;
            }
        }
        call.reply().integer(found);
    }

    private static void type(Call call) {
        Record record = call.record();
        boolean found = call.data().read(call.key(1), record, ValuePart.NONE);
        call.reply().simpleString(!found ? "none" : typeOf(record));
    }

    /** What a key holds, in Redis' words. */
    static String typeOf(Record record) {
        CollectionType type = record.collectionType();
        return type == null ? "string" : type.title();
    }

    /** Whether a key can hold something of that name. */
    static boolean isType(String title) {
        return title.equals("string")
                || Arrays.stream(CollectionType.values()).anyMatch(type -> type.title().equalsIgnoreCase(title));
    }

    private static void rename(Call call, boolean onlyIfNew) {
        if (!call.data().readToCopy(call.key(1), call.record())) {
            throw CommandException.NO_SUCH_KEY;
        }
        Key to = call.key(2, call.otherKey());
        boolean moves = onlyIfNew ? !call.data().exists(to) : !sameKey(call);
        if (moves) {
            moveTo(call, to, KeyEvent.RENAME_FROM, KeyEvent.RENAME_TO);
        }
        if (onlyIfNew) {
            call.reply().integer(moves ? 1 : 0);
        } else {
            call.reply().ok();
        }
    }

    private static void copy(Call call) {
        int database = call.database();
        boolean replace = false;
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "REPLACE")) {
                replace = true;
            } else if (call.is(i, "DB") && i + 1 < call.count()) {
                i++;
                database = database(call, i);
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (database == call.database() && sameKey(call)) {
            throw SAME_OBJECT;
        }
        Key to = call.key(database, 2, call.otherKey());
        if (!call.data().readToCopy(call.key(1), call.record()) || (!replace && call.data().exists(to))) {
            call.reply().integer(0);
            return;
        }
        transfer(call, to);
        call.changed(KeyEvent.COPY_TO, to);
        call.reply().integer(1);
    }

    private static void move(Call call) {
        int database = database(call, 2);
        if (database == call.database()) {
            throw SAME_OBJECT;
        }
        Key to = call.key(database, 1, call.otherKey());
        if (!call.data().readToCopy(call.key(1), call.record()) || call.data().exists(to)) {
            call.reply().integer(0);
            return;
        }
        moveTo(call, to, KeyEvent.MOVE_FROM, KeyEvent.MOVE_TO);
        call.reply().integer(1);
    }

    /** Transfers the first key and deletes it. An inode only gets its new name. */
    private static void moveTo(Call call, Key to, KeyEvent left, KeyEvent arrived) {
        Record record = call.record();
        if (!record.isPointer() || !new Pointer(call.data(), call.elements()).move(call.key(1), record, to)) {
            transfer(call, to);
        }
        call.changed(left, 1);
        call.changed(arrived, to);
        call.data().deleteFound(call.key(1), record);
    }

    /** Writes what was read into the call's record, expiry and all, under another key. */
    private static void transfer(Call call, Key to) {
        Key from = call.key(1);
        Record record = call.record();
        OpenTree tree = WholeTrees.open(call, from);
        if (tree != null) {
            tree.maybeTakeLong(tree.size());
            OpenTree source = call.data().bulk().isInBackground() ? tree : WholeTrees.checkCopied(call, tree);
            Consumer<OpenTrees> filler = made -> WholeTrees.of(made, tree.type()).copy(source);
            WholeTrees.write(call, to, tree.type(), filler, record.expireAtMillis());
        } else if (record.showsCollection()) {
            StoredElements.copy(call, from, to);
        } else {
            call.data().copy(from, record, to);
        }
    }

    private static boolean sameKey(Call call) {
        Request request = call.request();
        return Arrays.equals(
                request.array(),
                request.offset(1),
                request.offset(1) + request.size(1),
                request.array(),
                request.offset(2),
                request.offset(2) + request.size(2));
    }

    /** Argument {@code index} as the number of a database. */
    public static int database(Call call, int index) {
        long database = call.integer(index);
        if (database < Integer.MIN_VALUE || database > Integer.MAX_VALUE) {
            throw new CommandException("ERR value is out of range, value must between " + Integer.MIN_VALUE + " and "
                    + Integer.MAX_VALUE);
        }
        if (database < 0 || database >= call.databaseCount()) {
            throw DATABASE_OUT_OF_RANGE;
        }
        return (int) database;
    }
}
