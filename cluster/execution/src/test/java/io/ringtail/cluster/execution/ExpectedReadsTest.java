package io.ringtail.cluster.execution;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ExpectedReadsTest {
    private int roundTrips;

    /** A record has its key for a value, and the number of its round trip for a version. */
    private final ExpectedReads reads = new ExpectedReads(keys -> {
        roundTrips++;
        return keys.stream()
                .map(Key::userKey)
                .map(name -> new Record().setValue(roundTrips, 1, 0, name, 0, name.length))
                .toList();
    });

    private static Key key(int number) {
        return new Key().set(0, ("key " + number).getBytes(US_ASCII));
    }

    @Test
    void announcedKeysShareRoundTrips() {
        List<Key> keys = IntStream.range(0, 3 * ExpectedReads.BATCH_KEYS)
                .mapToObj(ExpectedReadsTest::key)
                .toList();
        keys.forEach(reads::expect);

        assertThat(keys).allSatisfy(key -> assertThat(reads.read(key).value()).isEqualTo(key.userKey()));
        assertThat(roundTrips).isEqualTo(3);
    }

    @Test
    void noRecordIsOlderThanItsAnnouncementOrItsCommand() {
        IntStream.range(0, 4).forEach(i -> reads.expect(key(i)));
        assertThat(reads.read(key(0)).hlc()).isEqualTo(1);
        assertThat(reads.read(key(1)).hlc()).isEqualTo(1);

        assertThat(reads.read(key(1)).hlc()).as("read again").isEqualTo(2);
        reads.expect(key(2));
        assertThat(reads.read(key(2)).hlc()).as("announced again").isEqualTo(3);
        reads.clear();
        assertThat(reads.read(key(3)).hlc()).as("in the next command").isEqualTo(4);
    }
}
