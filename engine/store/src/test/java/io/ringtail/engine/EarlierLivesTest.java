package io.ringtail.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Remains;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store holds a dead record, and a later record whose writer did not know it. 0.4.0 has written such pairs. */
final class EarlierLivesTest {
    private static final Key KEY = new Key().set(0, "key".getBytes(UTF_8));
    private static final long A = 1;
    private static final long B = 2;
    private static final long NOW_MILLIS = 1_000_000;

    private static long at(int second) {
        return second * 1000L << 16;
    }

    private static Record set(Record state, int second, long actor, String value) {
        return state.addSibling(at(second), actor, null, value.getBytes(UTF_8), 0, value.length(), 0);
    }

    private static Record counted() {
        return new Record().increment(at(1), A, 5, false);
    }

    private static Record hash(Record state, int second, long actor, String field, long fieldEndMillis) {
        ElementChanges changes = new ElementChanges().begin(CollectionType.HASH);
        changes.put(field.getBytes(UTF_8), 0, field.length(), new byte[1], 0, 1, fieldEndMillis, false);
        return state.changeElements(at(second), actor, changes, new Context().of(state), true, second * 1000L);
    }

    private static Record buriedAt(int second) {
        Record state = new Record();
        Remains.bury(state, at(second));
        return state;
    }

    private static String shown(Record record) {
        assertThat(record.isLive(NOW_MILLIS)).isTrue();
        if (!record.showsCollection()) {
            return new String(record.value(), UTF_8);
        }
        StringBuilder text = new StringBuilder();
        for (ShownElements each = new ShownElements().of(record, NOW_MILLIS); each.next(); ) {
            text.append(new String(each.nameArray(), each.nameOffset(), each.nameSize(), UTF_8))
                    .append(' ');
        }
        return text + "until " + record.expireAtMillis();
    }

    /** A read and a scan agree, whether the two records lie in two tables or have been merged. */
    private static void assertShows(String expected, Record earlier, Record later) throws IOException {
        for (List<Record> tables : List.of(
                List.of(earlier, later), List.of(new Record().merge(earlier).merge(later)))) {
            StoreOptions options = StoreOptions.of(Path.of("/store"))
                    .withFileSystem(new SimulatedFileSystem())
                    .withTombstoneRule(TombstoneRule.KEEP)
                    .withSizes(64 << 10, 64 << 10, 64 << 10, 64 << 10)
                    .withoutThreads();
            try (Store store = Store.open(options, StoreListener.NONE);
                    StoreSession session = store.session()) {
                for (Record record : tables) {
                    store.writeLock().runLocked(() -> session.merge(KEY, record));
                    store.flush();
                }
                Record read = new Record();
                assertThat(session.get(KEY, read, true)).isEqualTo(Lookup.FOUND);
                assertThat(shown(new Record().wrap(read.encoded(), 0, read.size())))
                        .isEqualTo(expected);
                try (RecordCursor cursor = session.scan(0, -1)) {
                    assertThat(cursor.next()).isTrue();
                    assertThat(shown(cursor.record())).isEqualTo(expected);
                }
            }
        }
    }

    @Test
    void anExpiredCollectionStaysGone() throws IOException {
        Record expired = hash(new Record(), 1, A, "old", 0).expire(at(2), A, 5_000);

        assertShows("new until 0", expired, hash(new Record(), 60, B, "new", 0));
        assertShows(
                "new until 2000000",
                expired,
                hash(new Record(), 60, B, "new", 0).expire(at(61), B, 2_000_000));
    }

    @Test
    void aLargeHashThatHasCountedBothLivesIsCountedAgain() {
        ElementChanges none = new ElementChanges().begin(CollectionType.HASH);
        Record header = new Record()
                .changeOutside(at(1), A, none, new Context(), true, 1_000, false, 400, 0)
                .expire(at(2), A, 5_000)
                .merge(hash(new Record(), 60, B, "new", 0));
        header.changeOutside(at(61), B, none, new Context().of(header), false, 61_000, false, 401, 0);

        Remains.drop(header);

        assertThat(header.hasMember(set(new Record(), 1, A, "old"), NOW_MILLIS)).isFalse();
        assertThat(header.hasMember(set(new Record(), 60, B, "new"), NOW_MILLIS))
                .isTrue();
        assertThat(new ShownElements().of(header, NOW_MILLIS).outside()).isNegative();
    }

    @Test
    void aHashWhoseFieldsHaveExpiredTakesNoExpiryAway() throws IOException {
        assertShows(
                "new until 2000000",
                hash(new Record(), 1, A, "old", 5_000),
                hash(new Record(), 60, B, "new", 0).expire(at(61), B, 2_000_000));
    }

    @Test
    void collectionsThatHaveLivedAtTheSameTimeStillMerge() throws IOException {
        assertShows(
                "old new until 0",
                hash(new Record(), 1, A, "old", 0).expire(at(2), A, 90_000),
                hash(new Record(), 60, B, "new", 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {A, B})
    void aDeletedOrExpiredCounterIsNotAddedToALaterValue(long writer) throws IOException {
        assertShows("10", counted().addTombstone(at(2), A, null), set(new Record(), 60, writer, "10"));
        assertShows("10", counted().expire(at(2), A, 5_000), set(new Record(), 60, writer, "10"));
        assertShows("1", counted().addTombstone(at(2), A, null), new Record().increment(at(60), writer, 1, false));
    }

    @Test
    void aPrunedContextBringsNoReplacedSumBack() {
        Record counter = set(counted(), 2, B, "10").increment(at(3), A, 1, true);

        assertThat(shown(new Record().merge(counter).hideAllThrough(counter.minHlc() - 1, B)))
                .isEqualTo("16");
        assertThat(shown(counter.pruneForGood(0))).isEqualTo("11");
    }

    @Test
    void incrementsThatAWriterHasNotSeenStillCount() throws IOException {
        assertShows("15", counted(), set(new Record(), 60, B, "10"));
        assertShows("15", counted(), counted().addSibling(at(60), A, new Context(), "10".getBytes(UTF_8), 0, 2, 0));
    }

    /** Without the floor, nothing would tell these increments from concurrent ones. */
    @Test
    void aFloorHidesTheCountsOfACounterThatItsNextWriterHasDeleted() throws IOException {
        assertShows("10", counted().addTombstone(at(2), B, null), set(buriedAt(30), 60, B, "10"));
    }

    @ParameterizedTest
    @ValueSource(ints = {59, 61})
    void twoSidesThatKnowDifferentHorizonsCountOnlyTheirNewIncrements(int second) throws IOException {
        Record continued = counted().addTombstone(at(2), A, null).increment(at(60), A, 1, false);
        Remains.keepSupersededSum(continued, A);

        assertShows("3", continued, buriedAt(30).increment(at(second), B, 2, false));
    }

    @Test
    void anExpiryKeepsTheIncrementsThatHaveOutlivedAClearing() {
        Record counter = counted().increment(at(3), A, 2, true).forgetThrough(at(2));
        String before = shown(counter);

        Remains.drop(counter.expire(at(9), A, 2 * NOW_MILLIS));

        assertThat(shown(counter)).isEqualTo(before);
    }
}
