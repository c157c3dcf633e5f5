package io.ringtail.simulation.node;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * The buffers of one loop's clients. A node that is killed releases nothing, so they lie on the heap and go with the
 * node. Those of a living node are counted instead, each one. Confined to the loop.
 */
final class ReplyBuffers extends AbstractByteBufAllocator {
    private long unreleased;

    long unreleased() {
        return unreleased;
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        unreleased++;
        return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity) {
            @Override
            protected void deallocate() {
                unreleased--;
                super.deallocate();
            }
        };
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return newHeapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}
