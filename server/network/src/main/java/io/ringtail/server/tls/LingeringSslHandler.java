package io.ringtail.server.tls;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;

/**
 * Keeps a connection open for a moment after its handshake was refused. The other side is still writing then. If the
 * socket were closed at once, it would see a reset in place of the alert that says why. Confined to the event loop.
 */
final class LingeringSslHandler extends SslHandler {
    private static final int LINGER_MILLIS = 250;

    LingeringSslHandler(SSLEngine engine) {
        super(engine);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        context.pipeline().addBefore(context.name(), null, new Linger());
        super.handlerAdded(context);
    }

    /** Stands between the socket and TLS. */
    private final class Linger extends ChannelDuplexHandler {
        private boolean isRefused() {
            return handshakeFuture().cause() instanceof SSLHandshakeException;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (isRefused()) {
                ReferenceCountUtil.release(message);
            } else {
                context.fireChannelRead(message);
            }
        }

        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            if (isRefused() && context.channel().isActive()) {
                var _ = context.executor().schedule(() -> context.close(promise), LINGER_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                var _ = context.close(promise);
            }
        }
    }
}
