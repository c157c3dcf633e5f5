package io.ringtail.simulation.world;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Bundle;
import io.ringtail.cluster.transport.Pairing;
import io.ringtail.cluster.transport.Pings;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.Transport;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A connection from one loop to another: requests one way, their answers the other, unless a
 * {@linkplain Pairing paired} link carries them. Lasts until it breaks, which its ends learn at different moments.
 *
 * <p>Made by the {@link SimulatedTransport} that connects. Confined to the world's thread.
 */
final class SimulatedLink {
    /** Bytes that may be on their way in one direction. */
    static final int UNDER_WAY_MAX_BYTES = 8 << 20;

    /** What remains in an array once its reader has returned: nobody may have kept it. */
    private static final byte STALE = (byte) 0xEE;

    private static final long BREAK_SPREAD_NANOS = 30_000_000;
    private static final long DUPLICATE_SPREAD_NANOS = 2_000_000_000;

    /** The messages of one turn, one after the other, and where each of them ends. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Batch(byte[] bytes, List<Integer> ends) {}

    private final SimulatedNetwork network;
    private final SimulatedWorld world;
    private final SimulatedTransport initiator;
    private final SimulatedTransport acceptor;
    private final Channel requests;
    private final Channel replies;
    private final ReplyPath replyPath = new LinkReplyPath();
    private final Pings pings;
    private long heardMillis;
    /** The link whose answers this one has carried. */
    private @Nullable SimulatedLink carried;

    private boolean broken;
    private boolean upAtInitiator = true;
    private boolean upAtAcceptor = true;
    private long silentSinceNanos = -1;

    SimulatedLink(SimulatedNetwork network, SimulatedTransport initiator, SimulatedTransport acceptor, Pings pings) {
        this.pings = pings;
        this.heardMillis = network.pulseMillis();
        this.network = network;
        this.world = network.world();
        this.initiator = initiator;
        this.acceptor = acceptor;
        this.requests = new Channel(initiator, acceptor);
        this.replies = new Channel(acceptor, initiator);
    }

    SimulatedTransport initiator() {
        return initiator;
    }

    SimulatedTransport acceptor() {
        return acceptor;
    }

    boolean isBetween(SimulatedMachine one, SimulatedMachine other) {
        SimulatedMachine from = initiator.loop().machine();
        SimulatedMachine to = acceptor.loop().machine();
        return (from == one && to == other) || (from == other && to == one);
    }

    /** Whether neither end knows it any more. */
    boolean isOver() {
        return !(upAtInitiator && initiator.loop().isAlive()) && !(upAtAcceptor && acceptor.loop().isAlive());
    }

    /** Whether the initiator takes it for up. */
    boolean isUp() {
        return upAtInitiator;
    }

    /** For how long the initiator has heard nothing. The time of a rest does not count. */
    long silentNanos() {
        if (silentSinceNanos < 0) {
            return 0;
        }
        long countedMillis = pings.silentMillis(network.pulseMillis(), heardMillis);
        return Math.min(world.nowNanos() - silentSinceNanos, TimeUnit.MILLISECONDS.toNanos(countedMillis));
    }

    void pulse(int intervalMillis) {
        long nowMillis = network.pulseMillis();
        if (!pings.restsUndisturbed(nowMillis) && pings.pulse(nowMillis, heardMillis, intervalMillis)) {
            network.sentPingOrPong(initiator.loop().machine());
            if (!broken && silentSinceNanos < 0) {
                network.sentPingOrPong(acceptor.loop().machine());
                heardMillis = nowMillis;
            }
        }
    }

    /** The link that this one is paired with, as far as the acceptor knows. */
    private @Nullable SimulatedLink partner() {
        SimulatedLink back = acceptor.linkTo(initiator.memberId());
        boolean areNamed = initiator.role() != Pings.Role.CONTROL
                && initiator.versionWith(acceptor) >= ProtocolVersion.PAIRED_LINKS;
        return upAtAcceptor && areNamed && back != null && back.acceptor == initiator ? back : null;
    }

    /** Queues a request; false when too much is queued. */
    boolean request(byte[] message, int offset, int size, boolean isUnhurried) {
        pings.asks(network.pulseMillis());
        return requests.add(message, offset, size, isUnhurried);
    }

