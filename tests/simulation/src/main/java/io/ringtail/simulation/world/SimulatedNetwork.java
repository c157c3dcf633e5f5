package io.ringtail.simulation.world;

import io.ringtail.cluster.transport.Pairing;
import io.ringtail.cluster.transport.Pings;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What lies between machines: who can hear whom, how late, and which links break. Links themselves keep the promise of
 * {@code Transport}: each message once, in order, or the link breaks; but one link may overtake another, and what was
 * on its way when a link broke may have arrived or not.
 *
 * <p>A cut loses nothing by itself: as with TCP, what was sent waits, and arrives late when the cut ends before the
 * link has been given up.
 *
 * <p>{@link Pings} decides when links rest, as in a server. Pings are counted, but to save time they are no events: one
 * pulse serves all links, and a peer that can be heard answers at once.
 *
 * <p>Made by the {@link SimulatedWorld}. Confined to its thread.
 */
public final class SimulatedNetwork {
    private static final long MIN_LATENCY_NANOS = 100_000;
    private static final long JITTER_NANOS = 400_000;
    /** One batch in so many is held up for longer. */
    private static final int HELD_UP_ONE_IN = 100;

    private static final long HELD_UP_NANOS = 20_000_000;
    /** How long a silent link lasts: at least, and how much longer at most. */
    private static final long GIVEN_UP_MIN_NANOS = 1_000_000_000;

    private static final long GIVEN_UP_SPREAD_NANOS = 1_500_000_000;
    private static final long MEMBERS_MAX = 1024;

    private final SimulatedWorld world;
    private final RandomGenerator random;
    private final Map<String, TreeMap<Integer, SimulatedTransport>> listening = new LinkedHashMap<>();
    private final Set<SimulatedLink> links = new LinkedHashSet<>();
    /** Pairs (from, to) that cannot be heard. */
    private final BitSet cuts = new BitSet();
    /** What is added to the latency, at most, of a pair (from, to). */
    private final Map<Integer, Long> slowness = new HashMap<>();

    private final long[] handledMessages = new long[(int) MEMBERS_MAX];
    private final long[] sentMessages = new long[(int) MEMBERS_MAX];
    private long pings;
    private BiPredicate<SimulatedMachine, SimulatedMachine> areFar = (_, _) -> false;
    private long distanceNanos;
    private long farBytes;
    private long pulseMillis;
    private boolean pulses;

    private double duplicateProbability;
    private IntPredicate mayBeDuplicated = type -> false;
    private Loss loss = (from, to, type) -> false;
    private IntPredicate exhaustsHeap = type -> false;
    private Traffic traffic = new Traffic(0, 0, 0);

    /** @param batches times that messages were put on a link: those of one turn for one peer go together */
    public record Traffic(long messages, long batches, long bytes) {}

    SimulatedNetwork(SimulatedWorld world) {
        this.world = world;
        this.random = world.newRandom();
    }

    // ---- for nodes

    /**
     * Opens a loop's links, and listens for others' at the machine's address. It is silent until
     * {@link SimulatedTransport#start}.
     *
     * @param kind which loops talk to each other: 0 the control loop, from 1 on the loops for data; when the other side
     * has fewer of these they are shared
     */
    public SimulatedTransport open(SimulatedLoop loop, int kind, long memberId, Dialect dialect) {
        String address = address(loop.machine().host(), SimulatedMachine.NODE_PORT);
        TreeMap<Integer, SimulatedTransport> ofNode = listening.computeIfAbsent(address, unused -> new TreeMap<>());
        Map<Long, Pings.Doubts> doubts = ofNode.isEmpty() ? new HashMap<>() : ofNode.firstEntry().getValue().doubts();
        SimulatedTransport transport = new SimulatedTransport(this, loop, kind, memberId, dialect, doubts);
        ofNode.put(kind, transport);
        if (!pulses) {
            pulses = true;
            world.afterMillis(Pings.PULSE_MILLIS, this::pulse);
        }
        return transport;
    }

