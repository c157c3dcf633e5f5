package io.ringtail.server.web;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;

/** Answers the first request of a connection, and closes it. Bodies are dropped. Confined to the web thread. */
final class Exchange extends SimpleChannelInboundHandler<Object> {
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(Exchange.class));

    private final Routes routes;
    private final boolean isConsole;
    private boolean hasRequest;

    Exchange(Routes routes, boolean isConsole) {
        this.routes = routes;
        this.isConsole = isConsole;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
        if (hasRequest || !(message instanceof HttpRequest request)) {
            return;
        }
        hasRequest = true;
        context.channel().config().setAutoRead(false);
        var unused = routes.answer(context.channel(), request, isConsole)
                .exceptionally(Exchange::failure)
                .thenAcceptAsync(response -> send(context, request, response), context.executor());
    }

    private static Response failure(Throwable thrown) {
        if (thrown.getCause() instanceof TimeoutException) {
            return Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, "The node does not answer in time.");
        }
        WARNINGS.warn("an HTTP request failed", thrown);
        return Response.error(HttpResponseStatus.INTERNAL_SERVER_ERROR, "Internal error; see the node's log.");
    }

    private static void send(ChannelHandlerContext context, HttpRequest request, Response response) {
        FullHttpResponse encoded = response.encode();
        // The console has a form of its own, which the browser's dialog would cover.
        if (response.status().equals(HttpResponseStatus.UNAUTHORIZED) && !request.headers().contains(Routes.HEADER)) {
            encoded.headers().set("WWW-Authenticate", "Basic realm=\"Ringtail\", charset=\"UTF-8\"");
        }
        context.writeAndFlush(encoded).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        String failure = Tls.failure(cause);
        if (failure != null || !(cause instanceof IOException)) {
            WARNINGS.warn("closed the HTTP connection of {}: {}", Addresses.text(context.channel().remoteAddress()),
                    failure == null ? cause.toString() : failure);
        }
        context.close();
    }
}
