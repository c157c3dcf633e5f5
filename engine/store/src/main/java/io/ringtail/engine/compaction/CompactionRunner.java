package io.ringtail.engine.compaction;

import io.ringtail.engine.compaction.SlicePlan.Slice;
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
import io.ringtail.engine.sstable.SstableWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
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
    /** What an entry takes beside its key and record, at most, in a block and the index. */
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    private static final Shares.Range WHOLE_RING = new Shares.Range(0, -1);

    private final FileSystem files;
    private final Path directory;
    private final long storeId;
    private final LongSupplier fileIds;
    private final CompactionOptions options;
    private final AtomicBoolean isCancelled;
    private final Shares shares;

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
            AtomicBoolean isCancelled,
            Shares shares)
            throws IOException {
        options.tables().compression().prepare(directory);
        this.files = files;
        this.directory = directory;
        this.storeId = storeId;
        this.fileIds = fileIds;
        this.options = options;
        this.isCancelled = isCancelled;
        this.shares = shares;
    }

    /**
     * Runs a task to its end.
     *
     * @param inputs the task's tables; the caller keeps them open
     * @param outside all other live tables, taken after the horizon; the caller keeps them open
     * @param discarded ranges of which nothing is to be left
     * @return empty when it was cancelled
     */
    public Optional<CompactionResult> run(
            CompactionTask task, List<Sstable> inputs, List<Sstable> outside, Horizon horizon, TokenRanges discarded)
            throws IOException {
        if (task.kind() == CompactionTask.Kind.DROP) {
            return Optional.of(new CompactionResult(task, List.of(), 0, 0, 0, 0));
        }
        AtomicBoolean isCancelled = new AtomicBoolean();
        try (SharedOutputs outputs = new SharedOutputs(inputs, shares.of(planOf(inputs, WHOLE_RING)))) {
            outputs.write((range, sink) -> {
                Shadows shadows = task.kind() == CompactionTask.Kind.RECLAIM ? Shadows.of(outside) : Shadows.none();
                if (walk(inputs, range, purgeOf(outside, horizon, discarded), shadows, sink) < 0) {
                    isCancelled.set(true);
                }
            });
            return isCancelled.get() ? Optional.empty() : Optional.of(outputs.keep(task, inputs));
        } catch (UncheckedIOException e) {
            // Planning the outputs reads the inputs' indexes.
            throw e.getCause();
        } catch (OutOfMemoryError e) {
            throw noMemory(e);
        }
    }

    /**
     * The share of a table, by bytes before compression, that {@link CompactionTask.Kind#RECLAIM} would keep. Reads the
     * whole table and writes nothing. 1 when it was cancelled.
     */
    public double keptShare(Sstable table, List<Sstable> outside, Horizon horizon) throws IOException {
        long[] keptBytes = {0};
        long readBytes = walk(
                List.of(table),
                WHOLE_RING,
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

    /** Returns the bytes of keys and records that the merged inputs have; -1 when it was cancelled. */
    private long walk(List<Sstable> inputs, Shares.Range range, Purge purge, Shadows shadows, Sink kept)
            throws IOException {
        List<RecordCursor> cursors = new ArrayList<>();
        try {
            for (Sstable input : inputs) {
                cursors.add(input.cursor(range.fromToken(), range.throughToken()));
            }
            return copy(new MergingCursor(cursors), purge, shadows, kept);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (OutOfMemoryError e) {
            throw noMemory(e);
        } finally {
            cursors.forEach(RecordCursor::close);
        }
    }

    /** What a flush writes. Safe for concurrent use. */
    public interface Flushed {
        long bytes();

        /** Unsigned; both ends are inclusive. */
        RecordCursor cursor(long fromToken, long throughToken);

        /** Whether a later memtable has deleted a record, which is then left out. */
        default boolean isDeleted(Key key, Record record) {
            return false;
        }
    }

    /**
     * Writes what a memtable has to as many tables as it takes, and leaves out what is of no use already. It is never
     * cancelled, because writers wait for a flush.
     *
     * @param tables all live tables; the caller keeps them open
     * @param horizon with the smallest time in all memtables but this one
     */
    public List<CompactionResult.Output> flush(Flushed memtable, List<Sstable> tables, Horizon horizon)
            throws IOException {
        try (SharedOutputs outputs = new SharedOutputs(List.of(), shares.ofRing(memtable.bytes()))) {
            outputs.write((range, sink) -> flush(memtable, range, tables, horizon, sink));
            return outputs.keep();
        } catch (OutOfMemoryError e) {
            throw noMemory(e);
        }
    }

    private void flush(Flushed memtable, Shares.Range range, List<Sstable> tables, Horizon horizon, Sink sink)
            throws IOException {
        Purge purge = new Purge(horizon, tables, SetHeaders.ofFlush(), options.clockSkewMillis(), TokenRanges.NONE);
        Courtesy courtesy = ThreadNice.courtesy();
        try (RecordCursor all = memtable.cursor(range.fromToken(), range.throughToken())) {
            while (all.next()) {
                Key key = all.key();
                courtesy.worked(key.size() + all.record().size());
                Record record = memtable.isDeleted(key, all.record()) ? null : purge.apply(key, all.record());
                if (record != null) {
                    sink.add(key, record);
                }
            }
        }
    }

    /**
     * A large value may find no place on the heap just now: like a full disk, that passes, and the task is tried again.
     */
    private static IOException noMemory(OutOfMemoryError e) {
        return new IOException("there is not enough memory now to merge values of this size", e);
    }

    private long copy(MergingCursor merged, Purge purge, Shadows shadows, Sink outputs) throws IOException {
        long bytes = 0;
        Courtesy courtesy = ThreadNice.courtesy();
        while (merged.next()) {
            Key key = merged.key();
            courtesy.worked(key.size() + merged.record().size());
            bytes += key.size() + merged.record().size();
            if (isCancelled.get()) {
                return -1;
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
        return isCancelled.get() ? -1 : bytes;
    }

    private List<Slice> planOf(List<Sstable> inputs, Shares.Range range) {
        return SlicePlan.of(
                (from, through) -> {
                    long first = Long.compareUnsigned(from, range.fromToken()) > 0 ? from : range.fromToken();
                    long last =
                            Long.compareUnsigned(through, range.throughToken()) < 0 ? through : range.throughToken();
                    return Long.compareUnsigned(first, last) > 0
                            ? 0
                            : inputs.stream().mapToLong(input -> input.bytesBetween(first, last)).sum();
                },
                options.targetTableBytes());
    }

    private interface RangeWork {
        void write(Shares.Range range, Sink sink) throws IOException;
    }

    /** The tables of all shares of a task. Closing it before {@link #keep} deletes them. */
    private final class SharedOutputs implements AutoCloseable {
        private final List<Shares.Range> ranges;
        private final List<Outputs> parts;
        private boolean isKept;

        SharedOutputs(List<Sstable> inputs, List<Shares.Range> ranges) {
            this.ranges = ranges;
            parts = ranges.stream().map(range -> new Outputs(planOf(inputs, range))).toList();
        }

        void write(RangeWork work) throws IOException {
            shares.run(ranges.size(), index -> {
                work.write(ranges.get(index), parts.get(index));
                parts.get(index).finish();
            });
        }

        List<CompactionResult.Output> keep() {
            isKept = true;
            return parts.stream().flatMap(part -> part.done.stream()).toList();
        }

        CompactionResult keep(CompactionTask task, List<Sstable> inputs) {
            return new CompactionResult(
                    task,
                    keep(),
                    inputs.stream().mapToLong(Sstable::bytes).sum(),
                    parts.stream().mapToLong(part -> part.written).sum(),
                    inputs.stream().mapToLong(input -> input.properties().entries()).sum(),
                    parts.stream().mapToLong(part -> part.entries).sum());
        }

        @Override
        public void close() throws IOException {
            for (Outputs part : isKept ? List.<Outputs>of() : parts) {
                part.close();
            }
        }
    }

    /** The tables that one share has written so far. Closing it deletes them. */
    private final class Outputs implements Sink, AutoCloseable {
        private final List<CompactionResult.Output> done = new ArrayList<>();
        private final List<Slice> plan;
        private int slice;
        private long estimated;
        private long written;
        private long entries;
        private @Nullable SstableWriter writer;
        private long fileId;

        Outputs(List<Slice> plan) {
            this.plan = plan;
        }

        @Override
        public void add(Key key, Record record) throws IOException {
            if (writer != null && mustSplitBefore(writer, key, record)) {
                finish();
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
                if (writer.bytes() + plan.get(slice).bytes() * shrinkage > options.targetTableBytes()) {
                    return true;
                }
            }
            return writer.bytes() + key.size() + record.size() + ENTRY_OVERHEAD_BYTES > options.targetTableBytes();
        }

        /** Moves on to the key's slice; whether that is another than before. */
        private boolean skipSlices(Key key) {
            int before = slice;
            while (slice + 1 < plan.size() && Long.compareUnsigned(plan.get(slice + 1).start(), key.token()) <= 0) {
                estimated += plan.get(slice++).bytes();
            }
            return slice != before;
        }

        /** Ends the table that is being written, if there is one. */
        void finish() throws IOException {
            if (writer != null) {
                Path path = SstableFiles.path(directory, fileId);
                done.add(new CompactionResult.Output(fileId, path, writer.finish()));
                written += files.size(path);
                writer = null;
            }
        }

        @Override
        public void close() throws IOException {
            if (writer != null) {
                writer.close();
            }
            for (CompactionResult.Output output : done) {
                files.delete(output.path());
            }
        }
    }
}
