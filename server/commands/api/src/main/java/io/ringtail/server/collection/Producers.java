package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The messages that producers have added to an {@link OpenStream} with {@code XADD … IDMP}. They are in the stream's
 * tree, so an entry and the memory of it are written and replicated as one. Valid while the stream is open; confined
 * to its thread.
 *
 * <pre>
 *   6 · 0                              seconds (8) · messages of a producer (8)     the stream's own window
 *   6 · 1                              added (8) · duplicates (8)
 *   7 · producer · name                id (16)                                      a message
 *   8 · producer · id (16) · name      no value                                     the same, by its producer
 *   9 · id (16) · producer · name      no value                                     the same, by its age
 *   producer                           size (4) · bytes
 * </pre>
 *
 * <p>A message expires by the time in the id of its entry. Each new message removes a few expired ones. So the number
 * of stored messages never exceeds the most that were unexpired at one time.
 */
public final class Producers {
    private static final int NUMBERS = 6;
    private static final int MESSAGE = 7;
    private static final int BY_PRODUCER = 8;
    private static final int BY_AGE = 9;

    private static final int WINDOW = 0;
    private static final int COUNTS = 1;

    /** Expired messages that a new message removes at most. */
    private static final int SWEPT_MAX = 4;

    /** How long a stream remembers a message, and how many messages of each producer. */
    public record Window(long seconds, long size) {
        public static final long SECONDS_MAX = 86_400;
        public static final long SIZE_MAX = 10_000;
        public static final Window USUAL = new Window(100, 100);
    }

    /** Messages that were ever added, and repetitions that were not. */
    public record Counts(long added, long duplicates) {
        public static final Counts NONE = new Counts(0, 0);
    }

    /** @param name what Redis calls the idempotent id */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Message(byte[] producer, byte[] name, StreamId id) {}

    private final OpenStream stream;
    private final Tree tree;
    private final long nowMillis;
    private Window window;
    private boolean hasOwnWindow;

    Producers(OpenStream stream, Tree tree, Window usual, long nowMillis) {
        this.stream = stream;
        this.tree = tree;
        this.nowMillis = nowMillis;
        hasOwnWindow = tree.find(numbersKey(WINDOW));
        window = hasOwnWindow ? new Window(number(0), number(1)) : usual;
    }

    /** Several nodes have added one message at the same time. All entries stay, and the latest is remembered. */
    static void resolve(Tree tree, byte[] key, List<byte[]> values) {
        if (key[0] != MESSAGE) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(key, 1, key.length - 1);
        byte[] producer = take(in, in.getInt());
        byte[] name = take(in, in.remaining());
        for (byte[] value : values) {
            if (!Arrays.equals(value, values.getFirst())) {
                unindex(tree, new Message(producer, name, StreamId.read(value, 0)));
            }
        }
    }

    // ---- settings and counts

    public Window window() {
        return window;
    }

    /** False if the stream has never had a producer or a window of its own. */
    public boolean isInUse() {
        return hasOwnWindow || tree.find(numbersKey(COUNTS));
    }

    /** As in Redis, a window that differs from the present one makes the stream forget all messages. */
    public void window(Window next) {
        if (!next.equals(window)) {
            long from = tree.rank(new EntryBytes().addByte(MESSAGE));
            long to = tree.rank(new EntryBytes().addByte(BY_AGE + 1));
            stream.maybeTakeLong(to - from);
            tree.removeRanks(from, to);
        }
        window = next;
        hasOwnWindow = true;
        tree.put(numbersKey(WINDOW), new EntryBytes().addLong(next.seconds).addLong(next.size));
    }

    public Counts counts() {
        return tree.find(numbersKey(COUNTS)) ? new Counts(number(0), number(1)) : Counts.NONE;
    }

    public void counts(Counts next) {
        tree.put(numbersKey(COUNTS), new EntryBytes().addLong(next.added).addLong(next.duplicates));
    }

    public void countDuplicate() {
        Counts before = counts();
        counts(new Counts(before.added, oneMore(before.duplicates)));
    }

    /** A dump may have set a count to its maximum. */
    private static long oneMore(long count) {
        return Math.max(count, count + 1);
    }

    private long number(int index) {
        return EntryBytes.longAt(tree.valueArray(), tree.valueOffset() + index * Long.BYTES);
    }

    // ---- messages

    /** The id of the entry that a message has added; null if the message is unknown or has expired. */
    public @Nullable StreamId find(byte[] producer, byte[] name) {
        StreamId id = storedId(producer, name);
        return id == null || id.isBefore(firstLiveId()) ? null : id;
    }

    private @Nullable StreamId storedId(byte[] producer, byte[] name) {
        return tree.find(prefix(MESSAGE, producer).add(name))
                ? StreamId.read(tree.valueArray(), tree.valueOffset())
                : null;
    }

