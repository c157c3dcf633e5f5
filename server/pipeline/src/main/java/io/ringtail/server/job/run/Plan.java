package io.ringtail.server.job.run;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.command.NamedElements;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.session.WatchedKey;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Predicate;

/** The keys of a job, by the command table and the request. Reused for every job of an event loop; confined to it. */
public final class Plan extends AbstractList<Key> implements RandomAccess {

    /** Elements that one command names: a record of each may be kept until it has ended. */
    private static final int ELEMENTS_MAX = 1 << 16;

    private static final int KEPT_KEYS_MAX = 1024;
    private static final List<String> EXPIRY_OPTIONS = List.of("EX", "PX", "EXAT", "PXAT");

    private final Call call;
    private Key[] keys = {};
    private int count;

    public Plan(Call call) {
        this.call = call;
    }

    /** The first {@link #size} are valid. */
    public Key[] keys() {
        return keys;
    }

    @Override
    public Key get(int index) {
        return keys[index];
    }

    @Override
    public int size() {
        return count;
    }

    public Plan begin() {
        count = 0;
        keys = keys.length > KEPT_KEYS_MAX ? new Key[0] : keys;
        return this;
    }

    /** The keys that a job names, watches, or has come upon. */
    public Plan keysOf(Job job) {
        return of(job, false);
    }

    /** The same with the elements that it names of large collections. */
    public Plan recordsOf(Job job) {
        return of(job, true);
    }

    private Plan of(Job job, boolean withElements) {
        begin();
        QueuedTransaction queued = job.queued();
        int database = job.caller().database();
        if (queued == null) {
            add(job.command(), job.request(), database, withElements);
        } else {
            for (WatchedKey watched : queued.watched()) {
                nextKey().set(watched.database(), watched.key());
            }
            for (int i = 0; i < queued.count(); i++) {
                database = NamedDatabases.after(
                        queued.command(i).name(), queued.request(i), database, call.databaseCount());
                add(queued.command(i), queued.request(i), database, withElements);
            }
        }
        if (!job.findings().undeclaredKeys().isEmpty()) {
            for (Key key : job.findings().undeclaredKeys()) {
                addKey(key.database(), key.bytes(), key.userKeyOffset(), key.userKeySize());
            }
        }
        return this;
    }

    private void add(Command command, Request request, int database, boolean withElements) {
        int first = count;
        int end = addKeys(command, request, database).count;
        NamedElements named = withElements ? command.elements() : null;
        if (named == null) {
            return;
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
    }

    /** Adds the keys that a request names. A key that is too long is left out: the handler refuses it. */
    public Plan addKeys(Command command, Request request, int database) {
        if (!hasOneKey(command)) {
            KeyPositions.forEach(command, request, index -> addKey(database, request, index));
        } else if (call.expected().find(request, database, 1) instanceof Key known) {
            nextKey().setEncoded(known.bytes(), 0, known.size());
        } else {
            addKey(database, request, 1);
        }
        return this;
    }

    private void addKey(int database, Request request, int index) {
        addKey(database, request.array(), request.offset(index), request.size(index));
    }

    public void addKey(int database, byte[] array, int offset, int size) {
        if (size > Key.MAX_USER_KEY_SIZE) {
            return;
        }
        // Several steps in a row ask for the keys of one job, and a comparison costs less than two hashes.
        Key key = nextKey();
        boolean isSet = key.userKeySize() == size
                && size > 0
                && key.database() == database
                && Arrays.equals(key.bytes(), key.userKeyOffset(), key.size(), array, offset, offset + size);
        if (!isSet) {
            key.set(database, array, offset, size);
        }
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

    public boolean any(Predicate<Key> wanted) {
        for (int i = 0; i < count; i++) {
            if (wanted.test(keys[i])) {
                return true;
            }
        }
        return false;
    }

    public static boolean hasOneKey(Command command) {
        return command.firstKey() == 1 && command.lastKey() == 1 && command.keyFinder() == null;
    }

    /** Whether a job writes all keys of a database. */
    public static boolean clears(Job job) {
        QueuedTransaction queued = job.queued();
        return queued == null ? clears(job.command()) : queued.any(Plan::clears);
    }

    public static boolean clears(Command command) {
        return command.has(CommandFlag.WRITE) && !KeyPositions.hasKeys(command);
    }

    /** Whether the table alone tells that a command reads one key and then writes it. */
    public static boolean readsThenWrites(Command command) {
        return command.has(CommandFlag.WRITE)
                && !command.has(CommandFlag.OVERWRITES)
                && command.firstKey() > 0
                && command.firstKey() == command.lastKey();
    }

    /** Whether a write may do without reading its keys. Any other would be restarted at its first read. */
    public static boolean mayBeBlind(Job write) {
        Command command = write.command();
        return command.has(CommandFlag.OVERWRITES)
                ? !hasOneKey(command) || isPlainWrite(write)
                : !command.has(CommandFlag.WRITE)
                        || command.name().equals("msetex")
                        || (command.has(CommandFlag.KEYWISE) && command.has(CommandFlag.READS_FIRST));
    }

    /** Whether a job is a {@code SET} that reads nothing: it has no option other than an expiry. */
    public static boolean isPlainWrite(Job job) {
        Request request = job.request();
        if (!job.command().has(CommandFlag.OVERWRITES) || !hasOneKey(job.command())) {
            return false;
        }
        return request.count() == 3
                || !job.command().name().equals("set")
                || (request.count() == 5 && EXPIRY_OPTIONS.stream().anyMatch(option -> request.is(3, option)));
    }

    /** How much of large values a command needs that is placed before its handler has asked for anything. */
    public static ValuePart wanted(Command command) {
        // DEL and UNLINK ask of each key only whether it is there.
        boolean removesKeys = command.has(CommandFlag.WRITE)
                && command.has(CommandFlag.KEYWISE)
                && !command.has(CommandFlag.DENYOOM)
                && !command.has(CommandFlag.OVERWRITES);
        if (!(readsThenWrites(command) || removesKeys) || command.has(CommandFlag.CHANGES_COLLECTION)) {
            return ValuePart.ALL;
        }
        return command.has(CommandFlag.CHANGES_PART) ? ValuePart.WARM : ValuePart.NONE;
    }
}
