package io.ringtail.cluster.execution;

import io.ringtail.cluster.leader.Shard;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What has been fetched from replicas for one client's command, and ahead for the reads behind it; what the command
 * still needs; and the slot lock that it holds. {@link Fetcher} fills it. Confined to the client's loop.
 */
final class Fetched {
    private static final int KEPT_RECORDS = 64;
    private static final int KEPT_VALUE_BYTES = 4096;

    enum State {
        /** Not asked for yet, or not answered. */
        AWAITED,
        /** A large value may have been left where it is: the record is a part then. */
        READ,
        FAILED
    }

    static final class Entry {
        final Key key = new Key();
        Record record = new Record();
        State state = State.AWAITED;
        /** The error reply, when it has failed. */
        String failure = "";
        /** Whether all replicas were asked if they hold what this node holds, and whether they do. */
        boolean isCompared;
        boolean allAgree;

        /** Whether the second read has found another version. */
        boolean hasChanged;

        boolean hasRecord() {
            return state == State.READ;
        }
    }

    /** A large value that has to be copied to where it can grow to {@code size} bytes. */
    record Copy(Key key, int size) {}

    final List<MemberGathering> gatherings = new ArrayList<>(0);
    /** The first {@link #count} are in use, and the first {@link #asked} have been asked for. */
    Entry[] entries = {};
    int count;
    int asked;
    int outstanding;
    /** Tells this fetch from earlier ones, whose answers may still come. */
    int number;
    Runnable resume = () -> {};
    /** How often a record has waited for memory. */
    int memoryLooks;
    /** How many later commands may use the records: those that had come when the reads began. */
    int ahead;
    int lockedSlot = -1;

    /** Of the locked slot, and this node's term in it; null for a command that needs no leader. */
    @Nullable Shard shard;

    long term;

    /** Whether a lock was refused, or is worth nothing: the command has to be placed anew. */
    boolean lacksLocks;

    /** Whether all entries were read a second time, after the last of them had come; see {@link Moment}. */
    boolean isVerified;

    boolean wantsVerifying;


    /** Keys that the command has found expired, and that other clocks may not. */
    final List<Key> ended = new ArrayList<>(0);

    BorrowedLocks.@Nullable Held borrowed;
    /** Of a command whose messages are heard. */
    @Nullable Publication publication;
    /** Records that the leader has taken from its own store, and that others have to confirm before the entry. */
    @Nullable ReadGroup assumed;
    /** Whether the next holder of the lock may go on at once: this node's store shows all that it has to follow. */
    boolean isHeldHere = true;
    @Nullable Entry toCompare;
    @Nullable Copy copy;
    int timesCopied;

    /** Null while there are few entries. */
    private @Nullable Map<ByteBuffer, Entry> index;

    boolean isLocked() {
        return lockedSlot >= 0 || (borrowed != null && !borrowed.slots.isEmpty());
    }

    boolean holds(int slot) {
        return lockedSlot == slot || (borrowed != null && borrowed.slots.get(slot));
    }

    /** The entry of a key, a new one if it has none. */
    Entry add(Key key) {
        Entry entry = find(key);
        if (entry != null) {
            return entry;
        }
        if (count == entries.length) {
            entries = Arrays.copyOf(entries, Math.max(4, 2 * count));
        }
        if (entries[count] == null) {
            entries[count] = new Entry();
        }
        entry = entries[count++];
        entry.key.setEncoded(key.bytes(), 0, key.size());
        entry.state = State.AWAITED;
        entry.isCompared = false;
        entry.hasChanged = false;
        isVerified = false;
        return entry;
    }

    @Nullable Entry find(Key key) {
        if (count <= KEPT_RECORDS) {
            for (int i = 0; i < count; i++) {
                if (isSame(entries[i].key, key)) {
                    return entries[i];
                }
            }
            return null;
        }
        Map<ByteBuffer, Entry> byName = index == null ? new HashMap<>() : index;
        for (int i = byName.size(); i < count; i++) {
            byName.put(name(entries[i].key), entries[i]);
        }
        index = byName;
        return byName.get(name(key));
    }

    static boolean isSame(Key a, Key b) {
        return a.token() == b.token() && Arrays.equals(a.bytes(), 0, a.size(), b.bytes(), 0, b.size());
    }

    /** Buffers are comparable, so keys whose hash codes collide cost a map no more than a tree. */
    static ByteBuffer name(Key key) {
        return ByteBuffer.wrap(key.bytes(), 0, key.size());
    }

    /** An attempt ends at the first walk that it misses, so only the last can be pending. */
    @Nullable MemberGathering pendingGathering() {
        return gatherings.isEmpty() || gatherings.getLast().isDone() ? null : gatherings.getLast();
    }

    /** Forgets the records, and ignores the answers that are still to come. */
    void clear() {
        if (count > KEPT_RECORDS) {
            entries = new Entry[0];
        }
        for (int i = 0; i < Math.min(count, entries.length); i++) {
            if (entries[i].record.size() > KEPT_VALUE_BYTES) {
                entries[i].record = new Record();
            }
        }
        gatherings.clear();
        ended.clear();
        lacksLocks = false;
        wantsVerifying = false;
        index = null;
        toCompare = null;
        copy = null;
        count = 0;
        asked = 0;
        outstanding = 0;
        memoryLooks = 0;
        ahead = 0;
        timesCopied = 0;
        isHeldHere = true;
        publication = null;
        assumed = null;
        number++;
    }
}
