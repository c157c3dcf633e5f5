package io.ringtail.engine.resident;

import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The collections that a store keeps in memory in their working form: a buffer pool whose unit is a collection.
 * Commands use it through a {@link ResidentSession} each. The store tells it of every record that it merges.
 *
 * <p>Each stripe of the write lock has its own {@link ResidentStripe}. They share one budget, so a single large
 * collection may take all of it. Safe for concurrent use, unless a method says which lock its caller holds.
 */
public final class Residents implements AutoCloseable {

    /** What a step of {@link #maintain} has left to do. */
    public enum Maintenance {
        DONE,
        /** A write-back that nobody waits for may go on. */
        PACED,
        URGENT
    }

    final WriteLock lock;
    final long budgetBytes;

    /** The sum of what the stripes have last said that they use. */
    final AtomicLong reportedBytes = new AtomicLong();

    /** About how long a start would take to apply all deltas of this run. */
    final AtomicLong deltaReplayNanos = new AtomicLong();

    private final ChainLimits chainLimits;
    private final WantedCheckpoints wantedCheckpoints = new WantedCheckpoints();
    private final ResidentStripe[] stripes;
    private volatile boolean lacksDisk;
    private volatile boolean hasPeers;

    /** The stripe that was maintained last. Confined to the thread that maintains. */
    private int maintained;

    /** @param hosts makes one for each stripe */
    public Residents(Supplier<ResidentHost> hosts, WriteLock lock, long budgetBytes, long seed) {
        this.lock = lock;
        this.budgetBytes = budgetBytes;
        chainLimits =
                budgetBytes < ResidentStripe.TINY_BUDGET_BYTES ? ChainLimits.TINY : ChainLimits.usual(budgetBytes);
        stripes = new ResidentStripe[lock.isStriped() ? Stripes.COUNT : 1];
        Arrays.setAll(stripes, index -> new ResidentStripe(this, hosts.get(), 1L << index, seed));
    }

    public ChainLimits chainLimits() {
        return chainLimits;
    }

    public WantedCheckpoints wantedCheckpoints() {
        return wantedCheckpoints;
    }

    ResidentStripe of(Key key) {
        return ofToken(key.token());
    }

    ResidentStripe ofToken(long token) {
        return at(Stripes.indexOf(token));
    }

    ResidentStripe at(int index) {
        return stripes[index & stripes.length - 1];
    }

    /** The store has merged a record. The caller holds the key's stripe. */
    public void changed(Key key, Record written) {
        of(key).changed(key, written);
    }

    /** A database has been cleared, or ranges of keys are dropped. The caller holds the whole lock. */
    public void cleared() {
        for (ResidentStripe stripe : stripes) {
            stripe.cleared();
        }
    }

    /**
     * The {@linkplain SortedElements#hasDigest digest} of a set or a hash, if its elements are packed.
     *
     * @param header live at that moment, and with elements that have records of their own
     */
    public OptionalLong digestOf(Key key, Record header, long nowMillis) {
        ResidentStripe stripe = of(key);
        stripe.lock();
        try {
            KeptElements kept = stripe.packer.find(key, header, nowMillis);
            return kept == null ? OptionalLong.empty() : kept.knownDigest();
        } finally {
            stripe.unlock();
        }
    }

    /** Whether trees may be changed with no more than a delta in the log. */
    boolean takesChanges() {
        return !lacksDisk && !hasPeers;
    }

    boolean hasPeers() {
        return hasPeers;
    }

    /** About how many bytes of the budget are in use. */
    public long bytes() {
        return reportedBytes.get();
    }

    public int count() {
        return Arrays.stream(stripes).mapToInt(ResidentStripe::count).sum();
    }

    /**
     * Says whether other nodes have a part in the data. They must never meet a root that lacks changes, so all trees
     * are written back before this returns.
     */
    public void hasPeers(boolean isSo) {
        lock.runLocked(() -> hasPeers = isSo);
        if (isSo) {
            writeBackAll();
        }
    }

    /**
     * Ends the resident trees of a node that {@linkplain #hasPeers(boolean) has peers}. Such a tree is used without a
     * look at its header. But the key may now move away and change elsewhere, and the node may be alone again later.
     */
    public void endTrees() {
        for (ResidentStripe stripe : stripes) {
            stripe.endTrees();
        }
    }

    /** Makes records of all changes so far. */
    public void writeBackAll() {
        for (ResidentStripe stripe : stripes) {
            stripe.dirty.writeBackAll();
        }
    }

    /**
     * The earlier of a position and the one from which a replay finds all changes that are no records yet. The caller
     * holds the whole lock.
     */
    public long logStartBefore(long position) {
        long start = position;
        for (ResidentStripe stripe : stripes) {
            start = stripe.dirty.logStartBefore(start);
        }
        return start;
    }

    /** Whether all changes are records. */
    public boolean areWrittenBack() {
        return lock.callLocked(() -> logStartBefore(Long.MAX_VALUE) == Long.MAX_VALUE);
    }

    /** The time of the last delta. */
    public long maxHlc() {
        return Arrays.stream(stripes)
                .mapToLong(stripe -> stripe.dirty.maxHlc())
                .reduce(0, (a, b) -> Long.compareUnsigned(a, b) >= 0 ? a : b);
    }

    /**
     * Does a short step of what is due in the next stripe that has work: evicts, writes trees back, and packs elements.
     *
     * @param isDiskShort only records let the log go, so trees take no changes while the disk is nearly full
     * @param isAllDue whether all trees are to be written back now, even if the disk has room
     */
    public Maintenance maintain(boolean isDiskShort, boolean isAllDue) {
        lacksDisk = isDiskShort;
        for (int i = 0; i < stripes.length; i++) {
            Maintenance left = at(++maintained).maintain(isDiskShort || isAllDue);
            if (left != Maintenance.DONE) {
                return left;
            }
        }
        return Maintenance.DONE;
    }

    /** Frees all memory. Changes that were not written back are in the log. */
    @Override
    public void close() {
        for (ResidentStripe stripe : stripes) {
            stripe.memory.close();
        }
    }
}
