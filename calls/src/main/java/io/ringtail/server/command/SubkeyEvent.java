package io.ringtail.server.command;

import io.ringtail.server.session.Topic;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What has happened to some fields of a hash, as Redis 8.8 publishes it. Texts have one character for each byte. */
record SubkeyEvent(String title, int database, String key, List<String> fields) {
    /** Whether the letters of {@code notify-keyspace-events} name any of its channels. */
    static boolean isPublished(String flags) {
        return "STIV".chars().anyMatch(letter -> flags.indexOf(letter) >= 0);
    }

    /** @param flags the letters of {@code notify-keyspace-events} */
    void publish(String flags, Consumer<Message> out) {
        String list = fields.stream().map(SubkeyEvent::withLength).collect(Collectors.joining(","));
        if (flags.indexOf('S') >= 0) {
            out.accept(message("subkeyspace", key, title + "|" + list));
        }
        if (flags.indexOf('T') >= 0) {
            out.accept(message("subkeyevent", title, withLength(key) + "|" + list));
        }
        // A line feed parts the key from the field in the channel's name.
        if (flags.indexOf('I') >= 0 && key.indexOf('\n') < 0) {
            fields.forEach(field -> out.accept(message("subkeyspaceitem", key + "\n" + field, title)));
        }
        if (flags.indexOf('V') >= 0) {
            out.accept(message("subkeyspaceevent", title + "|" + key, list));
        }
    }

    private static String withLength(String name) {
        return name.length() + ":" + name;
    }

    private Message message(String kind, String subject, String body) {
        return new Message(
                new Topic(Topic.Kind.CHANNEL, "__" + kind + "@" + database + "__:" + subject), Topic.bytes(body));
    }
}
