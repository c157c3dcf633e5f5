package io.ringtail.cluster.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.scan.KnownMembers;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.store.LocalMembers;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who waits while a set is walked through which much has passed: nobody but the command that wants its members. */
class LocalMembersTest {
    private static final int PASSED = 4 * LocalMembers.LOOKED_AT_WITHIN_MAX;
    /** As {@code SPOP} gathers them, from some place on. */
    private static final int CANDIDATES = 17;

    private static final long SOMEWHERE = 0x7654_3210_7654_3210L;

    private final Key queue = new Key().set(0, "queue".getBytes(StandardCharsets.UTF_8));
    private Store store;
    private LocalCoordinator coordinator;
    private Execution worker;
    private Execution loop;
    /** How often a walk was met with the exclusive section free, and held. */
    private int stepsOutside;

    private int stepsWithin;

    @BeforeEach
    void open() throws IOException {
        // Without threads what was removed stays, however often it is walked past.
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withSizes(32 << 20, 0, 1 << 20, 32 << 20)
                .withoutThreads();
        store = Store.open(options, StoreListener.NONE);
        coordinator = new LocalCoordinator(store, () -> 1_700_000_000_000L);
        worker = Execution.alone(coordinator, true);
        loop = Execution.alone(coordinator, false);
        coordinator.collections.knownMembers().whileScanning(() -> {
            if (store.writeLock().isHeldByCurrentThread()) {
                stepsWithin++;
            } else {
                stepsOutside++;
            }
        });
    }

    @AfterEach
    void close() throws IOException {
        loop.close();
        worker.close();
        store.close();
    }

