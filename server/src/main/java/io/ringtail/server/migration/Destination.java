package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.engine.record.Key;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * The server that an import writes to, through one pipeline. A request that the server can never take is left out and
 * reported. Any other failure ends the import, because later commands would build on it. Confined to one thread.
 */
final class Destination {
    private static final int UNANSWERED_MAX = 4096;
    private static final int UNANSWERED_BYTES_MAX = 4 << 20;
    private static final int ATTEMPTS_MAX = 10;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final Set<String> LASTING = Set.of("ERR", "WRONGTYPE", "NOGROUP", "BUSYGROUP", "BUSYKEY");
    private static final Set<String> PASSING = Set.of("TIMEOUT", "NOREPLICAS", "CLUSTERDOWN", "MISCONF", "OOM");

    private record Sent(List<byte[]> request, long database, long bytes, int attemptsLeft) {}

    private final RemoteServer server;
    private final Progress progress;
    private final Deque<Sent> unanswered = new ArrayDeque<>();
    private final Deque<Sent> failed = new ArrayDeque<>();

    /** For each database, whether it had keys before the import. */
    private final List<Boolean> hadKeys = new ArrayList<>();

    private long unansweredBytes;
    private long selected = -1;

    Destination(RemoteServer server, Progress progress) throws IOException {
        this.server = server;
        this.progress = progress;
        while (select(server, hadKeys.size())) {
            hadKeys.add(server.call("RANDOMKEY") instanceof Reply.Bulk);
        }
    }

    /** Returns false if the server has no such database. */
    static boolean select(RemoteServer server, int database) throws IOException {
        Reply reply = server.ask("SELECT", database);
        boolean isBeyond = database > 0 && reply instanceof Reply.Failure failure && failure.prefix().equals("ERR");
        return !isBeyond && database < Key.MAX_DATABASES && Replies.text(reply).equals("OK");
    }

    boolean hadKeys() {
        return hadKeys.contains(true);
    }

    void send(long database, List<byte[]> request) throws IOException {
        send(database, request, 0);
    }

    /** For a request that may be repeated at any time up to the next {@link #drain}. */
    void sendRepeatable(long database, List<byte[]> request) throws IOException {
        send(database, request, ATTEMPTS_MAX);
    }

    private void send(long database, List<byte[]> request, int attemptsLeft) throws IOException {
        enqueue(database, request, attemptsLeft);
        if (unanswered.size() >= UNANSWERED_MAX || unansweredBytes >= UNANSWERED_BYTES_MAX) {
            receiveUntil(unanswered.size() / 2);
        }
        if (!failed.isEmpty()) {
            drain();
        }
    }

    private void enqueue(long database, List<byte[]> request, int attemptsLeft) throws IOException {
        if (database != selected) {
            if (database < 0 || database >= hadKeys.size()) {
                throw new IOException("the source uses database " + database + ", and " + server.endpoint() + " has "
                        + hadKeys.size() + ": raise its setting databases");
            }
            selected = database;
            enqueue(database, request("SELECT", database), 0);
        }
        long bytes = 0;
        for (byte[] word : request) {
            bytes += word.length;
        }
        server.send(request);
        unanswered.add(new Sent(request, database, bytes, attemptsLeft));
        unansweredBytes += bytes;
    }

    private void receiveUntil(int left) throws IOException {
        while (unanswered.size() > left) {
            Sent sent = unanswered.remove();
            unansweredBytes -= sent.bytes;
            if (server.receive() instanceof Reply.Failure failure) {
                byte[] key = sent.request.get(Math.min(1, sent.request.size() - 1));
                String what = Words.upperCase(sent.request, 0) + " was answered " + failure.text();
                if (LASTING.contains(failure.prefix())) {
                    progress.leaveOut(key, sent.database, what);
                } else if (PASSING.contains(failure.prefix()) && sent.attemptsLeft > 0) {
                    failed.add(sent);
                } else {
                    throw new IOException("the import has stopped at " + RdbFile.printable(key) + ": " + what);
                }
            }
        }
    }

    /** Returns when the server has all that was sent. */
    void drain() throws IOException {
        for (receiveUntil(0); !failed.isEmpty(); receiveUntil(0)) {
            LockSupport.parkNanos(RETRY_NANOS);
            while (!failed.isEmpty()) {
                Sent again = failed.remove();
                enqueue(again.database, again.request, again.attemptsLeft - 1);
            }
        }
    }

    /** Runs requests behind all that was sent. */
    List<Reply> ask(long database, List<List<byte[]>> requests) throws IOException {
        drain();
        server.call("SELECT", database);
        selected = database;
        for (List<byte[]> request : requests) {
            server.send(request);
        }
        List<Reply> replies = new ArrayList<>();
        while (replies.size() < requests.size()) {
            replies.add(server.receive());
        }
        return replies;
    }
}
