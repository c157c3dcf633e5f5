package io.ringtail.server.data;

import io.ringtail.engine.StoreListener;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.server.command.service.DataSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what a store does in the background, and passes on what has become durable. Safe for concurrent use. */
final class StoreEvents implements StoreListener {
    private static final Logger LOG = LoggerFactory.getLogger("io.ringtail.store");

    /** A failure that repeats within this time is logged at level debug. On a full disk, tasks fail once a second. */
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_REMEMBERED_FAILURES = 100;

    private final List<LongConsumer> durable = new CopyOnWriteArrayList<>();

    /** When a failure was logged last, by the task and the type of the failure. */
    private final Map<String, Long> loggedNanos = new ConcurrentHashMap<>();

    private final LongSupplier nanoTime;

    StoreEvents() {
        this(System::nanoTime);
    }

    StoreEvents(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void whenDurable(LongConsumer listener) {
        durable.add(listener);
    }

    @Override
    public void durable(long position) {
        for (LongConsumer listener : durable) {
            listener.accept(position);
        }
    }

    @Override
    public void durableNoMore() {
        durable(DataSource.DURABLE_NO_MORE);
    }

    @Override
    public void unknownFile(Path file) {
        LOG.warn("{}: no file of this store, and not read; if it is to be, something has renamed it", file);
    }

    @Override
    public void residencyUnknown(Path file, int tables) {
        LOG.warn("{} tables, {} for one, belong to another user, and the system does not tell what of them is in memory: reads of them wait for worker threads, and are slower, until they have"
                + " been compacted; better stop the server, chown the data directory to the server's user, and start it again", tables, file);
    }

    @Override
    public void damageFound(CorruptionException damage) {
        LOG.error("{}; what can be read of the table is served, and it is not compacted; a copy of its data comes from a backup, or from other nodes", damage.getMessage());
    }

    @Override
    public void tableSetAside(CorruptionException damage, Path newName) {
        LOG.error("{}; the node goes on without this table, and keeps it as {}", damage.getMessage(), newName.getFileName());
    }

    @Override
    public void logSetAside(CorruptionException damage, long savedEntries, long lostBytes, List<Path> newNames) {
        LOG.error("{}; the node goes on: {} entries of this log were saved, {} bytes are lost, damaged files are kept as {};"
                + " comparing replicas brings what is lost to the nodes that missed it", damage.getMessage(), savedEntries, lostBytes, newNames);
    }

    @Override
    public void storeSetAside(CorruptionException damage, Path newName) {
        LOG.error("{}; the node goes on without what was stored there, and keeps it as {};"
                + " comparing replicas brings it to the nodes that missed it", damage.getMessage(), newName);
    }

    @Override
    public void misnamedSegmentRead(Path file, Path copy) {
        LOG.warn("{}: a part of the log under a name that version 0.1 gave it and did not find again; its data are back, and it is {} now",
                file, copy.getFileName());
    }

    @Override
    public void replaying(ReplayPhase phase, long doneBytes, long totalBytes) {
        String what = switch (phase) {
            case LOG -> "replaying the commit log";
            case DELTAS -> "applying the logged changes of collections";
            case FLUSHES -> "writing the replayed data to tables";
        };
        LOG.info("{}: {} of {} MiB", what, doneBytes >> 20, totalBytes >> 20);
    }

    @Override
    public void tornTailCut(Path file, long offset, long bytes) {
        LOG.warn("{}: the last {} bytes, from offset {}, were not whole; they were never acknowledged as durable and were cut",
                file, bytes, offset);
    }

    @Override
    public void flushed(long entries, long memtableBytes, long tableBytes, long nanos) {
        LOG.debug("flushed {} entries, {} bytes of memory to {} bytes of tables in {} ms",
                entries, memtableBytes, tableBytes, nanos / 1_000_000);
    }

    @Override
    public void compacted(int inputs, int outputs, long bytesRead, long bytesWritten, long nanos) {
        LOG.debug("compacted {} tables of {} bytes to {} of {} bytes in {} ms",
                inputs, bytesRead, outputs, bytesWritten, nanos / 1_000_000);
    }

    @Override
    public void refusingWrites(String reason) {
        LOG.error("writes are refused: {}", reason);
    }

    @Override
    public void archiveDropped() {
        LOG.warn("the disk is full: the commit log that was kept for the next backup has been deleted");
    }

    @Override
    public void takingWrites() {
        LOG.warn("writes are taken again");
    }

    @Override
    public void backgroundFailure(String what, IOException cause) {
        String failure = what + cause.getClass().getName();
        long now = nanoTime.getAsLong();
        Long last = loggedNanos.get(failure);
        if (last != null && now - last < REPEAT_NANOS) {
            LOG.debug("{} failed again: {}", what, cause.toString());
            return;
        }
        if (loggedNanos.size() >= MAX_REMEMBERED_FAILURES) {
            loggedNanos.clear();
        }
        loggedNanos.put(failure, now);
        LOG.error("{} failed: {}", what, cause.toString());
    }
}
