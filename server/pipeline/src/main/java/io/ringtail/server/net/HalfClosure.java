package io.ringtail.server.net;

import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioDomainSocketChannel;

/**
 * Lets a client of a Unix socket shut its output and still get its replies, as {@code nc} does, where there is no epoll.
 * Netty's {@link NioDomainSocketChannel} takes {@code ALLOW_HALF_CLOSURE}, but closes at the end of its input all the
 * same. So this hides that end from the channel, and fires the event that other channels fire. Confined to the channel's
 * event loop.
 */
final class HalfClosure implements RecvByteBufAllocator {
    private final NioDomainSocketChannel channel;
    private final RecvByteBufAllocator buffers;
    private boolean hasEnded;

    private HalfClosure(NioDomainSocketChannel channel) {
        this.channel = channel;
        this.buffers = channel.config().getRecvByteBufAllocator();
    }

    /** Called before the first read, when the channel has its buffers. Other channels need nothing. */
    static void allow(Channel channel) {
        if (channel instanceof NioDomainSocketChannel nio) {
            channel.config().setRecvByteBufAllocator(new HalfClosure(nio));
        }
    }

    @Override
    @SuppressWarnings("deprecation") // RecvByteBufAllocator.Handle is what this Netty hands out
    public Handle newHandle() {
        return new DelegatingHandle(buffers.newHandle()) {
            @Override
            public void lastBytesRead(int bytes) {
                super.lastBytesRead(Math.max(0, bytes));
                if (bytes < 0) {
                    endInput();
                }
            }
        };
    }

    private void endInput() {
        channel.config().setAutoRead(false);
        if (!hasEnded) {
            hasEnded = true;
            // After the read that is under way has completed.
            channel.eventLoop()
                    .execute(() -> channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
        }
    }
}
