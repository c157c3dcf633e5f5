package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.RangeRepair.Surroundings;
import io.ringtail.cluster.changes.ChangeServer;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.replica.ReplicaClock;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.settle.Books;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.TokenBucket;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreStatistics;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the comparisons of a node with all other replicas, over and over, and repairs the differences. Without it a
 * replica that missed a write, for which no hint was kept, would get the write only when the key is read.
 *
 * <p>A cycle covers everything that this node shares with others, in a new random order each time, spread evenly over
 * the time that the {@link CyclePlanner} gives it. While nothing differs, it costs one message for every {@value
 * RepairJobs#PARTITIONS_MAX} partitions and replica. Both nodes of a pair do this, independently. Commands may ask for
 * the repair of a range, a partition or everything.
 *
 * <p>Comparisons run on one event loop and its links, like all messages with data; reading and hashing run on other
 * threads. {@code repair-rate} limits the messages, {@link LeafHashes} limits the hashing, and both wait while flushes
 * or writes are behind.
 *
 * <p>Made by the node before its loops, started when the node is a member. Any thread may ask for a repair.
 */
public final class AntiEntropy {
    /** Rounds and single ranges under way at one time, the cycle apart. */
    private static final int ASKED_MAX = 64;

    /** How often a node that shares nothing looks whether it does now, at most. */
    private static final long IDLE_MILLIS = 1_000;
    /** No node that was started waits longer for its first cycle, whatever the interval. */
    private static final long FIRST_MILLIS_MAX = 10_000;

    /** What of the rate is not used within so long is forgone. */
    private static final long BURST_MILLIS = 200;

    /**
     * The loop whose links are used: its calls; whether a member can be asked; whether clients' writes are to be let
     * ahead.
     */
    public record Carrier(Loop loop, Calls calls, LongPredicate isReachable, BooleanSupplier isCongested) {}

    private final long selfId;
    private final Store store;
    private final RandomGenerator random;
    private final Books books;
    private final boolean trustsAnyCycle;
    private final RepairCounters counters = new RepairCounters();
    private final LocalReplica here;
    private final AtomicInteger asked = new AtomicInteger();
    private volatile RepairOptions options;
    private volatile boolean stopped;
    private volatile EqualSlots equalSlots = EqualSlots.NONE;
    private final CyclePlanner planner = new CyclePlanner();
    /** Shuffles the jobs of a cycle. Confined to the loop. */
    private final Random order = new Random(0);
    private volatile @Nullable Surroundings started;
    /** By how many intervals there have been cycles; only those by the last go on. Confined to the loop. */
    private int intervals;

    /**
     * @param ring as it is before there is one
     * @param monotonic whose clock only goes forward, and whose threads hash; nothing is run on the loop itself
     */
    public AntiEntropy(
            long selfId,
            Store store,
            SettledTimes times,
            Books books,
            RingView ringView,
            Ring ring,
            ReplicaClock clock,
            Loop monotonic,
            RandomGenerator random,
            RepairOptions options,
            Set<Flaw> flaws) {
        this.selfId = selfId;
        this.trustsAnyCycle = flaws.contains(Flaw.WHOLE_WITHOUT_ALL);
        this.store = store;
        this.random = random;
        this.options = options;
        this.books = books;
        LeafHashes leaves = new LeafHashes(
                store, times, options.leafBits(), ring, monotonic::nanoTime, monotonic::runUnhurried, flaws);
        RepairedData data = new RepairedData(store, times, ringView, clock, flaws);
        this.here = new LocalReplica(ringView, clock, leaves, new RangeReader(store, times, leaves), data);
    }

    /** Answers other members on one loop. */
    public RepairServer server(Loop loop, Runnable beginTurn) {
        return new RepairServer(here, counters, loop, beginTurn);
    }

    /** Answers CHANGES on the loop of a server. */
    public void serveChanges(ChangeServer server, ReplyPath from, long id, MessageReader body) {
        ChangeDigests.serve(here, server, from, id, body);
    }

    /** Begins the first cycle, some time within an interval. An empty store is compared before its data come. */
    public void start(Carrier carrier) {
        Loop loop = carrier.loop;
        TokenBucket rate = new TokenBucket(options.bytesPerSecond(), BURST_MILLIS, RangeReader.BATCH_BYTES, loop.nanoTime());
        Surroundings begun = new Surroundings(
                loop,
                carrier.calls,
                carrier.isReachable,
                here,
                rate,
                () -> carrier.isCongested.getAsBoolean() || store.throttleNanos() > 0,
                () -> stopped,
                counters,
                true);
        // Drawn here: on the control loop, which the random numbers are confined to.
        order.setSeed(random.nextLong());
        started = begun;
        long firstMax = store.isEmpty() ? IDLE_MILLIS : FIRST_MILLIS_MAX;
        long first = Math.min(random.nextLong(options.intervalMillis() + 1), firstMax);
        loop.execute(() -> beginCycles(begun, first));
    }

    /**
     * Lets a node that may have forgotten writes catch up. After {@link #start}.
     *
     * @param isReelected whether all leaders of a partition were elected after this node's start
     */
    public void catchUp(CatchUp catchUp, IntPredicate isReelected) {
        catchUp.start(Objects.requireNonNull(started), isReelected);
    }

    /** Has most cycles leave out what is known to be equal. */
    public void skip(EqualSlots known) {
        equalSlots = known;
    }

    /** Ends it all: what is under way ends unheard. */
    public void stop() {
        stopped = true;
    }

    /** What was held in some ranges may have been dropped. For any thread. */
    public void discarded(TokenRanges ranges) {
        for (int i = 0; i < ranges.count(); i++) {
            here.leaves().mark(ranges.first(i), ranges.last(i));
        }
    }

    /** Partitions are settled through other times than before. */
    public void timesChanged() {
        here.leaves().timesChanged();
    }

    /** Another ring has been adopted. */
    public void ringChanged(Ring ring) {
        here.leaves().ring(ring);
    }

    /**
     * Changes {@code repair-rate} and {@code repair-interval}. When the interval is another the cycle under way ends,
     * and one by the new interval begins.
     */
    public void pace(long bytesPerSecond, long intervalMillis) {
        boolean isOtherInterval = intervalMillis != options.intervalMillis();
        options = options.withPace(bytesPerSecond, intervalMillis);
        Surroundings begun = started;
        if (begun != null) {
            begun.loop().execute(() -> {
                begun.rate().bytesPerSecond(bytesPerSecond, begun.loop().nanoTime());
                if (isOtherInterval) {
                    beginCycles(begun, 0);
                }
            });
        }
    }

    public RepairCounters counters() {
        return counters;
    }

    /** Leaves that were written to since they were hashed, or that never have been. */
    public int dirtyLeaves() {
        return here.leaves().dirtyCount();
    }

    public long keysHashed() {
        return here.leaves().keysHashed();
    }

    // ---- the cycle

    /** Ends the cycles by another interval, unheard, and begins those by the one of now, if there is any. */
    private void beginCycles(Surroundings begun, long firstMillis) {
        int number = ++intervals;
        long interval = options.intervalMillis();
        if (interval > 0) {
            Surroundings around = begun.endingWhen(() -> stopped || intervals != number);
            begun.loop().schedule(() -> cycle(around, interval), firstMillis);
        }
    }

    private void cycle(Surroundings around, long interval) {
        if (around.isStopped().getAsBoolean()) {
            return;
        }
        Ring ring = here.ringView().ring();
        // Before anything is compared: what is closed by now is on some replica, or never will be.
        long closed = books.closedByAll(ring.epoch());
        long noted = books.notedWhole(ring.epoch());
        List<RepairJobs.Job> jobs = new ArrayList<>(RepairJobs.of(ring, selfId));
        if (jobs.isEmpty()) {
            // Nobody else keeps what this node does.
            books.whole(ring.epoch(), closed);
            books.announceWhole(ring.epoch(), noted);
            around.loop().schedule(() -> cycle(around, interval), Math.min(interval, IDLE_MILLIS));
            return;
        }
        Collections.shuffle(jobs, order);
        long beganNanos = around.loop().nanoTime();
        StoreStatistics stored = store.statistics();
        CyclePlanner.Cycle planned = planner.begin(interval, stored.memtableEntries() + stored.tableEntries());
        long pauseMillis = Math.max(1, planned.spanMillis() / jobs.size());
        new RepairRound(around, ring, jobs, pauseMillis, report -> {
                    boolean isWhole = report.isWhole() || trustsAnyCycle;
                    if (isWhole) {
                        counters.cycleEnded(here.clock().nowMillis());
                        becomeWhole(around, ring.epoch(), closed, noted);
                    }
                    long tookMillis = (around.loop().nanoTime() - beganNanos) / 1_000_000;
                    long leftMillis = planner.end(planned, isWhole, interval) - tookMillis;
                    around.loop().schedule(() -> cycle(around, interval), Math.max(pauseMillis, leftMillis));
                })
                .skipping(planned.comparesAll() ? EqualSlots.NONE : equalSlots)
                .next();
    }

    /** Everything was compared with everybody: once it is durable here, this node says so. */
    private void becomeWhole(Surroundings begun, long epoch, long closed, long noted) {
        if (closed == 0) {
            return;
        }
        // When there is no room for it the next cycle is as good.
        boolean ignored = begun.loop().offload(() -> {
            try {
                here.data().sync();
            } catch (IOException e) {
                // The store has told its listener why, whichever of writing and syncing failed. The next cycle is
                // another try.
                return;
            }
            books.whole(epoch, closed);
            books.announceWhole(epoch, noted);
        });
    }

    // ---- what is asked for

    private static RepairReport failed(String why) {
        return new RepairReport(0, 1, 0, 0, 0, 0, why);
    }

    /** Runs something on the loop, unless too much is under way already. */
    private void ask(Consumer<RepairReport> listener, Consumer<Surroundings> what) {
        Surroundings begun = started;
        if (begun == null || stopped) {
            listener.accept(failed("the node is not running"));
        } else if (asked.incrementAndGet() > ASKED_MAX) {
            asked.decrementAndGet();
            listener.accept(failed("too many repairs are under way"));
        } else {
            begun.loop().execute(() -> what.accept(begun));
        }
    }

    /** The listener of something that was asked for, which stops counting as under way at its end. */
    private Consumer<RepairReport> counted(Consumer<RepairReport> listener) {
        return report -> {
            asked.decrementAndGet();
            listener.accept(report);
        };
    }

    /**
     * Compares with all other replicas, at once, all that this node has of a partition; of -1: of all partitions.
     *
     * @param listener told once, when it is over; must not block
     */
    public void repair(int partition, Consumer<RepairReport> listener) {
        ask(listener, begun -> {
            Ring ring = here.ringView().ring();
            long closed = books.closedByAll(ring.epoch());
            long noted = books.notedWhole(ring.epoch());
            List<RepairJobs.Job> jobs =
                    partition < 0 ? RepairJobs.of(ring, selfId) : RepairJobs.of(ring, selfId, partition);
            Consumer<RepairReport> ended = counted(report -> {
                if (report.isWhole() && partition < 0) {
                    becomeWhole(begun, ring.epoch(), closed, noted);
                }
                listener.accept(report);
            });
            new RepairRound(begun, ring, jobs, 0, ended).next();
        });
    }

    /**
     * Makes what this node and another replica share of some slots the same. On the loop.
     *
     * @param told whether that has been done for all of them; not from within this call
     */
    public void repairSlots(long memberId, Ring ring, BitSet slots, Consumer<Boolean> told) {
        repairSlots(Objects.requireNonNull(started), memberId, ring, slots, told);
    }

    /** The same for clients that wait. It neither keeps to {@code repair-rate} nor uses that up. */
    public void repairSlotsAtOnce(long memberId, Ring ring, BitSet slots, Consumer<Boolean> told) {
        repairSlots(Objects.requireNonNull(started).unlimited(), memberId, ring, slots, told);
    }

    private void repairSlots(Surroundings begun, long memberId, Ring ring, BitSet slots, Consumer<Boolean> told) {
        List<RepairJobs.Job> jobs = RepairJobs.ofSlots(ring, selfId, memberId, slots);
        Consumer<RepairReport> listener = report -> told.accept(!jobs.isEmpty() && report.isWhole());
        begun.loop().execute(new RepairRound(begun, ring, jobs, 0, listener)::next);
    }

    /**
     * Gets all that a member has more of in some partitions, of the keys that are replicated in some way. The member
     * gets nothing, and may still be receiving the partitions. On the loop.
     *
     * @param told whether that has been done for all of them; not from within this call
     */
    public void fetchPartitions(
            long memberId, Ring ring, Replication replication, BitSet partitions, Consumer<Boolean> told) {
        Surroundings begun = Objects.requireNonNull(started).unlimited().fetchingOnly();
        int share = replication.isPerDatacenter()
                ? KeyClasses.ofDatacenters(KeyClasses.byDatacenter(ring).indexOf(replication))
                : KeyClasses.ofFactor(replication.count());
        // A search waits for this, and one job takes the fewest round trips.
        List<RepairJobs.Job> jobs = partitions.isEmpty()
                ? List.of()
                : List.of(new RepairJobs.Job(memberId, share, partitions.stream().boxed().toList()));
        Consumer<RepairReport> listener = report -> told.accept(report.isWhole());
        RepairRound round = new RepairRound(begun, ring, jobs, 0, listener).skipping(equalSlots);
        begun.loop().execute(round::next);
    }

    /** Runs a {@link ChangePull}. On the loop; the outcome is not told from within this call. */
    public void pullChanges(
            long memberId, ChangePosition from, BooleanSupplier isUrgent, Consumer<ChangePull.Outcome> told) {
        new ChangePull(Objects.requireNonNull(started), memberId, from, isUrgent, told).askForPage();
    }

    /**
     * Tells in which sixteenths of a partition a member holds something else than this node, whoever is a replica
     * there. Waits neither for clients nor for the rate, since little is sent and who asks waits for it.
     *
     * @param told on the loop, once and not from within; null when it cannot be told
     */
    public void differing(long memberId, int partition, Consumer<@Nullable TokenRanges> told) {
        Surroundings begun = Objects.requireNonNull(started, "not started");
        begun.loop().execute(() -> {
            TreeNode whole = TreeNode.ofPartition(here.ringView().ring(), partition);
            TokenRanges.Builder differing = new TokenRanges.Builder();
            Consumer<RepairReport> ended = report -> told.accept(report.isWhole() ? differing.build() : null);
            new RangeRepair(begun.unlimited(), memberId, List.of(whole), KeyClasses.ALL, differing, ended).start();
        });
    }

    /**
     * Compares what this node and a member hold in a range. Either may, but need not be a replica of the range.
     *
     * @param fromToken inclusive, as is {@code throughToken}; both unsigned
     * @param share only keys of a share, as {@link KeyClasses} says
     * @param mends whether each is given what the other has more of; if not, {@link RepairReport#leavesDiffering} is 0
     *     when both hold the same
     */
    void range(
            long memberId, long fromToken, long throughToken, int share, boolean mends,
            Consumer<RepairReport> listener) {
        List<TreeNode> nodes = TreeNode.covering(fromToken, throughToken);
        TokenRanges.Builder differing = mends ? null : new TokenRanges.Builder();
        ask(listener, begun -> new RangeRepair(begun, memberId, nodes, share, differing, counted(listener)).start());
    }

    /** How a member's part of a partition compares with this node's. */
    public record Comparison(long memberId, boolean isKnown, boolean isEqual, String failure) {}

    /**
     * The hash of a partition and how the other replicas' compare; {@code root} is of all that this node holds of it.
     */
    public record Comparisons(long root, List<Comparison> members) {}

    /** Compares a partition with all other replicas, without changing anything. Told on the loop. */
    public void compare(int partition, Consumer<Comparisons> listener) {
        Ring ring = here.ringView().ring();
        List<RepairJobs.Job> jobs = RepairJobs.of(ring, selfId, partition);
        compareNext(ring, partition, jobs, new ArrayList<>(), listener);
    }

    private void compareNext(
            Ring ring, int partition, List<RepairJobs.Job> jobs, List<Comparison> known, Consumer<Comparisons> listener) {
        if (known.size() == jobs.size()) {
            long root = here.leaves().hash(TreeNode.ofPartition(ring, partition), KeyClasses.ALL);
            listener.accept(new Comparisons(root, known));
            return;
        }
        RepairJobs.Job job = jobs.get(known.size());
        range(job.memberId(), ring.firstToken(partition), ring.lastToken(partition), job.share(), false, report -> {
            String failure = report.failure();
            known.add(new Comparison(
                    job.memberId(), failure == null, report.leavesDiffering() == 0, failure == null ? "" : failure));
            compareNext(ring, partition, jobs, known, listener);
        });
    }
}