    private void change(Execution execution, boolean adds, List<String> names) {
        Key[] members = names.stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .map(bytes -> MemberKeys.set(new Key(), queue, Record.TYPE_SET, bytes, 0, bytes.length))
                .toArray(Key[]::new);
        execution.enter(Stripes.ALL);
        try {
            execution.elements().change(
                    queue, null, SetChanges.of(adds, members), !execution.view().readRecord(queue, new Record()));
            execution.commit();
        } finally {
            execution.exit();
            execution.endTurn();
        }
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /** Has much pass through the set, so that a few members stay. */
    private void pass(int stays) {
        change(worker, true, names("stays", stays));
        change(worker, true, names("passed", PASSED));
        change(worker, false, names("passed", PASSED));
    }

    private List<String> gatherWithin(Execution execution, int wanted) {
        execution.enter(Stripes.ALL);
        try {
            Record header = new Record();
            assertThat(execution.view().readRecord(queue, header)).isTrue();
            return execution.elements().gather(queue, header, SOMEWHERE, wanted, true)
                    .stream().map(member -> new String(member, StandardCharsets.UTF_8)).toList();
        } finally {
            execution.exit();
        }
    }

    private void letGo(int wanted) {
        assertThatThrownBy(() -> gatherWithin(worker, wanted)).isSameAs(Rerun.LONG_WORK.restart());
    }

    @Test
    void nobodyWaitsForTheWalk() {
        pass(10);
        letGo(CANDIDATES);
        assertThat(stepsOutside).isZero();
        assertThat(stepsWithin).as("steps with everybody waiting").isLessThanOrEqualTo(LocalMembers.LOOKED_AT_WITHIN_MAX / KnownMembers.PASSED_MIN + 1);
        stepsWithin = 0;
        worker.ahead().finish();
        assertThat(stepsWithin).isZero();
        assertThat(stepsOutside).isGreaterThan(PASSED / KnownMembers.PASSED_MIN / 2);
        stepsOutside = 0;
        assertThat(gatherWithin(worker, CANDIDATES)).hasSize(10);
        assertThat(gatherWithin(loop, CANDIDATES)).as("on an event loop, which never walks").hasSize(10);
        assertThat(stepsOutside + stepsWithin).isZero();
    }

    @Test
    void whatChangesDuringTheWalkIsInWhatItFinds() {
        pass(10);
        letGo(CANDIDATES);
        Runnable look = coordinator.collections.knownMembers().whileScanning();
        int[] steps = {0};
        coordinator.collections.knownMembers().whileScanning(() -> {
            look.run();
            int step = steps[0]++;
            // A queue in use: some come, and go again, all over the set.
            change(loop, true, List.of("new" + step));
            change(loop, false, step % 2 == 0 ? List.of("new" + step) : List.of("stays" + step));
        });
        worker.ahead().finish();
        coordinator.collections.knownMembers().whileScanning(look);
        assertThat(steps[0]).isGreaterThan(20);
        TreeSet<String> expected = new TreeSet<>(names("stays", 10));
        for (int step = 0; step < steps[0]; step++) {
            if (step % 2 != 0) {
                expected.add("new" + step);
                expected.remove("stays" + step);
            }
        }
        assertThat(gatherWithin(loop, 2 * expected.size())).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(stepsWithin).isLessThanOrEqualTo(LocalMembers.LOOKED_AT_WITHIN_MAX / KnownMembers.PASSED_MIN + 1);
    }

    @Test
    void aSetBegunAnewDuringTheWalkHasOnlyWhatCameSince() {
        pass(10);
        letGo(CANDIDATES);
        Runnable look = coordinator.collections.knownMembers().whileScanning();
        coordinator.collections.knownMembers().whileScanning(() -> {
            coordinator.collections.knownMembers().whileScanning(look);
            loop.enter(Stripes.ALL);
            loop.view().delete(queue, null);
            loop.commit();
            loop.exit();
            change(loop, true, List.of("first", "second"));
        });
        worker.ahead().finish();
        assertThat(gatherWithin(loop, CANDIDATES)).containsExactlyInAnyOrder("first", "second");
    }

    @Test
    void ofALargerSetSomeMembersAreFoundAhead() {
        // So many that they are too far apart, though not so far that all are near the end.
        int wanted = 400;
        int stays = KnownMembers.MEMBERS_MAX + 1;
        change(worker, true, names("stays", stays));
        for (int round = 0; round < 2; round++) {
            change(worker, true, names("round" + round + "passed", PASSED));
            change(worker, false, names("round" + round + "passed", PASSED));
        }
        letGo(wanted);
        worker.ahead().finish();
        stepsWithin = 0;
        for (int popped = 0; popped < 100; popped++) {
            List<String> near = gatherWithin(loop, wanted);
            assertThat(near).as("not all, as fewer would mean").hasSize(wanted).doesNotHaveDuplicates().allMatch(name -> name.startsWith("stays"));
            change(loop, false, List.of(near.getFirst()));
            change(loop, true, List.of("new" + popped));
        }
        assertThat(stepsWithin).isZero();
    }

    @Test
    void asManyMembersAsACommandWantsAreFoundAhead() {
        int stays = 3 * KnownMembers.MEMBERS_MAX;
        pass(stays);
        letGo(Integer.MAX_VALUE);
        worker.ahead().finish();
        change(loop, true, List.of("added since"));
        change(loop, false, List.of("stays0"));
        stepsWithin = 0;
        assertThat(gatherWithin(worker, Integer.MAX_VALUE)).hasSize(stays).contains("added since").doesNotContain("stays0").doesNotHaveDuplicates();
        assertThat(stepsWithin).as("steps with everybody waiting").isZero();
        // What was found for one command is not kept for the next.
        letGo(Integer.MAX_VALUE);
    }

    @Test
    void membersAreKeptForTheNextPopsAndNotForDraws() {
        change(worker, true, names("member", 2000));
        Record header = new Record();
        assertThat(worker.view().readRecord(queue, header)).isTrue();
        worker.ahead().gather(queue, header, CANDIDATES, true);
        for (int i = 0; i < 100; i++) {
            change(loop, false, gatherWithin(loop, CANDIDATES).subList(0, 1));
        }
        loop.enter(Stripes.ALL);
        try {
            assertThat(loop.view().readRecord(queue, header)).isTrue();
            assertThatThrownBy(() -> loop.elements().gather(queue, header, SOMEWHERE, CANDIDATES, false))
                    .as("a draw that removes nothing would meet the same few for ever")
                    .isSameAs(Pause.WORKER.restart());
        } finally {
            loop.exit();
        }
    }

    @Test
    void aTransactionCountsMembersThatWereWalkedBeforeIt() {
        int stays = 3 * KnownMembers.MEMBERS_MAX;
        pass(stays);
        Record header = new Record();
        assertThat(worker.view().readRecord(queue, header)).isTrue();
        worker.ahead().gather(queue, header, Integer.MAX_VALUE, false);
        assertThat(stepsWithin).isZero();
        worker.enter(Stripes.ALL);
        try {
            assertThat(worker.view().readRecord(queue, header)).isTrue();
            assertThat(count(header)).isEqualTo(stays);
            Key member = MemberKeys.set(new Key(), queue, Record.TYPE_SET, new byte[] {'x'}, 0, 1);
            worker.elements().change(queue, null, SetChanges.of(true, member), false);
            assertThat(worker.view().readRecord(queue, header)).isTrue();
            assertThat(count(header)).as("with what the transaction has added").isEqualTo(stays + 1);
            worker.commit();
        } finally {
            worker.exit();
        }
        assertThat(stepsWithin).as("steps with everybody waiting").isZero();
    }

    private int count(Record header) {
        int count = 0;
        try (PausingCursor cursor = worker.elements().members(queue, header, 0)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    @Test
    void aCommandThatIsHeldUpAgainAndAgainGoesThroughInTheEnd() {
        pass(10);
        for (int time = 0; time <= CriticalSection.REPEATED_MAX; time++) {
            letGo(CANDIDATES);
            worker.ahead().finish();
            // Deleted and made again by others, each time when it has just been walked; what was known is not right any
            // more.
            change(loop, true, List.of("another"));
            coordinator.collections.knownMembers().forgetAll();
        }
        assertThat(gatherWithin(worker, CANDIDATES)).hasSize(11);
        coordinator.collections.knownMembers().forgetAll();
        letGo(CANDIDATES);
    }

    @Test
    void aCommandThatHasCommittedSomethingDoesNotBeginAgain() {
        pass(10);
        worker.enter(Stripes.ALL);
        try {
            worker.admit(true);
            worker.view().write(new Key().set(0, new byte[] {1}), new byte[1], 0, 1, 0);
            Record header = new Record();
            assertThat(worker.view().readRecord(queue, header)).isTrue();
            assertThat(worker.elements().gather(queue, header, SOMEWHERE, CANDIDATES, true)).hasSize(10);
            worker.commit();
        } finally {
            worker.exit();
        }
    }
}
