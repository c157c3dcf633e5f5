package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.Residents.Maintenance;
import io.ringtail.engine.tree.TreeMemory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Residents} of one stripe of the write lock, or of a store that is not striped.
 *
 * <p>Guarded by that stripe, which the methods take that say so. Memory is freed only between commands.
 *
 * <ol>
 *   <li>On a node alone, a resident tree is the root in its header, and the deltas that were logged behind it. {@link DirtyTrees} makes
 *       records of them before the log may go.
 *   <li>A record that takes the root out of a header ends the resident, dirty or not.
 *   <li>All else that a header says is always in the store. So only who needs a tree's entries, or the time of its
 *       last change, has to ask here.
 * </ol>
 *
 * <p>In a cluster the records are the whole truth, and a {@link KeptChain} only caches them.
 */
final class ResidentStripe {
    /** What a resident counts for beside its nodes. It is more than its objects take, to keep their number small. */
    private static final int RESIDENT_BYTES = 1024;

    /** A smaller budget is for tests, whose trees should have several levels. */
    static final long TINY_BUDGET_BYTES = 1 << 20;

    private static final int BUCKETS_PER_STEP = 1024;

    /** A step passes at most this part of the buckets, so that the hands of all stripes go round together. */
    private static final int STEPS_PER_ROUND = 8;

    private static final int ROUNDS_MAX = 3;

    /** The other stripes may be mistaken about this one by so small a part of the budget. */
    private static final int UNREPORTED_SHARE = 2048;

    final Residents all;
    final ResidentHost host;
    final ResidentTable table;
    final TreeMemory memory;
    final DirtyTrees dirty;
    final ScatteredTrees scattered;
    final OwnedChains owned;
    final ElementPacker packer;

    /** Of the names that {@link KeptElements} have noted. */
    long changedBytes;

    private final long stripe;
    private final long budgetBytes;

    /** Residents that have ended, and that the running command may still be reading. */
    private final List<Resident> retired = new ArrayList<>();

    private long keyBytes;

    /** Counts the times that records have gone without a write of their keys. */
    private long generation;

    /** Eviction is the clock algorithm over the buckets. It has passed so many since it began; 0 while it rests. */
    private long bucketsPassed;

    private int hand;

    /** Whether cleared residents may be left. */
    private boolean hasCleared;

    /** Whether a {@link KeptTree} was added since {@link #endTrees}. */
    private boolean hasHadTrees;

    private boolean hasWoken;
    private long reportedBytes;
    private volatile int shownCount;

    ResidentStripe(Residents all, ResidentHost host, long stripe, long seed) {
        this.all = all;
        this.host = host;
        this.stripe = stripe;
        this.budgetBytes = all.budgetBytes;
        this.memory = new TreeMemory(budgetBytes < TINY_BUDGET_BYTES ? TreeMemory.Shape.TINY : TreeMemory.Shape.USUAL);
        this.table = new ResidentTable(seed);
        this.dirty = new DirtyTrees(this, budgetBytes);
        this.scattered = new ScatteredTrees(host, budgetBytes);
        this.owned = new OwnedChains(host, all.chainLimits(), all.wantedCheckpoints());
        this.packer = new ElementPacker(this);
    }

    void lock() {
        all.lock.lock(stripe);
    }

    void unlock() {
        all.lock.unlock();
    }

    /** Whether this thread holds any part of the write lock. */
    boolean isInSection() {
        return all.lock.isHeldByCurrentThread();
    }

    // ---- the table

    /** The resident that a key, or the key of a member, belongs to. */
    @Nullable
    Resident find(Key key) {
        Resident found = table.find(key);
        if (found != null && isCleared(found)) {
            remove(found);
            return null;
        }
        return found;
    }

    private boolean isCleared(Resident resident) {
        return resident.isClearedBy(host.floor(resident.database()));
    }

    void add(Resident resident) {
        table.add(resident);
        hasHadTrees |= resident instanceof KeptTree;
        keyBytes += resident.keySize();
        shownCount = table.count();
        grown();
    }

    void remove(Resident resident) {
        table.remove(resident);
        keyBytes -= resident.keySize();
        shownCount = table.count();
        if (resident instanceof KeptTree tree) {
            dirty.forget(tree);
        } else if (resident instanceof KeptChain chain) {
            owned.forget(chain);
        }
        retired.add(resident);
    }

    /** See {@link Residents#endTrees}. Takes the lock. */
    void endTrees() {
        lock();
        try {
            for (int bucket = 0; hasHadTrees && bucket < table.bucketCount(); bucket++) {
                for (Resident resident = table.firstOf(bucket); resident != null; resident = resident.next) {
                    if (resident instanceof KeptTree tree && !tree.isDirty()) {
                        remove(resident);
                    }
                }
            }
            hasHadTrees = false;
        } finally {
            unlock();
        }
    }

