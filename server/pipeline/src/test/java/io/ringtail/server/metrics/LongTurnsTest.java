package io.ringtail.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The times of turns are given, so no test waits for them to pass. */
class LongTurnsTest {
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final LongTurns turns = new LongTurns();
    private final TurnTimer timer = turns.newTimer();
    private final long beginNanos = System.nanoTime();
    private final ReentrantLock lock = new ReentrantLock();

    private void turnThatNeedsTheLock() {
        timer.begin(beginNanos);
        lock.lock();
        lock.unlock();
        timer.end(beginNanos + HOUR_NANOS);
    }

    @Test
    void aLongTurnTellsWhereItsLoopHasWaited() throws InterruptedException {
        Thread loop = new Thread(this::turnThatNeedsTheLock, "loop");
        lock.lock();
        try {
            loop.start();
            while (!lock.hasQueuedThreads() || loop.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            timer.look(beginNanos + LongTurns.LOOK_NANOS);
        } finally {
            lock.unlock();
        }
        loop.join();

        assertThat(turns.count(LongTurn.Cause.LOCK)).isEqualTo(1);
        assertThat(turns.latest().getFirst().describe())
                .contains(
                        "loop took 3600000 ms: the loop waited for a lock",
                        "loop in LongTurnsTest.turnThatNeedsTheLock");
    }

    @Test
    void aYoungTurnIsLookedAtAgainBeforeItIsLong() {
        timer.begin(beginNanos);
        long ageNanos = LongTurns.LOOK_NANOS - 1;

        assertThat(ageNanos + timer.nanosUntilLook(beginNanos + ageNanos))
                .isBetween(LongTurns.LOOK_NANOS, LongTurns.LONG_NANOS - 1);
    }

    @Test
    void aShortTurnIsNotKept() {
        timer.begin(beginNanos);
        timer.end(beginNanos + LongTurns.LONG_NANOS - 1);
        assertThat(turns.latest()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"60, 10, WORK", "10, 60, GC", "20, 20, CPU"})
    void theLargestPartIsTheCause(long processorNanos, long collectorNanos, LongTurn.Cause cause) {
        assertThat(new LongTurn(Instant.EPOCH, "loop", 100, processorNanos, collectorNanos, null).cause())
                .isEqualTo(cause);
    }
}
