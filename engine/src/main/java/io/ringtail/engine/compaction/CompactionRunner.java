package io.ringtail.engine.compaction;

import io.ringtail.engine.io.Courtesy;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.ThreadNice;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MergingCursor;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableFiles;
import io.ringtail.engine.sstable.SstableProperties;
import io.ringtail.engine.sstable.SstableWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes compaction tasks: merges the inputs, purges what has no use any more, writes the outputs. Flushes memtables
 * by the same way.
 *
 * <p>Made by the store, which runs it on its compaction thread and installs the result: sync the directory, open the
 * outputs, change the manifest, then mark the inputs obsolete and release them. A task that fails, be it for want of
 * memory, or is cancelled deletes what it wrote; the inputs are untouched until the store installs. Safe for concurrent
 * use with disjoint tasks.
 */
public final class CompactionRunner {
    /** Bytes of keys and records between two questions to the pacer. */
    private static final int PACE_BYTES = 64 << 10;
    /** What an entry takes beside its key and record, at most, in a block and the index. */
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    private final FileSystem files;
    private final Path directory;
    private final long storeId;
    private final LongSupplier fileIds;
    private final CompactionOptions options;
    private final CompactionPacer pacer;

    /**
     * @param fileIds gives an id never given before
     * @throws IOException when tables cannot be compressed as the options say
     */
    public CompactionRunner(
            FileSystem files,
            Path directory,
            long storeId,
            LongSupplier fileIds,
            CompactionOptions options,
            CompactionPacer pacer)
            throws IOException {
        options.tables().compression().prepare(directory);
        this.files = files;
        this.directory = directory;
        this.storeId = storeId;
        this.fileIds = fileIds;
        this.options = options;
        this.pacer = pacer;
    }

    /**
     * Runs a task to its end.
     *
     * @param inputs the task's tables; the caller keeps them open
     * @param outside all other live tables, taken after the horizon; the caller keeps them open
     * @param discarded ranges of which nothing is to be left
     * @return empty when the pacer was cancelled
     */
    public Optional<CompactionResult> run(
            CompactionTask task, List<Sstable> inputs, List<Sstable> outside, Horizon horizon, TokenRanges discarded)
            throws IOException {
        if (task.kind() == CompactionTask.Kind.DROP) {
            return Optional.of(new CompactionResult(task, List.of(), 0, 0, 0, 0));
        }
        Shadows shadows = task.kind() == CompactionTask.Kind.RECLAIM ? Shadows.of(outside) : Shadows.none();
        try (Outputs outputs = new Outputs(inputs)) {
            return walk(inputs, purgeOf(outside, horizon, discarded), shadows, outputs) < 0
                    ? Optional.empty()
                    : Optional.of(outputs.finish(task, inputs));
        } catch (UncheckedIOException e) {
            // Planning the outputs reads the inputs' indexes.
            throw e.getCause();
        } catch (OutOfMemoryError e) {
            throw noMemory(e);
        }
    }

    /**
     * The share of a table, by bytes before compression, that {@link CompactionTask.Kind#RECLAIM} would keep. Reads the
     * whole table and writes nothing. 1 when the pacer was cancelled.
     */
    public double keptShare(Sstable table, List<Sstable> outside, Horizon horizon) throws IOException {
        long[] keptBytes = {0};
        long readBytes = walk(
                List.of(table),
                purgeOf(outside, horizon, TokenRanges.NONE),
                Shadows.of(outside),
                (key, record) -> keptBytes[0] += key.size() + record.size());
        return readBytes <= 0 ? 1 : (double) keptBytes[0] / readBytes;
    }

    private Purge purgeOf(List<Sstable> outside, Horizon horizon, TokenRanges discarded) {
        SetHeaders headers = new SetHeaders(outside, horizon.inMemtables());
        return new Purge(horizon, outside, headers, options.clockSkewMillis(), discarded);
    }

    /** Takes what is kept of the inputs, in the order of keys. */
    private interface Sink {
        void add(Key key, Record record) throws IOException;
    }

