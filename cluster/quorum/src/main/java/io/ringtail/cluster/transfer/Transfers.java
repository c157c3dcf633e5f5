package io.ringtail.cluster.transfer;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.TokenBucket;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Everything that this node hands over: for each partition of which it is a replica, its records, to each member that
 * becomes a replica. At most {@value #CONCURRENT} hand-overs run at a time, at a limited rate, as long as the topology
 * says that the partition is under way.
 *
 * <p>Made by the node, on its control loop, to which it is confined except for {@link #progress}. A finished hand-over
 * stays finished through epochs that change something else. After a restart it begins again, which costs only the
 * comparison.
 */
public final class Transfers {
    private static final long TICK_MILLIS = 50;
    private static final int CONCURRENT = 4;

    /** So many more run to other data centers, because those mostly wait for answers. */
    private static final int CONCURRENT_FAR = 32;
    /** Between two complaints that a record is ahead of a member's clock. */
    private static final long COMPLAINT_MILLIS = 60_000;

    /**
     * How far this node is. Immutable.
     *
     * @param heldUp how many hand-overs wait because the clock of the member that they are for is too far behind a
     * record's time
     */
    public record Progress(long epoch, int done, int wanted, int heldUp, long records, long bytes, long bytesPerSecond) {
        public static final Progress NONE = new Progress(0, 0, 0, 0, 0, 0, 0);

        /** Of an epoch that is over only what was sent in all. */
        public Progress of(long epochInForce) {
            return epoch == epochInForce ? this : new Progress(epoch, 0, 0, 0, records, bytes, 0);
        }
    }

    private enum Phase {
        NEW,
        /** Nothing is to be handed over, so no timer wakes the loop. */
        IDLE,
        TICKING,
        STOPPED
    }

    /** The turn of what this node passes on as a gateway. */
    private static final int GATEWAY_TURN = -1;

    /**
     * @param turn see {@link Handover#turn}
     * @param before what should end first
     */
    private record Plan(int turn, List<FillOrder.Errand> before) {}

    /** One partition, one member. */
    public record Job(int partition, long target) implements Comparable<Job> {
        @Override
        public int compareTo(Job other) {
            int byPartition = Integer.compare(partition, other.partition);
            return byPartition != 0 ? byPartition : Long.compare(target, other.target);
        }
    }

    private final Store store;
    private final Loop loop;
    private final Handover.Means means;
    private final MessageWriter writer = new MessageWriter();
    private final LongSupplier hintsWaiting;
    /** All there are. Sorted, as the others, so that a simulation always goes the same way. */
    private final Map<Job, Handover> handovers = new TreeMap<>();
    /** Those that have their turn. */
    private final Map<Job, Handover> current = new TreeMap<>();
    /** Those that wait for their turn. */
    private final TreeSet<Handover> waiting = new TreeSet<>(Comparator.<Handover>comparingInt(each -> each.turn)
            .thenComparingInt(each -> each.partition)
            .thenComparingLong(each -> each.target));

    private final TreeSet<Handover> waitingFar = new TreeSet<>(waiting.comparator());

    /** Those that wait for hand-overs of other members: see {@link FillOrder}. */
    private final Map<Handover, List<FillOrder.Errand>> following = new TreeMap<>(waiting.comparator());

    private Predicate<FillOrder.Errand> isAwaited = _ -> false;

    /** Those that failed, until it is time to try them again, soonest first. */
    private final PriorityQueue<Handover> resting = new PriorityQueue<>(
            Comparator.comparingLong(Handover::notBeforeNanos).thenComparingInt(each -> each.partition).thenComparingLong(each -> each.target));

    private final long selfId;
    /** Written by the control loop, read by threads that read pages. */
    private volatile Ring ring;

    private Supplier<Amnesia> amnesia = () -> Amnesia.NONE;
    private Phase phase = Phase.NEW;
    private final TokenBucket rate;
    private final TokenBucket farRate;
    private long complainedNanos;
    private boolean hasComplained;
    /** By member. */
    private final Map<Long, Pace> paces = new TreeMap<>();
    private int doneCount;
    private Forecast forecast = new Forecast(0);
    private volatile Forecast.Headway headway = Forecast.Headway.NONE;
    /** As of the last tick. */
    private int heldUp;

    private long records;
    private long bytes;
    private long rateNanos;
    private long rateBytes;
    private long measuredRate;
    private volatile Progress progress = Progress.NONE;

    private final Handover.Owner owner = new Handover.Owner() {
        @Override
        public Store store() {
            return store;
        }

        @Override
        public Ring ring() {
            return ring;
        }

        @Override
        public boolean mayHaveForgotten(int partition) {
            // Nobody relies on a gateway, and it cannot catch up before the move has ended.
            return amnesia.get().covers(partition)
                    && Arrays.binarySearch(
                                    ring.keepersOf(partition), ring.topology().indexOf(selfId))
                            >= 0;
        }

        @Override
        public boolean mayCarry(Handover asking) {
            return phase != Phase.STOPPED
                    && rate.isOpen(loop.nanoTime())
                    && (!isFar(asking) || farRate.isOpen(loop.nanoTime()));
        }

        @Override
        public void carried(Handover by, long moreRecords, long moreBytes) {
            farRate.spend(isFar(by) ? moreBytes : 0);
            rate.spend(moreBytes);
            records += moreRecords;
            bytes += moreBytes;
        }

        @Override
        public long restNanos(Handover of, TransferPage page, long tookNanos) {
            return paces.computeIfAbsent(of.target, target -> new Pace())
                    .restNanos(page.bytes(), tookNanos, loop.nanoTime());
        }

        @Override
        public void ended(Handover done) {
            if (current.remove(jobOf(done)) != null) {
                doneCount++;
            }
            goOn();
        }

        @Override
        public void rests(Handover failed) {
            if (current.remove(jobOf(failed)) != null) {
                resting.add(failed);
            }
        }

        @Override
        public void tooFarAhead(Handover refused, long recordHlc) {
            complain(refused, recordHlc);
        }
    };

    /**
     * @param ring in force until {@link #ringChanged}
     * @param hintsWaiting how many writes this node keeps for other members; asked on the control loop
     */
    public Transfers(
            long selfId,
            Store store,
            Ring ring,
            Loop loop,
            RecordCarrier carrier,
            StreamRates rates,
            Set<Flaw> flaws,
            LongSupplier hintsWaiting,
            StoreListener listener) {
        this.selfId = selfId;
        this.store = store;
        this.ring = ring;
        this.loop = loop;
        this.means = new Handover.Means(loop, carrier, listener, flaws);
        this.hintsWaiting = hintsWaiting;
        this.rateNanos = loop.nanoTime();
        this.rate = new TokenBucket(
                rates.bytesPerSecond(), 2 * TICK_MILLIS, CONCURRENT * (long) TransferPage.MAX_BYTES, rateNanos);
        this.farRate = new TokenBucket(rates.farBytesPerSecond(), 2 * TICK_MILLIS, TransferPage.MAX_BYTES, rateNanos);
    }

    /** Has hand-overs over the distance wait for those of other members. */
    public void takeTurnsWith(OtherSenders others) {
        isAwaited = errand -> others.isAwaited(errand, ring.epoch());
    }

    /**
     * Lets hand-overs begin. Called once.
     *
     * @param forgotten what this node must not hand over yet, because it would count as all that it has accepted
     */
    public void start(Supplier<Amnesia> forgotten) {
        amnesia = forgotten;
        phase = phase == Phase.NEW ? Phase.IDLE : phase;
        maybeBeginTicks();
    }

    private void maybeBeginTicks() {
        if (phase == Phase.IDLE && !handovers.isEmpty()) {
            phase = Phase.TICKING;
            rateNanos = loop.nanoTime();
            loop.scheduleTick(this::tick, TICK_MILLIS);
        }
    }

    public void stop() {
        phase = Phase.STOPPED;
        handovers.values().forEach(Handover::cancel);
    }

    /** Begins what is to be handed over by this ring, and leaves what is not any more. */
    public void ringChanged(Ring now) {
        boolean sameKeyspaces = ring.topology().keyspaces().equals(now.topology().keyspaces());
        ring = now;
        Map<Job, Plan> plans = wanted(now);
        handovers.entrySet().removeIf(entry -> {
            // What a gateway has passed on must not count as the hand-over of an old replica in a later move.
            boolean isOver = !sameKeyspaces
                    || !plans.containsKey(entry.getKey())
                    || entry.getValue().turn == GATEWAY_TURN
                    || following.containsKey(entry.getValue());
            if (isOver) {
                leave(entry.getKey(), entry.getValue());
            }
            return isOver;
        });
        forecast = handovers.isEmpty() ? new Forecast(loop.nanoTime()) : forecast;
        // What was sent by other keyspaces need not be all that is to be sent by these.
        plans.forEach((job, plan) -> {
            if (!handovers.containsKey(job)) {
                Handover begun = new Handover(owner, means, job.partition(), job.target(), plan.turn);
                handovers.put(job, begun);
                if (plan.before.isEmpty()) {
                    queue(begun);
                } else {
                    following.put(begun, plan.before);
                }
            }
        });
        tell();
        maybeBeginTicks();
    }

    private void leave(Job job, Handover left) {
        left.cancel();
        doneCount -= left.isDone() ? 1 : 0;
        boolean ignored = current.remove(job) != null
                || waiting.remove(left)
                || waitingFar.remove(left)
                || following.remove(left) != null
                || resting.remove(left);
    }

    private void queue(Handover handover) {
        (isFar(handover) ? waitingFar : waiting).add(handover);
    }

    private boolean isFar(Handover handover) {
        return ring.datacenterOf(handover.target) != ring.datacenterOf(selfId);
    }

    private static Job jobOf(Handover handover) {
        return new Job(handover.partition, handover.target);
    }

    /**
     * What is to be handed over by this node, and in which turn: first the partitions of which it is the first replica,
     * then those of which it is the second, and so on. So each partition's replicas do not send the same at the same
     * time, and the later ones find that it is there already.
     */
    private Map<Job, Plan> wanted(Ring of) {
        Map<Job, Plan> jobs = new TreeMap<>();
        Topology topology = of.topology();
        int self = topology.indexOf(selfId);
        if (!topology.transition().isMoving() || self < 0) {
            return jobs;
        }
        for (int partition = 0; partition < topology.partitions(); partition++) {
            FillOrder order = new FillOrder(of, partition);
            for (Keyspace keyspace : topology.keyspaces()) {
                ReplicaSet replicas = of.replicasOf(keyspace, partition);
                int turn = replicas.placeBefore(self);
                if (turn < 0) {
                    continue;
                }
                for (int receiver : replicas.receivers()) {
                    if (receiver != self) {
                        List<FillOrder.Errand> before = order.before(self, receiver);
                        // Turn 0 compares no hashes, because it expects the receiver to have nothing.
                        boolean findsRecords = replicas.isBefore(receiver) || !before.isEmpty();
                        jobs.merge(
                                new Job(
                                        partition,
                                        topology.members().get(receiver).id()),
                                new Plan(Math.max(turn, findsRecords ? 1 : 0), before),
                                (one, other) -> one.turn <= other.turn ? one : other);
                    }
                }
            }
            for (int served : order.servedBy(self)) {
                jobs.putIfAbsent(
                        new Job(partition, topology.members().get(served).id()),
                        new Plan(GATEWAY_TURN, order.before(self, served)));
            }
        }
        return jobs;
    }

    private void tick() {
        if (phase == Phase.STOPPED) {
            return;
        }
        // The rate that is told has to fall to zero first.
        if (handovers.isEmpty() && measuredRate == 0 && rateBytes == bytes) {
            phase = Phase.IDLE;
        } else {
            loop.scheduleTick(this::tick, TICK_MILLIS);
        }
        List<Handover> released = following.entrySet().stream()
                .filter(each -> each.getValue().stream().noneMatch(isAwaited))
                .map(Map.Entry::getKey)
                .toList();
        released.forEach(following::remove);
        released.forEach(this::queue);
        heldUp = (int) Stream.concat(resting.stream(), current.values().stream()).filter(Handover::isHeldUp).count();
        goOn();
        headway = forecast.tick(handovers.values(), current.values(), loop.nanoTime());
    }

    /** As of about now. Safe for concurrent use. */
    public Forecast.Headway headway() {
        return headway;
    }

    private void goOn() {
        measure();
        long now = loop.nanoTime();
        while (!resting.isEmpty() && now - resting.element().notBeforeNanos() >= 0) {
            Handover rested = resting.remove();
            queue(rested);
        }
        // Those among them that wait for nothing but the rate.
        List.copyOf(current.values()).forEach(Handover::resume);
        while (!waiting.isEmpty() && current.size() - countFar() < CONCURRENT) {
            begin(waiting.removeFirst());
        }
        while (!waitingFar.isEmpty() && countFar() < CONCURRENT_FAR) {
            begin(waitingFar.removeFirst());
        }
        tell();
    }

    private long countFar() {
        return current.values().stream().filter(this::isFar).count();
    }

    private void begin(Handover next) {
        current.put(jobOf(next), next);
        next.resume();
    }

    private void complain(Handover refused, long recordHlc) {
        long now = loop.nanoTime();
        if (!hasComplained || now - complainedNanos >= TimeUnit.MILLISECONDS.toNanos(COMPLAINT_MILLIS)) {
            hasComplained = true;
            complainedNanos = now;
            means.listener().backgroundFailure(
                    "handing over partition " + refused.partition + " to node " + String.format(Locale.ROOT, "%012x", refused.target),
                    new IOException("a record of it has the time " + Instant.ofEpochMilli(HybridLogicalClock.millis(recordHlc))
                            + ", further ahead of that node's clock than its clock-drift-max; it is tried again until it is not"));
        }
    }

    private void measure() {
        long now = loop.nanoTime();
        long passed = now - rateNanos;
        if (passed >= TimeUnit.SECONDS.toNanos(1)) {
            measuredRate = (long) ((double) (bytes - rateBytes) * TimeUnit.SECONDS.toNanos(1) / passed);
            rateNanos = now;
            rateBytes = bytes;
        }
    }

    private void tell() {
        progress = new Progress(ring.epoch(), doneCount, handovers.size(), heldUp, records, bytes, measuredRate);
    }

    /** How far this node is, as of about now. Safe for concurrent use. */
    public Progress progress() {
        return progress;
    }

    // ---- telling others

    /** Answers who asks how far this node is. */
    public void request(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        boolean withJobs = body.readBoolean();
        body.finish();
        Calls.beginReply(writer, MessageType.TRANSFERS_REPLY, id);
        (withJobs ? status() : brief()).write(writer, from.version());
        from.send(writer.bytes(), 0, writer.size());
    }

    private TransferStatus brief() {
        tell();
        return new TransferStatus(progress, hintsWaiting.getAsLong(), List.of());
    }

    /** How far this node is. */
    public TransferStatus status() {
        tell();
        List<Job> done = handovers.values().stream().filter(Handover::isDone).map(Transfers::jobOf).toList();
        return new TransferStatus(progress, hintsWaiting.getAsLong(), done);
    }
}
