package io.ringtail.cluster.stamp;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The follower is in sync with the leader at count 0 when a test begins. */
final class SlotStampTest {
    private static final long TERM = 7;

    private final StampKeeper keeper = new StampKeeper() {
        @Override
        public long tickCount() {
            return 0;
        }

        @Override
        public long newBase(int slot) {
            return hasAmnesia ? 0 : ++names;
        }

        @Override
        public void unsettle(int position) {}

        @Override
        public boolean has(Flaw flaw) {
            return false;
        }
    };

    private final SlotStamp leader = new SlotStamp(0, keeper);
    private final SlotStamp follower = new SlotStamp(0, keeper);
    private long names;
    private long proposals;
    private boolean hasAmnesia;

    @BeforeEach
    void comeIntoSync() {
        leader.found(TERM);
        compare(() -> {});
        leader.trust(leader.base(), TERM);
    }

    private void compare(Runnable meanwhile) {
        Object name = new Object();
        follower.beginComparison(name, leader.report());
        meanwhile.run();
        follower.endComparison(name, leader.report());
    }

    private Stamp propose() {
        Stamp stamp = Objects.requireNonNull(leader.issue(TERM, ++proposals));
        store(leader, stamp);
        return stamp;
    }

    private static void store(SlotStamp replica, Stamp stamp) {
        boolean ignored = replica.beginStoring(stamp, false);
        replica.endStoring(stamp.base(), stamp.count(), true);
    }

    @Test
    void aDoubtedSlotPrefersVersionsUnlessAProposalOfTheKeyMayBeTheCause() {
        Stamp stamp = propose();
        boolean ignored = follower.beginStoring(stamp, false);
        follower.noteChange(5);
        follower.endStoring(stamp.base(), stamp.count(), true);
        assertThat(follower.prefersVersions(6)).isFalse();

        follower.doubtAsOvertaken();
        assertThat(follower.prefersVersions(5)).isFalse();
        assertThat(follower.prefersVersions(6)).isTrue();

        follower.doubt();
        assertThat(follower.prefersVersions(5)).isTrue();
    }

    @Test
    void aLayoutKnowsWhichStampsItsNodeReplicates() {
        Keyspace wide = new Keyspace("wide:", 5, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        Ring ring = Ring.of(QuorumWorld.topology(7, 1, Keyspace.DEFAULT, wide));
        StampLayout layout = new StampLayout(ring).followedBy(ring, 3, keeper);
        int self = ring.topology().indexOf(3);
        assertThat(layout.size()).isEqualTo(2 * HashSlot.COUNT);
        layout.forEach(stamp -> assertThat(layout.isReplicated(stamp))
                .isEqualTo(ring.replicas(layout.keyspaceOf(stamp), HashSlot.firstToken(stamp.slot()))
                        .contains(self)));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aReplicaIsInSyncJustWhenItsCountsHaveNoGap(long seed) {
        Random random = new Random(seed);
        BitSet stored = new BitSet();
        stored.set(0);
        for (int round = 0; round < 50; round++) {
            List<Stamp> stamps = new ArrayList<>();
            IntStream.rangeClosed(0, random.nextInt(Long.SIZE)).forEach(_ -> stamps.add(propose()));
            Collections.shuffle(stamps, random);
            for (Stamp stamp : stamps) {
                store(follower, stamp);
                stored.set(stamp.count());

                boolean hasGap = stored.cardinality() < stored.length();
                assertThat(follower.readableCount()).isEqualTo(hasGap ? SlotStamp.NOT_IN_SYNC : stored.length() - 1);
                assertThat(follower.confirms(stamp.base(), stored.length() - 1)).isTrue();
                assertThat(follower.confirms(stamp.base(), stored.length() - 2)).isFalse();
            }
        }
    }

    @Test
    void aCountBeyondTheWindowEndsTheSyncUntilAComparison() {
        List<Stamp> stamps =
                IntStream.rangeClosed(0, Long.SIZE).mapToObj(_ -> propose()).toList();

        stamps.reversed().forEach(stamp -> store(follower, stamp));
        assertThat(follower.report().isNameless()).isTrue();
        compare(() -> {});
        assertThat(follower.readableCount()).isEqualTo(stamps.size());
    }

    @Test
    void aRecordThatHasOvertakenItsProposalIsNoStrayOnceThatHasCome() {
        Stamp stamp = propose();
        follower.strayed(() -> 42);
        assertThat(follower.confirms(stamp.base(), stamp.count())).isFalse();

        assertThat(follower.beginStoring(stamp, true))
                .as("asks for the records")
                .isTrue();
        assertThat(follower.takesWhole()).isFalse();
        follower.arrived(42);
        follower.endStoring(stamp.base(), stamp.count(), true);
        assertThat(follower.readableCount()).isEqualTo(1);
    }

    @Test
    void aProposalThatIsStoredInPartEndsTheSync() {
        Stamp stamp = propose();
        boolean ignored = follower.beginStoring(stamp, false);
        follower.endStoring(stamp.base(), stamp.count(), false);

        store(follower, stamp);
        assertThat(follower.report().isNameless()).isTrue();
    }

    @Test
    void aComparisonThatBringsARecordHasToBeRepeated() {
        compare(() -> follower.strayed(() -> 42));
        assertThat(follower.readableCount()).isEqualTo(SlotStamp.NOT_IN_SYNC);

        compare(() -> {});
        assertThat(follower.readableCount()).isZero();
    }

    @Test
    void aComparisonCountsForNothingIfTheLeaderFoundsAnotherBase() {
        compare(() -> leader.found(TERM));

        assertThat(follower.report().isNameless()).isTrue();
    }

    @Test
    void aStrayMakesTheLeaderFoundABaseThatItDoesNotTrustYet() {
        long base = leader.currentBase(TERM);
        assertThat(leader.isStill(base)).isTrue();

        leader.strayed(() -> 42);
        assertThat(leader.isStill(base)).isFalse();
        assertThat(propose().base()).isNotEqualTo(base);
        assertThat(leader.currentBase(TERM)).isZero();
    }

    @Test
    void aNewLeaderGoesOnCountingOnlyIfAFollowerIsNotAhead() {
        Stamp stamp = propose();
        assertThat(follower.isConfirmedBy(leader.report(), TERM + 1)).isFalse();

        store(follower, stamp);
        assertThat(follower.isConfirmedBy(leader.report(), TERM + 1)).isTrue();
        follower.trust(stamp.base(), TERM + 1);
        assertThat(follower.next(TERM + 1)).isEqualTo(new Stamp(stamp.base(), 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProposalReplacesTheRecordsOfASlotOnlyIfAllItsDraftsWereMadeOfWholeRecords(boolean isSecondWhole) {
        ProposalStamps stamps = new ProposalStamps(new StampLayout(Ring.of(QuorumWorld.topology(3, 1))));
        stamps.take(new StampSource.Own(leader, TERM, leader.base()), 1);
        stamps.take(new StampSource.Own(leader, TERM, isSecondWhole ? leader.base() : 0), 1);

        stamps.beginStoring();

        assertThat(leader.takesWhole()).isEqualTo(isSecondWhole);
    }

    @Test
    void aLeaderWithAmnesiaGivesOutNoStamp() {
        hasAmnesia = true;
        leader.lose();

        assertThat(leader.next(TERM)).isEqualTo(Stamp.NONE);
    }
}
