package io.ringtail.cluster.watch;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.watch.Deadlines.Deadline;
import io.ringtail.engine.KeyListener;
import io.ringtail.engine.StoppedClocks;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Tells a listener of each key that changes or expires in this node's store, from {@link #start} to {@link #stop}.
 * Safe for concurrent use.
 *
 * <p>The store does nothing when a key expires: readers compare times. So the watch keeps {@link Deadlines}. It learns
 * them from writes, and from a walk over the store at its start. It walks again when it gets near deadlines that it had
 * no room for. At a deadline an {@link ExpiryCheck} reads the key, because a merge may have kept another expiry than
 * the one written.
 *
 * <p>A command that is under way may have seen the key alive, and may still prolong it. So a deadline waits for this
 * node's {@link StoppedClocks}, and for what the listener knows of other nodes.
 */
public final class KeyWatch {
    private static final int TICK_MILLIS = 10;
    private static final int WALK_AHEAD_MILLIS = 60_000;

    /** How long a write may have been under way, as in a long script, for an expiry to count that is past already. */
    private static final int LATE_MILLIS = 60_000;

    /** By how much the time that a writer has gone by may lie before its version, or before this node's clock. */
    private static final int SKEW_MILLIS = 1000;

    /** Of one task, so that other work gets the thread in between. */
    private static final int DEADLINES_PER_TASK = 4096;
    private static final int OVERWRITTEN_MAX = 256;

    /** Called on any thread, also under the store's write lock. Keys may be elements, and are valid during the call. */
    public interface Listener {
        void changed(Key key, long hlc, long actor);

        void cleared();

        /**
         * Once for each key and moment. The key is never that of an element. Further fields of a large hash that expire
         * at the same moment follow as {@link Expiry.Kind#OTHER}, if fields are wanted.
         */
        void expired(Key key, Expiry expiry);

        /** Whether the expiry of a key matters. The answer must stay the same. */
        default boolean wants(Key key) {
            return true;
        }

        /** Whether expiries are to name their fields. */
        default boolean wantsFields() {
            return false;
        }

        /** Whether an expiry is to be reported even if its key is written again before the sweep. */
        default boolean wantsOverwritten() {
            return true;
        }

        /** Whether a key that is due has to wait for {@link #afterWriters}. */
        default boolean awaitsWriters(Key key) {
            return false;
        }

        /** Calls back, on any thread, when the commands have ended that may be changing a key now. It keeps the key. */
        default void afterWriters(Key key, Runnable then) {
            then.run();
        }

        /** The store could not be read, so expiries may have been missed. */
        void failed(IOException cause);
    }

    private final Store store;
    private final WallClock clock;
    private final Loop loop;
    private final Listener listener;
    private final KeyListener ofStore;
    private final AtomicBoolean isSweeping = new AtomicBoolean();
    private volatile boolean isStopped;
    private volatile boolean isPaused;

    private final ReportedExpiries reported;

    /** See {@link ExpiryCheck}. The field that was written last usually expires last. */
    private final RecentKeys<ByteBuffer> witnesses;

    // Guarded by this.
    private final Deadlines deadlines;

    /** Fields that were written again between their deadline and the sweep. */
    private final ArrayDeque<Deadline> overwritten = new ArrayDeque<>();

    /** Parked until a stopped clock is closed. */
    private final Set<Deadline> awaitingClocks = new HashSet<>();

    /** Parked, and their writers have ended. */
    private final ArrayDeque<Deadline> released = new ArrayDeque<>();

    private long resumedCount;
    private final DeadlineWalk walk;

    /** Until this time the node may have missed writes, so that another node has reported their expiries. */
    private long absentMillis;

    /** @param bytesMax of the deadlines that are kept in memory */
    public KeyWatch(Store store, WallClock clock, Loop loop, long bytesMax, Listener listener) {
        this.store = store;
        this.clock = clock;
        this.loop = loop;
        this.listener = listener;
        this.deadlines = new Deadlines(bytesMax);
        this.walk = new DeadlineWalk(store, loop, listener, this::forecast, this::add);
        this.reported = new ReportedExpiries(bytesMax / 4);
        this.witnesses = new RecentKeys<>(bytesMax / 16);
        this.ofStore = new KeyListener() {
            @Override
            public void changed(Key key, Record written) {
                if (listener.wants(key)) {
                    noteWrite(key, written);
                }
                changedInPlace(key, written.maxHlc(), written.maxActor());
            }

            @Override
            public void changedInPlace(Key key, long hlc, long actor) {
                if (key.database() != Key.HIDDEN_DATABASE) {
                    listener.changed(key, hlc, actor);
                }
            }

            @Override
            public void discarding(TokenRanges ranges) {
                synchronized (KeyWatch.this) {
                    deadlines.doubt(ranges);
                }
            }

            @Override
            public void cleared(int database) {
                synchronized (KeyWatch.this) {
                    deadlines.clear(database, store.floor(database));
                }
                listener.cleared();
            }
        };
    }