    /** Returns the bytes of keys and records that the merged inputs have; -1 when the pacer was cancelled. */
    private long walk(List<Sstable> inputs, Purge purge, Shadows shadows, Sink kept) throws IOException {
        List<RecordCursor> cursors = new ArrayList<>();
        try {
            for (Sstable input : inputs) {
                cursors.add(input.cursor());
            }
            try (MergingCursor merged = new MergingCursor(cursors)) {
                cursors.clear();
                return copy(merged, purge, shadows, kept);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (OutOfMemoryError e) {
            throw noMemory(e);
        } finally {
            for (RecordCursor cursor : cursors) {
                cursor.close();
            }
        }
    }

    /**
     * Writes what a memtable has to as many tables as it takes, most often one, and leaves out what is of no use
     * already. Not paced: a flush is what writers wait for.
     *
     * @param memtable closed by the caller
     * @param tables all live tables; the caller keeps them open
     * @param horizon with the smallest time in all memtables but this one
     */
    public List<CompactionResult.Output> flush(RecordCursor memtable, List<Sstable> tables, Horizon horizon)
            throws IOException {
        return flush(memtable, tables, horizon, (_, _) -> false);
    }

    /** @param isDeleted whether a later memtable has deleted a record, which is then left out too */
    public List<CompactionResult.Output> flush(
            RecordCursor memtable, List<Sstable> tables, Horizon horizon, BiPredicate<Key, Record> isDeleted)
            throws IOException {
        Purge purge = new Purge(horizon, tables, SetHeaders.ofFlush(), options.clockSkewMillis(), TokenRanges.NONE);
        try (Outputs outputs = new Outputs(List.of())) {
            Courtesy courtesy = ThreadNice.courtesy();
            while (memtable.next()) {
                Key key = memtable.key();
                courtesy.worked(key.size() + memtable.record().size());
                Record record = isDeleted.test(key, memtable.record()) ? null : purge.apply(key, memtable.record());
                if (record != null) {
                    outputs.add(key, record);
                }
            }
            return outputs.finish();
        } catch (OutOfMemoryError e) {
            throw noMemory(e);
        }
    }

    /**
     * A large value may find no place on the heap just now: like a full disk, that passes, and the task is tried again.
     */
    private static IOException noMemory(OutOfMemoryError e) {
        return new IOException("there is not enough memory now to merge values of this size", e);
    }

    private long copy(MergingCursor merged, Purge purge, Shadows shadows, Sink outputs) throws IOException {
        long paced = 0;
        long unpaced = 0;
        Courtesy courtesy = ThreadNice.courtesy();
        while (merged.next()) {
            Key key = merged.key();
            courtesy.worked(key.size() + merged.record().size());
            unpaced += key.size() + merged.record().size();
            if (unpaced >= PACE_BYTES) {
                if (!pacer.pace(unpaced)) {
                    return -1;
                }
                paced += unpaced;
                unpaced = 0;
            }
            Record visible = shadows.apply(key, merged.record());
            if (visible == null) {
                continue;
            }
            Record record = purge.apply(key, visible, shadows.isWhole());
            if (purge.owesHeader()) {
                outputs.add(purge.headerKey(), purge.header());
            }
            if (record != null) {
                outputs.add(key, record);
            }
        }
        return pacer.pace(unpaced) ? paced + unpaced : -1;
    }

    /** The tables a task has written so far. Closing it before {@link #finish} deletes them. */
    private final class Outputs implements Sink, AutoCloseable {
        private final List<CompactionResult.Output> done = new ArrayList<>();
        private final SlicePlan plan;
        private int slice;
        private long estimated;
        private long written;
        private long entries;
        private @Nullable SstableWriter writer;
        private long fileId;
        private boolean finished;

        Outputs(List<Sstable> inputs) {
            plan = SlicePlan.of(
                    (from, through) -> {
                        long sum = 0;
                        for (Sstable input : inputs) {
                            sum += input.bytesBetween(from, through);
                        }
                        return sum;
                    },
                    options.targetTableBytes());
        }

        @Override
        public void add(Key key, Record record) throws IOException {
            if (writer != null && mustSplitBefore(writer, key, record)) {
                finishTable(writer);
            }
            if (writer == null) {
                skipSlices(key);
                fileId = fileIds.getAsLong();
                writer = new SstableWriter(
                        files, SstableFiles.path(directory, fileId), storeId, fileId, options.tables());
            }
            writer.add(key, record);
            entries++;
        }

        /**
         * At a slice's boundary when the next slice does not fit as well; anywhere when the table would be too large.
         */
        private boolean mustSplitBefore(SstableWriter writer, Key key, Record record) {
            boolean slices = skipSlices(key);
            if (slices) {
                long soFar = written + writer.bytes();
                double shrinkage = Math.min(1, (double) soFar / Math.max(1, estimated));
                if (writer.bytes() + plan.bytes(slice) * shrinkage > options.targetTableBytes()) {
                    return true;
                }
            }
            return writer.bytes() + key.size() + record.size() + ENTRY_OVERHEAD_BYTES > options.targetTableBytes();
        }

        /** Moves on to the key's slice; whether that is another than before. */
        private boolean skipSlices(Key key) {
            int before = slice;
            while (slice + 1 < plan.count() && Long.compareUnsigned(plan.start(slice + 1), key.token()) <= 0) {
                estimated += plan.bytes(slice++);
            }
            return slice != before;
        }

        private void finishTable(SstableWriter finishing) throws IOException {
            SstableProperties properties = finishing.finish();
            Path path = SstableFiles.path(directory, fileId);
            done.add(new CompactionResult.Output(fileId, path, properties));
            written += files.size(path);
            writer = null;
        }

        List<CompactionResult.Output> finish() throws IOException {
            if (writer != null) {
                finishTable(writer);
            }
            finished = true;
            return List.copyOf(done);
        }

        CompactionResult finish(CompactionTask task, List<Sstable> inputs) throws IOException {
            finish();
            long bytesRead = 0;
            long entriesRead = 0;
            for (Sstable input : inputs) {
                bytesRead += input.bytes();
                entriesRead += input.properties().entries();
            }
            return new CompactionResult(task, done, bytesRead, written, entriesRead, entries);
        }

        @Override
        public void close() throws IOException {
            if (finished) {
                return;
            }
            if (writer != null) {
                writer.close();
            }
            for (CompactionResult.Output output : done) {
                files.delete(output.path());
            }
        }
    }
}
