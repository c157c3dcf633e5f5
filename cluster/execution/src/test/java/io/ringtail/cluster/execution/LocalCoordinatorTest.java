package io.ringtail.cluster.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.scan.KeyFilter;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A coordinator of one over a real store, on a disk in memory and with a clock that the test sets. */
class LocalCoordinatorTest {
    private static final long SOON = 10_000;

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Record record = new Record();
    private long nowMillis = 1_000;
    private Store store;
    private LocalCoordinator coordinator;
    private Execution execution;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store"))
                        .withFileSystem(files)
                        .withSyncPolicy(SyncPolicy.NO)
                        .withSizes(128 << 20, 1 << 20, 64 << 20, 1 << 20),
                StoreListener.NONE);
        coordinator = new LocalCoordinator(store, () -> nowMillis);
        execution = Execution.alone(coordinator, true);
    }

    @AfterEach
    void close() throws IOException {
        execution.close();
        store.close();
    }

    private static Key key(String name) {
        return new Key().set(0, name.getBytes(StandardCharsets.UTF_8));
    }

    private void set(String name, byte[] value, long expireAtMillis) {
        execution.enter(Stripes.ALL);
        try {
            execution.view().write(key(name), value, 0, value.length, expireAtMillis);
            execution.commit();
        } finally {
            execution.exit();
        }
    }

    @Test
    void keysAreCountedExactlyWhateverCameBetweenTwoCounts() {
        assertThat(execution.view().countKeys(0)).isZero();
        set("a", new byte[1], 0);
        set("b", new byte[1], SOON);
        set("a", new byte[2], 0);
        execution.endTurn();
        assertThat(execution.view().countKeys(0)).isEqualTo(2);
        assertThat(coordinator.estimateExpiringKeys(0)).isEqualTo(1);
        assertThat(execution.view().countKeys(1)).isZero();

        // Nothing is written, but time goes on.
        nowMillis = SOON;
        execution.endTurn();
        assertThat(execution.view().countKeys(0)).isEqualTo(1);

        execution.enter(Stripes.ALL);
        execution.view().clearDatabase(0);
        execution.commit();
        execution.exit();
        execution.endTurn();
        assertThat(execution.view().countKeys(0)).isZero();
    }

    @Test
    void onlySlotsThatHaveChangedAreCountedAgain() {
        for (int i = 0; i < 3000; i++) {
            set("key" + i, new byte[1], i == 7 ? SOON : 0);
        }
        assertThat(execution.view().countKeys(0)).isEqualTo(3000);
        long walked = coordinator.census().keysScanned();
        set("one more", new byte[1], 0);
        set("key5", new byte[2], 0);
        assertThat(execution.view().countKeys(0)).isEqualTo(3001);
        assertThat(coordinator.census().keysScanned() - walked).isBetween(2L, 10L);
        nowMillis = SOON;
        assertThat(execution.view().countKeys(0)).isEqualTo(3000);
        assertThat(coordinator.census().keysScanned() - walked).isBetween(2L, 15L);
    }

    @Test
    void aWriteToACrowdedSlotCostsTheNextCountItsNeighborsAlone() {
        for (int i = 0; i < 20_000; i++) {
            set("{one}" + i, new byte[1], i % 5000 == 0 ? SOON : 0);
        }
        assertThat(execution.view().countKeys(0)).isEqualTo(20_000);
        long walked = coordinator.census().keysScanned();
        set("{one}more", new byte[1], 0);
        nowMillis = SOON;
        assertThat(execution.view().countKeys(0)).isEqualTo(20_000 + 1 - 4);
        assertThat(coordinator.census().keysScanned() - walked).isBetween(100L, 1000L);
    }

    @Test
    void aCountIsExactAfterMoreWritesThanTheStoreRemembers() {
        assertThat(execution.view().countKeys(0)).isZero();
        set("first", new byte[1], 0);
        for (int i = 0; i < 300_000; i++) {
            set("key" + i % 10, new byte[1], 0);
        }
        assertThat(execution.view().countKeys(0)).isEqualTo(11);
    }

    @Test
    void aKeyAmongManyThatAreNoMoreIsFoundWithoutPassingThemAllEachTime() {
        for (int i = 0; i < 3000; i++) {
            set("key" + i, new byte[1], SOON);
        }
        set("alive", new byte[1], 0);
        nowMillis = SOON;
        assertThat(execution.view().someKey(0)).isNotNull();
        long walked = coordinator.census().keysScanned();
        for (int i = 0; i < 10; i++) {
            Key found = execution.view().someKey(0);
            assertThat(found).isNotNull();
            assertThat(new String(found.userKey(), StandardCharsets.UTF_8)).isEqualTo("alive");
        }
        assertThat(coordinator.census().keysScanned() - walked).isZero();
        execution.enter(Stripes.ALL);
        execution.view().delete(key("alive"));
        execution.commit();
        execution.exit();
        assertThat(execution.view().someKey(0)).isNull();
        assertThat(execution.view().someKey(1)).isNull();
        set("another", new byte[1], 0);
        assertThat(execution.view().someKey(0)).isNotNull();
    }

    @Test
    @Timeout(60)
    void aCountWithinTheExclusiveSectionWaitsForNoneOutside() throws InterruptedException {
        set("a", new byte[1], 0);
        execution.enter(Stripes.ALL);
        try {
            execution.view().write(key("b"), new byte[1], 0, 1, 0);
            Thread other = Thread.ofPlatform().start(() -> {
                try (Execution another = Execution.alone(coordinator, true)) {
                    assertThat(another.view().countKeys(0)).isPositive();
                }
            });
            while (other.isAlive() && other.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            assertThat(execution.view().countKeys(0)).isEqualTo(2);
            execution.commit();
        } finally {
            execution.exit();
        }
    }

    @Test
    void aTransactionIsGivenKeysThatWereLookedForBeforeItAsTheyAreNow() {
        for (int i = 0; i < 300; i++) {
            set("key" + i, new byte[1], i == 7 ? SOON : 0);
        }
        KeyFilter ofTens = (array, offset, size) -> array[offset + size - 1] == '0';
        execution.ahead().findKeys(0, ofTens);
        try (Execution another = Execution.alone(coordinator, true)) {
            another.enter(Stripes.ALL);
            another.view().delete(key("key10"));
            another.view().write(key("new0"), new byte[1], 0, 1, 0);
            another.view().write(key("new1"), new byte[1], 0, 1, 0);
            another.commit();
            another.exit();
        }
        execution.enter(Stripes.ALL);
        try {
            assertThat(keys(ofTens)).hasSize(30).contains("key0", "new0").doesNotContain("key10", "new1");
            execution.view().delete(key("key0"));
            assertThat(keys(ofTens)).as("with what the transaction has changed itself").hasSize(29).doesNotContain("key0");
            execution.commit();
        } finally {
            execution.exit();
        }
    }

    @Test
    void keysOfACrowdedSlotAreGivenOnceAndInOrderAfterSomeHaveChanged() {
        for (int i = 0; i < 1_000; i++) {
            set("{a}" + i, new byte[1], 0);
        }
        KeyFilter ofTens = (array, offset, size) -> array[offset + size - 1] == '0';
        execution.ahead().findKeys(0, ofTens);
        try (Execution another = Execution.alone(coordinator, true)) {
            another.enter(Stripes.ALL);
            another.view().delete(key("{a}10"));
            another.view().write(key("{a}new0"), new byte[1], 0, 1, 0);
            another.commit();
            another.exit();
        }
        KeyFilter notFoundAhead = (array, offset, size) -> ofTens.takes(array, offset, size);
        execution.enter(Stripes.ALL);
        try {
            assertThat(keys(ofTens)).hasSize(100).contains("{a}new0").isEqualTo(keys(notFoundAhead));
            execution.commit();
        } finally {
            execution.exit();
        }
    }

    private List<String> keys(KeyFilter filter) {
        List<String> keys = new ArrayList<>();
        execution.view().eachKey(0, filter, key -> keys.add(new String(key.userKey(), StandardCharsets.UTF_8)));
        return keys;
    }

    @Test
    void anExpiryChangesWhenAKeyEndsAndNothingElse() {
        set("k", new byte[] {7}, 0);
        execution.enter(Stripes.ALL);
        execution.view().expire(key("k"), SOON);
        execution.commit();
        execution.exit();
        execution.endTurn();
        assertThat(execution.view().read(key("k"), record)).isTrue();
        assertThat(record.value()).containsExactly(7);
        assertThat(record.expireAtMillis()).isEqualTo(SOON);
        nowMillis = SOON;
        execution.endTurn();
        assertThat(execution.view().exists(key("k"))).isFalse();
    }

    @Test
    void aWriteThatTheLogCannotTakeIsRefusedAtTheTurnsEndEvenWhenItIsTooLargeToWaitForIt() {
        byte[] large = new byte[40 << 20];
        files.failAll(SimulatedFileSystem.Operation.WRITE, new IOException("no write goes through"));
        set("large", large, 0);
        assertThatThrownBy(execution::endTurn)
                .isInstanceOf(WriteRefusedException.class)
                .hasMessageContaining("MISCONF")
                .hasMessageContaining("no write goes through");
        assertThatThrownBy(() -> set("next", new byte[1], 0)).isInstanceOf(WriteRefusedException.class);
        execution.endTurn();

        files.heal();
        Execution another = Execution.alone(coordinator, true);
        awaitWritable();
        set("next", new byte[1], 0);
        execution.endTurn();
        assertThat(another.view().exists(key("large"))).isTrue();
        assertThat(another.view().exists(key("next"))).isTrue();
        another.close();
    }

    /** The log tries what it kept again by itself; an append by hand is one such try. */
    private void awaitWritable() {
        try {
            store.append();
        } catch (IOException e) {
            throw new AssertionError("the disk is well again", e);
        }
        assertThat(store.refusal()).isNull();
    }
}