    private boolean carry(SimulatedLink paired, byte[] answer, int offset, int size) {
        if (requests.underWayBytes + requests.turn.size() + size > Pairing.CARRIED_BYTES_MAX) {
            return false;
        }
        // A late answer on a link that has been replaced must not hide the new link.
        carried = paired.broken ? carried : paired;
        return requests.add(answer, offset, size);
    }

    /** Tells whether its ends can hear each other from now on. */
    void audible(boolean audible) {
        if (broken) {
            return;
        }
        if (audible) {
            silentSinceNanos = -1;
            requests.release();
            replies.release();
        } else if (silentSinceNanos < 0) {
            silentSinceNanos = world.nowNanos();
            long patienceNanos = network.patienceNanos();
            maybeGiveUpIn(patienceNanos, silentSinceNanos, patienceNanos);
        }
    }

    private void maybeGiveUpIn(long delayNanos, long sinceNanos, long patienceNanos) {
        world.after(delayNanos, () -> {
            if (broken || silentSinceNanos != sinceNanos) {
                return;
            }
            if (Math.max(silentNanos(), network.sleepNanos()) >= patienceNanos || !initiator.loop().isAlive()) {
                breakNow();
            } else {
                maybeGiveUpIn(TimeUnit.MILLISECONDS.toNanos(Pings.PULSE_MILLIS), sinceNanos, patienceNanos);
            }
        });
    }

    /** Loses what is on its way; each end learns of it a little later. */
    void breakNow() {
        if (broken) {
            return;
        }
        broken = true;
        initiator.loop().arrive(network.random().nextLong(BREAK_SPREAD_NANOS), this::downAtInitiator);
        acceptor.loop().arrive(network.random().nextLong(BREAK_SPREAD_NANOS), () -> upAtAcceptor = false);
    }

    private void downAtInitiator() {
        if (upAtInitiator) {
            upAtInitiator = false;
            if (carried != null) {
                carried.breakNow();
            }
            initiator.linkDown(this);
        }
    }

    /** The type of a message, or those of a bundle's parts. */
    private static List<Integer> typesIn(byte[] message, int offset, int size) {
        int type = message[offset] & 0xFF;
        if (type != MessageType.BUNDLE.code() && type != MessageType.BUNDLE_REPLY.code()) {
            return List.of(type);
        }
        List<Integer> types = new ArrayList<>();
        Bundle.unpack(message, offset, size, (_, start, _) -> types.add((int) message[start]));
        return types;
    }

    /** One direction. */
    final class Channel {
        private final SimulatedTransport from;
        private final SimulatedTransport to;
        private final Deque<Batch> held = new ArrayDeque<>();
        private final ByteArrayOutputStream turn = new ByteArrayOutputStream();
        private final List<Integer> ends = new ArrayList<>();
        private long underWayBytes;
        private long lastArrivalNanos;
        private boolean isInTurn;

        private Channel(SimulatedTransport from, SimulatedTransport to) {
            this.from = from;
            this.to = to;
        }

        private boolean add(byte[] message, int offset, int size) {
            return add(message, offset, size, false);
        }

        private boolean add(byte[] message, int offset, int size, boolean isUnhurried) {
            if (underWayBytes + turn.size() + size > UNDER_WAY_MAX_BYTES) {
                return false;
            }
            turn.write(message, offset, size);
            ends.add(turn.size());
            if (!isUnhurried) {
                joinTurn();
            } else if (ends.size() == 1) {
                from.loop().schedule(this::joinTurn, Transport.UNHURRIED_MILLIS);
            }
            return true;
        }

        private void joinTurn() {
            if (!isInTurn) {
                isInTurn = true;
                from.hasSent(this);
            }
        }

        /** Puts what the turn has sent on its way. */
        void flush() {
            isInTurn = false;
            if (ends.isEmpty()) {
                return;
            }
            int size = turn.size();
            Batch batch = new Batch(turn.toByteArray(), List.copyOf(ends));
            turn.reset();
            ends.clear();
            CRC32C checksum = new CRC32C();
            checksum.update(batch.bytes);
            world.trace(checksum.getValue());
            network.sent(from.loop().machine(), to.loop().machine(), batch.ends.size(), size);
            if (broken) {
                return;
            }
            underWayBytes += size;
            long arrivalNanos = network.arrivalNanos(from.loop().machine(), to.loop().machine());
            if (world.costs() instanceof TurnCosts costs) {
                from.loop().work(costs.socketNanos());
                arrivalNanos += from.loop().busyNanos();
            }
            lastArrivalNanos = Math.max(lastArrivalNanos, arrivalNanos);
            to.loop().arrive(lastArrivalNanos - world.nowNanos(), () -> arrive(batch));
        }

