package io.ringtail.engine;

import io.ringtail.engine.io.ChunkFile;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.tree.PageId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The elements and pages that a long command has staged, in a file. Nobody else sees them until the command commits:
 * a node alone through {@link Spills#commit}, a cluster by sending the {@linkplain #chunk chunks} to the replicas.
 *
 * <p>Later commands of a transaction read them back. For that, the elements of a collection come in the order of their
 * hashes, and pages in that of their numbers. Each chunk knows the range of these <i>positions</i> that it has.
 *
 * <p>Used by one thread at a time, which may wait for the disk. Any thread may close it.
 */
public final class Spill implements AutoCloseable {
    private static final int CHUNK_BYTES = 256 << 10;

    /** Synced whenever so many bytes have been written: all at once would keep the commit log from the disk. */
    private static final int SYNC_BYTES = 8 << 20;

    /** A chunk of one collection's records. Positions are unsigned, and both are inclusive. */
    private record Extent(int chunk, Key sample, long first, long last) {
        boolean isOf(Key key) {
            return isSameCollection(sample, key);
        }
    }

    final long number;
    final ChunkFile file;

    private final List<Extent> extents = new ArrayList<>();
    private final List<Integer> tombstoneChunks = new ArrayList<>();

    /** Those of the commands that have ended. A command that stores into one of its sources reads the old elements. */
    private List<Extent> readable = List.of();

    private final Set<Long> tokens = new LinkedHashSet<>();
    private long oldestHlc = Long.MAX_VALUE;
    private byte[] open = new byte[CHUNK_BYTES];
    private int openSize;
    private long unsyncedBytes;

    /** A key of the open chunk; null while that has only tombstones, which are not read back. */
    private @Nullable Key openSample;

    private long openFirst;
    private long openLast;
    private int cachedNumber = -1;
    private byte[] cached = {};

    Spill(long number, ChunkFile file) {
        this.number = number;
        this.file = file;
    }

    /** Adds an element of a collection that begins, or a new page. */
    public void add(Key key, Record record) {
        long position = position(key);
        boolean continues = openSample != null
                && isSameCollection(openSample, key)
                && Long.compareUnsigned(position, openLast) >= 0;
        if (!continues || !hasRoomFor(key, record)) {
            seal();
            openSample = new Key().setEncoded(key.bytes(), 0, key.size());
            openFirst = position;
        }
        openLast = position;
        append(key, record);
    }

    /** Adds the tombstone of a page that no root refers to any more. */
    public void addTombstone(Key key, Record tombstone) {
        if (openSample != null || !hasRoomFor(key, tombstone)) {
            seal();
        }
        append(key, tombstone);
    }

    private boolean hasRoomFor(Key key, Record record) {
        return (long) openSize + SpillCursor.OVERHEAD_MAX + key.size() + record.size() <= open.length;
    }

    private void append(Key key, Record record) {
        if (!hasRoomFor(key, record)) {
            open = new byte[SpillCursor.OVERHEAD_MAX + key.size() + record.size()];
        }
        if (openSize == 0 || openSample == null) {
            tokens.add(key.token());
            oldestHlc = Math.min(oldestHlc, record.maxHlc());
        }
        openSize = SpillCursor.write(key, record, open, openSize);
    }

    /** The command has ended: its records are in the file, and later commands read them. */
    public void endCommand() {
        seal();
        readable = List.copyOf(extents);
    }

    private void seal() {
        if (openSize == 0) {
            return;
        }
        try {
            int chunk = file.append(open, openSize);
            unsyncedBytes += openSize;
            if (unsyncedBytes >= SYNC_BYTES) {
                unsyncedBytes = 0;
                file.sync();
            }
            if (openSample != null) {
                extents.add(new Extent(chunk, openSample, openFirst, openLast));
            } else {
                tombstoneChunks.add(chunk);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        open = open.length == CHUNK_BYTES ? open : new byte[CHUNK_BYTES];
        openSize = 0;
        openSample = null;
    }

    /** Makes the records of the commands that have ended durable. */
    public void sync() {
        try {
            file.sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Of the keys whose records it has. */
    public Set<Long> tokens() {
        return tokens;
    }

    public long oldestHlc() {
        return oldestHlc;
    }

    public int chunkCount() {
        return file.count();
    }

    /** So many of the first chunks have elements and pages. The others have tombstones. */
    public int addingChunkCount() {
        return extents.size();
    }

    /** See {@link SpillCursor}. Safe for concurrent use once the last command has ended. */
    public byte[] chunk(int index) throws IOException {
        return file.read(
                index < extents.size() ? extents.get(index).chunk : tombstoneChunks.get(index - extents.size()));
    }

    // ---- reading back

    private static long position(Key key) {
        CollectionType type = Objects.requireNonNull(CollectionType.of(key.bytes()[key.subkeyOffset()]));
        return type.isTree()
                ? PageId.serial(ByteBuffer.wrap(key.bytes()).getInt(key.size() - Integer.BYTES))
                : MemberKeys.hash(key);
    }

    /** Both keys have subkeys, which begin with the type. */
    private static boolean isSameCollection(Key one, Key other) {
        return one.token() == other.token()
                && Arrays.equals(one.bytes(), 0, one.subkeyOffset() + 1, other.bytes(), 0, other.subkeyOffset() + 1);
    }

    /** Whether it has elements or pages of the collection that a key is one of. Does not wait. */
    public boolean hasCollectionOf(Key member) {
        return tokens.contains(member.token()) && readable.stream().anyMatch(extent -> extent.isOf(member));
    }

    /** The latest record of an element or a page; null if it has none. */
    public @Nullable Record find(Key member) {
        long position = position(member);
        for (Extent extent : readable.reversed()) {
            if (isBetween(position, extent.first, extent.last) && extent.isOf(member)) {
                for (SpillCursor cursor = read(extent); cursor.next(); ) {
                    if (cursor.key.isSame(member)) {
                        return cursor.record();
                    }
                }
            }
        }
        return null;
    }

    private static boolean isBetween(long position, long first, long last) {
        return Long.compareUnsigned(first, position) <= 0 && Long.compareUnsigned(position, last) <= 0;
    }

    private SpillCursor read(Extent extent) {
        if (extent.chunk != cachedNumber) {
            try {
                cached = file.read(extent.chunk);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            cachedNumber = extent.chunk;
        }
        return new SpillCursor(cached);
    }

    /**
     * Scans the elements with which a collection has begun last, from the chunk of a hash on.
     *
     * @param member any key of an element of the collection
     */
    public RecordCursor elements(Key member, long fromHash) {
        List<Extent> latest = new ArrayList<>();
        for (Extent extent : readable) {
            if (extent.isOf(member)) {
                if (!latest.isEmpty() && Long.compareUnsigned(extent.first, latest.getLast().last) < 0) {
                    latest.clear();
                }
                latest.add(extent);
            }
        }
        latest.removeIf(extent -> Long.compareUnsigned(extent.last, fromHash) < 0);
        return new RecordCursor() {
            private SpillCursor cursor = new SpillCursor(new byte[0]);
            private int next;

            @Override
            public boolean next() {
                while (!cursor.next()) {
                    if (next == latest.size()) {
                        return false;
                    }
                    cursor = read(latest.get(next++));
                }
                return true;
            }

            @Override
            public Key key() {
                return cursor.key;
            }

            @Override
            public Record record() {
                return cursor.record();
            }

            @Override
            public void close() {}
        };
    }

    /** Has the file deleted. Does not wait. */
    @Override
    public void close() {
        file.close();
    }
}