    /** No command is using a resident. */
    void freeRetired() {
        while (!retired.isEmpty()) {
            retired.removeLast().free();
        }
    }

    /** The store has merged a record. */
    void changed(Key key, Record written) {
        Resident resident = find(key);
        if (resident != null && !resident.follow(key, written)) {
            remove(resident);
        }
    }

    long generation() {
        return generation;
    }

    /** A database has been cleared, or ranges of keys are dropped. Residents end when somebody comes to them. */
    void cleared() {
        generation++;
        hasCleared = true;
        bucketsPassed = 0;
        host.wake();
    }

    // ---- the budget

    /** Of all stripes. */
    long usedBytes() {
        return all.reportedBytes.get() - reportedBytes + ownBytes();
    }

    private void report() {
        long own = ownBytes();
        all.reportedBytes.addAndGet(own - reportedBytes);
        reportedBytes = own;
    }

    private long ownBytes() {
        return memory.usedBytes() + keyBytes + 2 * changedBytes + (long) RESIDENT_BYTES * table.count();
    }

    /** Whether another collection may become resident. */
    boolean hasRoom() {
        return usedBytes() < budgetBytes;
    }

    /** Whether a collection may become resident that another node has resident too. */
    boolean hasSpareRoom() {
        return usedBytes() < budgetBytes / 2;
    }

    /** Whether eviction is so far behind that commands have to do without more memory. */
    boolean isOverdrawn() {
        return usedBytes() > budgetBytes + budgetBytes / 8;
    }

    boolean needsEviction() {
        return usedBytes() > budgetBytes - budgetBytes / (bucketsPassed == 0 ? 8 : 4);
    }

    /** Residents may take more memory than before. */
    void grown() {
        if (Math.abs(ownBytes() - reportedBytes) > budgetBytes / UNREPORTED_SHARE) {
            report();
        }
        if (!hasWoken && needsEviction()) {
            hasWoken = true;
            host.wake();
        }
    }

    /** Any thread may ask. */
    int count() {
        return shownCount;
    }

    // ---- maintenance

    /** See {@link Residents#maintain}. Takes the lock. */
    Maintenance maintain(boolean isAllDue) {
        boolean hasEvicted;
        boolean isPressed;
        lock();
        try {
            hasWoken = false;
            owned.lookForIdle();
            hasEvicted = !dirty.isWriting() && evictSome();
            freeRetired();
            report();
            isPressed = isAllDue || needsEviction() || dirty.isOverdue();
        } finally {
            unlock();
        }
        boolean hasWritten = dirty.writeBackSome(isAllDue);
        if (packer.packNext() || hasEvicted || (hasWritten && isPressed)) {
            return Maintenance.URGENT;
        }
        return hasWritten ? Maintenance.PACED : Maintenance.DONE;
    }

    private boolean evictSome() {
        // What is left after so many rounds waits for checkpoints, which this thread does not make.
        boolean isStuck = bucketsPassed > (long) ROUNDS_MAX * table.bucketCount();
        if (isStuck || (!needsEviction() && !(hasCleared && bucketsPassed < table.bucketCount()))) {
            hasCleared = false;
            bucketsPassed = 0;
            return false;
        }
        int buckets = Math.min(BUCKETS_PER_STEP, table.bucketCount() / STEPS_PER_ROUND);
        for (int i = 0; i < buckets && (hasCleared || needsEviction()); i++) {
            hand = (hand + 1) % table.bucketCount();
            for (Resident resident = table.firstOf(hand); resident != null; resident = resident.next) {
                visit(resident);
            }
            bucketsPassed++;
            freeRetired();
            if (dirty.isWriting()) {
                break;
            }
        }
        return table.count() > 0 || forgetCleared();
    }

    private boolean forgetCleared() {
        hasCleared = false;
        return false;
    }

    private void visit(Resident resident) {
        // When all residents are in use all the time, a second chance only puts the choice off.
        boolean hasChance = resident.isUsed && bucketsPassed < 2L * table.bucketCount();
        if (isCleared(resident)) {
            remove(resident);
        } else if (hasChance || !needsEviction()) {
            resident.isUsed = false;
        } else if (resident instanceof KeptTree tree && tree.isDirty()) {
            tree.fate = tree.fate == KeptTree.Fate.STAYS ? KeptTree.Fate.EVICTED : tree.fate;
            dirty.begin(tree);
        } else if (!(resident instanceof KeptChain chain) || owned.evict(chain)) {
            remove(resident);
        }
    }

    /** A write-back has ended. If eviction has waited for it, only what has changed meanwhile stays in memory. */
    void written(KeptTree kept) {
        if (kept.fate == KeptTree.Fate.STAYS) {
            return;
        }
        if (kept.isDirty()) {
            kept.tree.shed();
        } else {
            remove(kept);
        }
        kept.fate = KeptTree.Fate.STAYS;
    }
}
