package io.ringtail.server.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.tree.EntryBytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriterSharesTest {
    private static WriterShares copy(WriterShares shares) {
        EntryBytes bytes = shares.write(new EntryBytes());
        WriterShares copy = new WriterShares(1);
        assertThat(copy.read(bytes.array(), 0, bytes.size())).isTrue();
        return copy;
    }

    private static void add(WriterShares shares, int writer, long increment) {
        int own = shares.own(writer);
        shares.set(own, 0, shares.get(own, 0) + increment);
    }

    private static long sum(WriterShares shares) {
        return IntStream.range(0, shares.count())
                .mapToLong(share -> shares.get(share, 0))
                .sum();
    }

    private static void merge(WriterShares into, WriterShares other) {
        into.merge(
                other,
                (ours, share, theirs, theirShare) ->
                        ours.set(share, 0, Math.max(ours.get(share, 0), theirs.get(theirShare, 0))));
    }

    @Test
    void rivalsKeepWhatEachHasAddedAndCountTheirCommonPastOnce() {
        WriterShares left = new WriterShares(1);
        add(left, -1, 1000);
        add(left, 2, 200);
        WriterShares right = copy(left);
        add(left, -1, 30);
        add(right, 2, 4);
        add(right, 3, 1L << 60);
        merge(left, right);
        merge(left, right);
        assertThat(sum(copy(left))).isEqualTo(1234 + (1L << 60));
    }

    @Test
    void aFurtherWriterTakesOverTheShareThatWasWrittenLongestAgo() {
        WriterShares shares = new WriterShares(1);
        for (int writer = 1; writer <= 100; writer++) {
            add(shares, writer, 1);
            add(shares, -1, 1000);
        }
        assertThat(shares.count()).isEqualTo(WriterShares.COUNT_MAX);
        assertThat(sum(shares)).isEqualTo(100_100);
        assertThat(shares.get(shares.own(-1), 0)).isEqualTo(100_000);
    }

    @Test
    void aValueThatIsCutShortOrHasAnEndlessNumberIsRefused() {
        WriterShares shares = new WriterShares(2);
        assertThat(shares.read(new byte[] {0, 1, 2, 3}, 0, 4)).isFalse();
        assertThat(shares.read(new byte[] {0, 1, -1}, 0, 3)).isFalse();
        assertThat(shares.read(new byte[] {0, 1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, 0}, 0, 13))
                .isFalse();
    }
}
