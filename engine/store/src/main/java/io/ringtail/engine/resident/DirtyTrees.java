package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.resident.KeptTree.Since;
import io.ringtail.engine.resident.KeptTree.Writing;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.WriteBack;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The resident trees whose last changes are only in the log, and their write-back. Guarded by their stripe,
 * which the methods take that say so.
 *
 * <p>A write-back logs its pages and its header as any other records. Pages that went straight to a table would save
 * those bytes. But a later record would then name pages that a backup, which is older tables and the log, does not
 * have.
 *
 * <p>The pages are written in steps. The header follows, and the {@link Burial} of the old pages.
 *
 * <p>A write-back is no command: it takes no lock of a key, and its header has the version of the last delta. A start,
 * a stop, a first peer and a command that cannot restart all need the write-back at once.
 */
final class DirtyTrees {
    /** What is written back in one holding of the lock. */
    private static final int STEP_BYTES = 128 << 10;

    /** A step ends earlier if its code is not compiled yet, or if its memory is new. */
    private static final long STEP_NANOS_MAX = 500_000;

    /**
     * The steps of an overdue write-back are so many times as long. A busy event loop lets one step in per turn, so
     * short steps would never catch up with it, and the deltas that a start has to apply would have no bound.
     */
    private static final int OVERDUE_STEP_TIMES = 10;

    /** What a header counts for in a step. */
    private static final int HEADER_BYTES = 1024;

    private static final int TOMBSTONE_BYTES = 256;

    private final ResidentStripe residents;
    private final ResidentHost host;
    private final LogDebt debt;
    private final int burialStepPages;

    /** The trees with a {@link KeptTree#since}, in that order. */
    private final SequencedSet<KeptTree> waiting = new LinkedHashSet<>();

    private final List<KeptTree> writing = new ArrayList<>();
    private final ArrayDeque<Burial> burials = new ArrayDeque<>();
    private final Key key = new Key();
    private final Key pageKey = new Key();
    private final Record header = new Record();
    private final Record page = new Record();
    private long stepBytes;
    private volatile long maxHlc;
    private volatile boolean mayHaveAny;

    DirtyTrees(ResidentStripe residents, long budgetBytes) {
        this.residents = residents;
        this.host = residents.host;
        this.debt = new LogDebt(residents);
        // A tiny budget, as in the simulation, has tiny trees. Their burials take several steps too.
        burialStepPages = Math.clamp(budgetBytes / STEP_BYTES, 1, STEP_BYTES / TOMBSTONE_BYTES);
    }

    /** False only if no tree is dirty. Any thread may ask. */
    boolean mayHaveAny() {
        return mayHaveAny;
    }

    long maxHlc() {
        return maxHlc;
    }

    boolean isWriting() {
        return !writing.isEmpty();
    }

    Since now() {
        return debt.now();
    }

    /** A delta of the tree is about to be logged. */
    void changed(KeptTree kept, int deltaBytes) {
        if (kept.since == null) {
            kept.since = debt.now();
            waiting.add(kept);
            mayHaveAny = true;
        }
        kept.deltaCount++;
        kept.deltaBytes += deltaBytes;
        debt.add(kept);
        if (Long.compareUnsigned(kept.tree.hlc(), maxHlc) > 0) {
            maxHlc = kept.tree.hlc();
        }
    }

    void forget(KeptTree kept) {
        if (kept.since != null) {
            waiting.remove(kept);
        }
        if (kept.writing != null) {
            writing.remove(kept);
        }
        kept.since = null;
        kept.writing = null;
        mayHaveAny = !waiting.isEmpty() || !writing.isEmpty();
    }

    long logStartBefore(long position) {
        long start = position;
        if (!waiting.isEmpty() && waiting.getFirst().since instanceof Since since) {
            start = Math.min(start, since.logStart().position());
        }
        for (KeptTree kept : writing) {
            start = kept.writing == null
                    ? start
                    : Math.min(start, kept.writing.since().logStart().position());
        }
        for (Burial burial : burials) {
            start = Math.min(start, burial.logStart());
        }
        return start;
    }

