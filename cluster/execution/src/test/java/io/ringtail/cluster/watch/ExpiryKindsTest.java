package io.ringtail.cluster.watch;

import static io.ringtail.engine.record.CollectionType.HASH;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.hint.ManualLoop;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a watch reports of one key. Times count from the start. The watch looks at deadlines every 10 ms. */
class ExpiryKindsTest implements KeyWatch.Listener {
    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final byte[] VALUE = {'v'};

    private final ManualLoop loop = new ManualLoop();
    private final Key key = new Key().set(0, "k".getBytes(US_ASCII));
    private final List<String> heard = new ArrayList<>();
    private final List<String> fields = new ArrayList<>();
    private boolean wantsFields;
    private final Store store;
    private final Execution execution;

    ExpiryKindsTest() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withSizes(4 << 20, 1 << 20, 1 << 20, 4 << 20);
        store = Store.open(options, StoreListener.NONE);
        execution = Execution.alone(new LocalCoordinator(store, this::nowMillis), true);
    }

    @AfterEach
    void close() throws IOException {
        execution.close();
        store.close();
    }

    private long nowMillis() {
        return START_MILLIS + loop.nanoTime() / 1_000_000;
    }

    private void watch(int bytesMax) {
        new KeyWatch(store, this::nowMillis, loop, bytesMax, this).start();
    }

    private void write(Runnable command) {
        execution.enter(Stripes.ALL);
        command.run();
        execution.commit();
        execution.exit();
        execution.endTurn();
    }

    /** Sets the fields {@code [first, end)}. An expiry of 0 is never. */
    private void set(int first, int end, int expiryMillis) {
        write(() -> {
            OpenCollection hash = new OpenCollection(execution.view(), execution.elements());
            hash.open(key, HASH);
            for (int i = first; i < end; i++) {
                byte[] name = ("f" + i).getBytes(US_ASCII);
                long millis = expiryMillis == 0 ? 0 : START_MILLIS + expiryMillis;
                hash.put(name, 0, name.length, VALUE, 0, 1, millis, hash.find(name, 0, name.length));
            }
            hash.commit();
        });
    }

    private void expireKey(int millis) {
        write(() -> execution.view().expire(key, START_MILLIS + millis));
    }

    private void deleteKey() {
        write(() -> execution.view().delete(key, null));
    }

    private void assertHeard(String... expected) {
        loop.pass(2000);
        assertThat(heard).containsExactly(expected);
    }

    /** The smallest bound holds twenty deadlines, so the watch has to walk again and again. */
    @ParameterizedTest
    @CsvSource({"4, true, 1000000", "4, false, 1000000", "300, true, 1000000", "300, false, 1000000", "300, false, 5700"
    })
    void fieldsOfOneMomentAreOneReportAndTheLastTakeTheKeyWithThem(int count, boolean watchesFirst, int bytesMax) {
        if (watchesFirst) {
            watch(bytesMax);
        }
        set(0, count, 100);
        set(0, count / 2, 300);
        expireKey(900);
        if (!watchesFirst) {
            watch(bytesMax);
        }
        assertHeard("FIELDS 100", "LAST_FIELDS 300");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 300})
    void fieldsThatWerePersistedOrDeletedOrOutliveTheirKeyAreNotReported(int count) {
        watch(1 << 20);
        set(0, count, 100);
        deleteKey();
        set(count, 2 * count, 200);
        set(count, 2 * count, 0);
        set(count, count + 1, 300);
        set(count + 1, count + 2, 400);
        expireKey(300);
        assertHeard("KEY 300");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 300})
    void aFieldThatIsSetAgainBeforeTheWatchLooksHasExpiredOnce(int count) {
        watch(1 << 20);
        set(0, count, 0);
        set(0, 1, 101);
        loop.pass(105);
        set(0, 1, 0);
        assertHeard("FIELDS 101");
    }

    @Test
    void aHashThatIsOverwrittenBeforeTheWatchLooksHasLostItsLastField() {
        watch(1 << 20);
        set(0, 1, 101);
        set(1, 2, 102);
        loop.pass(105);
        write(() -> execution.view().delete(key));
        assertHeard("FIELDS 101", "LAST_FIELDS 102");
    }

    @Test
    void aDeletedCollectionDoesNotExpireWhenItsKeyIsUsedAgain() {
        watch(1 << 20);
        set(0, 1, 0);
        expireKey(101);
        deleteKey();
        loop.pass(105);
        set(0, 1, 0);
        assertHeard();
    }

    @Test
    void aWriteThatComesAgainAfterItsExpiryIsNotReportedAgain() {
        watch(1 << 20);
        merge(1, 100);
        loop.pass(200);
        merge(1, 100);
        assertHeard("KEY 100");
    }

    @Test
    void aWriteThatWasSecondsUnderWayHasItsExpiryReported() {
        watch(1 << 20);
        loop.pass(5000);
        merge(1, 100);
        assertHeard("KEY 100");
    }

    @Test
    void whatHasExpiredBeforeTheWatchBeganIsNotReportedWhenRepairBringsIt() {
        loop.pass(200);
        watch(1 << 20);
        loop.pass(5000);
        merge(1, 100);
        assertHeard();
    }

    @Test
    void anOlderWriteThatComesLateDoesNotPutOffTheReport() {
        watch(1 << 20);
        merge(2, 100);
        merge(1, 500);
        assertHeard("KEY 100");
    }

    @ParameterizedTest
    @CsvSource({"4, false", "4, true", "300, false", "300, true"})
    void eachExpiredFieldIsNamedOnce(int count, boolean isWrittenBeforeTheSweep) {
        wantsFields = true;
        watch(1 << 20);
        set(0, count, 0);
        set(1, 4, 101);
        loop.pass(105);
        if (isWrittenBeforeTheSweep) {
            set(1, 2, 0);
        }
        loop.pass(2000);
        assertThat(fields).containsExactlyInAnyOrder("f1", "f2", "f3");
        assertThat(heard).containsOnlyOnce("FIELDS 101");
    }

    @Override
    public boolean wantsFields() {
        return wantsFields;
    }

    private void merge(long hlc, int expiryMillis) {
        write(() -> {
            try (StoreSession data = store.session()) {
                data.merge(key, new Record().setValue(hlc, 1, START_MILLIS + expiryMillis, VALUE, 0, 1));
            }
        });
    }

    @Override
    public void expired(Key expired, Expiry expiry) {
        assertThat(expired.hasSubkey()).isFalse();
        fields.addAll(expiry.fields());
        heard.add(expiry.kind() + " " + (expiry.millis() - START_MILLIS));
    }

    @Override
    public void changed(Key changed, long hlc, long actor) {}

    @Override
    public void cleared() {}

    @Override
    public void failed(IOException cause) {
        throw new UncheckedIOException(cause);
    }
}
