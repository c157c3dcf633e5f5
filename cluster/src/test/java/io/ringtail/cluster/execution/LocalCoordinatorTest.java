package io.ringtail.cluster.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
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
    private DataSession session;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store"))
                        .withFileSystem(files)
                        .withSyncPolicy(SyncPolicy.NO)
                        .withSizes(128 << 20, 1 << 20, 64 << 20, 1 << 20),
                StoreListener.NONE);
        coordinator = new LocalCoordinator(store, () -> nowMillis);
        session = coordinator.session(true);
    }

    @AfterEach
    void close() throws IOException {
        session.close();
        store.close();
    }

    private static Key key(String name) {
        return new Key().set(0, name.getBytes(StandardCharsets.UTF_8));
    }

    private void set(String name, byte[] value, long expireAtMillis) {
        session.enterExclusive();
        try {
            session.write(key(name), value, 0, value.length, expireAtMillis);
        } finally {
            session.exitExclusive();
        }
    }

    @Test
    void keysAreCountedExactlyWhateverCameBetweenTwoCounts() {
        assertThat(session.countKeys(0)).isZero();
        set("a", new byte[1], 0);
        set("b", new byte[1], SOON);
        set("a", new byte[2], 0);
        session.endTurn();
        assertThat(session.countKeys(0)).isEqualTo(2);
        assertThat(coordinator.estimateExpiringKeys(0)).isEqualTo(1);
        assertThat(session.countKeys(1)).isZero();

        // Nothing is written, but time goes on.
        nowMillis = SOON;
        session.endTurn();
        assertThat(session.countKeys(0)).isEqualTo(1);

        session.enterExclusive();
        session.clearDatabase(0);
        session.exitExclusive();
        session.endTurn();
        assertThat(session.countKeys(0)).isZero();
    }

    @Test
    void onlySlotsThatHaveChangedAreCountedAgain() {
        for (int i = 0; i < 3000; i++) {
            set("key" + i, new byte[1], i == 7 ? SOON : 0);
        }
        assertThat(session.countKeys(0)).isEqualTo(3000);
        long walked = coordinator.census().slotsWalked();
        set("one more", new byte[1], 0);
        set("key5", new byte[2], 0);
        assertThat(session.countKeys(0)).isEqualTo(3001);
        assertThat(coordinator.census().slotsWalked() - walked).isLessThanOrEqualTo(2);
        nowMillis = SOON;
        assertThat(session.countKeys(0)).isEqualTo(3000);
        assertThat(coordinator.census().slotsWalked() - walked).isLessThanOrEqualTo(3);
    }

    @Test
    void aKeyAmongManyThatAreNoMoreIsFoundWithoutPassingThemAllEachTime() {
        for (int i = 0; i < 3000; i++) {
            set("key" + i, new byte[1], SOON);
        }
        set("alive", new byte[1], 0);
        nowMillis = SOON;
        assertThat(session.someKey(0)).isNotNull();
        long walked = coordinator.census().slotsWalked();
        for (int i = 0; i < 10; i++) {
            Key found = session.someKey(0);
            assertThat(found).isNotNull();
            assertThat(new String(found.userKey(), StandardCharsets.UTF_8)).isEqualTo("alive");
        }
        assertThat(coordinator.census().slotsWalked() - walked).isEqualTo(10);
        session.enterExclusive();
        session.delete(key("alive"));
        session.exitExclusive();
        assertThat(session.someKey(0)).isNull();
        assertThat(session.someKey(1)).isNull();
        set("another", new byte[1], 0);
        assertThat(session.someKey(0)).isNotNull();
    }

    @Test
    @Timeout(60)
    void aCountWithinTheExclusiveSectionWaitsForNoneOutside() throws InterruptedException {
        set("a", new byte[1], 0);
        session.enterExclusive();
        try {
            session.write(key("b"), new byte[1], 0, 1, 0);
            Thread other = Thread.ofPlatform().start(() -> {
                try (DataSession another = coordinator.session(true)) {
                    assertThat(another.countKeys(0)).isPositive();
                }
            });
            while (other.isAlive() && other.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            assertThat(session.countKeys(0)).isEqualTo(2);
        } finally {
            session.exitExclusive();
        }
    }

    @Test
    void aTransactionIsGivenKeysThatWereLookedForBeforeItAsTheyAreNow() {
        for (int i = 0; i < 300; i++) {
            set("key" + i, new byte[1], i == 7 ? SOON : 0);
        }
        DataSession.KeyFilter ofTens = (array, offset, size) -> array[offset + size - 1] == '0';
        session.keysAhead(0, ofTens);
        try (DataSession another = coordinator.session(true)) {
            another.enterExclusive();
            another.delete(key("key10"));
            another.write(key("new0"), new byte[1], 0, 1, 0);
            another.write(key("new1"), new byte[1], 0, 1, 0);
            another.exitExclusive();
        }
        session.enterExclusive();
        try {
            assertThat(keys(ofTens)).hasSize(30).contains("key0", "new0").doesNotContain("key10", "new1");
            session.delete(key("key0"));
            assertThat(keys(ofTens)).as("with what the transaction has changed itself").hasSize(29).doesNotContain("key0");
        } finally {
            session.exitExclusive();
        }
    }

    private List<String> keys(DataSession.KeyFilter filter) {
        List<String> keys = new ArrayList<>();
        session.eachKey(0, filter, key -> keys.add(new String(key.userKey(), StandardCharsets.UTF_8)));
        return keys;
    }

    @Test
    void anExpiryChangesWhenAKeyEndsAndNothingElse() {
        set("k", new byte[] {7}, 0);
        session.enterExclusive();
        session.expire(key("k"), SOON);
        session.exitExclusive();
        session.endTurn();
        assertThat(session.read(key("k"), record)).isTrue();
        assertThat(record.value()).containsExactly(7);
        assertThat(record.expireAtMillis()).isEqualTo(SOON);
        nowMillis = SOON;
        session.endTurn();
        assertThat(session.exists(key("k"))).isFalse();
    }

    @Test
    void aWriteThatTheLogCannotTakeIsRefusedAtTheTurnsEndEvenWhenItIsTooLargeToWaitForIt() {
        byte[] large = new byte[40 << 20];
        files.failAll(SimulatedFileSystem.Operation.WRITE, new IOException("no write goes through"));
        set("large", large, 0);
        assertThatThrownBy(session::endTurn)
                .isInstanceOf(WriteRefusedException.class)
                .hasMessageContaining("MISCONF")
                .hasMessageContaining("no write goes through");
        assertThatThrownBy(() -> set("next", new byte[1], 0)).isInstanceOf(WriteRefusedException.class);
        session.endTurn();

        files.heal();
        DataSession another = coordinator.session(true);
        awaitWritable();
        set("next", new byte[1], 0);
        session.endTurn();
        assertThat(another.exists(key("large"))).isTrue();
        assertThat(another.exists(key("next"))).isTrue();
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
