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
import org.jspecify.annotations.Nullable;

/**
 * The server that an import writes to, through one pipeline. A request that the server can never take is left out and
 * reported. After a passing error {@link Repetition} says what to send again. Any other failure ends the import,
 * because later commands would build on it. Confined to one thread.
 */
final class Destination {
    private static final int UNANSWERED_MAX = 4096;
    private static final int UNANSWERED_BYTES_MAX = 4 << 20;

    /** A write has met a passing error, and sending it again might give a wrong value. */
    static final class UnrepeatableException extends IOException {
        private static final long serialVersionUID = 1L;

        private UnrepeatableException(String message) {
            super(message);
        }
    }

    private record Sent(List<byte[]> request, long database, long bytes, boolean selects) {}

    private final RemoteServer server;
    private final Progress progress;
    private final Deque<Sent> unanswered = new ArrayDeque<>();

    /** The first write that has met a passing error, and all that were answered since. At most one pipeline. */
    private final List<Repetition.Write> sinceFailure = new ArrayList<>();

    /** For each database, whether it had keys before the import. */
    private final List<Boolean> hadKeys = new ArrayList<>();

    private long unansweredBytes;
    private long selected = -1;

    Destination(RemoteServer server, Progress progress) throws IOException {
        this.server = server;
        this.progress = progress;
        while (select(server, hadKeys.size())) {
            hadKeys.add(Retries.call(server, "RANDOMKEY") instanceof Reply.Bulk);
        }
    }

    /** Returns false if the server has no such database. */
    static boolean select(RemoteServer server, int database) throws IOException {
        Reply reply = Retries.ask(server, request("SELECT", database));
        boolean isBeyond = database > 0 && ReplyVerdict.of(reply) == ReplyVerdict.REJECTED;
        return !isBeyond && database < Key.MAX_DATABASES && Replies.text(reply).equals("OK");
    }

    boolean hadKeys() {
        return hadKeys.contains(true);
    }

    /** Whom the import has logged in as; null for the default user. */
    @Nullable String user() {
        return server.endpoint().user();
    }

    Backoff backoff() {
        return new Backoff(server.endpoint());
    }

    void send(long database, List<byte[]> request) throws IOException {
        enqueue(database, request);
        if (unanswered.size() >= UNANSWERED_MAX || unansweredBytes >= UNANSWERED_BYTES_MAX) {
            receiveUntil(unanswered.size() / 2);
        }
        if (!sinceFailure.isEmpty()) {
            drain();
        }
    }

    /** For a write that concerns many keys or none, and may run twice if nothing runs in between. */
    void sendAlone(long database, List<byte[]> request) throws IOException {
        Reply reply = ask(database, List.of(request)).getFirst();
        if (reply instanceof Reply.Failure failure) {
            settle(new Repetition.Write(database, request, ReplyVerdict.of(reply), failure.text()));
        }
    }

    private void enqueue(long database, List<byte[]> request) throws IOException {
        if (database != selected) {
            requireDatabase(database);
            selected = database;
            List<byte[]> select = request("SELECT", database);
            server.send(select);
            unanswered.add(new Sent(select, database, 0, true));
        }
        long bytes = 0;
        for (byte[] word : request) {
            bytes += word.length;
        }
        server.send(request);
        unanswered.add(new Sent(request, database, bytes, false));
        unansweredBytes += bytes;
    }

    private void requireDatabase(long database) throws IOException {
        if (database < 0 || database >= hadKeys.size()) {
            throw new IOException("the source uses database " + database + ", and " + server.endpoint() + " has "
                    + hadKeys.size() + ": raise its setting databases");
        }
    }

    private void receiveUntil(int left) throws IOException {
        while (unanswered.size() > left) {
            Sent sent = unanswered.remove();
            unansweredBytes -= sent.bytes;
            Reply reply = server.receive();
            if (reply instanceof Reply.Failure failure) {
                // Without its SELECT, the writes that follow have gone to another database.
                ReplyVerdict outcome = sent.selects ? ReplyVerdict.FATAL : ReplyVerdict.of(reply);
                settle(new Repetition.Write(sent.database, sent.request, outcome, failure.text()));
            } else if (!sinceFailure.isEmpty() && !sent.selects) {
                sinceFailure.add(new Repetition.Write(sent.database, sent.request, ReplyVerdict.DONE, ""));
            }
        }
    }

    private void settle(Repetition.Write failed) throws IOException {
        if (failed.outcome() == ReplyVerdict.FATAL) {
            throw new IOException(stoppedAt(failed));
        } else if (failed.outcome().mayPass() || !sinceFailure.isEmpty()) {
            sinceFailure.add(failed);
        } else {
            leaveOut(failed);
        }
    }

    private void leaveOut(Repetition.Write write) {
        progress.leaveOut(Words.subject(write.request()), write.database(), answerTo(write));
    }

    private static String answerTo(Repetition.Write write) {
        return Words.upperCase(write.request(), 0) + " was answered " + write.error();
    }

    private static String stoppedAt(Repetition.Write write) {
        return "the import has stopped at " + RdbFile.printable(Words.subject(write.request())) + ": "
                + answerTo(write);
    }

    /** Returns when the server has all that was sent. */
    void drain() throws IOException {
        Backoff backoff = backoff();
        for (receiveUntil(0); !sinceFailure.isEmpty(); receiveUntil(0)) {
            List<Repetition.Write> writes = List.copyOf(sinceFailure);
            sinceFailure.clear();
            switch (Repetition.plan(writes)) {
                case Repetition.Stop stop -> throw new UnrepeatableException(
                        stoppedAt(stop.failed()) + ". Sending it again might give a wrong value");
                case Repetition.Repeat repeat -> {
                    repeat.rejected().forEach(this::leaveOut);
                    if (!backoff.pause()) {
                        throw new IOException(stoppedAt(writes.getFirst()));
                    }
                    for (Repetition.Write write : repeat.writes()) {
                        enqueue(write.database(), write.request());
                    }
                }
            }
        }
    }

    /** Runs requests behind all that was sent, with {@link Retries}. */
    List<Reply> ask(long database, List<List<byte[]>> requests) throws IOException {
        drain();
        if (database != selected) {
            requireDatabase(database);
            Reply ignored = Retries.call(server, "SELECT", database);
            selected = database;
        }
        return Retries.askAll(server, requests);
    }

    /** The same for a request that concerns no database. */
    Reply askServer(List<byte[]> request) throws IOException {
        drain();
        return Retries.ask(server, request);
    }
}
