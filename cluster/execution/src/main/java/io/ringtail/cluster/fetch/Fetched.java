package io.ringtail.cluster.fetch;

import io.ringtail.cluster.view.Reroute;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What has been fetched from replicas for one client's job, and ahead for the reads behind it, and what the job still
 * misses. {@link Fetcher} fills it. Confined to the client's loop.
 */
public final class Fetched {
    private static final int KEPT_RECORDS = 64;

    /** What a run has missed, other than records, elements and locks. */
    public sealed interface Missing {
        /** A second read of all records, after the last of them has come. */
        record Verification() implements Missing {}

        /** The answer whether all replicas hold what this node holds. */
        record Comparison(FetchedRecord entry) implements Missing {}

        /** A copy of a large value where it can grow to {@code size} bytes. */
        record Copy(Key key, int size) implements Missing {}

        /** The deltas of a long chain. */
        record Deltas(DeltaGathering gathering) implements Missing {}
    }

    public final List<MemberGathering> gatherings = new ArrayList<>(0);

    /** Those that are done. */
    public final List<DeltaGathering> chains = new ArrayList<>(0);

    /** Keys that the job has found expired, and that other clocks may not. */
    public final List<Key> expired = new ArrayList<>(0);

    /** The first {@link #count} are in use, and the first {@link #asked} have been asked for. */
    private FetchedRecord[] entries = {};

    private int count;
    private int asked;
    private int outstanding;
    private int number;
    private Runnable resume = () -> {};
    private int memoryLooks;
    private int ahead;
    private int copyCount;
    private boolean isVerified;
    private boolean hasMetColdRead;
    private @Nullable Missing missing;
    private ValuePart wanted = ValuePart.ALL;

    /** Null while there are few entries. */
    private @Nullable Map<ByteBuffer, FetchedRecord> index;

    /** Says how much of large values has to be fetched: all, none, or none if this node has them in memory. */
    public void want(ValuePart part) {
        wanted = part;
    }

    public ValuePart wanted() {
        return wanted;
    }

    /** @param then called whenever what the job waits for has come */
    void resumeBy(Runnable then) {
        resume = then;
    }

    public void resume() {
        resume.run();
    }

    /** Tells this fetch from earlier ones, whose answers may still come. */
    int number() {
        return number;
    }

    /** The job that has asked for it does not run here after all. */
    public void dropPendingGathering() {
        gatherings.remove(pendingGathering());
    }

    public boolean awaitsLongGathering() {
        return pendingGathering() instanceof MemberGathering pending && pending.isLong();
    }

    public int count() {
        return count;
    }

    public FetchedRecord entry(int at) {
        return entries[at];
    }

    /** Throws the error of the first key that could not be read. */
    public void checkAllRead() {
        for (int i = 0; i < count; i++) {
            entries[i].checkRead();
        }
    }

    int unaskedCount() {
        return count - asked;
    }

    /** All entries are asked for now. Returns the index of the first that was not before. */
    int askAll() {
        int first = asked;
        asked = count;
        return first;
    }

    void await() {
        outstanding++;
    }

    /** Counts an answer, and returns whether it was the last. */
    boolean answered() {
        return --outstanding == 0;
    }

    boolean isAwaiting() {
        return outstanding > 0;
    }

    /** Counts a wait for memory. Returns false when there have been too many. */
    boolean looksForMemory(int looksMax) {
        return ++memoryLooks <= looksMax;
    }

    /** So many later commands may use the records: those that had come when the reads began. */
    void keepFor(int commands) {
        ahead = commands;
    }

    void nextCommand() {
        if (count > 0 && --ahead < 0) {
            clear();
        }
    }

    /** A job of the client is going to write a slot, so later reads must not see what was read ahead of it. */
    public void skipSlot(int slot) {
        for (int i = 0; i < count; i++) {
            if (entries[i].key.slot() == slot) {
                entries[i].skipped();
            }
        }
    }