    private StreamId firstLiveId() {
        return new StreamId(Math.max(0, nowMillis - 1000 * window.seconds + 1), 0);
    }

    /** Remembers and counts a message, in place of an earlier one of its name. */
    public void add(Message message) {
        if (!hasOwnWindow) {
            // From now on all nodes use the same window, whatever their settings are.
            window(window);
        }
        long first = tree.rank(new EntryBytes().addByte(BY_AGE));
        long expired = tree.rank(firstLiveId().writeTo(new EntryBytes().addByte(BY_AGE))) - first;
        messages(first, first + Math.min(expired, SWEPT_MAX)).forEach(this::forget);
        put(message);
        Counts before = counts();
        counts(new Counts(oneMore(before.added), before.duplicates));
    }

    /** Remembers a message without counting it. Its producer loses the oldest messages that exceed the window. */
    public void put(Message message) {
        StreamId earlier = storedId(message.producer, message.name);
        if (earlier != null) {
            forget(new Message(message.producer, message.name, earlier));
        }
        long from = tree.rank(prefix(BY_PRODUCER, message.producer));
        long to = tree.rank(prefix(BY_PRODUCER, message.producer).behindPrefix());
        messages(from, to + 1 - window.size).forEach(this::forget);
        EntryBytes nothing = new EntryBytes(0);
        tree.put(prefix(MESSAGE, message.producer).add(message.name), message.id.writeTo(new EntryBytes()));
        tree.put(producerKey(message), nothing);
        tree.put(ageKey(message), nothing);
    }

    private void forget(Message message) {
        if (message.id.equals(storedId(message.producer, message.name))) {
            tree.remove();
        }
        unindex(tree, message);
    }

    private static void unindex(Tree tree, Message message) {
        boolean ignored = tree.remove(producerKey(message));
        ignored = tree.remove(ageKey(message));
    }

    /** How many messages have not expired. */
    public long messageCount() {
        return tree.rank(new EntryBytes().addByte(BY_AGE + 1))
                - tree.rank(firstLiveId().writeTo(new EntryBytes().addByte(BY_AGE)));
    }

    /** The producers that have a message that has not expired. */
    public List<byte[]> names() {
        if (messageCount() == 0) {
            return List.of();
        }
        List<byte[]> names = new ArrayList<>();
        long first = tree.rank(new EntryBytes().addByte(BY_PRODUCER));
        // Backwards, because the last message of a producer is its newest.
        for (long end = tree.rank(new EntryBytes().addByte(BY_AGE)); end > first; ) {
            Message newest = messageAt(end - 1);
            if (!newest.id.isBefore(firstLiveId())) {
                names.add(newest.producer);
            }
            end = tree.rank(prefix(BY_PRODUCER, newest.producer));
        }
        return names.reversed();
    }

    /** The messages of a producer that have not expired, oldest first. */
    public List<Message> messagesOf(byte[] producer) {
        long from = tree.rank(firstLiveId().writeTo(prefix(BY_PRODUCER, producer)));
        long to = tree.rank(prefix(BY_PRODUCER, producer).behindPrefix());
        // A merge may have left more than the window has room for.
        return messages(Math.max(from, to - window.size), to);
    }

    // ---- keys

    /** The messages of the ranks {@code [from, to)}, which lie in one of the two indexes. */
    private List<Message> messages(long from, long to) {
        return from < to ? LongStream.range(from, to).mapToObj(this::messageAt).toList() : List.of();
    }

    private Message messageAt(long rank) {
        ByteBuffer key = ByteBuffer.wrap(tree.seek(rank).keyArray(), tree.keyOffset(), tree.keySize());
        StreamId leadingId = key.get() == BY_AGE ? takeId(key) : null;
        byte[] producer = take(key, key.getInt());
        StreamId id = leadingId == null ? takeId(key) : leadingId;
        return new Message(producer, take(key, key.remaining()), id);
    }

    private static StreamId takeId(ByteBuffer in) {
        return new StreamId(in.getLong(), in.getLong());
    }

    private static byte[] take(ByteBuffer in, int size) {
        byte[] bytes = new byte[size];
        in.get(bytes);
        return bytes;
    }

    private static EntryBytes numbersKey(int which) {
        return new EntryBytes(2).addByte(NUMBERS).addByte(which);
    }

    private static EntryBytes prefix(int kind, byte[] producer) {
        return new EntryBytes().addByte(kind).addInt(producer.length).add(producer);
    }

    private static EntryBytes producerKey(Message message) {
        return message.id.writeTo(prefix(BY_PRODUCER, message.producer)).add(message.name);
    }

    private static EntryBytes ageKey(Message message) {
        EntryBytes key = message.id.writeTo(new EntryBytes().addByte(BY_AGE));
        return key.addInt(message.producer.length).add(message.producer).add(message.name);
    }
}
