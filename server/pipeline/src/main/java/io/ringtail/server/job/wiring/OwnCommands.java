package io.ringtail.server.job.wiring;

import io.netty.buffer.Unpooled;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.pipeline.Showings;
import io.ringtail.server.job.pipeline.Turns;
import io.ringtail.server.session.Caller;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs commands that the server gives itself, on the path of a client's commands. No permission is checked. Statistics
 * count a command only if its {@link Origin} says so. Safe for concurrent use.
 */
public final class OwnCommands {
    private final InternalClients clients;

    public OwnCommands(Pipelines pipelines) {
        clients = pipelines.clients;
    }

    /** Of the event loop that runs the commands. */
    public Turns turns() {
        return clients.loop.turns();
    }

    public static Request request(String... words) {
        return Request.of(Stream.of(words)
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new));
    }

    public static Reply decode(byte[] reply) {
        return decodeAll(reply).getFirst();
    }

    private static List<Reply> decodeAll(byte[] replies) {
        try {
            ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
            decoder.feed(Unpooled.wrappedBuffer(replies));
            List<Reply> all = new ArrayList<>();
            for (Reply reply = decoder.next(); reply != null; reply = decoder.next()) {
                all.add(reply);
            }
            return all;
        } catch (ProtocolException e) {
            throw new IllegalStateException("the server cannot read its own reply", e);
        }
    }

    /** Completes on an event loop, with a reply in RESP2. It may never complete if the server stops. */
    public CompletableFuture<byte[]> run(int database, Request request) {
        boolean hasKeys = KeyPositions.hasKeys(clients.services.table().require(request));
        // CLIENT PAUSE holds up eviction, as in Redis.
        Origin origin = hasKeys ? Origin.SERVER : Origin.WATCHER;
        return run(origin, Caller.elsewhere("this node", null, database, 2), request);
    }

    /**
     * Runs commands as one pipeline, at a quorum whatever their keyspaces say. They make no key recently used, and only
     * writes wait for {@code CLIENT PAUSE}. It completes on an event loop, with a reply for each.
     */
    public CompletableFuture<List<Reply>> runAtQuorum(int database, List<Request> requests) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        Caller caller = Caller.elsewhere("this node", null, database, 2).withoutTouch();
        turns().execute(() -> {
            ClientState state = new ClientState();
            state.readLevel(ConsistencyLevel.QUORUM);
            state.writeLevel(ConsistencyLevel.QUORUM);
            List<Job> jobs = requests.stream()
                    .map(request -> clients.job(writes(request) ? Origin.SERVER : Origin.WATCHER, caller, request))
                    .toList();
            clients.runSoon(jobs, state, Showings.ALL, result::complete);
        });
        return result.thenApply(OwnCommands::decodeAll);
    }

    private boolean writes(Request request) {
        return clients.services.table().require(request).has(CommandFlag.WRITE);
    }

    /** The same for a user without a connection. The user's permission has to be checked before. */
    public CompletableFuture<byte[]> run(Origin origin, Caller caller, Request request) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        turns().execute(() -> clients.run(clients.job(origin, caller, request), new ClientState(), result::complete));
        return result;
    }
}
