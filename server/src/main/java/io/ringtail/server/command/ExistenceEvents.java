package io.ringtail.server.command;

import io.ringtail.engine.record.Key;
import io.ringtail.server.session.Topic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the events that no handler names, {@code new} and {@code keymiss}, by looking at a command's keys. */
final class ExistenceEvents {
    private ExistenceEvents() {}

    static void run(Call call, Command command) {
        boolean writes = command.has(CommandFlag.WRITE);
        KeyEvent event = writes ? KeyEvent.NEW : KeyEvent.KEYMISS;
        StagedMessages messages = call.messages();
        if (!messages.wants(event) || !command.usesNamedKeysOnly()) {
            command.handler().run(call);
            return;
        }
        Map<String, Key> missing = new LinkedHashMap<>();
        KeyPositions.forEach(command, call.request(), index -> {
            Key key = call.key(index, new Key());
            if (!call.data().exists(key)) {
                missing.put(Topic.text(key.userKey()), key);
            }
        });
        int before = messages.count();
        command.handler().run(call);
        List<Message> ofHandler = messages.takeFrom(before);
        for (Key key : missing.values()) {
            if (!writes || call.data().exists(key)) {
                call.changed(event, key);
            }
        }
        ofHandler.forEach(messages::add);
    }
}