    boolean hasSlot(int slot) {
        for (int i = 0; i < count; i++) {
            if (entries[i].key.slot() == slot) {
                return true;
            }
        }
        return false;
    }

    /** Notes what the run has missed, and returns its restart. */
    public Restart miss(Missing what) {
        missing = what;
        return Reroute.FETCH.restart();
    }

    @Nullable
    Missing takeMissing() {
        Missing taken = missing;
        missing = null;
        return taken;
    }

    /** Whether all entries were read a second time, after the last of them had come. */
    public boolean isVerified() {
        return isVerified;
    }

    void verified(boolean isSo) {
        isVerified = isSo;
    }

    /** The leader's store has not had a record at hand. So the job's other keys are fetched together. */
    void noteColdRead() {
        hasMetColdRead = true;
    }

    public boolean hasMetColdRead() {
        return hasMetColdRead;
    }

    public int copyCount() {
        return copyCount;
    }

    void countCopies(int made) {
        copyCount += made;
    }

    /** The entry of a key, a new one if it has none. */
    public FetchedRecord add(Key key) {
        FetchedRecord entry = find(key);
        if (entry != null) {
            return entry;
        }
        if (count == entries.length) {
            entries = Arrays.copyOf(entries, Math.max(4, 2 * count));
        }
        if (entries[count] == null) {
            entries[count] = new FetchedRecord();
        }
        entry = entries[count++];
        entry.await(key);
        isVerified = false;
        return entry;
    }

    /** Adds the keys of a later job, which are not asked for yet. */
    public void addAhead(List<Key> keys) {
        for (Key key : keys) {
            if (find(key) == null) {
                add(key).fetchedAhead();
            }
        }
    }

    /** Forgets the keys of later jobs that could not be read, so that the present job does not fail for them. */
    public void dropUnreadAhead() {
        for (int i = count - 1; i >= 0; i--) {
            FetchedRecord entry = entries[i];
            if (entry.isAhead() && !entry.hasRecord()) {
                System.arraycopy(entries, i + 1, entries, i, count - i - 1);
                entries[--count] = entry;
                asked -= i < asked ? 1 : 0;
                index = null;
            }
        }
    }

    public @Nullable FetchedRecord find(Key key) {
        if (count <= KEPT_RECORDS) {
            for (int i = 0; i < count; i++) {
                if (entries[i].key.isSame(key)) {
                    return entries[i];
                }
            }
            return null;
        }
        Map<ByteBuffer, FetchedRecord> byName = index == null ? new HashMap<>() : index;
        for (int i = byName.size(); i < count; i++) {
            byName.put(FetchedRecord.name(entries[i].key), entries[i]);
        }
        index = byName;
        return byName.get(FetchedRecord.name(key));
    }

    /** A run ends at the first walk that it misses, so only the last can be pending. */
    @Nullable
    MemberGathering pendingGathering() {
        return gatherings.isEmpty() || gatherings.getLast().isDone() ? null : gatherings.getLast();
    }

    /** At most what the entries take that are kept for later jobs. */
    public long spareBytes() {
        return (long) Math.min(entries.length, KEPT_RECORDS) * FetchedRecord.KEPT_VALUE_BYTES;
    }

    void trim() {
        if (count == 0 && entries.length > 0) {
            entries = new FetchedRecord[0];
        }
    }

    /** Forgets the records, and ignores the answers that are still to come. */
    public void clear() {
        if (count > KEPT_RECORDS) {
            entries = new FetchedRecord[0];
        }
        for (int i = 0; i < Math.min(count, entries.length); i++) {
            entries[i].dropLargeValue();
        }
        gatherings.clear();
        chains.clear();
        expired.clear();
        missing = null;
        index = null;
        count = 0;
        asked = 0;
        outstanding = 0;
        memoryLooks = 0;
        ahead = 0;
        copyCount = 0;
        hasMetColdRead = false;
        number++;
    }
}
