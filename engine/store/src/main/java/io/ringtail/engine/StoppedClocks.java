package io.ringtail.engine;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * The clocks of the commands that are under way. A command judges expiry by one moment, however long it takes, and may
 * prolong a key that was alive then. Its changes reach the store later. So whatever goes by the time asks here first.
 *
 * <ol>
 *   <li>Nothing is final after {@link #earliestMillis}: compaction drops no value that has expired since, and no
 *       tombstone that is younger.
 *   <li>A key that a suspended command {@linkplain StoppedClock#keep keeps} does not expire until that command ends.
 *   <li>A command cannot keep a key that somebody has {@linkplain #letExpire seen expired} since its clock stopped.
 * </ol>
 *
 * <p>One for each store. Safe for concurrent use. No other lock is taken under its monitor.
 */
public final class StoppedClocks {
    /** The time of a clock that is not stopped. */
    public static final long RUNNING = Long.MAX_VALUE;

    /** Of each set of a clock. A set that would be larger stands for all keys. */
    static final int TOKENS_MAX = 1 << 16;

    private final List<LongSupplier> followed = new CopyOnWriteArrayList<>();

    /** In the order in which they were stopped. Guarded by this, as is all that a clock holds. */
    private final List<StoppedClock> stopped = new ArrayList<>();

    private final AtomicLong resumedCount = new AtomicLong();
    private volatile long oldestMillis = RUNNING;

    /** The clock of one suspended command. Keys are known by their tokens. */
    public final class StoppedClock implements AutoCloseable {
        private final long millis;
        private final Tokens kept = new Tokens();
        private final Tokens seenExpired = new Tokens();
        private final List<Runnable> listeners = new ArrayList<>();

        private StoppedClock(long millis) {
            this.millis = millis;
        }

        public long millis() {
            return millis;
        }

        /**
         * Comes before the command uses a key.
         *
         * @return false if the key may have been seen expired. The command has to start again with a new clock
         */
        public boolean keep(long token) {
            synchronized (StoppedClocks.this) {
                if (kept.contains(token)) {
                    return true;
                }
                if (seenExpired.contains(token) || (kept.isFull() && !seenExpired.isEmpty())) {
                    return false;
                }
                kept.add(token);
                return true;
            }
        }

        /** Lets time go on. Does nothing the second time. */
        @Override
        public void close() {
            resume(this).forEach(Runnable::run);
        }
    }

    private static final class Tokens {
        private final Set<Long> some = new HashSet<>();
        private boolean isAll;

        boolean contains(long token) {
            return isAll || some.contains(token);
        }

        boolean isEmpty() {
            return !isAll && some.isEmpty();
        }

        boolean isFull() {
            return some.size() == TOKENS_MAX;
        }

        void add(long token) {
            if (!contains(token)) {
                isAll = isFull();
                some.add(token);
            }
        }
    }

    /**
     * Stops a clock for a command until it is closed.
     *
     * @param now is asked once, when readers already know that a clock is being stopped. So no reader that has missed
     *     this clock has had a later time
     * @param keepsAll whether no key at all expires meanwhile
     */
    public synchronized StoppedClock stop(LongSupplier now, boolean keepsAll) {
        oldestMillis = 0;
        StoppedClock clock = new StoppedClock(now.getAsLong());
        clock.kept.isAll = keepsAll;
        stopped.add(clock);
        findOldest();
        return clock;
    }

    /** Returns the listeners to call. */
    private synchronized List<Runnable> resume(StoppedClock clock) {
        if (!stopped.remove(clock)) {
            return List.of();
        }
        findOldest();
        resumedCount.incrementAndGet();
        return clock.listeners;
    }

    /** Calls a listener once, when the oldest clock is closed that has kept a key since before a time; or at once. */
    public void whenResumed(long token, long millis, Runnable listener) {
        synchronized (this) {
            for (StoppedClock clock : stopped) {
                if (clock.millis < millis && clock.kept.contains(token)) {
                    clock.listeners.add(listener);
                    return;
                }
            }
        }
        listener.run();
    }

    private void findOldest() {
        oldestMillis = stopped.stream().mapToLong(StoppedClock::millis).min().orElse(RUNNING);
    }

    /** Has the time of a thread's current command count for {@link #earliestMillis}: {@link #RUNNING} if it has none. */
    public void follow(LongSupplier thread) {
        followed.add(thread);
    }

    public void unfollow(LongSupplier thread) {
        followed.remove(thread);
    }

    /** The earliest time that a command goes by, now or later, given that the wall clock has just shown a time. */
    public synchronized long earliestMillis(long nowMillis) {
        long earliest = Math.min(nowMillis, oldestMillis);
        for (LongSupplier thread : followed) {
            earliest = Math.min(earliest, thread.getAsLong());
        }
        return earliest;
    }

    public boolean isAnyStopped() {
        return oldestMillis != RUNNING;
    }

    /** Changes whenever a stopped clock is closed. */
    public long resumedCount() {
        return resumedCount.get();
    }

    /** The time of the oldest clock that keeps a key; {@link #RUNNING} if none does. */
    public long millisOf(long token) {
        if (!isAnyStopped()) {
            return RUNNING;
        }
        synchronized (this) {
            return stopped.stream()
                    .filter(clock -> clock.kept.contains(token))
                    .mapToLong(StoppedClock::millis)
                    .min()
                    .orElse(RUNNING);
        }
    }

    /**
     * Comes before anybody acts on an expiry, or tells a client of it.
     *
     * @param hasExpiredAfter whether the key, or a part of it, has expired later than a time. It is pure
     * @return false if a command keeps the key from an earlier time. The caller has to wait for that command
     */
    public boolean letExpire(long token, LongPredicate hasExpiredAfter) {
        long oldest = oldestMillis;
        if (oldest == RUNNING || (oldest != 0 && !hasExpiredAfter.test(oldest))) {
            return true;
        }
        synchronized (this) {
            List<StoppedClock> earlier = stopped.stream()
                    .filter(clock -> hasExpiredAfter.test(clock.millis))
                    .toList();
            if (earlier.stream().anyMatch(clock -> clock.kept.contains(token))) {
                return false;
            }
            earlier.forEach(clock -> clock.seenExpired.add(token));
            return true;
        }
    }
}
