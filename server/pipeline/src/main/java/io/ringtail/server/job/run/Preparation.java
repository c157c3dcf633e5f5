package io.ringtail.server.job.run;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.command.NamedElements;
import io.ringtail.server.command.RandomElements;
import io.ringtail.server.job.QueuedTransaction;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * What a worker of a node alone does before its command enters the exclusive section, where everybody would wait: it
 * reads the named keys from the disk, finds elements of large collections, and copies large values. Stateless.
 */
public final class Preparation {
    private Preparation() {}

    /** @param queued the transaction that the command runs; null when it runs none */
    public static void prepare(Call call, Command command, @Nullable QueuedTransaction queued) {
        call.execution().ahead().finish();
        if (call.execution().client().suspension() != null) {
            // It was prepared at its start. By this thread's clock its own keys may have expired since.
            return;
        }
        try {
            if (queued == null) {
                prepare(call, command, call.request(), call.database());
                return;
            }
            int database = call.database();
            for (int i = 0; i < queued.count(); i++) {
                database = NamedDatabases.after(queued.command(i).name(), queued.request(i), database, call.databaseCount());
                prepare(call, queued.command(i), queued.request(i), database);
            }
        } catch (UncheckedIOException | QuorumException | OutOfMemoryError e) {
            // A command that needs what has failed meets that itself, and is answered so.
            return;
        }
    }

    private static void prepare(Call call, Command command, Request request, int database) {
        switch (command.fullName()) {
            case "keys" -> call.execution().ahead().findKeys(database, new GlobPattern(request.bytes(1)));
            case "dbsize" -> call.data().countKeys(database);
            default -> KeyPositions.forEach(command, request, index -> {
                if (request.size(index) <= Key.MAX_USER_KEY_SIZE) {
                    Key key = call.otherKey().set(
                            database, request.array(), request.offset(index), request.size(index));
                    prepareKey(call, command, request, index, key);
                }
            });
        }
    }

    private static void prepareKey(Call call, Command command, Request request, int argument, Key key) {
        Record record = call.record();
        boolean isOnlyWritten =
                command.has(CommandFlag.FIRST_KEY) && command.has(CommandFlag.KEYWISE)
                        && argument == command.firstKey();
        if (!call.data().read(key, record, ValuePart.WARM) || isOnlyWritten || !call.data().follow(key, record)) {
            return;
        }
        if (record.showsCollection() && record.hasElementsOutside()) {
            int wanted = elementsWanted(command, request);
            boolean goesToBackground = command.has(CommandFlag.MAY_TAKE_LONG)
                    && call.data().bulk().mayBeLong(record, call.data().nowMillis());
            if (!goesToBackground && (wanted > 1 || (wanted == 1 && !record.isSurelyFilled()))) {
                boolean takes = command.has(CommandFlag.PICKS) && command.has(CommandFlag.WRITE);
                call.execution().ahead().gather(key, record, wanted, takes);
            }
            NamedElements named = command.elements();
            if (named != null) {
                named.forEach(key, request, Key::new, element -> call.data().readRecord(element, call.otherRecord()));
            }
        } else if (command.has(CommandFlag.CHANGES_PART)) {
            call.execution().ahead().copy(key, record, record.wholeValueSize() + request.size(request.count() - 1));
        }
    }

    /** How many elements a command asks for, of each collection that it reads, without naming them. */
    public static int elementsWanted(Command command, Request request) {
        if (command.has(CommandFlag.WALKS)) {
            return Integer.MAX_VALUE;
        }
        if (command.has(CommandFlag.PICKS)) {
            return RandomElements.wanted(command, request);
        }
        // One that names no elements may ask whether there are any.
        return command.elements() == null ? 1 : 0;
    }
}
