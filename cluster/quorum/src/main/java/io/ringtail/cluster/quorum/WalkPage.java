package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.Pager;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.HeaderAbove;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the keys of a cluster. It merges the pages of several replicas while it is read, and returns what a
 * reader would see, in ring order.
 *
 * <p>For each key only those replicas count that a read of the key would ask. Another node may hold an old copy, or may
 * have noted a {@code FLUSHDB} that no replica of the key knows of.
 *
 * <p>Members of a collection are left out if the merged header voids them. A replica that knows of the deletion of the
 * collection does not report its members, not even removed ones, while a replica that does not know of it may have
 * missed such a removal. If a page begins among members, each replica sends the header first.
 *
 * <p>A page ends where the first of its replicas has nothing more to say: beyond that, this replica might know of a
 * record that hides another one. Made by {@link Walks} on its loop, then handed to its reader; confined to one thread
 * at a time. Holds the bytes that the replicas sent, and allocates nothing per key.
 */
public final class WalkPage {
    /** One replica's entries, of which it stands at one. */
    private static final class Source {
        final MessageReader entries = new MessageReader();
        final Record record = new Record();
        Key key = new Key();
        Key spare = new Key();
        /** Up to which time it holds all to be void. */
        long floor;

        int left;
        boolean isAtEntry;
        boolean hasMoved;
    }

    private final int database;
    private final byte[] after;
    private final WalkPlan.Stretch stretch;
    private final Source[] sources;
    /** Of each source whether it speaks for keys of {@link #speaksOf} in the partition {@link #speaksIn}. */
    private final boolean[] speaks;

    private @Nullable Keyspace speaksOf;
    private int speaksIn;
    private final Record merged = new Record();
    private final Record floorRecord = new Record();
    private final Key current = new Key();
    private final HeaderAbove above = new HeaderAbove();
    private byte @Nullable [] horizon;
    private boolean atEnd;
    private int entries;

    /**
     * @param after the internal key that was asked to go on behind; empty for none
     * @param answers one of each of the stretch's members: a page as {@link io.ringtail.cluster.replica.ReplicaScan}
     * lays it out
     * @param stretch where the page ends, if the answers reach so far
     * @throws MalformedMessageException when one is no page
     */
    WalkPage(int database, byte[] after, WalkPlan.Stretch stretch, List<byte[]> answers) {
        this.database = database;
        this.after = after;
        this.stretch = stretch;
        this.sources = new Source[answers.size()];
        this.speaks = new boolean[answers.size()];
        for (int i = 0; i < sources.length; i++) {
            sources[i] = source(answers.get(i));
        }
        for (Source source : sources) {
            advance(source);
        }
    }

    private Source source(byte[] answer) {
        MessageReader reader = new MessageReader().wrap(answer, 0, answer.length);
        Source source = new Source();
        source.floor = reader.readLong();
        source.left = reader.readInt();
        entries = Math.max(entries, source.left);
        int size = reader.readInt();
        source.entries.wrap(answer, reader.skip(size), size);
        byte[] last = Pager.readEnd(reader);
        // One beyond the stretch's end is possible, when others were asked for less meanwhile.
        if (last != null && (horizon == null || Key.compare(last, 0, last.length, horizon, 0, horizon.length) < 0)) {
            horizon = last;
        }
        return source;
    }

    private void advance(Source source) {
        source.isAtEntry = source.left > 0;
        if (!source.isAtEntry) {
            source.entries.finish();
            return;
        }
        source.left--;
        Key before = source.key;
        Key next = source.entries.readKey(source.spare);
        source.entries.readRecord(source.record);
        if (next.database() != database
                || (source.hasMoved && Key.compare(before.bytes(), 0, before.size(), next.bytes(), 0, next.size()) >= 0)) {
            throw new MalformedMessageException("a page whose keys are not in order");
        }
        source.hasMoved = true;
        source.key = next;
        source.spare = before;
    }

    /** Where the walk goes on: behind this internal key; null when the stretch is told to its end. */
    public byte @Nullable [] horizon() {
        byte[] key = horizon;
        return key != null && Long.compareUnsigned(Key.token(key, 0), throughToken()) <= 0 ? key : null;
    }

    /** How many entries the source that told most has told. */
    public int entries() {
        return entries;
    }

    /** The last token of the stretch. */
    public long throughToken() {
        return stretch.throughToken();
    }

    /**
     * Moves to the next key that a reader at {@code nowMillis} sees; false when the page ends.
     *
     * @throws MalformedMessageException when a replica has sent what is no page
     */
    public boolean next(long nowMillis) {
        while (merge()) {
            if (merged.isLive(nowMillis) && !HeaderAbove.isMember(current) && isWanted()) {
                return true;
            }
        }
        atEnd = true;
        return false;
    }

    /** Whether {@link #next} has come to the page's end. */
    public boolean isAtEnd() {
        return atEnd;
    }

    /**
     * Moves to the next record of any kind, members of collections and what is deleted among them; false when the page
     * ends.
     *
     * @throws MalformedMessageException when a replica has sent what is no page
     */
    public boolean nextRecord() {
        while (merge()) {
            if (!HeaderAbove.isMember(current)) {
                above.meet(current, merged);
                if (isWanted()) {
                    return true;
                }
            } else if (!merged.isCausal() || !above.isAbove(current) || !TreeHeader.voids(above.record(), current, merged)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the key is behind the one that was asked to go on behind, and not the header told beforehand. */
    private boolean isWanted() {
        return after.length == 0 || Key.compare(current.bytes(), 0, current.size(), after, 0, after.length) > 0;
    }

    /** Takes the lowest key off the sources and merges what they say of it; false when none is left. */
    private boolean merge() {
        Source lowest = null;
        for (Source source : sources) {
            if (source.isAtEntry && (lowest == null || compare(source, lowest) < 0)) {
                lowest = source;
            }
        }
        if (lowest == null) {
            return false;
        }
        Key key = lowest.key;
        byte[] end = horizon;
        if (Long.compareUnsigned(key.token(), throughToken()) > 0
                || (end != null && Key.compare(key.bytes(), 0, key.size(), end, 0, end.length) > 0)) {
            return false;
        }
        current.setEncoded(key.bytes(), 0, key.size());
        markSpeakers();
        merged.clear();
        long floor = 0;
        for (int i = 0; i < sources.length; i++) {
            Source source = sources[i];
            if (speaks[i] && Long.compareUnsigned(source.floor, floor) > 0) {
                floor = source.floor;
            }
            if (source.isAtEntry && current.isSame(source.key)) {
                if (speaks[i]) {
                    merged.merge(source.record);
                }
                advance(source);
            }
        }
        if (floor != 0) {
            merged.merge(floorRecord.setTombstone(floor, ReplicaData.FLOOR_ACTOR));
        }
        return true;
    }

    /** Keys come partition by partition, and most are of one keyspace: it is seldom somebody else's turn. */
    private void markSpeakers() {
        Ring ring = stretch.ring();
        Keyspace keyspace = ring.keyspace(current.bytes(), current.userKeyOffset(), current.userKeySize());
        int partition = ring.topology().partitionOf(current.token());
        if (keyspace != speaksOf || partition != speaksIn) {
            stretch.markSpeakers(keyspace, partition, speaks);
            speaksOf = keyspace;
            speaksIn = partition;
        }
    }

    private static int compare(Source a, Source b) {
        return Key.compare(a.key.bytes(), 0, a.key.size(), b.key.bytes(), 0, b.key.size());
    }

    /** The key it stands at. */
    public Key key() {
        return current;
    }

    /** Its versions and expiry, without a value. */
    public Record record() {
        return merged;
    }
}