    public void start() {
        start(clock.millis());
    }

    /** Also reports what has expired from an earlier time on, as far as the store still has it. */
    public void start(long fromMillis) {
        noteAbsence();
        store.addKeyListener(ofStore);
        walk.begin(Deadline.before(fromMillis));
        tick();
    }

    /**
     * All expiries up to this time have been reported, or are being reported under the store's write lock. Those of
     * records that are yet to be written do not count.
     */
    public synchronized long reportedMillis() {
        long openMillis = Math.min(deadlines.first().millis(), deadlines.horizon().millis());
        openMillis = Math.min(openMillis, walk.openMillis());
        for (Deadline parked : awaitingClocks) {
            openMillis = Math.min(openMillis, parked.millis());
        }
        return Math.min(clock.millis(), openMillis) - 1;
    }

    public void stop() {
        isStopped = true;
        walk.stop();
        store.removeKeyListener(ofStore);
    }

    /** Says that hints and repair may bring keys whose expiry until now was not this node's to report. */
    public synchronized void noteAbsence() {
        absentMillis = clock.millis();
    }

    /** While it is paused, deadlines are looked at only by {@link #sweepSoon}. */
    public void pause(boolean isSo) {
        isPaused = isSo;
    }

    /** Has a key that this node may not hold reported at a time. */
    public synchronized void remind(Key key, long endMillis) {
        List<Expiry> expected = List.of(new Expiry(Expiry.Kind.OTHER, endMillis));
        deadlines.add(new Deadline(endMillis, Deadlines.copyOf(key), 0, 0, expected));
    }

    private void noteWrite(Key key, Record written) {
        List<Expiry> passed = replaceDeadline(key, written);
        for (int i = 0; i < passed.size(); i++) {
            report(key, passed.get(i));
        }
    }

    /** Returns what had expired before the write, and has not been looked at. The store cannot tell it any more. */
    private synchronized List<Expiry> replaceDeadline(Key key, Record written) {
        Deadline known = deadlines.find(key);
        if (known == null && !written.hasEnds()) {
            return List.of();
        }
        long nowMillis = clock.millis();
        long writtenMillis = writersTime(key, written, known, nowMillis);
        // What repair brings may have expired long ago. A causal record also repeats what had expired before its write.
        long newsMillis = Math.max(nowMillis - LATE_MILLIS, Math.min(absentMillis, nowMillis - SKEW_MILLIS));
        long afterMillis = written.isCausal() ? Math.max(newsMillis, writtenMillis - SKEW_MILLIS) : newsMillis;
        // Most writes to caches and sessions end in the next two cases, which leave the order of the deadlines alone.
        long nextMillis = key.hasSubkey() ? Long.MIN_VALUE : ExpiryForecast.nextMillis(written, afterMillis);
        if (known == null && nextMillis > deadlines.horizon().millis()) {
            return List.of();
        }
        if (known != null && mayStay(known, nextMillis, nowMillis)) {
            deadlines.outdate(known, written.maxHlc(), written.maxActor());
            return List.of();
        }
        Deadline next = forecast(key, written, afterMillis);
        if (key.hasSubkey() && next != Deadline.NEVER) {
            witnesses.put(Deadlines.copyOf(ExpiryCheck.owner(key)), next.key(), key.size());
        }
        if (known == null) {
            deadlines.add(next);
            return List.of();
        }
        if (Long.compareUnsigned(written.maxHlc(), known.writtenHlc()) < 0) {
            // A hint or a repair has brought an older write.
            deadlines.add(next.inDoubt());
            return List.of();
        }
        // A writer that keeps the deadline, or sets an expiry alone, has seen the key alive. A deadline in doubt may be
        // earlier than the expiry.
        boolean wasDue = known.millis() <= writtenMillis
                && !known.expected().isEmpty()
                && known.millis() != next.millis()
                && (written.isCausal() || written.hasValue());
        if (wasDue || written.hasEnds() || !written.isCausal()) {
            boolean ignored = deadlines.remove(known);
            deadlines.add(next);
        } else {
            deadlines.doubt(key);
        }
        if (wasDue && key.hasSubkey()) {
            noteOverwritten(known);
        }
        return wasDue && !key.hasSubkey()
                ? known.expected().stream().filter(each -> each.millis() <= writtenMillis).toList()
                : List.of();
    }

