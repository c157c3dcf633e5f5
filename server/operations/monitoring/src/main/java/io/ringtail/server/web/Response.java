package io.ringtail.server.web;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.ringtail.protocol.Printable;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** What a request is answered with. Immutable. */
record Response(HttpResponseStatus status, String type, String body) {
    /** Only the console's own files may run or be loaded, and no other site may frame it. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    static Response ok(String type, String body) {
        return new Response(HttpResponseStatus.OK, type, body);
    }

    static Response error(HttpResponseStatus status, String reason) {
        return new Response(status, "text/plain", Printable.line(reason) + "\n");
    }

    static CompletableFuture<Response> refuse(HttpResponseStatus status, String reason) {
        return CompletableFuture.completedFuture(error(status, reason));
    }

    FullHttpResponse encode() {
        ByteBuf content = Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8));
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, content);
        response.headers()
                .set("Content-Type", type + "; charset=utf-8")
                .set("Content-Length", content.readableBytes())
                .set("Connection", "close")
                .set("Cache-Control", "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set("Content-Security-Policy", POLICY);
        return response;
    }
}
