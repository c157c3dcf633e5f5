package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.settle.Forgotten;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Witnesses;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle tree over all data of this node. The ring is divided into leaves, which are ranges of tokens. For each
 * leaf and each {@linkplain KeyClasses class} of keys there is one sum: the hashes of the keys and of their versions,
 * added up. So a sum does not depend on order, and a node above the leaves is the sum of the leaves below it, computed
 * when it is needed. Merkle's tree (1987) has hashes of hashes there; among members that trust each other sums of 64
 * bits are enough.
 *
 * <p>A leaf is hashed only when somebody wants to compare it and it has been written to since the last time. Dirty
 * leaves side by side are one scan, because data is in token order. Hashing takes a tenth of one thread's time: after
 * each piece of work it rests nine times as long. Files are read by threads of lower priority.
 *
 * <p>Memory: {@code 2^leafBits} sums of 8 bytes for each class of keys in use, and one bit per leaf. Nothing is kept on
 * disk: after a start the node hashes all its data once.
 *
 * <p>Safe for concurrent use. Sums are guarded by {@code this}; no lock is held while files are read. One thread hashes
 * at a time.
 */
final class LeafHashes {
    /** Keys hashed in one piece of work, but for a leaf that has more. */
    private static final int KEYS_MAX = 1 << 15;

    private static final int RUN_LEAVES_MAX = 1 << 10;
    /** Rests are so many times as long as work. */
    private static final int REST = 9;
    /**
     * No longer, though, after a whole piece of work, and in proportion after fewer keys: work that takes long has let
     * others go first all the while. On a busy machine even a few keys take long, and a hand-over asks for hundreds of
     * such pieces in a row.
     */
    private static final long REST_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Store store;
    private final SettledTimes times;
    private final int leafBits;
    private final LongSupplier nanoTime;
    private final Consumer<Runnable> aside;
    private final DirtyLeaves dirty;
    private final @Nullable LeafWitness witness;
    private final AtomicBoolean hashing = new AtomicBoolean();
    private final LongAdder keysHashed = new LongAdder();
    /**
     * Whose marks have been taken and whose sums are not in place yet: none when null. Guarded by the store's write
     * lock.
     */
    private DirtyLeaves.@Nullable Run beingHashed;

    private volatile long restsUntilNanos;
    private volatile Sums sums;

    /**
     * By leaf, the least time up to which its partition has to be settled for something in it to be forgotten. Guarded
     * by this.
     */
    private final long[] forgetsAt;

    private SettledTimes.ByPartition timesBefore;

    /** What holds for the keyspaces of one ring; replaced as a whole when they change, under the store's write lock. */
    private static final class Sums {
        final KeyClasses classes;
        /** By class and leaf. */
        final long[][] ofLeaves;

        Sums(KeyClasses classes, int leaves) {
            this.classes = classes;
            this.ofLeaves = new long[classes.count()][leaves];
        }
    }

    /**
     * @param nanoTime a clock that only goes forward, safe for concurrent use
     * @param aside does something and returns when it is done, on a thread that gives way to others if there are such
     */
    LeafHashes(
            Store store, SettledTimes times, int leafBits, Ring ring, LongSupplier nanoTime, Consumer<Runnable> aside, Set<Flaw> flaws) {
        this.store = store;
        this.times = times;
        this.leafBits = leafBits;
        this.forgetsAt = new long[1 << leafBits];
        this.timesBefore = times.byPartition();
        this.nanoTime = nanoTime;
        this.aside = aside;
        this.witness = Witnesses.ARE_ON ? new LeafWitness(store, times, leafBits) : null;
        this.dirty = new DirtyLeaves(store.writeLock(), leafBits, flaws);
        this.sums = new Sums(new KeyClasses(ring), 1 << leafBits);
        this.restsUntilNanos = nanoTime.getAsLong();
        store.mergeListener(dirty);
    }

    int leafBits() {
        return leafBits;
    }

    KeyClasses classes() {
        return sums.classes;
    }

    int dirtyCount() {
        return dirty.count();
    }

    long keysHashed() {
        return keysHashed.sum();
    }

    /** Another ring has come; when keys fall into other classes by it all is to be hashed again. */
    void ring(Ring ring) {
        if (sums.classes.isSameFor(ring)) {
            return;
        }
        Sums next = new Sums(new KeyClasses(ring), 1 << leafBits);
        store.writeLock().runLocked(() -> {
            // In one holding of the lock: who hashes for the old ones takes no mark any more.
            sums = next;
            dirty.mark(0, (1 << leafBits) - 1);
        });
    }

