package io.ringtail.server.command.migrate;

import static io.ringtail.server.remote.RemoteServer.request;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.dump.BackLength;
import io.ringtail.server.command.dump.OlderPayloads;
import io.ringtail.server.command.dump.Rebuilding;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import io.ringtail.server.session.Parts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one {@code MIGRATE}, key after key: dump it, restore it at the target, delete it. Other clients go on
 * meanwhile. So the deletion dumps the key once more, in one transaction, and a value that has changed is sent again.
 * Used by one thread at a time.
 */
final class MovedKeys implements Parts {
    private enum Stage { BETWEEN_KEYS, DUMPED, DELETED }

    /** The end is negative for never. */
    private record Value(Reply dumped, long endMillis) {}

    private static final Value NOTHING = new Value(new Reply.Nil(), -2);

    private static final String BUSY_KEY = "BUSYKEY Target key name already exists.";
    private static final int PIPELINE_REQUESTS = 1024;

    private final Order order;
    private final String clusterId;
    private final int database;
    private final Deque<byte[]> keys;

    private @Nullable RemoteServer server;
    private Stage stage = Stage.BETWEEN_KEYS;
    private byte[] key = {};
    private Value sent = NOTHING;
    private @Nullable String error;

    /** @param greeting what the target is sent before the first key; it ends with SELECT */
    record Order(Request request, Endpoint target, List<List<byte[]>> greeting, boolean copies, boolean replaces) {}

    MovedKeys(Order order, long clusterId, int database, Deque<byte[]> keys) {
        this.order = order;
        this.clusterId = HexFormat.of().toHexDigits(clusterId);
        this.database = database;
        this.keys = keys;
    }

    @Override
    public Request logged() {
        return order.request;
    }

    @Override
    public boolean blocks() {
        return true;
    }

    @Override
    public List<Part> next(List<byte[]> replies) {
        try {
            Part part = switch (stage) {
                case BETWEEN_KEYS -> null;
                case DUMPED -> dumped(value(replies.getFirst()));
                case DELETED -> deleted(value(replies.getFirst()));
            };
            if (part != null) {
                return List.of(part);
            }
        } catch (CommandException e) {
            giveUp(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            giveUp("ERR a key cannot be moved: " + e);
        }
        if (!keys.isEmpty()) {
            key = keys.remove();
            return List.of(dump(Stage.DUMPED));
        }
        try {
            if (server != null) {
                server.close();
            }
        } catch (IOException e) {
            giveUp("IOERR error closing the connection to the target instance");
        }
        return List.of();
    }

    private Part dump(Stage next) {
        stage = next;
        List<Request> requests = Stream.of("DUMP", "PEXPIRETIME", "DEL")
                .limit(next == Stage.DELETED ? 3 : 2)
                .map(name -> local(name, key))
                .toList();
        return new Part(database, true, requests, List.of());
    }

    private static Request local(Object... words) {
        return Request.of(request(words).toArray(byte[][]::new));
    }

    private static Value value(byte[] encoded) throws IOException {
        Reply all = OwnCommands.decode(encoded);
        for (Reply each : all instanceof Reply.Array array ? array.elements() : List.of(all)) {
            if (each instanceof Reply.Failure failure) {
                throw new CommandException(failure.text());
            }
        }
        Value value = new Value(Replies.element(all, 0), Replies.number(Replies.element(all, 1)));
        return value.dumped instanceof Reply.Nil || value.endMillis == NOTHING.endMillis ? NOTHING : value;
    }

    private @Nullable Part dumped(Value value) throws IOException {
        sent = value;
        boolean isThere = !value.equals(NOTHING) && restore(value, order.replaces);
        return isThere && !order.copies ? dump(Stage.DELETED) : null;
    }

    private @Nullable Part deleted(Value last) throws IOException {
        if (last.equals(NOTHING)) {
            boolean ignored = send(request("DEL", key));
        } else if (!last.equals(sent) && !restore(last, true)) {
            stage = Stage.BETWEEN_KEYS;
            return Part.of(
                    database, local("RESTORE", key, Math.max(0, last.endMillis), Replies.bytes(last.dumped), "ABSTTL"));
        }
        return null;
    }

    /** Returns whether the target has the value. */
    private boolean restore(Value value, boolean mayReplace) throws IOException {
        long ttl = value.endMillis < 0 ? 0 : Math.max(1, value.endMillis - System.currentTimeMillis());
        byte[] dumped = Replies.bytes(value.dumped);
        // The key is deleted here, so a target that cannot keep all of a stream has to refuse it.
        byte[] payload = OlderPayloads.needsRedis88(dumped) ? dumped : OlderPayloads.forRedis70(dumped);
        if (BackLength.mattersFor(payload)) {
            return rebuild(payload, ttl, mayReplace);
        }
        return send(request("RESTORE", key, ttl, payload, "REPLACE").subList(0, mayReplace ? 5 : 4));
    }

    /**
     * Has the target build a stream by commands, in one transaction. A payload might crash it, and its version does not
     * tell for sure which {@link BackLength} it reads.
     */
    private boolean rebuild(byte[] payload, long ttlMillis, boolean mayReplace) {
        if (!mayReplace && !(send(request("WATCH", key)) && isFree(exchange(List.of(request("EXISTS", key)))))) {
            return false;
        }
        List<List<byte[]>> commands = new ArrayList<>();
        commands.add(request("DEL", key));
        Rebuilding.of(key, payload, commands::add);
        if (ttlMillis > 0) {
            commands.add(request("PEXPIRE", key, ttlMillis));
        }
        if (!send(request("MULTI"))) {
            return false;
        }
        for (int from = 0; from < commands.size(); from += PIPELINE_REQUESTS) {
            if (exchange(commands.subList(from, Math.min(commands.size(), from + PIPELINE_REQUESTS))) == null) {
                // The connection is left in its transaction.
                keys.clear();
                return false;
            }
        }
        Reply done = exchange(List.of(request("EXEC")));
        if (done instanceof Reply.Nil) {
            noteError(BUSY_KEY);
        }
        return done instanceof Reply.Array results && results.elements().stream().allMatch(this::isDone);
    }

    private boolean isFree(@Nullable Reply exists) {
        if (exists instanceof Reply.Int count && count.value() == 0) {
            return true;
        }
        noteError(BUSY_KEY);
        boolean ignored = exists != null && send(request("UNWATCH"));
        return false;
    }

    private boolean isDone(Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            noteError(failure.text());
        }
        return !(reply instanceof Reply.Failure);
    }