    /** For how long all machines that are on stay paused. That may be months, which must cost no pulses. */
    long sleepNanos() {
        return world.machines().stream()
                .filter(SimulatedMachine::isOn)
                .mapToLong(machine -> Math.max(0, machine.pausedUntilNanos() - world.nowNanos()))
                .min()
                .orElse(0);
    }

    private void pulse() {
        world.after(Math.max(TimeUnit.MILLISECONDS.toNanos(Pings.PULSE_MILLIS), sleepNanos()), this::pulse);
        pulseMillis += Pings.PULSE_MILLIS;
        for (TreeMap<Integer, SimulatedTransport> ofNode : listening.values()) {
            for (SimulatedTransport transport : ofNode.values()) {
                transport.pulse(ofNode.lastKey());
            }
        }
    }

    long pulseMillis() {
        return pulseMillis;
    }

    static String address(String host, int port) {
        return host + ":" + port;
    }

    /** Who answers at an address now; null when nobody does. */
    @Nullable SimulatedTransport answering(SimulatedMachine from, String host, int port, int kind) {
        TreeMap<Integer, SimulatedTransport> transports = listening.get(address(host, port));
        if (transports == null || transports.isEmpty()) {
            return null;
        }
        SimulatedTransport found = transports.get(kind);
        if (found == null && kind > 0 && transports.lastKey() > 0) {
            found = transports.get(1 + Pairing.servingLoop(kind - 1, transports.lastKey()));
        }
        if (found == null || !found.isStarted() || !canTalk(from, found.loop().machine())) {
            return null;
        }
        return found;
    }

    void established(SimulatedLink link) {
        links.add(link);
    }

    SimulatedWorld world() {
        return world;
    }

    RandomGenerator random() {
        return random;
    }

    // ---- how messages travel

    /** When something sent now arrives. */
    long arrivalNanos(SimulatedMachine from, SimulatedMachine to) {
        long latency = MIN_LATENCY_NANOS + random.nextLong(JITTER_NANOS);
        if (world.costs() == null && random.nextInt(HELD_UP_ONE_IN) == 0) {
            latency += random.nextLong(HELD_UP_NANOS);
        }
        Long slow = slowness.isEmpty() ? null : slowness.get(pair(from, to));
        if (slow != null) {
            latency += random.nextLong(slow);
        }
        return world.nowNanos() + latency + (areFar.test(from, to) ? distanceNanos : 0);
    }

    /** Adds a fixed delay in each direction between some machines. */
    public void distance(BiPredicate<SimulatedMachine, SimulatedMachine> between, long nanos) {
        areFar = between;
        distanceNanos = nanos;
    }

    /** What has been sent over the {@link #distance}. */
    public long farBytes() {
        return farBytes;
    }

    void sent(SimulatedMachine from, SimulatedMachine to, int messageCount, int byteCount) {
        sentMessages[from.index()] += messageCount;
        farBytes += areFar.test(from, to) ? byteCount : 0;
        handledMessages[from.index()] += messageCount;
        handledMessages[to.index()] += messageCount;
        traffic = new Traffic(traffic.messages + messageCount, traffic.batches + 1, traffic.bytes + byteCount);
    }

    void sentPingOrPong(SimulatedMachine from) {
        sentMessages[from.index()]++;
        pings++;
    }

    /** Of all machines. {@link #traffic} and {@link #messagesHandledBy} leave them out. */
    public long pingsAndPongs() {
        return pings;
    }

    /** Pings and pongs included. */
    public long messagesSentBy(SimulatedMachine machine) {
        return sentMessages[machine.index()];
    }

    /** Whether a request of that type is to arrive once more. */
    boolean arrivesTwice(int type) {
        return duplicateProbability > 0 && mayBeDuplicated.test(type) && random.nextDouble() < duplicateProbability;
    }

    public Traffic traffic() {
        return traffic;
    }

