package io.ringtail.server.web;

import static io.ringtail.server.web.Response.refuse;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.security.Account;
import io.ringtail.server.tls.OptionalTls;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** What each path answers. All but files and probes stand for a command. Confined to the web thread. */
final class Routes {
    /** The console sends this header. A page of another site cannot, so it cannot act for a user. */
    static final String HEADER = "X-Ringtail-Console";

    private static final int ANSWER_SECONDS = 15;
    /** Counting keys walks the store, so it is done seldom, and a scrape waits only a moment for it. */
    private static final long KEY_COUNT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int KEY_COUNT_WAIT_MILLIS = 500;

    private static final Request STATUS = OwnCommands.request("rt.status");
    private static final Request PAUSE = OwnCommands.request("rt.transfers", "pause");
    private static final Request RESUME = OwnCommands.request("rt.transfers", "resume");
    private static final Request KEYS = OwnCommands.request("info", "keyspace");
    private static final Request INFO = OwnCommands.request(
            "info", "server", "clients", "memory", "persistence", "stats", "replication", "cpu", "search", "quotas",
            "cluster");

    /** The status depends on the user, who may not read all keys. */
    private record Run(Account account, Request command) {}

    private final Services services;
    private final OwnCommands commands;
    private final Probes probes;
    private final Access access;
    private final KeyRoutes keyRoutes;
    private final Map<String, Response> files = Map.of(
            "/", Response.ok("text/html", Resource.text("console.html")),
            "/console.css", Response.ok("text/css", Resource.text("console.css")),
            "/console.js", Response.ok("text/javascript", Resource.text("console.js")),
            "/drawing.js", Response.ok("text/javascript", Resource.text("drawing.js")),
            "/keys.js", Response.ok("text/javascript", Resource.text("keys.js")));
    /** Requests of one user that come at the same time share one run, so that they occupy one worker. */
    private final Map<Run, CompletableFuture<byte[]>> running = new HashMap<>();
    private long keysCountedNanos = System.nanoTime() - KEY_COUNT_NANOS;
    private volatile String keyCounts = "";
    private volatile boolean serves;

    Routes(Services services, OwnCommands commands, Probes probes, KeyRoutes keyRoutes) {
        this.keyRoutes = keyRoutes;
        this.probes = probes;
        this.services = services;
        this.commands = commands;
        access = new Access(services);
    }

    /** For any thread: the node knows its users by now. */
    void serve() {
        serves = true;
    }

    CompletableFuture<Response> answer(Channel channel, HttpRequest http, boolean isConsole) {
        String path = http.uri().split("\\?", 2)[0];
        if (http.decoderResult().isFailure()) {
            return refuse(HttpResponseStatus.BAD_REQUEST, "This is no HTTP request, or it is too long.");
        }
        String method = http.method().equals(HttpMethod.HEAD) ? "GET" : http.method().name();
        if (method.equals("GET") && (path.equals("/livez") || path.equals("/readyz"))) {
            return path.equals("/livez") ? probes.live() : CompletableFuture.completedFuture(probes.ready(http.uri()));
        }
        if (services.configuration().differs(Settings.TLS_PORT) && !OptionalTls.isEncrypted(channel)) {
            return refuse(HttpResponseStatus.BAD_REQUEST, "Use HTTPS. Only /livez and /readyz are served without it.");
        }
        if (!serves) {
            return refuse(HttpResponseStatus.SERVICE_UNAVAILABLE, "The node is starting.");
        }
        if (isConsole && method.equals("GET") && files.containsKey(path)) {
            return CompletableFuture.completedFuture(files.get(path));
        }
        if (isConsole && method.equals("GET") && KeyRoutes.has(path)) {
            return http.headers().contains(HEADER)
                    ? access.asUser(channel.remoteAddress(), http, visitor -> keyRoutes.answer(visitor, http.uri()))
                    : refuse(HttpResponseStatus.FORBIDDEN, "A look at keys needs the header " + HEADER + ".");
        }
        Request command = switch (method + " " + path) {
            case "GET /metrics" -> INFO;
            case "GET /api/status" -> STATUS;
            case "POST /api/pause" -> PAUSE;
            case "POST /api/resume" -> RESUME;
            default -> null;
        };
        if (command == null || (!isConsole && command != INFO)) {
            return refuse(HttpResponseStatus.NOT_FOUND, "Not found. Try GET " + (isConsole ? "/" : "/metrics"));
        }
        if (method.equals("POST") && !http.headers().contains(HEADER)) {
            return refuse(HttpResponseStatus.FORBIDDEN, "A change needs the header " + HEADER + ".");
        }
        return access.asUser(channel.remoteAddress(), http, visitor -> answer(channel, visitor, command));
    }

    private CompletableFuture<Response> answer(Channel channel, Visitor visitor, Request command) {
        String refusal = visitor.refusal(services.security(), 0, command);
        if (refusal != null) {
            return refuse(HttpResponseStatus.FORBIDDEN, refusal);
        }
        CompletableFuture<String> keys = command == INFO ? keyCounts(visitor) : CompletableFuture.completedFuture("");
        return run(visitor, command).copy()
                .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                .thenCombineAsync(keys, (reply, counts) -> response(command, reply, counts), channel.eventLoop());
    }

    private Response response(Request command, byte[] reply, String counts) {
        return switch (OwnCommands.decode(reply)) {
            case Reply.Failure failure -> Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, failure.text());
            case Reply.Bulk info when command == INFO ->
                Response.ok(PrometheusPage.TYPE, PrometheusPage.of(services, info.text() + counts));
            case Reply.Bulk json -> Response.ok("application/json", json.text());
            default -> Response.ok("application/json", "{}");
        };
    }

    private CompletableFuture<byte[]> run(Visitor visitor, Request command) {
        running.values().removeIf(CompletableFuture::isDone);
        return running.computeIfAbsent(
                new Run(visitor.account(), command), _ -> commands.run(Origin.WATCHER, visitor.caller(0), command));
    }

    private CompletableFuture<String> keyCounts(Visitor visitor) {
        if (System.nanoTime() - keysCountedNanos < KEY_COUNT_NANOS) {
            return CompletableFuture.completedFuture(keyCounts);
        }
        keysCountedNanos = System.nanoTime();
        return run(visitor, KEYS)
                .thenAccept(reply -> keyCounts = OwnCommands.decode(reply) instanceof Reply.Bulk all ? all.text() : "")
                .thenApply(_ -> keyCounts)
                .completeOnTimeout(keyCounts, KEY_COUNT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