    private int leafOf(long token) {
        return (int) (token >>> Long.SIZE - leafBits);
    }

    private long firstToken(int leaf) {
        return (long) leaf << Long.SIZE - leafBits;
    }

    private long lastToken(int leaf) {
        return firstToken(leaf) | -1L >>> leafBits;
    }

    /**
     * Has the leaves that a range touches hashed again before they are compared: their hashes were found to be no good.
     */
    void mark(long fromToken, long throughToken) {
        dirty.mark(leafOf(fromToken), leafOf(throughToken));
    }

    /**
     * Partitions are settled through other times than when this was last called: has those leaves hashed again of which
     * something else is forgotten now.
     */
    void timesChanged() {
        SettledTimes.ByPartition now = times.byPartition();
        BitSet changed = new BitSet(1 << leafBits);
        // Leaves of one partition, by the times of now as well as of before, have theirs in common.
        int stretch = Math.max(1, (1 << leafBits) / Math.max(now.count(), timesBefore.count()));
        synchronized (this) {
            for (int first = 0; first < forgetsAt.length; first += stretch) {
                int end = first + stretch;
                long latest = now.latestSettled(firstToken(first), lastToken(end - 1));
                long before = timesBefore.latestSettled(firstToken(first), lastToken(end - 1));
                if (Long.compareUnsigned(latest, before) < 0) {
                    changed.set(first, end);
                } else if (latest != 0) {
                    for (int leaf = first; leaf < end; leaf++) {
                        if (Long.compareUnsigned(forgetsAt[leaf], latest) <= 0) {
                            changed.set(leaf);
                        }
                    }
                }
            }
            timesBefore = now;
        }
        for (int first = changed.nextSetBit(0); first >= 0; first = changed.nextSetBit(changed.nextClearBit(first))) {
            dirty.mark(first, changed.nextClearBit(first) - 1);
        }
    }

    /**
     * Whether the sums below a node are of all that was written before. Where another thread is hashing they are not,
     * though nothing is marked there.
     */
    private boolean isHashed(TreeNode node) {
        int first = leafOf(node.firstToken());
        int last = leafOf(node.lastToken());
        return store.writeLock().callLocked(() -> {
            DirtyLeaves.Run run = beingHashed;
            boolean isHashed =
                    !dirty.any(first, last) && (run == null || run.lastLeaf() < first || run.firstLeaf() > last);
            if (witness != null && isHashed && witness.isDue()) {
                witness.check(first, last, sums.classes, sums.ofLeaves);
            }
            return isHashed;
        });
    }

    /**
     * Hashes what has been written to under some nodes, as far as one piece of work goes. Blocks on the disk.
     *
     * @return whether their hashes are of all that had been written when this was called; what comes while others are
     * written to is for the next time, or no node that is written to all the
     *     time would ever be ready. When false, what is left takes more calls, later
     */
    boolean refresh(List<TreeNode> nodes) {
        if (nodes.stream().allMatch(this::isHashed)) {
            return true;
        }
        if (restsUntilNanos - nanoTime.getAsLong() > 0 || !hashing.compareAndSet(false, true)) {
            return false;
        }
        long begunNanos = nanoTime.getAsLong();
        int keysLeft = KEYS_MAX;
        try {
            for (TreeNode node : nodes) {
                keysLeft = hashBelow(node, keysLeft);
            }
            return keysLeft > 0;
        } finally {
            store.writeLock().lock();
            beingHashed = null;
            store.writeLock().unlock();
            long endNanos = nanoTime.getAsLong();
            long restMaxNanos = REST_MAX_NANOS * (KEYS_MAX - Math.max(0, keysLeft)) / KEYS_MAX;
            restsUntilNanos = endNanos + Math.min(restMaxNanos, REST * (endNanos - begunNanos));
            hashing.set(false);
        }
    }

    /**
     * Hashes the dirty leaves of a node while there are keys left that may be; returns how many are left then, none
     * when the node is not done.
     */
    private int hashBelow(TreeNode node, int keysMost) {
        int last = leafOf(node.lastToken());
        int keysLeft = keysMost;
        for (int at = leafOf(node.firstToken()); at <= last && keysLeft > 0; ) {
            Sums of;
            List<DirtyLeaves.Run> runs;
            store.writeLock().lock();
            try {
                of = sums;
                runs = dirty.takeAll(at, last, RUN_LEAVES_MAX);
                if (runs.isEmpty()) {
                    return keysLeft;
                }
                beingHashed = new DirtyLeaves.Run(runs.getFirst().firstLeaf(), runs.getLast().lastLeaf());
            } finally {
                store.writeLock().unlock();
            }
            keysLeft = hash(runs.stream().map(run -> new Scan(of, run)).toList(), keysLeft);
            at = runs.getLast().lastLeaf() + 1;
        }
        return keysLeft;
    }

