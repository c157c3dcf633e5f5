package io.ringtail.cluster.topology;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.WatchedPrefixes;
import java.util.ArrayList;
import java.util.List;

/**
 * The search indexes of a cluster. Immutable.
 *
 * <p>The catalog is decided and spread with the {@link Topology}, but counts its changes itself. So a new index begins
 * no epoch, and ends no repair, hand-over, term or backup.
 *
 * @param version how often it has changed
 */
public record IndexCatalog(long version, List<IndexEntry> entries) {
    public static final IndexCatalog EMPTY = new IndexCatalog(0, List.of());
    public static final int INDEXES_MAX = 1_000;
    public static final int BYTES_MAX = 1 << 20;

    /** So that the sum with an epoch cannot overflow. */
    private static final long VERSION_MAX = 1L << 48;

    public IndexCatalog {
        entries = List.copyOf(entries);
        if (version < 0 || version > VERSION_MAX) {
            throw new IllegalArgumentException("a catalog of version " + version);
        }
    }

    /** @throws IllegalArgumentException if the entries are beyond the limits */
    public IndexCatalog next(List<IndexEntry> nextEntries) {
        if (nextEntries.size() > INDEXES_MAX) {
            throw new IllegalArgumentException("there may be at most " + INDEXES_MAX + " indexes");
        }
        IndexCatalog next = new IndexCatalog(version + 1, nextEntries);
        MessageWriter bytes = new MessageWriter();
        next.write(bytes);
        if (bytes.size() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the definitions of all indexes may have at most " + BYTES_MAX + " bytes");
        }
        return next;
    }

    /** What each node has to list for these indexes. */
    public WatchedPrefixes watchedPrefixes() {
        return new WatchedPrefixes(
                version,
                entries.stream()
                        .flatMap(entry -> entry.watchedPrefixes().stream())
                        .toList());
    }

    void write(MessageWriter out) {
        out.writeLong(version).writeVarint(entries.size());
        entries.forEach(entry -> entry.write(out));
    }

    static IndexCatalog read(MessageReader in) {
        long version = in.readLong();
        List<IndexEntry> entries = new ArrayList<>();
        for (int left = in.readVarint(INDEXES_MAX); left > 0; left--) {
            entries.add(IndexEntry.read(in));
        }
        return new IndexCatalog(version, entries);
    }
}
