package io.ringtail.engine.record;

import static io.ringtail.engine.record.RandomRecords.copy;
import static io.ringtail.engine.record.RandomRecords.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ActorPruningTest {
    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final RandomRecords records = new RandomRecords(random);

    @Test
    void recordsThatArePrunedForGoodMergeByTheLaws() {
        for (int step = 0; step < 10_000; step++) {
            Record a = maybePruned();
            Record b = maybePruned();
            Record c = maybePruned();
            assertSame(copy(a).merge(a), a);
            assertSame(copy(a).merge(b), copy(b).merge(a));
            assertSame(copy(a).merge(b).merge(c), copy(a).merge(copy(b).merge(c)));
        }
    }

    @Test
    void aRecordThatIsPrunedForGoodHoldsWhatAnUnprunedOneDoesAndCoversItsPast() {
        for (int history = 0; history < 100; history++) {
            List<Record> plain = new ArrayList<>(List.of(new Record()));
            List<Record> pruned = new ArrayList<>(List.of(new Record()));
            for (int step = 1; step < 40; step++) {
                long change = random.nextLong();
                plain.add(next(plain, new Random(change)));
                pruned.add(next(pruned, new Random(change)).pruneForGood(3));

                assertThat(content(pruned.getLast())).as("seed %d", seed).isEqualTo(content(plain.getLast()));
                assertSame(copy(pruned.getLast()).merge(pruned.get(random.nextInt(step))), pruned.getLast());
                assertSame(copy(plain.get(random.nextInt(step))).merge(pruned.getLast()), pruned.getLast());
            }
            assertThat(pruned.getLast().causal().actorCount())
                    .as("seed %d", seed)
                    .isLessThan(plain.getLast().causal().actorCount());
        }
    }

    /** A write of a client that has read any earlier state. */
    private static Record next(List<Record> past, Random random) {
        long hlc = past.size();
        long actor = random.nextInt(50);
        Context seen = new Context().of(past.get(random.nextInt(past.size())));
        Record record = new Record().merge(past.getLast());
        return switch (hlc == 1 ? 3 : random.nextInt(8)) {
            case 0 -> record.addTombstone(hlc, actor, seen);
            case 1 -> record.expire(hlc, actor, hlc);
            case 2 -> record.increment(hlc, actor, 1, 0);
            default -> record.addSibling(hlc, actor, seen, new byte[] {'7'}, 0, 1, 0);
        };
    }

    private static String content(Record record) {
        Causal state = record.causal();
        return state.context().counts() + " "
                + IntStream.range(0, state.siblingCount())
                        .mapToObj(state::sibling)
                        .toList();
    }

    private Record maybePruned() {
        Record record = records.any();
        return record.isCausal() && random.nextBoolean() ? record.pruneForGood(random.nextInt(3)) : record;
    }

    private void assertSame(Record one, Record other) {
        assertThat(encoded(one))
                .as(() -> "seed " + seed + ": " + one + " and " + other)
                .isEqualTo(encoded(other));
    }
}
