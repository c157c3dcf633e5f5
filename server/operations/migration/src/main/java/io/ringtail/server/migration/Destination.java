package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.engine.record.Key;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The server that an import writes to, through one pipeline. If the server can never take a request, the keys that the
 * request writes are left out: they are deleted and reported, and {@link LeftOutKeys} follows them from then on. After
 * a passing error {@link Repetition} says what to send again. Any other failure ends the import, because later commands
 * would build on it. Confined to one thread.
 */
final class Destination {
    private static final int UNANSWERED_MAX = 4096;
    private static final int UNANSWERED_BYTES_MAX = 4 << 20;
    private static final int DELETIONS_MAX = 1000;

    /** If one of these is refused, any key may be wrong. */
    private static final Set<String> ON_DATABASES = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB");

    /** A write has met a passing error, and sending it again might give a wrong value. */
    static final class UnrepeatableException extends IOException {
        private static final long serialVersionUID = 1L;

        private UnrepeatableException(String message) {
            super(message);
        }
    }

    private record Sent(List<byte[]> request, long database, long bytes, boolean selects) {}

    private final RemoteServer server;
    private final Answerer answerer;
    private final Progress progress;
    private final Deque<Sent> unanswered = new ArrayDeque<>();

    /** The first write that has failed, and all that were answered since or are repeated. At most one pipeline. */
    private final List<Repetition.Write> sinceFailure = new ArrayList<>();

    /** As of the last request that was sent. The server has none of these keys once it has run that request. */
    private final LeftOutKeys leftOut;

    /** Keys that a refusal has spoiled, and that the server may still have. Empty after {@link #drain}. */
    private final LeftOutKeys spoiled;

    /** For each database, whether it had keys before the import. */
    private final List<Boolean> hadKeys = new ArrayList<>();

    private long unansweredBytes;
    private long selected = -1;

    Destination(RemoteServer server, Progress progress) throws IOException {
        this.server = server;
        answerer = Answerer.of(server);
        this.progress = progress;
        leftOut = new LeftOutKeys(progress);
        spoiled = new LeftOutKeys(progress);
        while (select(answerer, hadKeys.size())) {
            hadKeys.add(answerer.call("RANDOMKEY") instanceof Reply.Bulk);
        }
    }

    /** Returns false if the server has no such database. */
    static boolean select(Answerer server, int database) throws IOException {
        Reply reply = server.ask("SELECT", database);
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
        return new Backoff(server.endpoint().timeoutMillis());
    }

    Set<KeyName> leftOutKeys() {
        return leftOut.names();
    }

    /** A request that builds on a key that is left out is not sent. The keys that it would write are deleted. */
    void send(long database, List<byte[]> request) throws IOException {
        List<KeyName> stale = leftOut.follow(database, request);
        if (stale == null) {
            enqueue(database, request);
        } else {
            for (KeyName name : stale) {
                enqueueDeletion(name);
            }
        }
        keepPace();
    }

    /** For a key whose new value the import cannot read. */
    void leaveOut(KeyName name, String reason) throws IOException {
        leftOut.add(name, reason);
        enqueueDeletion(name);
        keepPace();
    }

    /** For a command of the source that the import cannot translate. */
    void refuse(long database, List<byte[]> words, String reason) throws IOException {
        drain();
        spoiled.refuse(database, words, reason);
        drain();
    }

    private void enqueueDeletion(KeyName name) throws IOException {
        if (!name.isTooLong()) {
            enqueue(name.database(), request("DEL", name.bytes()));
        }
    }