    /** Those that a machine has sent, and those that it was sent. */
    public long messagesHandledBy(SimulatedMachine machine) {
        return handledMessages[machine.index()];
    }

    // ---- bad luck

    private static int pair(SimulatedMachine from, SimulatedMachine to) {
        return (int) (from.index() * MEMBERS_MAX + to.index());
    }

    /** Whether nothing sent from the one arrives at the other. */
    public boolean isCut(SimulatedMachine from, SimulatedMachine to) {
        return cuts.get(pair(from, to));
    }

    /** From now on nothing that {@code from} sends arrives at {@code to}, or everything does again. */
    public void cut(SimulatedMachine from, SimulatedMachine to, boolean cut) {
        cuts.set(pair(from, to), cut);
        reachabilityChanged();
    }

    /** Adds a random delay of up to so much to what {@code from} sends to {@code to}; 0 for none. */
    public void slow(SimulatedMachine from, SimulatedMachine to, long nanos) {
        if (nanos == 0) {
            slowness.remove(pair(from, to));
        } else {
            slowness.put(pair(from, to), nanos);
        }
    }

    /** Breaks all links between two machines, as a connection reset does. */
    public void breakLinks(SimulatedMachine one, SimulatedMachine other) {
        for (SimulatedLink link : List.copyOf(links)) {
            if (link.isBetween(one, other)) {
                link.breakNow();
            }
        }
    }

    /**
     * Has requests arrive a second time later on, beyond what a link does, as they may when a sender tries again on
     * another link: the answers to these lead nowhere.
     *
     * @param mayBeDuplicated by the first byte of the message
     */
    public void duplicate(double probability, IntPredicate mayBeDuplicated) {
        this.duplicateProbability = probability;
        this.mayBeDuplicated = mayBeDuplicated;
    }

    /** Decides about each request as it arrives. */
    public interface Loss {
        boolean takes(SimulatedMachine from, SimulatedMachine to, int type);
    }

    public void lose(Loss loss) {
        this.loss = loss;
    }

    boolean loses(SimulatedMachine from, SimulatedMachine to, int type) {
        return loss.takes(from, to, type);
    }

    /** The sender's heap runs out when a request has just left. The requests are chosen by their first byte. */
    public void exhaustHeapAfter(IntPredicate types) {
        exhaustsHeap = types;
    }

    void maybeExhaustHeap(int type) {
        if (exhaustsHeap.test(type)) {
            throw new OutOfMemoryError("simulated");
        }
    }

    private boolean canTalk(SimulatedMachine one, SimulatedMachine other) {
        return one.isRunning() && other.isRunning() && !isCut(one, other) && !isCut(other, one);
    }

    /** To be called when a cut begins or ends, or a machine stops or goes on. */
    void reachabilityChanged() {
        links.removeIf(SimulatedLink::isOver);
        for (SimulatedLink link : new ArrayList<>(links)) {
            SimulatedLoop from = link.initiator().loop();
            SimulatedLoop to = link.acceptor().loop();
            if (!canTalk(from.machine(), to.machine())) {
                link.audible(false);
            } else if (from.isAlive() && to.isAlive()) {
                link.audible(true);
            } else {
                // A machine that is up again says that it knows nothing of the connection.
                link.breakNow();
            }
        }
    }

    /** How long a link that has fallen silent now is kept. */
    long patienceNanos() {
        return GIVEN_UP_MIN_NANOS + random.nextLong(GIVEN_UP_SPREAD_NANOS);
    }

    void crashed(SimulatedMachine machine, boolean withoutAWord) {
        listening.remove(address(machine.host(), SimulatedMachine.NODE_PORT));
        if (!withoutAWord) {
            for (SimulatedLink link : List.copyOf(links)) {
                SimulatedMachine one = link.initiator().loop().machine();
                SimulatedMachine other = link.acceptor().loop().machine();
                if ((one == machine || other == machine) && !isCut(machine, one == machine ? other : one)) {
                    link.breakNow();
                }
            }
        }
        reachabilityChanged();
    }
}
