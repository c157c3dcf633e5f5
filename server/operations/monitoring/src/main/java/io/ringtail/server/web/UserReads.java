package io.ringtail.server.web;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Topic;
import io.ringtail.server.status.ReadableKeys;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only way from a look at keys to the data. It runs the commands of {@link Read} as the user of the request, in one
 * database. Each command is checked against the user's rules, and counts like a client's. Made for one request;
 * confined to a thread that may block.
 */
final class UserReads {
    /** All commands that a look at keys can run. */
    enum Read {
        SCAN,
        TYPE,
        PTTL,
        MEMORY_USAGE,
        STRLEN,
        GETRANGE,
        HLEN,
        HSCAN,
        SCARD,
        SSCAN,
        LLEN,
        LRANGE,
        ZCARD,
        ZRANGE,
        XLEN,
        XRANGE,
        JSON_GET;

        /** The first argument is a key or a cursor. The others have one character for each byte. */
        Request request(byte[] first, String... others) {
            String name = this == JSON_GET ? "JSON.GET" : name();
            Stream<byte[]> words =
                    Stream.of(name.toLowerCase(Locale.ROOT).split("_", -1)).map(Topic::bytes);
            return Request.of(Stream.concat(
                            Stream.concat(words, Stream.<byte[]>of(first)),
                            Stream.of(others).map(Topic::bytes))
                    .toArray(byte[][]::new));
        }
    }

    private final Services services;
    private final OwnCommands commands;
    private final Visitor visitor;
    private final Caller caller;
    private final long endNanos;

    /** Commands are neither begun nor awaited after {@code endNanos}. */
    UserReads(Services services, OwnCommands commands, Visitor visitor, int database, long endNanos) {
        this.services = services;
        this.commands = commands;
        this.visitor = visitor;
        this.endNanos = endNanos;
        caller = visitor.caller(database);
    }

    /** Whether the user may see the name of a key. {@code SCAN} answers all names, whatever the user's patterns are. */
    boolean mayList(byte[] key) {
        return new ReadableKeys(services.table(), caller).has(caller.database(), key);
    }

    /** Refuses the request, with an entry in {@code ACL LOG}, if the user may not run the command. */
    void check(Read read, byte[] first, String... others) {
        String refusal = visitor.refusal(services.security(), caller.database(), read.request(first, others));
        if (refusal != null) {
            throw new RefusedException(HttpResponseStatus.FORBIDDEN, refusal);
        }
    }

    /** Runs a command that the answer needs. A refusal or an error reply ends the request. */
    Reply run(Read read, byte[] first, String... others) {
        check(read, first, others);
        Reply reply = await(begin(read.request(first, others)));
        if (reply instanceof Reply.Failure failure) {
            throw new RefusedException(HttpResponseStatus.SERVICE_UNAVAILABLE, failure.text());
        }
        return reply;
    }

    /** Begins a command that the answer can do without. Returns null, and logs nothing, if the user may not run it. */
    @Nullable
    CompletableFuture<byte[]> maybeBegin(Read read, byte[] key) {
        Request request = read.request(key);
        return Security.check(caller, services.table().require(request), request) == null ? begin(request) : null;
    }

    private CompletableFuture<byte[]> begin(Request request) {
        if (System.nanoTime() - endNanos > 0) {
            throw late();
        }
        return commands.run(Origin.CLIENT, caller, request);
    }

    /** Nil for a command that has not begun. */
    Reply await(@Nullable CompletableFuture<byte[]> reply) {
        try {
            return reply == null
                    ? new Reply.Nil()
                    : OwnCommands.decode(reply.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            throw late();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(HttpResponseStatus.SERVICE_UNAVAILABLE, "The node is stopping.");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static RefusedException late() {
        return new RefusedException(HttpResponseStatus.SERVICE_UNAVAILABLE, "The node does not answer in time.");
    }

    static List<Reply> elements(Reply array) {
        return ((Reply.Array) array).elements();
    }

    static byte[] bytes(Reply bulk) {
        return ((Reply.Bulk) bulk).bytes();
    }

    static @Nullable Long number(Reply reply) {
        return reply instanceof Reply.Int number ? number.value() : null;
    }
}