    private void keepPace() throws IOException {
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
            drain();
        } else {
            var _ = leftOut.follow(database, request);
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
            } else if (reply instanceof Reply.Array items && refusedItem(sent.request, items) instanceof String error) {
                settle(new Repetition.Write(sent.database, sent.request, ReplyVerdict.REJECTED, error));
            } else if ((!sinceFailure.isEmpty() || !spoiled.isEmpty()) && !sent.selects) {
                sinceFailure.add(new Repetition.Write(sent.database, sent.request, ReplyVerdict.DONE, ""));
            }
        }
    }

    /** A sketch answers for each item of a command, and may refuse some of them. Null if it has taken all. */
    private static @Nullable String refusedItem(List<byte[]> request, Reply.Array items) {
        String command = Words.upperCase(request, 0);
        for (Reply item : items.elements()) {
            if (item instanceof Reply.Failure failure && command.contains(".")) {
                return failure.text();
            } else if (item instanceof Reply.Int code && code.value() < 0 && command.startsWith("CF.INSERT")) {
                return "-1: the filter is full";
            }
        }
        return null;
    }

    private void settle(Repetition.Write failed) throws IOException {
        if (failed.outcome() == ReplyVerdict.FATAL
                || (failed.outcome() == ReplyVerdict.REJECTED
                        && ON_DATABASES.contains(Words.upperCase(failed.request(), 0)))) {
            throw new IOException(stoppedAt(failed));
        }
        sinceFailure.add(failed);
    }

    /**
     * Finds the keys that refusals have spoiled, also by way of the writes that were under way behind them. A write
     * that is sent again is followed when its next reply has come.
     */
    private void followRefusals(List<Repetition.Write> writes, Repetition.Repeat plan) {
        Set<Repetition.Write> repeated = Collections.newSetFromMap(new IdentityHashMap<>());
        repeated.addAll(plan.writes());
        Set<Repetition.Write> rejected = Collections.newSetFromMap(new IdentityHashMap<>());
        rejected.addAll(plan.rejected());
        for (Repetition.Write write : writes) {
            if (repeated.contains(write)) {
                continue;
            }
            if (!rejected.contains(write)) {
                var _ = spoiled.follow(write.database(), write.request());
            } else if (meetsForeignKey(write)) {
                progress.leaveOut(Words.subject(write.request()), write.database(), answerTo(write));
            } else {
                spoiled.refuse(write.database(), write.request(), answerTo(write));
            }
        }
    }

    /** The source has run the command, so the value that is in its way here is not the import's to delete. */
    private static boolean meetsForeignKey(Repetition.Write write) {
        return (write.error().startsWith("WRONGTYPE") || write.error().startsWith("BUSYGROUP"))
                && new KeyFlow(write.database(), write.request()).uses().size() == 1;
    }

    /** No request is under way. */
    private void deleteSpoiled() throws IOException {
        List<KeyName> names = spoiled.names().stream().filter(name -> !name.isTooLong()).toList();
        for (List<KeyName> some : names.stream().gather(Gatherers.windowFixed(DELETIONS_MAX)).toList()) {
            Map<Long, List<KeyName>> byDatabase = some.stream().collect(Collectors.groupingBy(KeyName::database));
            for (List<KeyName> batch : byDatabase.values()) {
                List<Long> expiries = askEach("PEXPIRETIME", batch);
                for (int i = 0; i < batch.size(); i++) {
                    if (expiries.get(i) >= 0) {
                        spoiled.loseExpiry(batch.get(i));
                    }
                }
                var _ = askEach("DEL", batch);
            }
        }
        leftOut.absorb(spoiled);
    }

    /** @param names of one database */
    private List<Long> askEach(String command, List<KeyName> names) throws IOException {
        select(names.getFirst().database());
        List<Long> numbers = new ArrayList<>();
        for (Reply reply : answerer.askAll(names.stream().map(name -> request(command, name.bytes())).toList())) {
            if (reply instanceof Reply.Failure failure) {
                throw new IOException("the import cannot delete " + names.get(numbers.size()) + ", which is left out: "
                        + command + " was answered " + failure.text());
            }
            numbers.add(Replies.number(reply));
        }
        return numbers;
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
            List<Repetition.Write> writes = Repetition.byKey(sinceFailure);
            sinceFailure.clear();
            switch (Repetition.plan(writes)) {
                case Repetition.Stop stop -> {
                    List<Repetition.Write> rejected = writes.stream()
                            .takeWhile(write -> !write.outcome().mayPass())
                            .filter(write -> write.outcome() == ReplyVerdict.REJECTED)
                            .toList();
                    followRefusals(writes, new Repetition.Repeat(List.of(), rejected));
                    throw new UnrepeatableException(
                            stoppedAt(stop.failed()) + ". Sending it again might give a wrong value");
                }
                case Repetition.Repeat repeat -> {
                    followRefusals(writes, repeat);
                    if (!repeat.writes().isEmpty() && !backoff.pause()) {
                        throw new IOException(stoppedAt(repeat.writes().getFirst()));
                    }
                    for (Repetition.Write write : repeat.writes()) {
                        enqueue(write.database(), write.request());
                    }
                }
            }
        }
        deleteSpoiled();
    }

    /** Runs requests behind all that was sent, with {@link Answerer#askAll}. */
    List<Reply> ask(long database, List<List<byte[]>> requests) throws IOException {
        drain();
        select(database);
        return answerer.askAll(requests);
    }

    private void select(long database) throws IOException {
        if (database != selected) {
            requireDatabase(database);
            Reply ignored = answerer.call("SELECT", database);
            selected = database;
        }
    }

    /** The same for a request that concerns no database. */
    Reply askServer(List<byte[]> request) throws IOException {
        drain();
        return answerer.ask(request.toArray());
    }
}