    // ---- choosing

    /** Takes the lock for one step. Returns whether anything was due. */
    boolean writeBackSome(boolean isAllDue) {
        return buryMore()
                || step(() -> !writing.isEmpty() ? writing.getFirst() : isAllDue || isOldestDue() ? oldest() : null);
    }

    private @Nullable KeptTree oldest() {
        return waiting.isEmpty() ? null : waiting.getFirst();
    }

    private boolean isOldestDue() {
        return oldest() instanceof KeptTree kept && kept.since instanceof Since since && debt.isDue(since);
    }

    /** Whether the write-backs have fallen behind the writers. */
    boolean isOverdue() {
        return (!writing.isEmpty()
                        && writing.getFirst().writing instanceof Writing under
                        && debt.isOverdue(under.since()))
                || (oldest() instanceof KeptTree kept && kept.since instanceof Since since && debt.isOverdue(since));
    }

    /** Takes the lock, again and again. Changes that are made meanwhile may be left. */
    void writeBackAll() {
        List<KeptTree> all = new ArrayList<>();
        residents.lock();
        try {
            all.addAll(writing);
            all.addAll(waiting);
        } finally {
            residents.unlock();
        }
        all.forEach(this::writeBack);
        while (buryMore()) {
            Thread.yield();
        }
    }

    /** Makes records of the changes of a tree so far. Takes the lock, again and again. No command is changing it. */
    void writeBack(KeptTree kept) {
        long wantedHlc;
        residents.lock();
        try {
            wantedHlc = kept.tree.hlc();
        } finally {
            residents.unlock();
        }
        while (step(() -> kept.isDirty() && kept.storedHlc < wantedHlc ? kept : null)) {
            // Others get the lock between two steps.
            Thread.yield();
            if (!residents.isInSection()) {
                host.keepPace();
            }
        }
    }

    // ---- writing

    /** Writes some pages of the trees that a choice names in turn. Returns false if it names none. */
    private boolean step(Supplier<@Nullable KeptTree> choice) {
        boolean isInSection = residents.isInSection();
        KeptTree cold = null;
        residents.lock();
        try {
            KeptTree kept = choice.get();
            if (kept == null) {
                return false;
            }
            long times = isOverdue() ? OVERDUE_STEP_TIMES : 1;
            long endNanos = host.nanos() + times * STEP_NANOS_MAX;
            for (stepBytes = 0; kept != null && cold == null && stepBytes < times * STEP_BYTES; kept = choice.get()) {
                cold = advance(kept, isInSection) ? null : kept;
                if (host.nanos() - endNanos > 0) {
                    break;
                }
            }
        } finally {
            residents.unlock();
        }
        if (!isInSection) {
            host.append();
        }
        if (cold != null) {
            endCold(cold);
        }
        return true;
    }

    /** Takes the lock for one step of a burial. Returns false if there is none. */
    private boolean buryMore() {
        boolean isInSection = residents.isInSection();
        residents.lock();
        try {
            if (burials.isEmpty()) {
                return false;
            }
            if (!burials.getFirst().step(host, burialStepPages)) {
                burials.removeFirst();
            }
        } finally {
            residents.unlock();
        }
        if (!isInSection) {
            host.append();
        }
        return true;
    }

    /** Reads the header from the disk while nobody waits. */
    private void endCold(KeptTree kept) {
        host.warm(kept.key(new Key()));
        residents.lock();
        try {
            boolean ignored = kept.writing == null || advance(kept, true);
        } finally {
            residents.unlock();
        }
    }

