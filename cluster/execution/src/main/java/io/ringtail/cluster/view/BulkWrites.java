package io.ringtail.cluster.view;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.engine.Spill;
import io.ringtail.engine.Spills;
import io.ringtail.engine.io.ChunkFile;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.ResidentSession;
import io.ringtail.engine.tree.EntrySorter;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of an overlay for commands that read or write many elements.
 *
 * <p>Such a command runs <i>in the background</i>: on a script thread, outside of the exclusive section, while its
 * {@link Suspension} keeps other writers from its keys. Its new elements and pages go to a {@link Spill}, so the heap
 * holds none of them. Confined to its thread.
 */
public final class BulkWrites {
    /** A command on more elements than this, or on more bytes, would hold up an event loop for several milliseconds. */
    public static final int LONG_COUNT = 4096;

    public static final int LONG_BYTES = 1 << 20;

    private final BulkOptions options;
    private final RecordSink staging;
    private final BooleanSupplier mayLeave;
    private final CriticalSection section;
    private final ResidentSession residents;
    private final Spills spills;
    private @Nullable Suspension suspension;
    private boolean isInBackground;

    /**
     * @param staging takes the records that go to no spill
     * @param mayLeave whether the command can start again in the background
     */
    BulkWrites(
            RecordSink staging,
            BooleanSupplier mayLeave,
            CriticalSection section,
            ResidentSession residents,
            Spills spills,
            BulkOptions options) {
        this.options = options;
        this.staging = staging;
        this.mayLeave = mayLeave;
        this.section = section;
        this.residents = residents;
        this.spills = spills;
    }

    void attach(Suspension of) {
        suspension = of;
        section.freeze(of.clock.millis());
    }

    void detach() {
        suspension = null;
        isInBackground = false;
        section.freeze(0);
    }

    boolean isSuspended() {
        return suspension != null;
    }

    /** Keeps a key from expiring while the command is suspended. */
    void keepAlive(Key key) {
        if (suspension != null) {
            suspension.keepAlive(key);
        }
    }

    /** Follows the commit of a suspended command: its keys may expire again. */
    public void resumeClock() {
        if (suspension != null) {
            suspension.clock.close();
        }
    }

    /** See {@link Overlay#writeBack}. */
    void writeBack(Key key) {
        if (suspension != null && residents.hasMuchToWriteBack(key)) {
            takeLong();
        }
        residents.writeBack(key, isInBackground);
    }

    /**
     * Has the command start again in the background, unless it is there. It goes on here only if it has committed a
     * part, or if its changes will not be {@linkplain Commit#takesSpill committed as one}.
     */
    public void takeLong() {
        if (isInBackground) {
            checkAlive();
        } else if (mayLeave.getAsBoolean()) {
            throw Rerun.BACKGROUND.restart();
        }
    }

    /** Whether a command on so many elements, or one that stores so many bytes, belongs in the background. */
    public boolean isLong(long count, long bytes) {
        return count > options.longCount() || bytes > options.longBytes();
    }

    /** Whether a header is of a set or a hash with many elements, or with an unknown number. */
    public boolean mayBeLong(Record header, long nowMillis) {
        long outside = header.hasElementsOutside()
                ? new ShownElements().of(header, nowMillis).outside()
                : 0;
        return outside < 0 || isLong(outside, 0);
    }

    public boolean isInBackground() {
        return isInBackground;
    }

    /** Needs a suspension, and lasts until the overlay is detached from it. */
    public void enterBackground() {
        isInBackground = true;
    }

    /** The command in the background has ended well. Its spill is ready for a commit that does not wait. */
    public void endCommand() {
        Spill spill = spill();
        if (spill != null) {
            spill.endCommand();
            if (!Objects.requireNonNull(suspension).isDistributed()
                    && !options.flaws().contains(Flaw.SPILL_NOT_SYNCED)) {
                spill.sync();
            }
        }
    }

    /** In the background it sorts in files. */
    public EntrySorter newSorter(boolean descends) {
        Supplier<ChunkFile> scratch = isInBackground ? spills::createScratch : null;
        return descends ? EntrySorter.descending(scratch) : new EntrySorter(scratch);
    }

    /** Throws if the command is suspended and has been ended. */
    void checkAlive() {
        if (suspension != null) {
            suspension.checkAlive();
        }
    }

    /** Reads a record as a suspended command sees it: with what it has spilled, and what it has staged. */
    void read(Key key, Record into, ValuePart part, Source source) {
        Changes changes = Objects.requireNonNull(suspension).changes;
        if (!suspension.isDistributed()) {
            // A write-back before the commit would make a root that a staged deletion has not seen.
            writeBack(key);
        }
        Record spilled = find(key);
        if (spilled == null || changes.touch(key)) {
            changes.read(key, into, part, source);
        } else {
            into.clear();
        }
        if (spilled != null) {
            into.merge(spilled).detach();
        }
    }

    // ---- writing

    /** Writes a new page, or an element of a collection that begins. Elements come in the order of their hashes. */
    public void write(Key key, Record record, boolean isWhole) {
        Spill spill = spillFor(0);
        if (spill == null) {
            staging.write(key, record, isWhole);
        } else {
            Objects.requireNonNull(suspension).checkAlive();
            spill.add(key, record);
        }
    }

    /** Returns false if the tombstones have to be staged. */
    boolean bury(FreedPages pages) {
        Spill spill = spillFor((long) FreedPages.ID_BYTES * pages.ids().size());
        if (spill != null) {
            RecordSink spilling = (key, tombstone, _) -> spill.addTombstone(key, tombstone);
            spilling.bury(pages);
        }
        return spill != null;
    }

    private @Nullable Spill spillFor(long moreBytes) {
        if (!isInBackground || suspension == null) {
            return null;
        }
        if (suspension.spill() == null && !mayStage(suspension, moreBytes)) {
            suspension.keep(spills.create());
        }
        return suspension.spill();
    }

    private boolean mayStage(Suspension of, long moreBytes) {
        int heapBytesMax = of.isDistributed() ? options.proposedBytesMax() : options.stagedBytesMax();
        return of.changes.bytes(true) + moreBytes <= heapBytesMax
                && of.changes.encodedBytes() + moreBytes <= options.longBytes();
    }

    // ---- reading back

    private @Nullable Spill spill() {
        return suspension == null ? null : suspension.spill();
    }

    /** The spill, if it has records of the collection that a key is a member of. */
    public @Nullable Spill spillOf(Key member) {
        Spill spill = spill();
        if (spill == null || !member.hasSubkey() || !spill.hasCollectionOf(member)) {
            return null;
        }
        if (!isInBackground) {
            throw Rerun.BACKGROUND.restart();
        }
        return spill;
    }

    /** Null if the spill has no record of the key. */
    public @Nullable Record find(Key member) {
        Spill spill = spillOf(member);
        return spill == null ? null : spill.find(member);
    }

    // ---- committing

    /** Hands the spill to who commits it, and closes it afterwards. Null if the job has none. */
    public @Nullable Spill takeSpill() {
        return suspension == null ? null : suspension.takeSpill();
    }

    /** On a node alone, before the headers: who reads a new header has to find that its elements are awaited. */
    public void commitAlone() {
        Spill spill = takeSpill();
        if (spill != null) {
            spills.commit(spill);
        }
    }
}