        private void arrive(Batch batch) {
            if (broken) {
                return;
            }
            if (!held.isEmpty() || network.isCut(from.loop().machine(), to.loop().machine())) {
                held.add(batch);
            } else {
                deliver(batch);
            }
        }

        /** Lets go what a cut has held up. */
        private void release() {
            if (!held.isEmpty()) {
                long arrival = network.arrivalNanos(from.loop().machine(), to.loop().machine());
                to.loop().arrive(arrival - world.nowNanos(), () -> {
                    while (!broken && !held.isEmpty() && !network.isCut(from.loop().machine(), to.loop().machine())) {
                        deliver(held.remove());
                    }
                });
            }
        }

        private void deliver(Batch batch) {
            underWayBytes -= batch.bytes.length;
            if (world.costs() instanceof TurnCosts costs) {
                to.loop().work(costs.socketNanos());
            }
            if (this == replies) {
                heardMillis = network.pulseMillis();
            }
            int start = 0;
            for (int end : batch.ends) {
                if (world.costs() instanceof TurnCosts costs) {
                    // A bundle saves none of the work on its parts.
                    to.loop().work(typesIn(batch.bytes, start, end - start).size() * costs.messageNanos());
                }
                if (this == requests) {
                    deliverRequest(batch.bytes, start, end - start);
                } else if (upAtInitiator) {
                    to.listener().reply(from.memberId(), batch.bytes, start, end - start);
                }
                if (!to.loop().isAlive()) {
                    return;
                }
                start = end;
            }
            Arrays.fill(batch.bytes, STALE);
        }

        private void deliverRequest(byte[] bytes, int offset, int size) {
            if (!upAtAcceptor) {
                return;
            }
            if (size > 0 && Pairing.carries(bytes[offset])) {
                to.listener().reply(from.memberId(), bytes, offset, size);
                return;
            }
            if (to.linkTo(from.memberId()) instanceof SimulatedLink back) {
                back.pings.wasAsked(network.pulseMillis());
            }
            if (size > 0 && network.arrivesTwice(bytes[offset] & 0xFF)) {
                byte[] copy = Arrays.copyOfRange(bytes, offset, offset + size);
                ReplyPath nowhere = new DeadReplyPath(from.memberId(), from.versionWith(to));
                to.loop().arrive(network.random().nextLong(DUPLICATE_SPREAD_NANOS), () -> to.listener()
                        .request(nowhere, copy, 0, copy.length));
            }
            boolean isLost = false;
            for (int type : typesIn(bytes, offset, size)) {
                isLost |= network.loses(from.loop().machine(), to.loop().machine(), type);
            }
            if (!isLost) {
                to.listener().request(replyPath, bytes, offset, size);
            }
        }
    }

    private final class LinkReplyPath implements ReplyPath {
        @Override
        public long memberId() {
            return initiator.memberId();
        }

        @Override
        public boolean isOpen() {
            return upAtAcceptor;
        }

        @Override
        public boolean isPaired() {
            return partner() != null;
        }

        @Override
        public int version() {
            return initiator.versionWith(acceptor);
        }

        @Override
        public void send(byte[] message, int offset, int size) {
            if (!upAtAcceptor || !acceptor.loop().isAlive()) {
                return;
            }
            boolean isCarried = Pairing.carries(message[offset])
                    && partner() instanceof SimulatedLink back
                    && back.carry(SimulatedLink.this, message, offset, size);
            if (!isCarried && !replies.add(message, offset, size)) {
                // The asker does not read: what a server does with such a peer.
                breakNow();
            }
        }
    }

    /** Of a link that is long gone. */
    private record DeadReplyPath(long memberId, int version) implements ReplyPath {
        @Override
        public boolean isOpen() {
            return false;
        }

        @Override
        public void send(byte[] message, int offset, int size) {}
    }

    @Override
    public String toString() {
        return initiator + "→" + acceptor;
    }
}
