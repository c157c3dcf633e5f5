package io.ringtail.server.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.ring.TokenRanges.Slots;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangesWalkTest {
    private static final TokenRanges RANGES = TokenRanges.ofSlots(List.of(new Slots(1, 2), new Slots(5, 5), new Slots(16383, 16383)));

    private final List<String> begun = new ArrayList<>();

    private static long first(int slot) {
        return (long) slot << 50;
    }

    /** One that finds a key in each stretch, after a pause if it is told to make one. */
    private final class OneKey implements PausingCursor {
        private boolean isFound;
        private boolean mayPause;
        private boolean isPaused;

        @Override
        public void pauseAfter(int records) {
            mayPause = !isPaused;
            isPaused = false;
        }

        @Override
        public boolean isPaused() {
            return isPaused;
        }

        @Override
        public long pausedAt() {
            return 7;
        }

        @Override
        public boolean next() {
            isPaused = mayPause;
            mayPause = false;
            boolean isNew = !isPaused && !isFound;
            isFound |= isNew;
            return isNew;
        }

        @Override
        public Key key() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Record record() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            begun.add("closed");
        }
    }

    private RangesWalk walk(long from, long through) {
        return new RangesWalk(RANGES, from, through, (first, last) -> {
            begun.add((first >>> 50) + "-" + (last >>> 50));
            return new OneKey();
        });
    }

    @Test
    void stretchesAreWalkedOneAfterTheOther() {
        try (RangesWalk walk = walk(0, -1)) {
            for (int i = 0; i < 3; i++) {
                assertThat(walk.next()).isTrue();
            }
            assertThat(walk.next()).isFalse();
            assertThat(walk.next()).isFalse();
        }
        assertThat(begun).containsExactly("1-2", "closed", "5-5", "closed", "16383-16383", "closed");
    }

    @Test
    void onlyWhatLiesBetweenTheTokensIs() {
        try (RangesWalk walk = walk(first(2), first(5) + 3)) {
            assertThat(walk.next()).isTrue();
            assertThat(walk.next()).isTrue();
            assertThat(walk.next()).isFalse();
        }
        assertThat(begun).containsExactly("2-2", "closed", "5-5", "closed");
        begun.clear();
        try (RangesWalk walk = walk(first(3), first(5) - 1)) {
            assertThat(walk.next()).isFalse();
        }
        assertThat(begun).isEmpty();
    }

    @Test
    void aPauseInAStretchIsOneOfTheWalk() {
        try (RangesWalk walk = walk(first(5), -1)) {
            walk.pauseAfter(1);
            assertThat(walk.next()).isFalse();
            assertThat(walk.isPaused()).isTrue();
            assertThat(walk.pausedAt()).isEqualTo(7);
            walk.pauseAfter(1);
            assertThat(walk.next()).isTrue();
            assertThat(walk.next()).as("in the next stretch").isFalse();
            assertThat(walk.isPaused()).isTrue();
        }
    }
}
