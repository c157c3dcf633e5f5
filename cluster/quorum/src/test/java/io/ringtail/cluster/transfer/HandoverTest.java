package io.ringtail.cluster.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.hint.ManualLoop;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of one hand-over, and what comes of those that fail. */
class HandoverTest {
    private final ManualLoop loop = new ManualLoop();
    private final KnownCarrier carrier = new KnownCarrier(loop, 4);
    private final Handover.Means means = new Handover.Means(loop, carrier, StoreListener.NONE, Set.of());
    private final List<String> told = new ArrayList<>();
    private Store store;
    /** How often the store is asked for until that fails; by a programming error, say. */
    private int crashesAfter = -1;

    private long restNanos;

    private final Handover.Owner owner = new Handover.Owner() {
        @Override
        public boolean mayHaveForgotten(int partition) {
            return false;
        }

        @Override
        public Store store() {
            if (crashesAfter >= 0 && crashesAfter-- == 0) {
                throw new IllegalStateException("a mistake");
            }
            return store;
        }

        @Override
        public Ring ring() {
            Topology topology = new Topology(
                    1,
                    "c",
                    1,
                    List.of(new Member(1, "h", 1, 1, 1, ""), new Member(2, "h", 1, 1, 1, "")),
                    new int[4],
                    List.of(Keyspace.DEFAULT));
            return Ring.of(topology.next(topology.transition().withMoves(List.of(new Transition.Move(0, 2)))));
        }

        @Override
        public boolean mayCarry(Handover asking) {
            return true;
        }

        @Override
        public void carried(Handover by, long records, long bytes) {}

        @Override
        public long restNanos(Handover of, TransferPage page, long tookNanos) {
            return Math.max(restNanos, tookNanos);
        }

        @Override
        public void ended(Handover done) {
            told.add("ended");
        }

        @Override
        public void rests(Handover failed) {
            told.add("rests");
        }

        @Override
        public void tooFarAhead(Handover heldUp, long recordHlc) {
            told.add("too far ahead");
        }
    };

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/node"))
                        .withFileSystem(new SimulatedFileSystem())
                        .withSizes(1 << 20, 0, 1 << 20, 1 << 20)
                        .withoutThreads(),
                StoreListener.NONE);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void clearingsAreToldBeforeTheFirstPage() {
        Handover handover = new Handover(owner, means, 0, 2, 0);
        handover.resume();
        loop.pass(10);
        assertThat(carrier.sent).containsExactly("clear 2");
        assertThat(handover.isDone()).isTrue();
        assertThat(told).containsExactly("ended");
    }

    private static final int KEYS = 20_000;

    /** Puts keys of the only partition that is handed over, and returns those of a stretch of it. */
    private Set<String> fill(TokenRanges stretches) {
        return fill(stretches, 1L << 40);
    }

    private Set<String> fill(TokenRanges stretches, long hlc) {
        Set<String> inside = new TreeSet<>();
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            for (int i = 0; i < KEYS; i++) {
                String name = "k" + i;
                Key key = new Key().set(0, name.getBytes(StandardCharsets.UTF_8));
                session.merge(key, new Record().setTombstone(hlc, 7));
                if (stretches.contains(key.token())) {
                    inside.add(name);
                }
            }
        } finally {
            store.writeLock().unlock();
        }
        return inside;
    }

    private void handOver(int turn) {
        Handover handover = new Handover(owner, means, 0, 2, turn);
        handover.resume();
        loop.pass(100);
        assertThat(handover.isDone()).isTrue();
    }

    private static TokenRanges partition() {
        return new TokenRanges.Builder().add(0, (1L << 62) - 1).build();
    }

    @Test
    void theFirstReplicaComparesAllVersionsWithoutAskingForHashes() {
        carrier.differing = TokenRanges.NONE;
        Set<String> all = fill(partition());
        handOver(0);
        assertThat(carrier.sent).doesNotContain("hashes 2").hasSize(1 + all.size());
        assertThat(carrier.compared).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void thoseAfterItReadNothingWhereHashesAreEqual() {
        carrier.differing = TokenRanges.NONE;
        assertThat(fill(partition())).isNotEmpty();
        handOver(1);
        assertThat(carrier.sent).containsExactly("clear 2", "hashes 2");
        assertThat(carrier.compared).isEmpty();
    }

    @Test
    void whereHashesDifferAllIsReadOnceInSeveralPages() {
        TokenRanges differing = new TokenRanges.Builder().add(5, 1L << 58).add(1L << 59, 1L << 60).add(1L << 61, (1L << 62) - 1).build();
        Set<String> inside = fill(differing);
        carrier.differing = differing;
        handOver(2);
        assertThat(inside).as("more than two pages").hasSizeBetween(2 * TransferPage.MAX_RECORDS, KEYS / 5);
        assertThat(carrier.compared).containsExactlyInAnyOrderElementsOf(inside);
    }

    @Test
    void whenNobodySaysWhereHashesDifferAllIsRead() {
        Set<String> all = fill(partition());
        carrier.comparesNoHashes = true;
        handOver(1);
        assertThat(carrier.compared).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void aMemberThatWasDownIsAskedForHashesAgain() {
        fill(partition());
        carrier.comparesNoHashes = true;
        carrier.written = RecordCarrier.Written.FAILED;
        Handover handover = new Handover(owner, means, 0, 2, 1);
        handover.resume();
        loop.pass(200);
        carrier.comparesNoHashes = false;
        carrier.written = null;
        carrier.differing = TokenRanges.NONE;
        handover.resume();
        loop.pass(100);
        assertThat(handover.isDone()).isTrue();
        assertThat(carrier.compared).hasSize(TransferPage.MAX_RECORDS);
    }

    @Test
    void pagesAreReadWhileHashesAreLateAndLateHashesSpareTheRest() {
        fill(partition());
        restNanos = 1_000_000_000;
        carrier.differing = TokenRanges.NONE;
        carrier.hashesMillis = 3_500;
        Handover handover = new Handover(owner, means, 0, 2, 1);
        handover.resume();
        loop.pass(1_900);
        assertThat(carrier.compared).isEmpty();
        loop.pass(10_000);
        assertThat(handover.isDone()).isTrue();
        assertThat(carrier.compared).hasSize(2 * TransferPage.MAX_RECORDS);
    }

    @Test
    void aHandOverDoesNotRestForWhatClientsHaveWrittenSinceItBegan() {
        fill(partition());
        restNanos = 1_000_000_000;
        Handover handover = new Handover(owner, means, 0, 2, 0);
        handover.resume();
        loop.pass(900);
        assertThat(carrier.compared).hasSize(TransferPage.MAX_RECORDS);
        Set<String> all = fill(partition(), 2L << 40);
        loop.pass(200);
        assertThat(handover.isDone()).isTrue();
        assertThat(carrier.compared).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void itIsNotDoneBeforeTheMemberTakesWrites() {
        carrier.differing = TokenRanges.NONE;
        carrier.written = RecordCarrier.Written.FAILED;
        Handover handover = new Handover(owner, means, 0, 2, 1);
        handover.resume();
        loop.pass(200);
        assertThat(handover.isDone()).isFalse();
        assertThat(told).containsExactly("rests");
        carrier.written = null;
        handover.resume();
        loop.pass(10);
        assertThat(handover.isDone()).isTrue();
        assertThat(carrier.sent).as("and begins with nothing again").containsExactly("clear 2", "hashes 2");
    }

    /** The first three uses of the store are those of the clearings' step, the one after that reads a page. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    void aStepThatCrashesEndsAndIsTriedAgainAfterAPause(int after) {
        crashesAfter = after;
        Handover handover = new Handover(owner, means, 0, 2, 0);
        handover.resume();
        assertThatThrownBy(() -> loop.pass(10)).as("whoever runs it sees it").hasMessage("a mistake");
        loop.pass(10);
        assertThat(handover.isBusy()).isFalse();
        assertThat(handover.isDone()).isFalse();
        assertThat(told).containsExactly("rests");
        handover.resume();
        loop.pass(10);
        assertThat(handover.isDone()).as("not before the pause is over").isFalse();
        loop.pass(100);
        handover.resume();
        loop.pass(10);
        assertThat(handover.isDone()).isTrue();
        assertThat(told).containsExactly("rests", "ended");
    }

    @Test
    void pausesDoubleUntilSomethingWorks() {
        carrier.failing.add(2L);
        Handover handover = new Handover(owner, means, 0, 2, 0);
        List<Long> pausedAt = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            handover.resume();
            loop.pass(1);
            if (told.size() > pausedAt.size()) {
                pausedAt.add(loop.nanoTime() / 1_000_000);
            }
        }
        List<Long> pauses = new ArrayList<>();
        for (int i = 1; i < pausedAt.size(); i++) {
            pauses.add(pausedAt.get(i) - pausedAt.get(i - 1));
        }
        assertThat(pauses.get(1)).isBetween(2 * pauses.get(0) - 5, 2 * pauses.get(0) + 5);
        assertThat(pauses.getLast()).isBetween(5_000L, 5_010L);
    }
}
