package io.ringtail.engine;

import io.ringtail.engine.StoreListener.ReplayPhase;
import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.CommitLogDump;
import io.ringtail.engine.commitlog.CommitLogOptions;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.memtable.MemtableWriter;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.resident.DeltaReplay;
import io.ringtail.engine.resident.DeltaReplay.LargeTrees;
import io.ringtail.engine.resident.Residents;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replays the commit log into the memtables when a store opens, and flushes as many of them as it has to. A tool that
 * fills a store takes the same way. Confined to the thread that opens the store.
 */
final class StoreRecovery {
    private final StoreContext context;
    private final StoreDirectory directory;
    private final StoreOptions options;
    private final Memtables memtables;
    private final StoreWrites writes;
    private final Residents residents;
    private final WriteAdmission admission;
    private final Flusher flusher;
    private final ReplayProgress progress;

    /** Why what was replayed could not be flushed, and how many full memtables there were then. */
    private @Nullable IOException replayFlushFailure;

    private int replayUnflushed;

    /** The change list has the records of the log before this position. */
    private long listedFrom;

    StoreRecovery(
            StoreContext context, StoreWrites writes, Residents residents, WriteAdmission admission, Flusher flusher) {
        this.context = context;
        this.directory = context.directory();
        this.options = context.options();
        this.memtables = context.memtables();
        this.writes = writes;
        this.residents = residents;
        this.admission = admission;
        this.flusher = flusher;
        this.progress = new ReplayProgress(context.listener(), options.sources().nanos());
    }

    /** @param recordsFrom the log before this position is read only for its deltas and notes */
    CommitLogReplay replayInto(Map<Long, byte[]> noted, DeltaReplay deltas, long recordsFrom) {
        return new CommitLogReplay() {
            private boolean isListed = true;
            private boolean needsRecords = recordsFrom == 0;

            @Override
            public void frame(long position) {
                isListed = position >= listedFrom;
            }

            @Override
            public long recordsFrom() {
                return recordsFrom;
            }

            @Override
            public void recordsBegin() {
                needsRecords = true;
            }

            @Override
            public void progress(long readBytes, long totalBytes) {
                progress.reached(ReplayPhase.LOG, readBytes, totalBytes);
            }

            private void list(Key key) {
                if (isListed) {
                    writes.changeList().replayed(key);
                }
            }

            @Override
            public void record(Key key, Record record) throws IOException {
                if (needsRecords || DeltaReplay.mayBeLoggedAhead(key, record)) {
                    context.writeLock().lock();
                    try {
                        MemtableWriter ignored = memtables.putIntoMemtable(null, key, record, false);
                    } finally {
                        context.writeLock().unlock();
                    }
                }
                deltas.met(key, record);
                list(key);
                flushReplayed();
            }

            @Override
            public void delta(Key key, ByteBuffer delta) {
                deltas.add(key, delta);
                list(key);
            }

            @Override
            public void end() throws IOException {
                apply(deltas, LargeTrees.WRITTEN_BACK);
            }

            @Override
            public void patch(Key key, ValuePatch patch) throws IOException {
                if (needsRecords) {
                    replayPatch(key, patch);
                }
                list(key);
                flushReplayed();
            }

            @Override
            public void clear(int database, long hlc) {
                memtables.raiseFloor(database, hlc);
                if (isListed) {
                    writes.changeList().cleared();
                }
            }

            @Override
            public void note(long id, byte[] note) {
                noted.compute(id, (_, _) -> note.length == 0 ? null : note);
            }
        };
    }

