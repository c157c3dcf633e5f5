package io.ringtail.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/** Adds TLS to a client's connection if its first byte begins a handshake. Confined to the connection's loop. */
public final class OptionalTls extends ChannelInboundHandlerAdapter {
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final Tls tls;

    public OptionalTls(Tls tls) {
        this.tls = tls;
    }

    /** Known from the first byte on. */
    public static boolean isEncrypted(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf first && first.isReadable()) {
            if (first.getByte(first.readerIndex()) == HANDSHAKE_RECORD) {
                context.pipeline().addAfter(context.name(), null, tls.forClient(context.alloc()));
            }
            context.fireChannelRead(message);
            context.pipeline().remove(this);
        } else {
            context.fireChannelRead(message);
        }
    }
}
