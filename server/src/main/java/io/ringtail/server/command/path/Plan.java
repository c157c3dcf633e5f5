package io.ringtail.server.command.path;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedElements;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Transaction;
import io.ringtail.server.session.WatchedKey;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a command or a transaction, and the slot whose lock it needs. It is made from the command table and the
 * request. Reused for every command of an event loop; confined to it.
 */
final class Plan {
    /** In place of a slot. */
    static final int SEVERAL_SLOTS = -1;
    /** Elements that one command names: a record of each may be kept until it has ended. */
    private static final int ELEMENTS_MAX = 1 << 16;
    private static final int KEPT_KEYS_MAX = 1024;

    private final CommandTable table;
    private final Call call;
    private Key[] keys = {};
    private int count;

    Plan(CommandTable table, Call call) {
        this.table = table;
        this.call = call;
    }

    /** The first {@link #count} are valid. */
    Key[] keys() {
        return keys;
    }

    List<Key> list() {
        return Arrays.asList(keys).subList(0, count);
    }

    int count() {
        return count;
    }

    Plan clear() {
        count = 0;
        keys = keys.length > KEPT_KEYS_MAX ? new Key[0] : keys;
        return this;
    }

    /** Adds the keys that a request names. A key that is too long is left out: the handler refuses it. */
    Plan addKeys(Command command, Request request, int database) {
        KeyPositions.forEach(command, request, index -> addKey(database, request, index));
        return this;
    }

    private void addKey(int database, Request request, int index) {
        addKey(database, request.array(), request.offset(index), request.size(index));
    }

    void addKey(int database, byte[] array, int offset, int size) {
        if (size <= Key.MAX_USER_KEY_SIZE) {
            nextKey().set(database, array, offset, size);
        }
    }

    /** Adds the keys that a request names, and the elements that it names of large collections. */
    Plan addRecords(Command command, Request request, int database) {
        int first = count;
        int end = addKeys(command, request, database).count;
        NamedElements named = command.elements();
        if (named == null) {
            return this;
        }
        if (named.count(request) > ELEMENTS_MAX) {
            throw new CommandException("ERR at most " + ELEMENTS_MAX + " elements are named at a time in a cluster");
        }
        for (int i = first; i < end; i++) {
            if (call.execution().fetcher().seemsLarge(keys[i])) {
                named.checkBytes(keys[i], request);
                named.forEach(keys[i], request, this::nextKey, _ -> {});
            }
        }
        return this;
    }

    Plan addTransaction(Session session, Transaction transaction) {
        for (WatchedKey watched : session.watched()) {
            nextKey().set(watched.database(), watched.key());
        }
        int database = session.database();
        for (Request queued : transaction.queue()) {
            Command command = table.require(queued);
            database = TransactionRun.databaseAfter(command, queued, database, call.databaseCount());
            addRecords(command, queued, database);
        }
        return this;
    }

    /** Whether a command writes all keys of a database. */
    static boolean clears(Command command) {
        return command.has(CommandFlag.WRITE) && !KeyPositions.hasKeys(command);
    }

    boolean clears(Transaction transaction) {
        return transaction.queue().stream().anyMatch(queued -> clears(table.require(queued)));
    }

    /** A long read counts as a script: it has the same needs. */
    boolean hasScripts(Transaction transaction) {
        return transaction.queue().stream().anyMatch(queued -> TransactionRun.maySuspend(table.require(queued)));
    }

    private Key nextKey() {
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, Math.max(16, 2 * count));
        }
        if (keys[count] == null) {
            keys[count] = new Key();
        }
        return keys[count++];
    }

    /** The slot of all keys; {@link #SEVERAL_SLOTS} as well when there is no key. */
    int slot() {
        for (int i = 1; i < count; i++) {
            if (keys[i].slot() != keys[0].slot()) {
                return SEVERAL_SLOTS;
            }
        }
        return count == 0 ? SEVERAL_SLOTS : keys[0].slot();
    }

    /** The first key that is as wanted; null when none is. */
    @Nullable Key find(Predicate<Key> wanted) {
        for (int i = 0; i < count; i++) {
            if (wanted.test(keys[i])) {
                return keys[i];
            }
        }
        return null;
    }

    @Nullable Key withSiblings() {
        return call.execution().anyKeepsSiblings() ? find(call.data()::keepsSiblings) : null;
    }

    /** Whether the table alone tells that a command reads one key and then writes it. */
    static boolean readsThenWrites(Command command) {
        return command.has(CommandFlag.WRITE)
                && !command.has(CommandFlag.OVERWRITES)
                && command.firstKey() > 0
                && command.firstKey() == command.lastKey();
    }

    /** See {@link Attempt#wanted}; of a command that is placed before its handler has asked for anything. */
    static ValuePart wanted(Command command) {
        if (!readsThenWrites(command) || command.has(CommandFlag.CHANGES_COLLECTION)) {
            return ValuePart.ALL;
        }
        return command.has(CommandFlag.CHANGES_PART) ? ValuePart.WARM : ValuePart.NONE;
    }

    /** The key whose primary runs a command that needs a slot's lock; null when it would need several locks. */
    @Nullable Key leadingKey(Command command) {
        if (command.has(CommandFlag.LAST_KEY)) {
            return keys[count - 1];
        }
        Key siblings = withSiblings();
        // RENAME overwrites its second key unseen, unless that keeps siblings.
        if (command.has(CommandFlag.FIRST_KEY) && (command.has(CommandFlag.KEYWISE) || siblings == null)) {
            return keys[0];
        }
        return slot() == SEVERAL_SLOTS ? null : siblings == null ? keys[0] : siblings;
    }
}
