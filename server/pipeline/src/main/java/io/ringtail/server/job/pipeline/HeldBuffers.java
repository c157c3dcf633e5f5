package io.ringtail.server.job.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * Makes the buffers of replies that wait. Many of them wait at once, so those of a pool have left the processor's
 * caches when their turn comes again. For short replies, new arrays are cheaper.
 */
final class HeldBuffers {
    static final int SHORT_BYTES_MAX = 512;

    private HeldBuffers() {}

    /** An empty buffer with room for so many bytes. */
    static ByteBuf of(int bytes, ByteBufAllocator allocator) {
        return bytes <= SHORT_BYTES_MAX
                ? new UnpooledHeapByteBuf(allocator, bytes, Integer.MAX_VALUE)
                : allocator.buffer(bytes);
    }
}
