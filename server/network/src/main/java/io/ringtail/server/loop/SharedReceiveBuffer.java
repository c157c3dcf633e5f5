package io.ringtail.server.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * One buffer that all connections of an event loop read into: what was read is copied into the connection's decoder
 * before the next read, so no connection needs one of its own.
 *
 * <p>Confined to the event loop. Whoever is given the buffer releases it once; the buffer itself is freed by
 * {@link #free}.
 */
public final class SharedReceiveBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
    public static final int SIZE = 64 * 1024;
    /** Reads of one connection before it is another's turn. */
    public static final int MAX_READS = 4;

    private final ByteBuf buffer = Unpooled.directBuffer(SIZE, SIZE);

    public SharedReceiveBuffer() {
        super(MAX_READS);
    }

    @Override
    @SuppressWarnings("deprecation") // RecvByteBufAllocator.Handle is what this Netty hands out
    public Handle newHandle() {
        return newHandle(() -> this);
    }

    /** For a connection that says before each read how many bytes it takes. */
    public RecvByteBufAllocator limitedTo(IntSupplier readBytes) {
        return () -> newHandle(() -> this, readBytes);
    }

    /** For a connection that reads into the buffer of the loop that it is on at the time. */
    @SuppressWarnings("deprecation")
    public Handle newHandle(Supplier<SharedReceiveBuffer> current) {
        return newHandle(current, () -> SIZE);
    }

    @SuppressWarnings("deprecation")
    private Handle newHandle(Supplier<SharedReceiveBuffer> current, IntSupplier readBytes) {
        return new MaxMessageHandle() {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                int size = readBytes.getAsInt();
                ByteBuf whole = current.get().take(allocator);
                return size >= SIZE ? whole : whole.slice(0, size).clear();
            }

            @Override
            public int guess() {
                return SIZE;
            }
        };
    }

    /** The buffer, empty, or another one while somebody still has it. It may also be used for sending. */
    ByteBuf take(ByteBufAllocator allocator) {
        return buffer.refCnt() == 1 ? buffer.clear().retain() : allocator.ioBuffer(SIZE);
    }

    public void free() {
        buffer.release();
    }
}
