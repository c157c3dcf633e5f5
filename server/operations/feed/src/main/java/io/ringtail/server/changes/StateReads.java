package io.ringtail.server.changes;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.job.wiring.OwnCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys and scans databases at a quorum, until that succeeds. Nothing is skipped, so a key without a quorum holds
 * its reader up. Futures complete on the loop, and never once this is closed. Confined to the loop, except for {@link
 * #obstacle} and {@link #close}.
 */
public final class StateReads {

    private static final int FIRST_PAUSE_MILLIS = 10;
    private static final int PAUSE_MILLIS_MAX = 500;
    private static final int SCANNED_KEYS = 2048;

    /** The clocks of nodes differ by less, once they have agreed on the time. */
    private static final long SKEW_MILLIS_MAX = 2_500;

    /** Within this time a node that has started learns the median of the clocks. */
    private static final long CLOCK_LEARNING_MILLIS = 5_000;

    /** The number of keys that are read at once follows their size, so that their replies have about so many bytes. */
    private static final long CHUNK_BYTES = 512 << 10;

    private static final int CHUNK_KEYS_MIN = 8;
    private static final int CHUNK_KEYS_MAX = 256;

    /** @param cursor of the next page; 0 behind the last one */
    public record Scanned(List<ChangedName> names, long cursor) {}

    private final ClusterNode node;
    private final Loop loop;
    private final OwnCommands own;
    private final StateCommand.Form form;
    private final long madeNanos;
    private int chunkKeys = CHUNK_KEYS_MIN;
    private volatile @Nullable String obstacle;
    private volatile boolean isClosed;

    public StateReads(ClusterNode node, OwnCommands own, StateCommand.Form form) {
        this.node = node;
        this.own = own;
        this.form = form;
        loop = node.dataLoops().getFirst().loop();
        madeNanos = loop.nanoTime();
    }

    /** Why a read is being repeated; null if none is. */
    public @Nullable String obstacle() {
        return obstacle;
    }

    public void close() {
        isClosed = true;
    }

    /** Takes some names of one database from the head of a queue that is not empty, and reads their keys. */
    public CompletableFuture<List<KeyState>> readSome(Queue<ChangedName> queue) {
        int database = queue.element().key().database();
        List<ChangedName> names = new ArrayList<>();
        long nowMillis = node.agreedClock().millis();
        long waitMillis = 0;
        while (names.size() < chunkKeys
                && !queue.isEmpty()
                && queue.element().key().database() == database) {
            waitMillis = Math.max(waitMillis, waitMillis(queue.element().expiredMillis() + 1 - nowMillis));
            names.add(queue.remove());
        }
        CompletableFuture<List<KeyState>> read = new CompletableFuture<>();
        Runnable first = () -> read(names, new ArrayList<>(), read, FIRST_PAUSE_MILLIS);
        if (waitMillis > 0) {
            loop.schedule(first, waitMillis);
        } else {
            first.run();
        }
        return read;
    }

    /**
     * Another member's clock may be ahead, and this node would still find the key alive. If it is far ahead, one of the
     * two clocks is wrong. That may be this node's, shortly after its start. Otherwise waiting would not help.
     */
    private long waitMillis(long aheadMillis) {
        return aheadMillis <= SKEW_MILLIS_MAX
                ? aheadMillis
                : CLOCK_LEARNING_MILLIS - TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - madeNanos);
    }

    private void read(
            List<ChangedName> names, List<KeyState> states, CompletableFuture<List<KeyState>> read, int pauseMillis) {
        List<Request> requests = names.stream()
                .map(name -> StateCommand.request(name.key(), form))
                .toList();
        run(names.getFirst().key().database(), requests, read, replies -> {
            List<ChangedName> unread = new ArrayList<>();
            String failure = null;
            for (int i = 0; i < names.size(); i++) {
                ChangedName name = names.get(i);
                if (replies.get(i) instanceof Reply.Failure(String text)) {
                    failure = "the key " + RdbFile.printable(name.key().userKey()) + " cannot be read: " + text;
                    unread.add(name);
                    continue;
                }
                KeyState state = StateCommand.decode(name, replies.get(i));
                if (isAboutToExpire(state)) {
                    unread.add(name);
                } else {
                    states.add(state);
                }
            }
            obstacle = failure;
            if (unread.isEmpty()) {
                fitChunkTo(states);
                read.complete(states);
            } else {
                loop.schedule(() -> read(unread, states, read, longer(pauseMillis)), pauseMillis);
            }
        });
    }

    /** Whether the key's leader, whose clock decides, is behind this node. */
    private boolean isAboutToExpire(KeyState state) {
        long lateMillis = node.agreedClock().millis() - state.expireAtMillis();
        return state.expireAtMillis() != 0 && state.expireAtMillis() <= state.expiredMillis() && lateMillis >= 0;
    }

    private void fitChunkTo(List<KeyState> states) {
        long bytes = states.stream().mapToLong(KeyState::bytes).sum();
        long fitting = CHUNK_BYTES * states.size() / bytes;
        chunkKeys = Math.clamp(Math.min(2L * chunkKeys, fitting), CHUNK_KEYS_MIN, CHUNK_KEYS_MAX);
    }

    /** @param prefix has one character for each byte */
    public CompletableFuture<Scanned> scan(int database, String prefix, long cursor) {
        String pattern = prefix.replaceAll("[*?\\[\\]\\\\]", "\\\\$0") + "*";
        Request request = Request.of(
                Stream.of("scan", Long.toUnsignedString(cursor), "match", pattern, "count", "" + SCANNED_KEYS)
                        .map(IndexEntry::bytes)
                        .toArray(byte[][]::new));
        CompletableFuture<Scanned> scanned = new CompletableFuture<>();
        scan(database, request, scanned, FIRST_PAUSE_MILLIS);
        return scanned;
    }

    private void scan(int database, Request request, CompletableFuture<Scanned> scanned, int pauseMillis) {
        run(database, List.of(request), scanned, replies -> {
            if (replies.getFirst() instanceof Reply.Failure(String text)) {
                obstacle = "database " + database + " cannot be scanned: " + text;
                loop.schedule(() -> scan(database, request, scanned, longer(pauseMillis)), pauseMillis);
                return;
            }
            obstacle = null;
            List<Reply> parts = ((Reply.Array) replies.getFirst()).elements();
            List<ChangedName> names = ((Reply.Array) parts.get(1))
                    .elements().stream()
                            .map(key -> new ChangedName(new Key().set(database, ((Reply.Bulk) key).bytes()), false, 0))
                            .toList();
            scanned.complete(new Scanned(names, Long.parseUnsignedLong(((Reply.Bulk) parts.getFirst()).text())));
        });
    }

    private static int longer(int pauseMillis) {
        return Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
    }

    /** @param result gets what {@code replied} throws */
    private void run(int database, List<Request> requests, CompletableFuture<?> result, Consumer<List<Reply>> replied) {
        if (!isClosed) {
            var unused = own.runAtQuorum(database, requests)
                    .thenAcceptAsync(
                            replies -> {
                                if (!isClosed) {
                                    replied.accept(replies);
                                }
                            },
                            loop)
                    .exceptionally(cause -> {
                        result.completeExceptionally(cause);
                        return null;
                    });
        }
    }
}
