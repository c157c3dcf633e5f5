package io.ringtail.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.tls.Tls;
import org.slf4j.LoggerFactory;

/**
 * Stands between a client's TLS and its {@link SocketWire}, and ends a connection whose TLS fails. On a port that
 * serves clients with and without TLS, it adds TLS if the first byte begins a handshake. Confined to the event loop.
 */
final class TlsGate extends ChannelInboundHandlerAdapter {
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(TlsGate.class));
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final Tls tls;
    private boolean isDecided;

    private TlsGate(Tls tls, boolean isDecided) {
        this.tls = tls;
        this.isDecided = isDecided;
    }

    static void install(Channel channel, Tls tls, boolean isRequired) {
        if (isRequired) {
            channel.pipeline().addLast(tls.forClient(channel.alloc()));
        }
        channel.pipeline().addLast(new TlsGate(tls, isRequired));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!isDecided && message instanceof ByteBuf first && first.isReadable()) {
            isDecided = true;
            if (first.getByte(first.readerIndex()) == HANDSHAKE_RECORD) {
                ctx.pipeline().addFirst(tls.forClient(ctx.alloc())).fireChannelRead(message);
                return;
            }
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        String failure = Tls.failure(cause);
        if (failure == null && ctx.pipeline().get(SocketWire.class) != null) {
            ctx.fireExceptionCaught(cause);
        } else {
            WARNINGS.warn("closed {}: {}", Addresses.text(ctx.channel().remoteAddress()),
                    failure == null ? cause.toString() : failure);
            ctx.close();
        }
    }
}
