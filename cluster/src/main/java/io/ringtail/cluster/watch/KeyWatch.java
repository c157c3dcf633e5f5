package io.ringtail.cluster.watch;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.watch.Deadlines.Deadline;
import io.ringtail.engine.KeyListener;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Tells a listener of each key that changes or expires in this node's store, from {@link #start} to {@link #stop}.
 * Safe for concurrent use.
 *
 * <p>The store does nothing when a key expires: readers compare times. So the watch keeps {@link Deadlines}. It learns
 * them from writes, and from a walk over the store at its start. It walks again when it gets near deadlines that it had
 * no room for. At a deadline it reads the key, because a merge may have kept another expiry than the one written.
 */
public final class KeyWatch {
    private static final int TICK_MILLIS = 10;
    private static final int WALK_AHEAD_MILLIS = 60_000;

    /** How long a write may have been under way for its expiry to count, if that is past already. */
    private static final int LATE_MILLIS = 1000;

    /** Of one task, so that other work gets the thread in between. */
    private static final int SLOTS_PER_TASK = 256;

    private static final int DEADLINES_PER_TASK = 4096;

    /** Called on any thread, also under the store's write lock. Keys may be elements, and are valid during the call. */
    public interface Listener {
        void changed(Key key, long hlc, long actor);

        void cleared();

        /** A key has expired, or, unless {@code isWhole}, only an element or a sibling of it. */
        void expired(Key key, long endMillis, boolean isWhole);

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
    private volatile boolean isWalking;
    private volatile boolean isPaused;

    // Guarded by this.
    private final Deadlines deadlines;

    /** @param bytesMax of the deadlines that are kept in memory */
    public KeyWatch(Store store, WallClock clock, Loop loop, long bytesMax, Listener listener) {
        this.store = store;
        this.clock = clock;
        this.loop = loop;
        this.listener = listener;
        this.deadlines = new Deadlines(bytesMax);
        this.ofStore = new KeyListener() {
            @Override
            public void changed(Key key, Record written) {
                noteWrite(key, written);
                listener.changed(key, written.maxHlc(), written.maxActor());
            }

            @Override
            public void cleared(int database) {
                synchronized (KeyWatch.this) {
                    deadlines.clear(database);
                }
                listener.cleared();
            }
        };
    }

    public void start() {
        store.addKeyListener(ofStore);
        beginWalk(new Deadline(clock.millis(), ByteBuffer.allocate(0), false));
        tick();
    }

    public void stop() {
        isStopped = true;
        store.removeKeyListener(ofStore);
    }

    /** While it is paused, deadlines are looked at only by {@link #sweepSoon}. */
    public void pause(boolean isSo) {
        isPaused = isSo;
    }

    /** Has a key that this node may not hold reported at a time. */
    public synchronized void remind(Key key, long endMillis) {
        deadlines.add(Deadline.of(endMillis, key, false));
    }

    private void noteWrite(Key key, Record written) {
        boolean hasEnds = written.hasEnds();
        Deadline known;
        boolean wasDue;
        synchronized (this) {
            known = deadlines.find(key);
            if (known == null && !hasEnds) {
                return;
            }
            long nowMillis = clock.millis();
            long writtenMillis = Math.min(nowMillis, HybridLogicalClock.millis(written.maxHlc()));
            wasDue = known != null && known.millis() <= writtenMillis;
            if (known != null && (wasDue || hasEnds || !written.isCausal())) {
                boolean ignored = deadlines.remove(known);
            }
            // What repair brings may have expired long ago.
            deadlines.add(next(key, written, nowMillis - LATE_MILLIS));
        }
        if (known != null && wasDue) {
            listener.expired(key, known.millis(), known.isWhole());
        }
    }

    /** The first moment after another at which a reader sees less of a record. */
    private static Deadline next(Key key, Record record, long afterMillis) {
        if (!record.hasEnds() || (record.isCausal() && !record.isLive(afterMillis))) {
            return Deadline.NEVER;
        }
        long first = record.expireAtMillis() > afterMillis ? record.expireAtMillis() : Long.MAX_VALUE;
        if (record.collectionType() == CollectionType.HASH) {
            ShownElements fields = new ShownElements().of(record, afterMillis);
            while (fields.next()) {
                first = fields.endMillis() > afterMillis ? Math.min(first, fields.endMillis()) : first;
            }
        }
        boolean isWhole = !key.hasSubkey() && !record.isLive(first);
        // The writer goes on with the record, which shows what it holds at the moment asked for last.
        boolean ignored = record.isLive(afterMillis);
        return first == Long.MAX_VALUE ? Deadline.NEVER : Deadline.of(first, key, isWhole);
    }

