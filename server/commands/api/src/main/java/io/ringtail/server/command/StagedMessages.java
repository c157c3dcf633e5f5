package io.ringtail.server.command;

import io.ringtail.engine.record.Key;
import io.ringtail.server.session.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the handlers of one attempt have published, keyspace notifications included. Like changes, messages are staged:
 * they go out after the commit, and are dropped when the command fails or starts again. Confined to the thread of its
 * {@link Call}.
 */
public final class StagedMessages {
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private List<Message> messages = new ArrayList<>();
    private long bytes;
    private String flags = "";
    private boolean hasSetExpiry;
    private boolean wantsFields;
    private boolean wantsOverwrites;

    /** Those that the next event of a hash is about. */
    private final List<String> fields = new ArrayList<>();

    /** The keys whose values the current command has replaced, while that is wanted. */
    private final List<Key> replaced = new ArrayList<>();

    /**
     * Drops the messages of the last attempt.
     *
     * @param eventFlags letters of {@code notify-keyspace-events}; none while nobody listens
     */
    public void begin(String eventFlags) {
        if (!flags.equals(eventFlags)) {
            flags = eventFlags;
            wantsFields = wants(KeyEvent.HSET) && SubkeyEvent.isPublished(flags);
            wantsOverwrites = wants(KeyEvent.OVERWRITTEN) || wants(KeyEvent.TYPE_CHANGED);
        }
        if (bytes > 0 || hasSetExpiry) {
            List<Message> ignored = take();
        }
    }

    public boolean wantsEvents() {
        return !flags.isEmpty();
    }

    public boolean wants(KeyEvent event) {
        return wantsEvents() && flags.indexOf(event.kind()) >= 0;
    }

    boolean wantsModuleEvents() {
        return wantsEvents() && flags.indexOf('d') >= 0;
    }

    /** Takes note of an event that has happened, and returns whether it is to be {@linkplain #add added}. */
    boolean admits(KeyEvent event) {
        if (!wantsEvents()) {
            return false;
        }
        hasSetExpiry |= event == KeyEvent.EXPIRE || event == KeyEvent.HEXPIRE;
        return wants(event) || (wantsOverwrites && event.replacesValue());
    }

    public boolean wantsFields() {
        return wantsFields;
    }

    boolean wantsOverwrites() {
        return wantsOverwrites;
    }

    /** Forgets what a command that failed has named. */
    void beginCommand() {
        fields.clear();
        replaced.clear();
    }

    void nameField(byte[] field) {
        fields.add(Topic.text(field));
    }

    List<Key> takeReplaced() {
        List<Key> taken = List.copyOf(replaced);
        replaced.clear();
        return taken;
    }

    /** Whether a handler has given a key or a field an expiry while any events are wanted. */
    public boolean hasSetExpiry() {
        return hasSetExpiry;
    }

    public void add(KeyEvent event, int database, byte[] key) {
        if (wantsOverwrites && event.replacesValue()) {
            replaced.add(new Key().set(database, key));
        }
        if (wants(event)) {
            add(event.title(), database, key);
        }
        if (!fields.isEmpty()) {
            addOfFields(event, database, key, fields);
            fields.clear();
        }
    }

    /** Adds the subkey notifications of an event. Names have one character for each byte. */
    public void addOfFields(KeyEvent event, int database, byte[] key, List<String> names) {
        if (wantsFields && !names.isEmpty()) {
            new SubkeyEvent(event.title(), database, Topic.text(key), names).publish(flags, this::add);
        }
    }

    void add(String event, int database, byte[] key) {
        if (flags.indexOf('K') >= 0) {
            add(new Message(channelOfKey(database, key), Topic.bytes(event)));
        }
        if (flags.indexOf('E') >= 0) {
            add(new Message(new Topic(Topic.Kind.CHANNEL, "__keyevent@" + database + "__:" + event), key));
        }
    }

    public static Topic channelOfKey(int database, byte[] key) {
        return new Topic(Topic.Kind.CHANNEL, "__keyspace@" + database + "__:" + Topic.text(key));
    }

    public void add(Message message) {
        bytes += message.heapBytes();
        if (bytes > BYTES_MAX) {
            throw new CommandFailure("OOM one command publishes at most " + BYTES_MAX + " bytes (see memory-limit)");
        }
        messages.add(message);
    }

    public int count() {
        return messages.size();
    }

    public boolean any(Predicate<Message> wanted) {
        return messages.stream().anyMatch(wanted);
    }

    /** Takes away all but the first so many. */
    public List<Message> takeFrom(int count) {
        List<Message> rest = messages.subList(count, messages.size());
        List<Message> taken = List.copyOf(rest);
        rest.clear();
        taken.forEach(message -> bytes -= message.heapBytes());
        return taken;
    }

    public List<Message> take() {
        List<Message> taken = messages;
        messages = new ArrayList<>(2);
        bytes = 0;
        hasSetExpiry = false;
        return taken;
    }

    /** What has happened to some fields of a hash, as Redis 8.8 publishes it. Texts have a character for a byte. */
    private record SubkeyEvent(String title, int database, String key, List<String> fields) {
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
}
