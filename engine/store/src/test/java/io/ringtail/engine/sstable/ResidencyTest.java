package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** For how long a table goes by what it was told of its pages. */
final class ResidencyTest {
    private static final long START_NANOS = TimeUnit.DAYS.toNanos(100);
    private static final int NEVER = Residency.tick(START_NANOS - TimeUnit.HOURS.toNanos(1));

    private static int after(long millis) {
        return Residency.tick(START_NANOS + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void whatWasInMemoryIsBelievedForLongWhereNothingIsMissing() {
        int answered = after(0);
        assertThat(Residency.isBelieved(answered, after(0), NEVER)).isTrue();
        assertThat(Residency.isBelieved(answered, after(1_900), NEVER)).isTrue();
        assertThat(Residency.isBelieved(answered, after(2_200), NEVER)).isFalse();
    }

    @Test
    void whatWasInMemoryIsBelievedForAMomentWhileSomethingIsMissing() {
        int answered = after(0);
        assertThat(Residency.isBelieved(answered, after(0), after(0))).isTrue();
        assertThat(Residency.isBelieved(answered, after(140), after(-5_000))).isFalse();
        assertThat(Residency.isBelieved(answered, after(140), after(140))).isFalse();
        assertThat(Residency.isBelieved(answered, after(140), after(280))).as("found missing by another thread just now").isFalse();
    }

    @Test
    void whatWasMissingIsAskedForAgainSoon() {
        int answered = ~after(0);
        assertThat(Residency.isBelieved(answered, after(0), after(0))).isTrue();
        assertThat(Residency.isBelieved(answered, after(140), NEVER)).isFalse();
    }

    @Test
    void whatWasNeverAskedForIsNotBelieved() {
        assertThat(Residency.isBelieved(0, after(0), NEVER)).isFalse();
    }

    @Test
    void whereTheSystemDoesNotTellOnlyWhatWasReadWaitingIsInMemory() {
        long size = 3L * Residency.CHUNK_BYTES;
        try (Region region = Regions.allocate(size)) {
            for (long at = 0; at < size; at += 4096) {
                region.putByte(at, (byte) 1);
            }
            long start = region.address() + 4095 & -4096L;
            Residency told = new Residency(start, size - 4096, true);
            assumeTrue(told.isResident(0, 100));
            Residency untold = new Residency(start, size - 4096, false);
            assertThat(untold.isResident(0, 100)).isFalse();
            untold.readWaiting(0, 100);
            assumeTrue(untold.isResident(0, 100), "the system cannot be told to read ahead");
            assertThat(untold.isResident(Residency.CHUNK_BYTES - 100, Residency.CHUNK_BYTES)).isTrue();
            assertThat(untold.isResident(Residency.CHUNK_BYTES - 100, Residency.CHUNK_BYTES + 1)).isFalse();
        }
    }

    @Test
    void ticksThatHaveRunOverGoOn() {
        long over = (long) Integer.MAX_VALUE + 1 << 26;
        int missedAt = Residency.tick(over - TimeUnit.HOURS.toNanos(1));
        int before = Residency.tick(over - 1);
        assertThat(Residency.isBelieved(before, Residency.tick(over), missedAt)).isTrue();
        assertThat(Residency.isBelieved(before, Residency.tick(over + TimeUnit.SECONDS.toNanos(3)), missedAt)).isFalse();
    }
}