    private synchronized void tick() {
        if (isStopped) {
            return;
        }
        loop.schedule(this::tick, TICK_MILLIS);
        Deadline horizon = deadlines.horizon();
        if (!isWalking && deadlines.hasRoom() && horizon.millis() < clock.millis() + WALK_AHEAD_MILLIS) {
            deadlines.liftHorizon();
            beginWalk(horizon);
        }
        if (!isPaused) {
            sweepSoon();
        }
    }

    /** Has the keys that are due looked at, on another thread. */
    public void sweepSoon() {
        if (due() != null && isSweeping.compareAndSet(false, true) && !loop.offload(this::sweep)) {
            isSweeping.set(false);
        }
    }

    private synchronized @Nullable Deadline due() {
        return !isStopped && deadlines.first().millis() <= clock.millis() ? deadlines.first() : null;
    }

    private void sweep() {
        Record record = new Record();
        try (StoreSession data = store.session()) {
            Deadline due;
            for (int i = 0; i < DEADLINES_PER_TASK && (due = due()) != null; i++) {
                lookAt(data, due, record);
            }
        } finally {
            isSweeping.set(false);
        }
    }

    private void lookAt(StoreSession data, Deadline due, Record record) {
        Key key = due.decoded();
        boolean isHeld = false;
        try {
            isHeld = data.get(key, record, ValuePart.NONE, true) == Lookup.FOUND;
        } catch (IOException e) {
            listener.failed(e);
        }
        // So the listener hears of the expiry wholly before or after a command that writes the key.
        store.writeLock().lock();
        try {
            report(key, due, record, isHeld);
        } finally {
            store.writeLock().unlock();
        }
    }

    private void report(Key key, Deadline due, Record record, boolean isHeld) {
        synchronized (this) {
            if (!deadlines.remove(due)) {
                // A write has come in between, and has dealt with it.
                return;
            }
            deadlines.add(isHeld ? next(key, record, due.millis()) : Deadline.NEVER);
        }
        // Compaction may have removed the key since it expired.
        Deadline found = isHeld ? next(key, record, due.millis() - 1) : due;
        boolean isConfirmed = found.millis() == due.millis() && (!isHeld || record.isLive(due.millis() - 1));
        listener.expired(key, due.millis(), isConfirmed && found.isWhole());
    }

    private void beginWalk(Deadline from) {
        isWalking = true;
        offerWalk(from, store.maxHlc(), 0);
    }

    private void offerWalk(Deadline from, long throughHlc, int slot) {
        if (isStopped || slot == HashSlot.COUNT) {
            isWalking = false;
        } else if (!loop.offloadUnhurried(() -> walk(from, throughHlc, slot))) {
            loop.schedule(() -> offerWalk(from, throughHlc, slot), TICK_MILLIS);
        }
    }

    /** Records later than {@code throughHlc} are left out: their writes were heard. */
    private void walk(Deadline from, long throughHlc, int slot) {
        long lastToken = HashSlot.lastToken(slot + SLOTS_PER_TASK - 1);
        try (StoreSession data = store.session();
                RecordCursor cursor = data.scanVersions(HashSlot.firstToken(slot), lastToken)) {
            while (!isStopped && cursor.next()) {
                Record record = cursor.record();
                if (record.hasEnds() && Long.compareUnsigned(record.maxHlc(), throughHlc) <= 0) {
                    addFrom(from, next(cursor.key(), record, from.millis() - 1));
                }
            }
        } catch (UncheckedIOException e) {
            listener.failed(new IOException(e));
        }
        offerWalk(from, throughHlc, slot + SLOTS_PER_TASK);
    }

    private synchronized void addFrom(Deadline from, Deadline found) {
        if (found.compareTo(from) >= 0) {
            deadlines.add(found);
        }
    }
}