    /** A deadline that a write puts off may stay where it is. The sweep then finds the new one in the store. */
    private boolean mayStay(Deadline known, long nextMillis, long nowMillis) {
        return !listener.wantsOverwritten()
                && nowMillis < known.millis()
                && known.millis() <= nextMillis
                && nextMillis < deadlines.horizon().millis()
                && awaitingClocks.isEmpty();
    }

    /** The time by which a write has judged expiry, or a later one. A suspended command's versions may be much later. */
    private long writersTime(Key key, Record written, @Nullable Deadline known, long nowMillis) {
        long millis = Math.min(nowMillis, HybridLogicalClock.millis(written.maxHlc()));
        if (known != null && known.millis() <= millis && ExpiryForecast.outlives(written, known)) {
            millis = known.millis() - 1;
        }
        return Math.min(millis, store.stoppedClocks().millisOf(key.token()));
    }

    /** A write that comes before the sweep removes the expired fields of a small hash, so their names are kept here. */
    private Deadline forecast(Key key, Record record, long afterMillis) {
        Deadline next = ExpiryForecast.next(key, record, afterMillis);
        return listener.wantsFields() ? ExpiryForecast.withFields(next, key, record, afterMillis) : next;
    }

    private void noteOverwritten(Deadline field) {
        if (field.expectedKind() == Expiry.Kind.FIELDS && overwritten.size() < OVERWRITTEN_MAX) {
            overwritten.add(field);
        }
    }

    /** Many fields may expire at one moment, and a late write may bring a deadline again. Each is reported once. */
    private void report(Key key, Expiry expiry) {
        synchronized (this) {
            if (reported.has(key, expiry.millis())) {
                return;
            }
            if (expiry.kind() != Expiry.Kind.OTHER) {
                reported.add(key, expiry.millis());
            }
            if (expiry.kind() == Expiry.Kind.LAST_FIELDS) {
                // The header of a large hash is still there, and may have an expiry.
                deadlines.doubt(key);
            }
        }
        tellExpired(key, expiry);
    }

    /** The fields of an inode expire under the name that points to it. */
    private void tellExpired(Key key, Expiry expiry) {
        if (key.database() != Key.HIDDEN_DATABASE) {
            listener.expired(key, expiry);
            return;
        }
        try (StoreSession data = store.session()) {
            if (ExpiryCheck.nameOf(data, key, expiry.millis()) instanceof Key name) {
                listener.expired(name, expiry);
            }
        } catch (IOException e) {
            listener.failed(e);
        }
    }

    /**
     * Reports what has expired with one record of a key.
     *
     * @param kind null if nothing is to be told of the key as a whole
     */
    private void report(Key key, Key owner, Expiry.@Nullable Kind kind, long millis, List<String> fields) {
        boolean isFirst;
        synchronized (this) {
            isFirst = !reported.has(owner, millis);
            if (key.hasSubkey() && !fields.isEmpty()) {
                if (reported.has(key, millis)) {
                    return;
                }
                reported.add(key, millis);
            }
        }
        if (isFirst && kind != null) {
            report(owner, new Expiry(kind, millis, fields));
        } else if (key.hasSubkey() && !fields.isEmpty()) {
            tellExpired(owner, new Expiry(Expiry.Kind.OTHER, millis, fields));
        }
    }

    private synchronized void tick() {
        if (isStopped) {
            return;
        }
        loop.schedule(this::tick, TICK_MILLIS);
        deadlines.nearUntil(clock.millis() + walk.restMillis());
        Deadline horizon = deadlines.horizon();
        if (!walk.isUnderWay() && deadlines.hasRoom() && horizon.millis() < clock.millis() + WALK_AHEAD_MILLIS) {
            deadlines.liftHorizon();
            walk.begin(horizon);
        }
        long count = store.stoppedClocks().resumedCount();
        if (count != resumedCount) {
            resumedCount = count;
            awaitingClocks.forEach(deadlines::unpark);
            awaitingClocks.clear();
        }
        if (!isPaused) {
            sweepSoon();
        }
    }

