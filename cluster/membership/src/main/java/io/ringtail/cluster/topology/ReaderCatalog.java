package io.ringtail.cluster.topology;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.WatchedPrefixes;
import io.ringtail.engine.changes.WatchedPrefixes.Prefix;
import io.ringtail.engine.record.Key;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What reads the change lists of a cluster: its search indexes, its feeds, and the followers of its members. Immutable.
 *
 * <p>The catalog is decided and spread with the {@link Topology}, but counts its changes itself. So a new index begins
 * no epoch, and ends no repair, hand-over, term or backup.
 *
 * @param version how often it has changed
 * @param followed for each member that has followers, the version that has brought this entry
 */
public record ReaderCatalog(
        long version, List<IndexEntry> entries, List<FeedEntry> feeds, SortedMap<Long, Long> followed) {
    public static final ReaderCatalog EMPTY = new ReaderCatalog(0, List.of());
    public static final int INDEXES_MAX = 1_000;
    public static final int FEEDS_MAX = 64;
    public static final int BYTES_MAX = 1 << 20;

    /** So that the sum with an epoch cannot overflow. */
    private static final long VERSION_MAX = 1L << 48;

    public ReaderCatalog {
        entries = List.copyOf(entries);
        feeds = List.copyOf(feeds);
        followed = Collections.unmodifiableSortedMap(new TreeMap<>(followed));
        if (version < 0 || version > VERSION_MAX) {
            throw new IllegalArgumentException("a catalog of version " + version);
        }
    }

    public ReaderCatalog(long version, List<IndexEntry> entries) {
        this(version, entries, List.of(), new TreeMap<>());
    }

    /** @throws IllegalArgumentException if the entries are beyond the limits */
    public ReaderCatalog next(List<IndexEntry> nextEntries) {
        if (nextEntries.size() > INDEXES_MAX) {
            throw new IllegalArgumentException("there may be at most " + INDEXES_MAX + " indexes");
        }
        return checked(new ReaderCatalog(version + 1, nextEntries, feeds, followed));
    }

    /** @throws IllegalArgumentException if the feeds are beyond the limits */
    public ReaderCatalog nextWithFeeds(List<FeedEntry> nextFeeds) {
        if (nextFeeds.size() > FEEDS_MAX) {
            throw new IllegalArgumentException("there may be at most " + FEEDS_MAX + " feeds");
        }
        return checked(new ReaderCatalog(version + 1, entries, nextFeeds, followed));
    }

    public ReaderCatalog nextWithFollowed(SortedMap<Long, Long> nextFollowed) {
        return new ReaderCatalog(version + 1, entries, feeds, nextFollowed);
    }

    private static ReaderCatalog checked(ReaderCatalog next) {
        MessageWriter bytes = new MessageWriter();
        next.write(bytes);
        if (bytes.size() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the definitions of all indexes and feeds may have at most " + BYTES_MAX + " bytes");
        }
        return next;
    }

    /** What each node has to list. */
    public WatchedPrefixes watchedPrefixes() {
        return new WatchedPrefixes(
                version, Stream.concat(ofIndexes(), ofReaders()).toList());
    }

    public WatchedPrefixes indexedPrefixes() {
        return new WatchedPrefixes(version, ofIndexes().toList());
    }

    /** Of the keys that feeds and followers get. */
    public WatchedPrefixes passedPrefixes() {
        return new WatchedPrefixes(version, ofReaders().toList());
    }

    private Stream<Prefix> ofIndexes() {
        return entries.stream().flatMap(entry -> entry.watchedPrefixes().stream());
    }

    private Stream<Prefix> ofReaders() {
        return followed.isEmpty()
                ? feeds.stream().map(feed -> new Prefix(feed.database(), IndexEntry.bytes(feed.prefix())))
                : IntStream.range(0, Key.HIDDEN_DATABASE).mapToObj(database -> new Prefix(database, new byte[0]));
    }

    void write(MessageWriter out) {
        out.writeLong(version).writeList(entries, entry -> entry.write(out));
        out.writeList(feeds, feed -> feed.write(out));
        out.writeVarint(followed.size());
        followed.forEach((memberId, since) -> out.writeLong(memberId).writeLong(since));
    }

    static ReaderCatalog read(MessageReader in) {
        long version = in.readLong();
        List<IndexEntry> entries = in.readList(INDEXES_MAX, IndexEntry::read);
        List<FeedEntry> feeds = in.readList(FEEDS_MAX, FeedEntry::read);
        SortedMap<Long, Long> followed = new TreeMap<>();
        for (int left = in.readVarint(in.remaining()); left > 0; left--) {
            followed.put(in.readLong(), in.readLong());
        }
        return new ReaderCatalog(version, entries, feeds, followed);
    }
}