    void apply(DeltaReplay deltas, LargeTrees large) throws IOException {
        try (deltas) {
            deltas.tell((done, total) -> progress.reached(ReplayPhase.DELTAS, done, total));
            for (Key key : deltas.apply(residents, large, this::markBeforeWriteBack)) {
                String what = "the last changes of the key " + CommitLogDump.printable(key) + " in database "
                        + key.database() + " are left out, because an earlier change or a page of it is lost";
                context.listener().backgroundFailure("replay of the commit log", new IOException(what));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    CommitLog openLog(Map<Long, byte[]> noted, DeltaReplay deltas) throws IOException {
        listedFrom = writes.changeList().recover(directory.replayStart().toLong());
        return CommitLog.open(
                options.fileSystem(),
                directory.log(),
                CommitLogOptions.of(directory.state().storeId(), options.threads())
                        .withPolicy(options.syncPolicy())
                        .withSegmentSize(options.logSegmentBytes())
                        .withDataVersion(directory.dataVersion())
                        .withDurableUntil(directory.logDurableUntil())
                        .withSources(
                                options.sources().nanos(), options.sources().randoms()),
                directory.replayStart(),
                replayInto(noted, deltas, directory.recordsFromAtStart()),
                context.writeLock().frameLock(),
                admission.new LogEvents());
    }

    /**
     * Changes a value again as it was changed when the log was written. The value of the base version is in a memtable
     * or a table, or a later one is: then a table has had the change already, and the log begins after the record that
     * it was made to.
     */
    private void replayPatch(Key key, ValuePatch patch) throws IOException {
        context.writeLock().lock();
        try (StoreSession held = new StoreSession(context, writes)) {
            if (memtables.view().active.memtable.writer().patch(key, patch)) {
                return;
            }
            Record base = new Record();
            if (held.getUncleared(key, base, ValuePart.NONE) == Lookup.FOUND
                    && patch.isOf(base)
                    && held.getUncleared(key, base, ValuePart.ALL) == Lookup.FOUND) {
                memtables.putGrowing(null, key, patch.applyTo(base, new Record()));
            }
        } finally {
            context.writeLock().unlock();
        }
    }

    /**
     * Writes out what was replayed, so that the memtables of a log of whatever size are within bounds. On a full disk
     * they stay in memory, as they were when the log was written: reading has to go on, and only reading can.
     */
    private void flushReplayed() throws IOException {
        while (memtables.view().full.size() > options.fullMemtablesMax()
                && memtables.view().full.size() != replayUnflushed) {
            try {
                flusher.flushOldest();
            } catch (DiskFullException e) {
                replayFlushFailure = e;
                replayUnflushed = memtables.view().full.size();
                if (replayUnflushed > options.fullMemtablesMax() + WriteAdmission.REPLAYED_UNFLUSHED_MAX) {
                    throw new IOException(
                            options.directory()
                                    + " has no room to write out what the commit log holds, which is more than "
                                    + (replayUnflushed - 1) + " memtables of " + memtables.replayedMemtableBytes()
                                    + " bytes: make room, or start with the memory limit that it was written with",
                            e);
                }
            }
        }
    }

    /**
     * Writes out the memtables that trees and spills have filled, so that the first write is not refused. No flush may
     * come between two trees, because it would let the log with the deltas of the second tree go.
     */
    void flushBacklog() {
        long totalBytes = backlogBytes();
        try {
            while (replayFlushFailure == null && directory.beginFailure() == null && memtables.tooManyWait()) {
                progress.reached(ReplayPhase.FLUSHES, totalBytes - backlogBytes(), totalBytes);
                flusher.flushOldest();
            }
        } catch (IOException e) {
            replayFlushFailure = e;
        }
    }

    private long backlogBytes() {
        return memtables.view().full.stream()
                .skip(options.fullMemtablesMax())
                .mapToLong(full -> full.memtable.usedBytes())
                .sum();
    }

    /** Only a single node logs deltas. Its trees get this program's formats now, even if the start then fails. */
    private void markBeforeWriteBack() {
        if (directory.dataVersion() < DataVersion.LATEST) {
            markDataVersion(DataVersion.LATEST);
        }
    }

    /** See {@link DataGuard#mark}. */
    void markDataVersion(int version) {
        directory.dataVersion(version);
        try {
            context.log().commitLog().dataVersion(version);
        } catch (IOException e) {
            context.listener().backgroundFailure("removal of an unused segment, which is left to the next start", e);
        }
        if (directory.beginFailure() != null) {
            tellFullDisk();
        }
    }

    /** Has the flusher go on trying what the full disk kept the start from, and writes refused until then. */
    void tellFullDisk() {
        IOException unbegun = directory.beginFailure();
        IOException problem = unbegun != null ? unbegun : replayFlushFailure;
        if (problem != null) {
            admission.flushFailed(problem);
            context.maintainers().flushing().wake();
        }
    }
}
