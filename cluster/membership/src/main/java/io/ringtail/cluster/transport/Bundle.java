package io.ringtail.cluster.transport;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;

/**
 * Forwarded commands for one member, or their answers, that travel as one message. The layouts of BUNDLE and
 * BUNDLE_REPLY are in {@code docs/formats/node-protocol.md}. Confined to its loop.
 */
public final class Bundle {
    /** A larger message travels alone, because its copy would cost more than its frame. */
    private static final int PART_BYTES_MAX = 2048;

    /** Beyond this size, one more message costs little beside its parts. */
    private static final int FULL_BYTES = 8192;

    private static final int LENGTH_BYTES_MAX = 5;

    /** Takes a message, which is valid until this returns. */
    public interface Receiver {
        void take(byte[] message, int offset, int size);
    }

    private final MessageWriter out = new MessageWriter();
    private final MessageType type;
    private int count;
    private int lastOffset;

    Bundle(MessageType type) {
        this.type = type;
        clear();
    }

    public static boolean isForwarded(byte type) {
        return type == MessageType.JOBS.code() || type == MessageType.SUBMIT.code();
    }

    private static boolean isAnswer(byte type) {
        return type == MessageType.JOBS_REPLY.code() || type == MessageType.SUBMIT_REPLY.code();
    }

    static boolean takes(byte type, int size) {
        return size <= PART_BYTES_MAX && (isForwarded(type) || isAnswer(type));
    }

    /** Passes on the parts of a BUNDLE or a BUNDLE_REPLY in their order. */
    public static void unpack(byte[] message, int offset, int size, Receiver parts) {
        MessageReader in = new MessageReader();
        MessageType type = in.begin(message, offset, size);
        in.skip(Long.BYTES);
        while (in.remaining() > 0) {
            int partSize = in.readVarint(PART_BYTES_MAX);
            int start = in.skip(partSize);
            if (partSize == 0 || !(type.isReply() ? isAnswer(message[start]) : isForwarded(message[start]))) {
                throw new MalformedMessageException("a " + type + " with a part of another kind");
            }
            parts.take(message, start, partSize);
        }
    }

    /** What stands in place of an id: the sender's messages in a second, or in a reply the pace in milliseconds. */
    static int report(byte[] message, int offset, int size) {
        return Math.clamp(
                new MessageReader().wrap(message, offset + 1, size - 1).readLong(), 0, Integer.MAX_VALUE);
    }

    void add(byte[] message, int offset, int size) {
        out.makeRoom(LENGTH_BYTES_MAX + size);
        lastOffset = out.writeBytes(message, offset, size).size() - size;
        count++;
    }

    boolean isEmpty() {
        return count == 0;
    }

    boolean isFull() {
        return out.size() >= FULL_BYTES;
    }

    /** Returns where the message begins in {@link #bytes}. A single part without a pace needs no envelope. */
    int seal(int report, boolean isPaced) {
        out.setLong(1, report);
        return count == 1 && !isPaced ? lastOffset : 0;
    }

    byte[] bytes() {
        return out.bytes();
    }

    int endOffset() {
        return out.size();
    }

    void clear() {
        Calls.begin(out, type);
        count = 0;
    }
}
