package io.ringtail.server.session;

import java.nio.charset.StandardCharsets;

/**
 * Something that clients listen to. Immutable.
 *
 * @param name one character for each byte
 */
public record Topic(Kind kind, String name) implements Comparable<Topic> {
    public static final int NAME_BYTES_MAX = 128 << 10;

    /** About what the objects of one subscription take. */
    private static final int OVERHEAD_BYTES = 400;

    /** The ordinals are part of the protocol between nodes. */
    public enum Kind {
        CHANNEL,
        PATTERN,
        SHARD_CHANNEL,
        /** Changes of the keys that begin with the name. */
        KEY_PREFIX,
        /** The name is a node's {@code notify-keyspace-events}. */
        EVENT_FLAGS
    }

    public static Topic of(Kind kind, byte[] name) {
        return new Topic(kind, text(name));
    }

    /** Bytes as a string that can be a key of a map. */
    public static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    public int heapBytes() {
        return OVERHEAD_BYTES + 2 * name.length();
    }

    /** So names whose hash codes collide cost a map no more than a tree. */
    @Override
    public int compareTo(Topic other) {
        return kind != other.kind ? kind.compareTo(other.kind) : name.compareTo(other.name);
    }
}
