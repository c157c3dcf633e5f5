package io.ringtail.server.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.ringtail.server.health.Condition;
import io.ringtail.server.health.Health;
import java.util.List;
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

    Response ready(String uri) {
        List<String> prefixes;
        try {
            prefixes = new QueryStringDecoder(uri, ISO_8859_1).parameters().getOrDefault("keyspace", List.of());
        } catch (IllegalArgumentException e) {
            return Response.error(HttpResponseStatus.BAD_REQUEST, "The query has a wrong percent escape.");
        }
        if (prefixes.size() > 1) {
            return Response.error(HttpResponseStatus.BAD_REQUEST, "Name only one keyspace.");
        }
        Condition condition = prefixes.isEmpty()
                ? health.condition()
                : health.conditionFor(prefixes.getFirst().getBytes(ISO_8859_1));
        return condition == Condition.READY
                ? Response.ok("text/plain", "ready\n")
                : Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, condition.text());
    }
}
