package io.ringtail.engine.tree;

import io.ringtail.engine.io.ChunkFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sorts entries by their keys, as for a {@link TreeBuilder}: an external merge sort. Sorted runs of a few megabytes go
 * to a file. Made for one load; confined to its thread.
 */
public final class EntrySorter implements AutoCloseable {
    /** A young collection copies the run that is being filled, so it is small. */
    private static final int RUN_BYTES = 6 << 20;

    /** The merge holds one chunk of each run. */
    private static final int CHUNK_BYTES = 32 << 10;

    /** About what the objects of an entry take. */
    private static final int ENTRY_BYTES = 56;

    /** @param prefix the first eight bytes of the key, which decide most comparisons */
    @SuppressWarnings("ArrayRecordComponent") // never compared for equality
    private record Entry(long prefix, byte[] bytes, int keySize) {
        static final Comparator<Entry> ORDER = (a, b) -> a.prefix != b.prefix
                ? Long.compareUnsigned(a.prefix, b.prefix)
                : Arrays.compareUnsigned(a.bytes, 0, a.keySize, b.bytes, 0, b.keySize);

        static Entry of(byte[] bytes, int keySize) {
            return new Entry(Inner.prefixOf(bytes, 0, keySize), bytes, keySize);
        }
    }

    /** A run in the file, which stands at its least entry that is not merged yet. */
    private final class StoredRun {
        final Iterator<Integer> chunks;
        ByteBuffer in = ByteBuffer.allocate(0);
        Entry entry = Entry.of(new byte[0], 0);

        StoredRun(List<Integer> chunks) {
            this.chunks = chunks.iterator();
        }

        boolean next() throws IOException {
            if (!in.hasRemaining()) {
                if (!chunks.hasNext()) {
                    return false;
                }
                in = ByteBuffer.wrap(Objects.requireNonNull(file).read(chunks.next()));
            }
            int keySize = in.getInt();
            byte[] bytes = new byte[in.getInt()];
            in.get(bytes);
            entry = Entry.of(bytes, keySize);
            return true;
        }
    }

    /** Takes the sorted entries. The arrays are valid during the call. */
    @FunctionalInterface
    public interface Taker {
        void add(byte[] key, int keyOffset, int keySize, byte[] value, int offset, int size);
    }

    private final @Nullable Supplier<ChunkFile> scratch;
    private final ToLongFunction<Entry> prefix;
    private final Comparator<Entry> order;
    private final List<Entry> entries = new ArrayList<>();
    private final List<StoredRun> runs = new ArrayList<>();
    private long bytes;
    private @Nullable ChunkFile file;

    /** @param scratch null if the thread may not wait for a disk; then all entries stay in memory */
    public EntrySorter(@Nullable Supplier<ChunkFile> scratch) {
        this(scratch, Entry::prefix, Entry.ORDER);
    }

    private EntrySorter(@Nullable Supplier<ChunkFile> scratch, ToLongFunction<Entry> prefix, Comparator<Entry> order) {
        this.prefix = prefix;
        this.scratch = scratch;
        this.order = order;
    }

    public static EntrySorter descending(@Nullable Supplier<ChunkFile> scratch) {
        return new EntrySorter(scratch, entry -> ~entry.prefix, Entry.ORDER.reversed());
    }

    public void add(EntryBytes key, EntryBytes value) {
        byte[] both = Arrays.copyOf(key.array(), key.size() + value.size());
        System.arraycopy(value.array(), 0, both, key.size(), value.size());
        entries.add(Entry.of(both, key.size()));
        bytes += ENTRY_BYTES + both.length;
        if (bytes > RUN_BYTES && scratch != null) {
            file = file == null ? scratch.get() : file;
            storeRun(file);
        }
    }

    private void storeRun(ChunkFile into) {
        PrefixSort.sort(entries, prefix, order);
        List<Integer> chunks = new ArrayList<>();
        EntryBytes chunk = new EntryBytes(2 * CHUNK_BYTES);
        try {
            for (int i = 0; i < entries.size(); i++) {
                Entry entry = entries.get(i);
                chunk.addInt(entry.keySize).addInt(entry.bytes.length).add(entry.bytes);
                if (chunk.size() >= CHUNK_BYTES || i == entries.size() - 1) {
                    chunks.add(into.append(chunk.array(), chunk.size()));
                    chunk.truncate();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        runs.add(new StoredRun(chunks));
        entries.clear();
        bytes = 0;
    }

    public void drainTo(Taker taker) {
        if (file == null) {
            PrefixSort.sort(entries, prefix, order);
            entries.forEach(entry -> add(entry, taker));
            return;
        }
        storeRun(file);
        PriorityQueue<StoredRun> least = new PriorityQueue<>((a, b) -> order.compare(a.entry, b.entry));
        try {
            for (StoredRun run : runs) {
                if (run.next()) {
                    least.add(run);
                }
            }
            for (StoredRun run = least.poll(); run != null; run = least.poll()) {
                add(run.entry, taker);
                if (run.next()) {
                    least.add(run);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void add(Entry entry, Taker to) {
        to.add(entry.bytes, 0, entry.keySize, entry.bytes, entry.keySize, entry.bytes.length - entry.keySize);
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
        }
    }
}