    /** Has the keys that are due looked at, on another thread. */
    public void sweepSoon() {
        if (hasWork() && isSweeping.compareAndSet(false, true) && !loop.offload(this::sweep)) {
            isSweeping.set(false);
        }
    }

    private synchronized boolean hasWork() {
        return !overwritten.isEmpty() || !released.isEmpty() || due(clock.millis()) != null;
    }

    private synchronized @Nullable Deadline due(long nowMillis) {
        return !isStopped && deadlines.first().millis() <= nowMillis && clock.isKnown() ? deadlines.first() : null;
    }

    private synchronized @Nullable Deadline take(ArrayDeque<Deadline> queue) {
        return queue.poll();
    }

    /** Returns false if the deadline waits for a command, and is parked. */
    private boolean admit(Deadline due) {
        Key owner = ExpiryCheck.owner(Deadlines.decode(due.key()));
        boolean awaitsWriters = listener.awaitsWriters(owner);
        synchronized (this) {
            if (!store.stoppedClocks().letExpire(owner.token(), earlier -> earlier < due.millis())) {
                if (deadlines.park(due)) {
                    awaitingClocks.add(due);
                }
                return false;
            }
            if (!awaitsWriters || !deadlines.park(due)) {
                return !awaitsWriters;
            }
        }
        listener.afterWriters(owner, () -> release(due));
        return false;
    }

    private void release(Deadline due) {
        synchronized (this) {
            released.add(due);
        }
        sweepSoon();
    }

    private void sweep() {
        long nowMillis = clock.millis();
        // A command that is under way may have written fields and not yet their header, or may put off an expiry.
        store.writeLock().lock();
        store.writeLock().unlock();
        Record record = new Record();
        try (StoreSession data = store.session()) {
            ExpiryCheck check = new ExpiryCheck(data, witnesses);
            Deadline due;
            for (int i = 0; i < OVERWRITTEN_MAX && (due = take(overwritten)) != null; i++) {
                lookAtOverwritten(check, due);
            }
            for (int i = 0; i < DEADLINES_PER_TASK && (due = due(nowMillis)) != null; i++) {
                if (admit(due)) {
                    lookAt(check, due, record);
                }
            }
            for (int i = 0; i < DEADLINES_PER_TASK && (due = take(released)) != null; i++) {
                lookAt(check, due, record);
            }
        } finally {
            isSweeping.set(false);
        }
    }

    private void lookAtOverwritten(ExpiryCheck check, Deadline due) {
        Key field = Deadlines.decode(due.key());
        Key hash = ExpiryCheck.owner(field);
        try {
            if (check.wasInHash(hash, due)) {
                List<String> fields = listener.wantsFields() ? List.of(ExpiryCheck.fieldName(field)) : List.of();
                report(field, hash, Expiry.Kind.FIELDS, due.millis(), fields);
            }
        } catch (IOException e) {
            listener.failed(e);
        }
    }

    private void lookAt(ExpiryCheck check, Deadline due, Record record) {
        Key key = Deadlines.decode(due.key());
        Key owner = ExpiryCheck.owner(key);
        try {
            Deadline next = forecast(key, check.read(key, record), due.millis());
            List<String> fields = listener.wantsFields() ? check.fields(key, record, due.millis()) : List.of();
            Expiry.Kind kind = reported.has(owner, due.millis()) ? null : check.find(key, record, due, clock.millis());
            // So the listener hears of the expiry wholly before or after a command that writes the key. If the record
            // was that of such a command, the command finds the deadline still there, and reports the expiry itself.
            store.writeLock().lock(Stripes.of(key));
            try {
                boolean isRefilled = kind == Expiry.Kind.LAST_FIELDS && key.hasSubkey() && check.hasChanged(owner);
                if (pass(due, next)) {
                    report(key, owner, isRefilled ? Expiry.Kind.FIELDS : kind, due.millis(), fields);
                }
            } finally {
                store.writeLock().unlock();
            }
        } catch (IOException | UncheckedIOException e) {
            boolean ignored = pass(due, Deadline.NEVER);
            listener.failed(new IOException(e));
        }
    }

    /** Goes on to a key's next deadline. Returns false if a write has come in between, and has dealt with it. */
    private synchronized boolean pass(Deadline due, Deadline next) {
        boolean isWaiting = deadlines.remove(due);
        if (isWaiting) {
            deadlines.add(next);
        }
        return isWaiting;
    }

    private synchronized void add(Deadline found) {
        deadlines.add(found);
    }
}
