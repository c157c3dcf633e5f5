package io.ringtail.cluster.view;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Stripes;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Test;

/**
 * What event loops share, under Lincheck's model checker. It switches threads at reads and writes of shared memory, and
 * reports a failed assertion or a deadlock with the interleaving that led there.
 */
final class StripesInterleavingTest {

    private static final int INTERLEAVINGS = Integer.getInteger("ringtail.interleavings", 300);

    /** Account i is guarded by stripe i. Its operations must be linearizable. */
    public static final class Bank {
        private static final long BOTH = 0b11;

        private final SectionLock lock = new SectionLock(new WriteLock(true, () -> false));
        private final int[] accounts = new int[2];

        private int move(long held, int from) {
            accounts[from]--;
            int balance = ++accounts[1 - from];
            lock.exit(held);
            return balance;
        }

        @Operation
        public int transferThere() {
            return transfer(0);
        }

        @Operation
        public int transferBack() {
            return transfer(1);
        }

        /** Like a script that has declared only its first key. */
        private int transfer(int from) {
            long held = lock.enter(1L << from);
            if (lock.tryExtend(BOTH & ~held)) {
                return move(BOTH, from);
            }
            lock.exit(held);
            return move(lock.enter(BOTH), from);
        }

        @Operation
        public int transferUnderTheWholeLock() {
            return move(lock.enter(Stripes.ALL), 0);
        }

        /** Takes no lock, unless it has met a writer. */
        @Operation
        public int total() {
            long stamp = lock.await(BOTH);
            int sum = accounts[0] + accounts[1];
            if (lock.wasEnteredSince(stamp, BOTH)) {
                long held = lock.enter(BOTH);
                sum = accounts[0] + accounts[1];
                lock.exit(held);
            }
            return sum;
        }
    }

    @Test
    void transfersAndReadsAreLinearizable() {
        new ModelCheckingOptions()
                .iterations(12)
                .invocationsPerIteration(INTERLEAVINGS)
                .actorsBefore(0)
                .actorsPerThread(1)
                .actorsAfter(1)
                // A lock spins 128 times before it parks, which is no livelock.
                .loopBound(1000)
                .check(Bank.class);
    }

    /** Runs one task on a new thread and the other on this one. */
    private static void together(Runnable other, Runnable own) {
        AtomicBoolean hasFailed = new AtomicBoolean(true);
        Thread thread = new Thread(() -> {
            other.run();
            hasFailed.set(false);
        });
        thread.start();
        try {
            own.run();
            thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        assertFalse(hasFailed.get(), "the other thread has failed");
    }

    @Test
    void whatAReaderHasSeenIsInTheFrameBeforeItReplies() {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            WriteLock lock = new WriteLock(true, () -> false);
            AtomicBoolean isWritten = new AtomicBoolean();
            AtomicBoolean isLogged = new AtomicBoolean();
            together(
                    () -> {
                        lock.lock(0b10);
                        lock.beginWriting(() -> isLogged.set(true));
                        isWritten.set(true);
                        lock.unlock();
                    },
                    () -> {
                        boolean isSeen = isWritten.get();
                        lock.awaitWriters();
                        assertTrue(!isSeen || isLogged.get(), "a crash could lose what has been read");
                    });
        });
    }

    @Test
    void theClockNeverGivesOneTimeTwice() {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            HybridLogicalClock clock = new HybridLogicalClock(0);
            long elsewhere = HybridLogicalClock.lastOf(7);
            long[] times = new long[3];
            together(() -> times[0] = clock.tick(5), () -> {
                times[1] = clock.tick(5);
                clock.observe(elsewhere);
                times[2] = clock.tick(5);
            });
            assertTrue(times[0] != times[1] && times[0] != times[2], "one time has been given twice");
            assertTrue(times[2] > elsewhere && clock.last() >= times[0], "the clock has gone back");
        });
    }
}
