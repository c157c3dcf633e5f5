package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.FrameBuffer;
import io.ringtail.engine.commitlog.LogLane;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.memtable.MemtableWriter;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Finds the {@link StoreWriter} of the thread that holds the write lock. Whoever holds the whole store adds to the
 * log's frame directly. A thread that holds stripes has a batch, which goes to its {@link LogLane}, or else to the
 * frame, when it unlocks. Safe for concurrent use.
 */
final class StoreWriters implements AutoCloseable {

    private final class OfThread {
        final Thread thread = Thread.currentThread();
        final FrameBuffer batch = new FrameBuffer();
        final StoreWriter writer = new StoreWriter(() -> batch, MemtableWriter::beside);
        final Runnable publisher = this::publish;

        final LogLane lane = log.openLane();

        /** Of the frame, when this thread added to it last. */
        int frameBytes;

        private void publish() {
            if (lane.maybeAdd(batch, lock.nextOrder())) {
                return;
            }
            lock.lockFrame();
            try {
                log.addAll(batch);
                frameBytes = log.pendingBytes();
            } finally {
                lock.frameLock().unlock();
            }
        }
    }

    private final WriteLock lock;
    private final CommitLog log;
    private final StoreWriter ofWhole;

    /** Weak, because a thread may outlive the store and must not keep it from being collected. */
    private final ThreadLocal<WeakReference<OfThread>> own =
            ThreadLocal.withInitial(() -> new WeakReference<>(register()));

    /** Guarded by the frame lock. */
    private final List<OfThread> all = new ArrayList<>();

    StoreWriters(WriteLock lock, CommitLog log) {
        this.lock = lock;
        this.log = log;
        ofWhole = new StoreWriter(log::frame, UnaryOperator.identity());
    }

    private OfThread register() {
        lock.lockFrame();
        try {
            List<OfThread> ended =
                    all.stream().filter(each -> !each.thread.isAlive()).toList();
            for (OfThread each : ended) {
                log.closeLane(each.lane);
                each.batch.close();
            }
            all.removeAll(ended);
            all.add(new OfThread());
            return all.getLast();
        } finally {
            lock.frameLock().unlock();
        }
    }

    private OfThread own() {
        return Objects.requireNonNull(own.get().get(), "the store is closed");
    }

    /** Comes before each write. */
    StoreWriter current() {
        if (lock.holdsWhole()) {
            return ofWhole;
        }
        assert lock.isHeldByCurrentThread();
        OfThread mine = own();
        lock.beginWriting(mine.publisher);
        return mine.writer;
    }

    /** For a change of the memtable that adds nothing to the log, so that no append waits for it. */
    StoreWriter unlogged() {
        return lock.holdsWhole() ? ofWhole : own().writer;
    }

    /** About how many bytes wait for an append. The caller holds the lock. */
    int pendingBytes() {
        if (lock.holdsWhole()) {
            return log.pendingBytes();
        }
        OfThread mine = own();
        int bytes = mine.frameBytes + mine.batch.size();
        // The frame may be gone by the next time.
        mine.frameBytes = 0;
        return bytes;
    }

    @Override
    public void close() {
        lock.lockFrame();
        try {
            all.forEach(each -> each.batch.close());
            all.clear();
        } finally {
            lock.frameLock().unlock();
        }
    }
}
