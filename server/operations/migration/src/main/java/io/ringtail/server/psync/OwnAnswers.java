package io.ringtail.server.psync;

import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.migration.Answerer;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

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

    private final OwnCommands own;
    private final Waiter waiter;
    private int database;

    OwnAnswers(OwnCommands own, Waiter waiter) {
        this.own = own;
        this.waiter = waiter;
    }

    void select(int selected) {
        database = selected;
    }

    @Override
    public List<Reply> exchange(List<List<byte[]>> requests) throws IOException {
        List<Request> all = requests.stream()
                .map(words -> Request.of(words.toArray(byte[][]::new)))
                .toList();
        while (true) {
            List<Reply> replies = all.isEmpty() ? List.of() : waiter.await(own.runAtQuorum(database, all));
            if (replies.stream()
                    .noneMatch(reply -> reply instanceof Reply.Failure of && PASSING.contains(of.prefix()))) {
                return replies;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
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