    private void noteError(String ofTarget) {
        error = error == null ? "ERR Target instance replied with error: " + ofTarget : error;
    }

    /** Returns whether the target has carried it out. */
    private boolean send(List<byte[]> request) {
        return exchange(List.of(request)) != null;
    }

    /** Returns the last reply; null if one of the requests has failed. */
    private @Nullable Reply exchange(List<List<byte[]>> requests) {
        try {
            RemoteServer open = server;
            if (open == null) {
                open = RemoteServer.connect(order.target);
                server = open;
                if (!order.greeting.stream().allMatch(this::send) || isThisCluster(open)) {
                    keys.clear();
                    return null;
                }
            }
            for (List<byte[]> request : requests) {
                open.send(request);
            }
            Reply last = null;
            boolean areDone = true;
            for (int i = 0; i < requests.size(); i++) {
                last = open.receive();
                areDone &= isDone(last);
            }
            return areDone ? last : null;
        } catch (IOException e) {
            giveUp("IOERR error or timeout "
                    + (server == null ? "connecting to the client" : "reading to target instance"));
            return null;
        }
    }

    /** A key that replaces itself and is then deleted would be lost. Redis has no such command, and says so. */
    private boolean isThisCluster(RemoteServer open) throws IOException {
        if (order.copies || !order.replaces || Words.number(order.greeting.getLast(), 1) != database) {
            return false;
        }
        Reply told = open.ask("RT.TOPOLOGY");
        if (told instanceof Reply.Failure failure && failure.prefix().equals("NOPERM")) {
            giveUp("ERR Target instance replied with error: " + failure.text());
        } else if (told instanceof Reply.Array && Replies.text(Replies.element(told, 1)).equals(clusterId)) {
            giveUp("ERR the target is a node of this cluster, and has the keys already");
        }
        return error != null;
    }

    private void giveUp(String reason) {
        error = reason;
        keys.clear();
    }

    @Override
    public byte[] reply() {
        String line = error != null ? "-" + error.replaceAll("[\r\n]", " ") : server == null ? "+NOKEY" : "+OK";
        return (line + "\r\n").getBytes(UTF_8);
    }
}
