package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Arrays;

/**
 * What has been pushed to one client in this turn. It goes out in one piece, behind the turn's replies. Confined to the
 * connection's event loop.
 */
final class PushedMessages {
    private static final byte[][] NONE = {};
    private static final int KEPT_COUNT = 1024;

    /** Shared with the other clients that get them. */
    private byte[][] messages = NONE;

    private int count;
    private long bytes;

    /** Since when the client is above its soft limit; 0 while it is below. */
    private long aboveSinceMillis;

    void add(byte[] encoded) {
        if (encoded.length == 0) {
            return;
        }
        if (count == messages.length) {
            messages = Arrays.copyOf(messages, Math.max(8, 2 * count));
        }
        messages[count++] = encoded;
        bytes += encoded.length;
    }

    long bytes() {
        return bytes;
    }

    /** @param scratch the loop's, in which small messages are joined */
    ByteBuf take(ByteBufAllocator allocator, byte[] scratch) {
        ByteBuf out = allocator.directBuffer(Math.toIntExact(bytes));
        int size = 0;
        for (int i = 0; i < count; i++) {
            byte[] message = messages[i];
            if (message.length > scratch.length - size) {
                out.writeBytes(scratch, 0, size).writeBytes(message);
                size = 0;
            } else {
                System.arraycopy(message, 0, scratch, size, message.length);
                size += message.length;
            }
        }
        drop();
        return out.writeBytes(scratch, 0, size);
    }

    long placesBytes() {
        return (long) Integer.BYTES * messages.length;
    }

    void trim() {
        messages = count == 0 ? NONE : messages;
    }

    void drop() {
        Arrays.fill(messages, 0, count, null);
        messages = messages.length > KEPT_COUNT ? NONE : messages;
        count = 0;
        bytes = 0;
    }

    /** Whether a subscriber has left more than the soft limit unread for too long. Asked every second. */
    boolean isSlowFor(Limits.OfSubscribers limit, long unreadBytes, long nowMillis) {
        if (limit.softBytes() == 0 || unreadBytes < limit.softBytes()) {
            aboveSinceMillis = 0;
        } else if (aboveSinceMillis == 0) {
            aboveSinceMillis = nowMillis;
        }
        return aboveSinceMillis != 0 && nowMillis - aboveSinceMillis >= limit.softMillis();
    }
}
