package io.ringtail.server.command;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.Request;
import io.ringtail.server.session.Topic;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the events that no handler names, by looking at a command's keys before and after it: {@code new},
 * {@code keymiss}, {@code overwritten} and {@code type_changed}. Made for one command; confined to its thread.
 */
final class ExistenceEvents {
    private static final int NO_TYPE = -2;
    private static final int STRING = -1;

    private final Call call;
    private final Record record = new Record();

    // By database and name.
    private final Map<String, Key> missing = new LinkedHashMap<>();
    private final Map<String, Integer> types = new HashMap<>();

    private ExistenceEvents(Call call) {
        this.call = call;
    }

    static void run(Call call, Command command) {
        boolean writes = command.has(CommandFlag.WRITE);
        // What the server reads for itself is no miss of a client.
        boolean mayMiss = !command.has(CommandFlag.ADMIN);
        KeyEvent event = writes ? KeyEvent.NEW : KeyEvent.KEYMISS;
        StagedMessages messages = call.messages();
        messages.beginCommand();
        if (!(writes || mayMiss)
                || !(messages.wants(event) || (writes && messages.wantsOverwrites()))
                || !command.usesNamedKeysOnly()) {
            command.handler().run(call);
            return;
        }
        ExistenceEvents keys = new ExistenceEvents(call);
        keys.lookAtKeys(command);
        int before = messages.count();
        command.handler().run(call);
        List<Message> ofHandler = messages.takeFrom(before);
        for (Key key : keys.missing.values()) {
            if (messages.wants(event) && (!writes || call.data().exists(key))) {
                call.changed(event, key);
            }
        }
        messages.takeReplaced().forEach(keys::replaced);
        ofHandler.forEach(messages::add);
    }

    private void lookAtKeys(Command command) {
        Request request = call.request();
        KeyPositions.forEach(command, request, index -> lookAt(call.key(index, new Key())));
        // COPY and MOVE write their last key in another database.
        List<Integer> databases = NamedDatabases.arguments(command.name(), request);
        if (!databases.isEmpty() && command.lastKey() > 0) {
            int database = NamedDatabases.named(request, databases.getLast(), call.database(), call.databaseCount());
            lookAt(call.key(database, command.lastKey(), new Key()));
        }
    }

    private void lookAt(Key key) {
        if (!call.data().exists(key)) {
            missing.put(name(key), key);
        } else if (call.messages().wantsOverwrites()) {
            types.put(name(key), typeOf(key));
        }
    }

    private void replaced(Key key) {
        int type = typeOf(key);
        Integer before = types.put(name(key), type);
        if (before != null && type != NO_TYPE) {
            call.changed(KeyEvent.OVERWRITTEN, key);
            if (before != type) {
                call.changed(KeyEvent.TYPE_CHANGED, key);
            }
        }
    }

    private int typeOf(Key key) {
        if (!call.data().read(key, record, ValuePart.NONE)) {
            return NO_TYPE;
        }
        return record.showsCollection() ? record.causal().type() : STRING;
    }

    private static String name(Key key) {
        return key.database() + ":" + Topic.text(key.userKey());
    }
}
