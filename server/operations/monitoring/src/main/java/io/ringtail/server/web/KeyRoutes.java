package io.ringtail.server.web;

import com.google.gson.Gson;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.NodeThreads;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Answers {@code /api/keys?db&pattern&cursor} with a {@link KeyList}, and {@code /api/key?db&id} with a
 * {@link KeyPreview}. A look takes many commands and waits for them, so it runs on a thread of this class. The threads
 * exist only while somebody looks. {@link WebServer} makes and closes this. Safe for concurrent use.
 */
final class KeyRoutes implements AutoCloseable {
    private static final String LIST_PATH = "/api/keys";
    private static final String KEY_PATH = "/api/key";
    private static final int THREADS_MAX = 2;
    private static final int WAITING_MAX = 16;
    private static final int IDLE_SECONDS = 10;
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final Gson JSON = new Gson();

    private final Services services;
    private final OwnCommands commands;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            NodeThreads.factory("web-keys"));

    KeyRoutes(Services services, OwnCommands commands) {
        this.services = services;
        this.commands = commands;
        threads.allowCoreThreadTimeOut(true);
    }

    static boolean has(String path) {
        return path.equals(LIST_PATH) || path.equals(KEY_PATH);
    }

    /** Does not block. */
    CompletableFuture<Response> answer(Visitor visitor, String uri) {
        long endNanos = System.nanoTime() + ANSWER_NANOS;
        try {
            return CompletableFuture.supplyAsync(() -> look(visitor, uri, endNanos), threads);
        } catch (RejectedExecutionException e) {
            return Response.refuse(HttpResponseStatus.SERVICE_UNAVAILABLE, "Too many looks at keys. Try again.");
        }
    }

    private Response look(Visitor visitor, String uri, long endNanos) {
        try {
            Map<String, List<String>> query = query(uri);
            UserReads reads = new UserReads(services, commands, visitor, database(query), endNanos);
            Object answer = uri.startsWith(LIST_PATH)
                    ? KeyList.of(reads, KeyNames.pattern(parameter(query, "pattern", "*")), cursor(query))
                    : KeyPreview.of(reads, KeyNames.ofId(parameter(query, "id", "")));
            return Response.ok("application/json", JSON.toJson(answer));
        } catch (RefusedException e) {
            return e.response();
        }
    }

    private static Map<String, List<String>> query(String uri) {
        try {
            return new QueryStringDecoder(uri).parameters();
        } catch (IllegalArgumentException e) {
            throw new RefusedException(HttpResponseStatus.BAD_REQUEST, "The query has a wrong escape.");
        }
    }

    private static String parameter(Map<String, List<String>> query, String name, String otherwise) {
        return query.getOrDefault(name, List.of(otherwise)).getFirst();
    }

    private int database(Map<String, List<String>> query) {
        String text = parameter(query, "db", "0");
        int count = services.configuration().integer(Settings.DATABASES);
        if (!text.matches("[0-9]{1,3}") || Integer.parseInt(text) >= count) {
            throw new RefusedException(
                    HttpResponseStatus.BAD_REQUEST, "The database must be from 0 to " + (count - 1) + ".");
        }
        return Integer.parseInt(text);
    }

    private static String cursor(Map<String, List<String>> query) {
        String text = parameter(query, "cursor", "0");
        if (!text.matches("[0-9]{1,16}")) {
            throw new RefusedException(HttpResponseStatus.BAD_REQUEST, "The cursor must be 0, or that of an answer.");
        }
        return text;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
