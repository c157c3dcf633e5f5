package io.ringtail.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.tls.OptionalTls;
import io.ringtail.server.tls.Tls;
import org.slf4j.LoggerFactory;

/**
 * Stands between a client's TLS and its {@link SocketWire}, and ends a connection whose TLS fails. Confined to
 * the event loop.
 */
final class TlsGate extends ChannelInboundHandlerAdapter {
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(TlsGate.class));

    private TlsGate() {}

    static void install(Channel channel, Tls tls, boolean isRequired) {
        channel.pipeline().addLast(isRequired ? tls.forClient(channel.alloc()) : new OptionalTls(tls), new TlsGate());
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