    /** Begins a write-back. While the tree is being swept, it takes a step of the sweep instead. */
    void begin(KeptTree kept) {
        Since since = kept.since;
        if (kept.writing == null && kept.tree.isSweeping()) {
            kept.tree.sweep(STEP_BYTES);
            stepBytes += STEP_BYTES;
        } else if (kept.writing == null && since != null) {
            if (residents.needsEviction() && residents.scattered.maybeAdd(kept.token, kept.tree, kept.deltaBytes)) {
                kept.fate = KeptTree.Fate.SCATTERED;
            }
            WriteBack pages = new WriteBack(kept.tree, (id, array, size) -> writePage(kept, id, array, size));
            kept.writing = new Writing(pages, since);
            kept.since = null;
            kept.deltaCount = 0;
            kept.deltaBytes = 0;
            waiting.remove(kept);
            writing.add(kept);
        }
    }

    /** Writes one record, or ends the write-back. Returns false if that needs the disk, and may not wait for it. */
    private boolean advance(KeptTree kept, boolean mayWait) {
        begin(kept);
        Writing under = kept.writing;
        if (under == null || under.pages().step()) {
            return true;
        }
        if (!host.tryRead(kept.key(key), header, mayWait)) {
            return false;
        }
        stepBytes += HEADER_BYTES;
        if (kept.continues(header)) {
            end(kept, under);
        } else {
            // Its database has been cleared, or it has expired and compaction has dropped it.
            residents.remove(kept);
        }
        return true;
    }

    private void writePage(KeptTree kept, PageId id, byte[] array, int size) {
        stepBytes += size;
        page.clear().addSibling(id.hlc(), kept.tree.actor(), null, array, 0, size, 0);
        host.writeBack(keyOf(kept, id), page);
    }

    private Key keyOf(KeptTree kept, PageId id) {
        return MemberKeys.set(pageKey, kept.key(key), kept.type, id.bytes(), 0, PageId.SIZE);
    }

    private void end(KeptTree kept, Writing under) {
        WriteBack pages = under.pages();
        TreeHeader.replaceRoot(header, pages.hlc(), ByteBuffer.wrap(pages.root()));
        host.writeBack(kept.key(key), header);
        kept.storedHlc = pages.hlc();
        kept.headerHlc = header.maxHlc();
        Burial burial = new Burial(kept, pages.freed(), under.since().logStart().position());
        stepBytes += (long) pages.freed().size() * TOMBSTONE_BYTES;
        if (burial.step(host, burialStepPages)) {
            burial.logRest(host);
            burials.add(burial);
        }
        pages.end();
        kept.writing = null;
        kept.isAwaited = false;
        writing.remove(kept);
        mayHaveAny = !waiting.isEmpty() || !writing.isEmpty();
        residents.written(kept);
    }

    /**
     * Writes the tombstones of the pages that a write-back has replaced. They may be hundreds of thousands, so the
     * memtable gets them in steps. After a crash nobody would know these pages any more. So the log also gets all of
     * them together with the new header, which costs far less. A burial may outlive its tree. Guarded by the tree's
     * stripe.
     */
    private static final class Burial {
        private final Key collection;
        private final int type;
        private final List<PageId> ids;
        private final Record tombstone;
        private final long logStart;
        private final Key key = new Key();
        private int buriedCount;

        /** @param logStart from where a replay finds the tree's new header */
        Burial(KeptTree kept, List<PageId> ids, long logStart) {
            this.collection = kept.key(new Key());
            this.type = kept.type;
            this.ids = ids;
            this.logStart = logStart;
            // A restore to a moment takes the tombstones only together with the header.
            tombstone = new Record().setTombstone(kept.headerHlc, kept.tree.actor());
        }

        long logStart() {
            return logStart;
        }

        /** Buries so many pages, and returns whether some are left. */
        boolean step(ResidentHost host, int count) {
            for (int end = Math.min(ids.size(), buriedCount + count); buriedCount < end; buriedCount++) {
                host.writeBack(keyOf(buriedCount), tombstone);
            }
            return buriedCount < ids.size();
        }

        void logRest(ResidentHost host) {
            for (int index = buriedCount; index < ids.size(); index++) {
                host.logAhead(keyOf(index), tombstone);
            }
        }

        private Key keyOf(int index) {
            return MemberKeys.set(key, collection, type, ids.get(index).bytes(), 0, PageId.SIZE);
        }
    }
}
