package io.ringtail.engine.record;

import static io.ringtail.engine.record.RandomRecords.copy;
import static io.ringtail.engine.record.RandomRecords.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Where a record is stored without a merge, the merge would have given just that record. */
final class OverwriteTest {
    private static final byte[] VALUE = {'v'};

    @Test
    void aTotalOverwriteIsTheMerge() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        RandomRecords records = new RandomRecords(random);
        int totalCount = 0;
        for (int step = 0; step < 200_000; step++) {
            Record held = records.any();
            Record written = random.nextBoolean() ? records.any() : setAgain(records.any(), random.nextInt(3) - 1);
            if (!held.isEmpty() && written.isCausal() && isTotal(written, held)) {
                totalCount++;
                assertThat(encoded(copy(held).merge(written)))
                        .as("seed %d: %s over %s", seed, written, held)
                        .isEqualTo(encoded(written));
                assertThat(written.isHiddenBy(held)).as("seed %d", seed).isFalse();
            }
        }
        assertThat(totalCount).as("seed %d", seed).isGreaterThan(500);
    }

    @Test
    void theUsualChangesOfAnElementAreTotal() {
        Record first = new Record().addSibling(10, 1, null, VALUE, 0, 1, 0);
        Record expiring = copy(first).addSibling(11, 1, null, VALUE, 0, 1, 500);
        Record removed = copy(expiring).addTombstone(12, 2, null);
        Record storedUnread = new Record().addSibling(13, 1, null, VALUE, 0, 1, 0);
        Record nextLife = copy(first).hideAllThrough(5, Context.HORIZON_ACTOR);

        assertThat(isTotal(expiring, first)).isTrue();
        assertThat(isTotal(removed, expiring)).isTrue();
        assertThat(isTotal(storedUnread, expiring)).isTrue();
        assertThat(isTotal(setAgain(nextLife, 1), nextLife)).isTrue();
        assertThat(isTotal(storedUnread, removed)).as("of another actor").isFalse();
        assertThat(isTotal(storedUnread, nextLife)).as("with a floor").isFalse();
    }

    @Test
    void aValueAtTheFloorMayHaveBeenSuperseded() {
        Record held = new Record().hideAllThrough(5, 1);
        Record written = new Record().setValue(5, 1, 0, VALUE, 0, 1).addSibling(6, 2, new Context(), VALUE, 0, 1, 0);

        assertThat(isTotal(written, held)).isFalse();
        assertThat(copy(held).merge(written).causal().siblingCount()).isEqualTo(1);
    }

    @Test
    void aContextThatIsLongerThanTheHeadIsLeftToTheMerge() {
        Record held = new Record();
        for (int actor = 1; actor <= 300; actor++) {
            held = setAgain(held, actor);
            assertThat(isTotal(setAgain(held, 1), held)).as("%d actors", actor).isEqualTo(actor < 8);
        }
    }

    private static Record setAgain(Record read, long actor) {
        if (read.maxHlc() == -1) {
            return read;
        }
        return new Record().copyOf(read).addSibling(read.maxHlc() + 1, actor, null, VALUE, 0, 1, 0);
    }

    private static boolean isTotal(Record written, Record held) {
        byte[] head = Arrays.copyOf(encoded(held), Math.min(held.size(), Overwrite.HEAD_BYTES));
        return Overwrite.isTotal(written.causal(), head, head.length);
    }
}
