package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.dump.RdbInput;
import io.ringtail.server.command.dump.Rebuilding;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes a snapshot of Redis, and the commands that followed it, to a server. {@link FileImport} and {@link LiveImport}
 * feed it. Confined to one thread.
 */
public final class Importer implements Closeable {
    /** A larger collection is built by several commands, so that no limit of a single command applies. */
    private static final int RESTORED_BYTES_MAX = 128 << 10;

    /** What a master sends its replicas besides changes of data. */
    private static final Set<String> IGNORED = Set.of("PING", "REPLCONF", "PUBLISH", "SPUBLISH");

    /** No Redis logs these. A file must not be able to run them with the importing user's rights. */
    private static final Pattern NO_DATA = Pattern.compile("RT\\..*|ACL|AUTH|CLIENT|CLUSTER|CONFIG|DEBUG|HELLO|MIGRATE"
            + "|MONITOR|QUIT|RESET|SHUTDOWN|[PS]?(UN)?SUBSCRIBE");

    /** The name under which Redis' search module keeps the definitions of indexes in a snapshot. */
    private static final String INDEXES_OF_REDIS = "ft_index0";

    final Progress progress;
    final Destination destination;
    final HeldExpiries expiries;

    private final IndexImport indexes;
    private final Replay replay;
    private @Nullable List<List<byte[]>> transaction;

    /** A Redis that is a replica itself sends no SELECT before its first command. */
    private long databaseOfCommands;

    /** Whether a snapshot had data of Redis' search module. */
    boolean hasMetIndexes;

    /** @param mayFlush whether the source may delete or move keys that the server has now */
    public Importer(RemoteServer server, boolean mayFlush, Progress progress) throws IOException {
        this.progress = progress;
        destination = new Destination(server, progress);
        expiries = new HeldExpiries(destination);
        indexes = new IndexImport(destination, progress);
        replay = new Replay(destination, expiries, indexes, progress, mayFlush);
    }

    /** Creates the search indexes and aliases that a running server has now. */
    public void copyIndexes(Endpoint source) throws IOException {
        indexes.copyAll(source);
    }

    /** Called between keys. It ends the import by throwing. */
    interface Watcher {
        void look() throws IOException;
    }

    void readSnapshot(RdbInput in, boolean commandsFollow, Watcher watcher) throws IOException {
        RdbFile.read(in, new RdbFile.Visitor() {
            @Override
            public void database(long index) {
                replay.database = index;
            }

            @Override
            public void key(byte[] key, long endMillis, byte[] payload) throws IOException {
                if (endMillis != 0 && commandsFollow) {
                    restore(key, expiries.hold(replay.database, key, null, endMillis), payload);
                } else if (endMillis != 0 && endMillis <= System.currentTimeMillis()) {
                    progress.expired++;
                } else {
                    restore(key, endMillis, payload);
                }
                watcher.look();
            }

            @Override
            public boolean takes(byte[] key, ModuleId id) throws IOException {
                return replay.takes(key, id);
            }

            @Override
            public void moduleData(ModuleId id) {
                hasMetIndexes |= id.name().equals(INDEXES_OF_REDIS);
            }

            @Override
            public void library(byte[] code) throws IOException {
                destination.sendAlone(0, request("FUNCTION", "LOAD", "REPLACE", code));
            }

            @Override
            public void property(String name, byte[] value) throws IOException {
                if (name.equals("lua")) {
                    destination.sendAlone(0, request("SCRIPT", "LOAD", value));
                } else if (name.equals("repl-stream-db") && Numbers.isLong(value, 0, value.length)) {
                    databaseOfCommands = Math.max(0, Numbers.parseLong(value, 0, value.length));
                }
            }
        });
        destination.drain();
        replay.database = databaseOfCommands;
    }

    private void restore(byte[] key, long endMillis, byte[] payload) throws IOException {
        progress.keys++;
        if (payload.length <= RESTORED_BYTES_MAX || !Rebuilding.isCollection(payload)) {
            replay.restore(key, endMillis, payload);
            return;
        }
        // With no other writes under way, a failure concerns this key, which can be built anew.
        destination.drain();
        for (Backoff backoff = destination.backoff(); ; ) {
            try {
                replay.rebuild(key, endMillis, payload);
                destination.drain();
                return;
            } catch (Destination.UnrepeatableException e) {
                if (!backoff.pause()) {
                    throw e;
                }
            }
        }
    }

    /** The commands of a transaction are sent one by one, when its end has come. */
    void command(List<byte[]> words) throws IOException {
        String name = words.isEmpty() ? "PING" : Words.upperCase(words, 0);
        List<List<byte[]>> queued = transaction;
        if (name.equals("MULTI")) {
            transaction = new ArrayList<>();
        } else if (queued != null && name.equals("EXEC")) {
            transaction = null;
            for (List<byte[]> each : queued) {
                command(each);
            }
        } else if (queued != null) {
            queued.add(words);
        } else if (NO_DATA.matcher(name).matches()) {
            progress.leaveOut(words.getFirst(), replay.database, "not a command on data");
        } else if (!IGNORED.contains(name)) {
            progress.commands++;
            try {
                if (isLargeRestore(name, words)) {
                    long endMillis = Words.number(words, 2);
                    byte[] key = words.get(1);
                    long heldMillis = endMillis == 0 ? 0 : expiries.hold(replay.database, key, null, endMillis);
                    restore(key, heldMillis, words.get(3));
                } else {
                    replay.apply(words);
                }
            } catch (CommandException e) {
                destination.refuse(replay.database, words, name + ": " + e.getMessage());
            }
        }
    }

    /** A Ringtail sends a collection whole after each change. */
    private static boolean isLargeRestore(String name, List<byte[]> words) {
        return name.equals("RESTORE")
                && Words.find(words, 4, "ABSTTL") > 0
                && words.get(3).length > RESTORED_BYTES_MAX
                && Rebuilding.isCollection(words.get(3));
    }

    boolean isInTransaction() {
        return transaction != null;
    }

    /** Sets the expiries that were held back, and waits until the server has everything. */
    @Override
    public void close() throws IOException {
        expiries.releaseAll();
        destination.drain();
        progress.tellSoundKeys(destination.leftOutKeys());
    }
}
