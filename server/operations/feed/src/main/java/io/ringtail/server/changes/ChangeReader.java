package io.ringtail.server.changes;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the states of the keys that change, anywhere in the cluster. Confined to the first event loop, where its
 * futures complete too.
 *
 * <ol>
 *   <li>The last state of each key arrives, unless a reset comes instead. A reset is followed by all keys.
 *   <li>No older state follows a newer one, because one read at a quorum ends before the next begins.
 *   <li>Quick changes of a key may arrive as one, and a state may arrive twice.
 * </ol>
 *
 * <p>Commands could not be passed on: entries have no order among each other, and a command may use chance or time.
 */
public final class ChangeReader {

    /** Between two rounds that have reached the ends of the lists. Without changes the pause grows. */
    private static final int PAUSE_MILLIS = 20;

    private static final int PAUSE_MILLIS_MAX = 100;

    /** Why all that was passed on of some databases is void. */
    public enum Cause {
        /** Changes may have been missed. */
        LOSS,
        CLEARING
    }

    /** What has become of the keys. */
    public sealed interface Batch {}

    /** @param states may be none. The position or the covered time may have changed all the same */
    public record States(List<KeyState> states) implements Batch {}

    public record Reset(Cause cause, List<Integer> databases) implements Batch {}

    private static final Batch NOTHING = new States(List.of());

    private final ClusterNode node;
    private final Loop loop;
    private final WantedKeys wanted;
    private final MemberLists lists;
    private final StateReads reads;
    private final FeedKeys feedKeys;
    private final PassedKeys passed = new PassedKeys();
    private final SortedMap<Integer, Long> scans = new TreeMap<>();

    /** Of the last round or page of a scan. */
    private final Queue<ChangedName> unread = new ArrayDeque<>();

    private @Nullable ReaderPosition position;
    private long coveredNanos;
    private long round;
    private boolean isScanNext;
    private int pauseMillis;
    private CompletableFuture<@Nullable Void> pause = CompletableFuture.completedFuture(null);

    /** @param from null to begin with the next change */
    public ChangeReader(NameMessages messages, StateReads reads, WantedKeys wanted, @Nullable ReaderPosition from) {
        this.reads = reads;
        this.wanted = wanted;
        node = messages.links.node();
        loop = messages.links.loop();
        lists = new MemberLists(messages, wanted, from);
        feedKeys = new FeedKeys(node.catalog());
        position = from;
        coveredNanos = lists.coveredNanos();
        if (from != null) {
            scans.putAll(from.scans());
        }
    }

    /** Behind the last batch. Null while the reader has not begun, because too few members answer. */
    public @Nullable ReaderPosition position() {
        return position;
    }

    /** The batches until now have all writes that were acknowledged before this time of the loop's clock. */
    public long coveredNanos() {
        return coveredNanos;
    }

    /** Whether keys are still to come after a reset. */
    public boolean isScanning() {
        return !scans.isEmpty();
    }

    /** Ends the pause before the next round. */
    public void hurry() {
        pauseMillis = 0;
        pause.complete(null);
    }

    /** Has all keys follow, after the reader has begun. */
    public Reset resetAll() {
        return reset(
                Cause.LOSS,
                IntStream.rangeClosed(wanted.firstDatabase(), wanted.lastDatabase())
                        .boxed()
                        .toList());
    }

    private Reset reset(Cause cause, List<Integer> databases) {
        passed.clear();
        databases.forEach(database -> scans.put(database, 0L));
        maybeAdvance();
        return new Reset(cause, databases);
    }

    /** One at a time. */
    public CompletableFuture<Batch> next() {
        if (!unread.isEmpty()) {
            return readSome();
        }
        // Scan and rounds take turns, so that the lists do not break during a long scan.
        isScanNext = isScanning() && !isScanNext;
        if (isScanNext) {
            int database = scans.firstKey();
            return reads.scan(database, wanted.prefix(), scans.firstEntry().getValue())
                    .thenCompose(page -> scanned(database, page));
        }
        CompletableFuture<@Nullable Void> begun = new CompletableFuture<>();
        pause = begun;
        loop.schedule(() -> begun.complete(null), isScanning() ? 0 : pauseMillis);
        return begun.thenCompose(_ -> lists.next()).thenCompose(this::listed);
    }

    private CompletableFuture<Batch> scanned(int database, StateReads.Scanned page) {
        if (page.cursor() == 0) {
            scans.remove(database);
        } else {
            scans.put(database, page.cursor());
        }
        page.names().stream().filter(name -> !feedKeys.has(name.key())).forEach(unread::add);
        return readSome();
    }

    private CompletableFuture<Batch> listed(MemberLists.Round taken) {
        round = taken.number();
        if (taken.isLost()) {
            return CompletableFuture.completedFuture(resetAll());
        }
        Map<ByteBuffer, ChangedName> byKey = new LinkedHashMap<>();
        for (MemberLists.Names page : taken.pages()) {
            for (ChangedName name : page.names()) {
                if (!passed.isRead(name, page.readSinceRound()) && !feedKeys.has(name.key())) {
                    NameMessages.add(byKey, name);
                }
            }
        }
        feedKeys.takeReleased().stream()
                .filter(wanted.test().and(key -> !feedKeys.has(key)))
                .forEach(key -> NameMessages.add(byKey, new ChangedName(key, false, 0)));
        byKey.values().stream()
                .sorted(Comparator.comparingInt(name -> name.key().database()))
                .forEach(unread::add);
        int idleMillis = Math.clamp(2L * pauseMillis, PAUSE_MILLIS, PAUSE_MILLIS_MAX);
        pauseMillis = taken.isBehind() ? 0 : unread.isEmpty() ? idleMillis : PAUSE_MILLIS;
        return taken.cleared().isEmpty()
                ? readSome()
                : CompletableFuture.completedFuture(reset(Cause.CLEARING, taken.cleared()));
    }

    private CompletableFuture<Batch> readSome() {
        if (unread.isEmpty()) {
            maybeAdvance();
            return CompletableFuture.completedFuture(NOTHING);
        }
        return reads.readSome(unread).thenApply(states -> {
            long nowMillis = node.agreedClock().millis();
            List<KeyState> news = new ArrayList<>(states.size());
            for (KeyState state : states) {
                if (passed.note(state, round, nowMillis) || mayBePartial(state)) {
                    news.add(state);
                }
            }
            maybeAdvance();
            return new States(news);
        });
    }

    /** Without a leader, the elements of a large collection may arrive after its header, and under the same version. */
    private boolean mayBePartial(KeyState state) {
        if (state.type() == null || !state.content().isEmpty()) {
            return false;
        }
        Key key = state.key();
        Keyspace keyspace = node.ring().keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        return keyspace.sloppy() || !node.ring().replicas(keyspace, key.token()).isMajority(keyspace.writeLevel());
    }

    /** The position stays before a round until all its keys have been passed on. */
    private void maybeAdvance() {
        if (unread.isEmpty() && lists.hasBegun()) {
            position = lists.position(scans);
            coveredNanos = isScanning() ? coveredNanos : lists.coveredNanos();
        }
    }
}
