package io.ringtail.server.web;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.ringtail.server.health.Condition;
import io.ringtail.server.health.Health;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Answers {@code /livez} and {@code /readyz}. They need no login and no TLS, which the probes of orchestrators lack.
 * Safe for concurrent use.
 *
 * @param pingLoops completes when every event loop has run a task
 */
public record Probes(Health health, Supplier<CompletableFuture<?>> pingLoops) {
    private static final int LIVE_SECONDS = 10;

    /** Depends on no other node, so that their failure gets this one no restart. */
    CompletableFuture<Response> live() {
        return pingLoops
                .get()
                .thenApply(_ -> Response.ok("text/plain", "alive\n"))
                .orTimeout(LIVE_SECONDS, TimeUnit.SECONDS)
                .exceptionally(
                        _ -> Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, "an event loop does not run"));
    }

    Response ready() {
        Condition condition = health.condition();
        return condition == Condition.READY
                ? Response.ok("text/plain", "ready\n")
                : Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, condition.text());
    }
}
