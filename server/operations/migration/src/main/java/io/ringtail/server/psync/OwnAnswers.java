package io.ringtail.server.psync;

import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.migration.Answerer;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Has this node answer the reads of an export. It waits for a quorum for as long as it takes. Confined to one thread.
 */
final class OwnAnswers implements Answerer {

    private static final Set<String> PASSING =
            Set.of("NOREPLICAS", "TIMEOUT", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "BUSY");
    private static final long PAUSE_NANOS = 100_000_000;

    /** For memory. */
    private static final int PATIENCE_MILLIS = 5_000;

    /** Waits for the follower's thread, which has other duties meanwhile. */
    interface Waiter {
        <T> T await(CompletableFuture<T> result) throws IOException;
    }

    /** The replies to one pipeline, and how long they have taken. */
    private record Read(List<Reply> replies, long nanos) {}

    private final BiFunction<Integer, List<Request>, CompletableFuture<List<Reply>>> node;
    final Waiter waiter;
    private final ThreadHost threads;
    private int database;
    private long readNanos;

    /** @param node runs requests in a database */
    OwnAnswers(
            BiFunction<Integer, List<Request>, CompletableFuture<List<Reply>>> node,
            Waiter waiter,
            ThreadHost threads) {
        this.threads = threads;
        this.node = node;
        this.waiter = waiter;
    }

    OwnAnswers withWaiter(Waiter other) {
        return new OwnAnswers(node, other, threads);
    }

    /** How long all reads have taken. The other duties of the waiter do not count. */
    long readNanos() {
        return readNanos;
    }

    void select(int selected) {
        database = selected;
    }

    @Override
    public List<Reply> exchange(List<List<byte[]>> requests) throws IOException {
        while (true) {
            List<Reply> replies = requests.isEmpty() ? List.of() : askOnce(requests);
            if (replies.stream()
                    .noneMatch(reply -> reply instanceof Reply.Failure of && PASSING.contains(of.prefix()))) {
                return replies;
            }
            threads.sleep(PAUSE_NANOS);
        }
    }

    /** Does not repeat a request. */
    List<Reply> askOnce(List<List<byte[]>> requests) throws IOException {
        List<Request> all = requests.stream()
                .map(words -> Request.of(words.toArray(byte[][]::new)))
                .toList();
        long startNanos = threads.nanoTime();
        Read read = waiter.await(
                node.apply(database, all).thenApply(replies -> new Read(replies, threads.nanoTime() - startNanos)));
        readNanos += read.nanos;
        return read.replies;
    }

    byte[] libraries() throws IOException {
        return Replies.bytes(
                exchange(List.of(RemoteServer.request("FUNCTION", "DUMP"))).getFirst());
    }

    @Override
    public int patienceMillis() {
        return PATIENCE_MILLIS;
    }

    @Override
    public IOException refusal(String command, Reply.Failure failure) {
        return new RefusedException(command + " is answered with " + failure.text());
    }

    /** Nothing of the key has been written. It may have got another type while it was read in pages. */
    static final class RefusedException extends IOException {
        RefusedException(String message) {
            super(message);
        }
    }
}