    /**
     * Hashes leaves whose marks have been taken; those that are not come to are marked again. Random writes leave many
     * short runs, and handing one to another thread costs more than hashing it. Returns as {@link #hashBelow} does.
     */
    private int hash(List<Scan> scans, int keysMost) {
        int keysLeft = keysMost;
        boolean isDone = true;
        try {
            // It takes long and holds no lock, as marking does.
            aside.accept(() -> {
                int left = keysMost;
                for (int i = 0; i < scans.size() && left > 0; i++) {
                    scans.get(i).run(left);
                    left -= scans.get(i).keys;
                }
            });
        } finally {
            for (Scan scan : scans) {
                keysHashed.add(scan.keys);
                keysLeft -= scan.keys;
                if (scan.firstWithout() <= scan.run.lastLeaf()) {
                    dirty.mark(scan.firstWithout(), scan.run.lastLeaf());
                    isDone = false;
                }
            }
        }
        return isDone ? Math.max(1, keysLeft) : 0;
    }

    /** Reads some leaves and puts their sums in place, as far as one piece of work goes. */
    private final class Scan {
        private final Sums of;
        private final DirtyLeaves.Run run;
        private final SettledTimes.ByPartition settled = times.byPartition();
        /** The first leaf without its sum. */
        private int next;

        private int keys;

        Scan(Sums of, DirtyLeaves.Run run) {
            this.of = of;
            this.run = run;
            this.next = run.firstLeaf();
        }

        /**
         * The first leaf that has no good sum: some may have been made by times that are no longer those up to which
         * partitions are settled.
         */
        int firstWithout() {
            return times.byPartition() == settled ? next : run.firstLeaf();
        }

        void run(int keysMost) {
            if (witness != null) {
                witness.hashing(run.firstLeaf(), run.lastLeaf());
            }
            long[] ofLeaf = new long[of.classes.count()];
            long forgets = SettledTimes.NEVER;
            Forgotten forgotten = new Forgotten(store, times);
            Digest digest = new Digest();
            try (RecordCursor cursor = store.session().scanVersions(firstToken(run.firstLeaf()), lastToken(run.lastLeaf()))) {
                while (cursor.next()) {
                    int leaf = leafOf(cursor.key().token());
                    if (leaf != next) {
                        next = put(of, next, leaf, ofLeaf, forgets);
                        forgets = SettledTimes.NEVER;
                        if (keys >= keysMost) {
                            return;
                        }
                    }
                    long forgottenThrough = forgotten.through(cursor.key(), cursor.record());
                    if (!settled.isForgotten(cursor.key().token(), forgottenThrough)) {
                        ofLeaf[of.classes.classOf(cursor.key())] += digest.hash(cursor.key(), cursor.record());
                        forgets = Long.compareUnsigned(forgottenThrough, forgets) < 0 ? forgottenThrough : forgets;
                    }
                    keys++;
                }
            }
            next = put(of, next, run.lastLeaf() + 1, ofLeaf, forgets);
        }
    }

    /**
     * Puts the sums of a leaf in place, which are nothing from then on, and nothing for the empty ones up to
     * {@code nextLeaf}, exclusive; returns that.
     */
    private synchronized int put(Sums of, int leaf, int nextLeaf, long[] ofLeaf, long forgets) {
        forgetsAt[leaf] = forgets;
        Arrays.fill(forgetsAt, leaf + 1, nextLeaf, SettledTimes.NEVER);
        for (int i = 0; i < ofLeaf.length; i++) {
            of.ofLeaves[i][leaf] = ofLeaf[i];
            Arrays.fill(of.ofLeaves[i], leaf + 1, nextLeaf, 0);
            ofLeaf[i] = 0;
        }
        return nextLeaf;
    }

    /**
     * The hash of a node, a leaf or above, as it was when it was last hashed.
     *
     * @param share whose keys are counted, as {@link KeyClasses} says
     * @return 0 when it holds none
     */
    synchronized long hash(TreeNode node, int share) {
        Sums of = sums;
        int first = leafOf(node.firstToken());
        int last = leafOf(node.lastToken());
        long hash = 0;
        for (int i = 0; i < of.classes.count(); i++) {
            if (!of.classes.isIn(share, i)) {
                continue;
            }
            long[] ofLeaves = of.ofLeaves[i];
            for (int leaf = first; leaf <= last; leaf++) {
                hash += ofLeaves[leaf];
            }
        }
        return hash;
    }
}
