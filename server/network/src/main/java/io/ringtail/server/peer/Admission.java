package io.ringtail.server.peer;

import io.netty.channel.Channel;
import io.ringtail.cluster.message.ProtocolVersion;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The accepting side of a handshake. Begins on the control loop; when the other side has proved what it must, the
 * connection moves to the loop it is for and is told so there.
 *
 * <p>Made by the {@link Acceptor} for each connection. The connecting side waits for READY before it says anything
 * else, so nothing is under way while the connection is on no loop.
 */
final class Admission implements PeerSocket.User {
    /** How long a member without a key waits while this node looks for it at its address. */
    private static final long CALL_BACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private enum State {
        HELLO_AWAITED,
        PROOF_AWAITED,
        /** It claims to be a member without a key, which this node has not found at its address yet. */
        CALLING_BACK,
        /** Cut off by a fault: whatever comes is ignored, until the time is up. */
        IGNORED,
        MOVING,
        DONE
    }

    private final PeerNetwork network;
    private final Acceptor acceptor;
    private final PeerSocket socket;
    private final long deadlineNanos;
    private State state = State.HELLO_AWAITED;
    private int version;
    private long clockAheadMillis;
    private long callBackEndNanos;
    private byte[] helloBytes = new byte[0];
    private byte[] challengeBytes = new byte[0];
    private Handshake.@Nullable Hello hello;
    private @Nullable LoopLinks target;

    Admission(PeerNetwork network, Acceptor acceptor, Channel channel) {
        this.network = network;
        this.acceptor = acceptor;
        this.deadlineNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(network.options().handshakeMillis());
        this.socket = PeerSocket.install(network.control(), channel, this);
    }

    @Override
    public void frame(byte[] bytes, int offset, int size) {
        switch (state) {
            case HELLO_AWAITED -> greeted(bytes, offset, size);
            case PROOF_AWAITED -> proved(Handshake.decodeProof(bytes, offset, size));
            case IGNORED -> {}
            case CALLING_BACK, MOVING, DONE -> throw new FrameException("a message before READY");
        }
    }

    private void greeted(byte[] bytes, int offset, int size) {
        if (!Handshake.isHello(bytes, offset, size)) {
            refuse(Refusal.MALFORMED);
            return;
        }
        int offeredMin = Handshake.versionMin(bytes, offset);
        int offeredMax = Handshake.versionMax(bytes, offset);
        version = Math.min(offeredMax, Handshake.VERSION_MAX);
        if (version < Math.max(offeredMin, Handshake.VERSION_MIN)) {
            // What stands behind the versions may be another version's: nothing else of it is read.
            refuseVersions(offeredMin, offeredMax);
            return;
        }
        Handshake.Hello received = Handshake.decodeHello(bytes, offset, size);
        Handshake.Identity peer = received.identity();
        hello = received;
        clockAheadMillis = ClockOffset.ofGreeting(peer.wallMillis(), System.currentTimeMillis());
        helloBytes = Arrays.copyOfRange(bytes, offset, offset + size);
        socket.peer(peer.nodeId());
        PeerOptions options = network.options();
        long clusterId = network.identity().clusterId();
        if (network.faults().isCut(peer.nodeId())) {
            state = State.IGNORED;
        } else if (!received.clusterName().equals(options.clusterName())) {
            refuse(Refusal.CLUSTER_NAME);
        } else if (peer.nodeId() == options.nodeId()) {
            refuse(Refusal.OWN_ID);
        } else if (clusterId != 0 && peer.clusterId() != 0 && clusterId != peer.clusterId()) {
            refuse(Refusal.OTHER_CLUSTER);
        } else if (version < network.oldestVersion() && !mayAskToJoin(received)) {
            refuseVersions(offeredMin, offeredMax);
        } else if (received.hasSecret() != network.secrets().isRequired()) {
            refuse(Refusal.SECRET_MISSING);
        } else {
            challengeBytes = Handshake.encode(challenge(received));
            state = State.PROOF_AWAITED;
            socket.queue(challengeBytes, 0, challengeBytes.length);
        }
    }

    /** Such a node is refused in the answer to its JOIN, which has room for words and makes it give up. */
    private static boolean mayAskToJoin(Handshake.Hello from) {
        return from.identity().clusterId() == 0 && from.purpose() == Handshake.Purpose.CONTROL;
    }

    private Handshake.Challenge challenge(Handshake.Hello from) {
        Guard guard = network.guard();
        // A node without a key is asked for the cluster's id, so strangers are not told it.
        Handshake.Identity self = guard.isOn() ? network.identity().ofNoCluster() : network.identity();
        LoopName serving = loopOf(from) == null ? null : acceptor.serving(from.purpose(), loopOf(from)).name();
        return from.key() == null
                ? new Handshake.Challenge(version, from.hasSecret(), self, network.nonce(), null, false, serving)
                : new Handshake.Challenge(version, from.hasSecret(), self, network.nonce(),
                        guard.known().ownKey().publicKey(), guard.known().isAnyKeyless(), serving);
    }

    private @Nullable LoopName loopOf(Handshake.Hello from) {
        return version >= ProtocolVersion.PAIRED_LINKS && from.purpose() == Handshake.Purpose.DATA ? from.loop() : null;
    }

    private void proved(byte[] proof) {
        Handshake.Hello from = java.util.Objects.requireNonNull(hello);
        if (!socket.isQuiet()) {
            throw new FrameException("PROOF before CHALLENGE, or something behind it");
        }
        Proofs.Accepted accepted = judge(from, proof);
        if (accepted != null) {
            admit(from, accepted);
            return;
        }
        long nodeId = from.identity().nodeId();
        if (!from.hasSecret() && network.guard().known().isKeyless(nodeId)) {
            // Finding the member at its address tells this node the member's incarnation, or its key.
            network.alive(nodeId);
            if (from.key() == null && namesCluster(from)) {
                state = State.CALLING_BACK;
                callBackEndNanos = System.nanoTime() + CALL_BACK_NANOS;
                return;
            }
        }
        refuse(Refusal.ofFailedProof(from.hasSecret(), from.key()));
    }

    private void lookWhetherFound() {
        Handshake.Hello from = java.util.Objects.requireNonNull(hello);
        Proofs.Accepted accepted = judge(from, new byte[0]);
        if (accepted != null) {
            admit(from, accepted);
        } else if (System.nanoTime() - callBackEndNanos > 0) {
            refuse(Refusal.KEYLESS);
        }
    }

    private void admit(Handshake.Hello from, Proofs.Accepted accepted) {
        if (!acceptor.enter(from.identity().nodeId())) {
            refuse(Refusal.TOO_MANY);
        } else {
            state = State.MOVING;
            acceptor.forget(this);
            LoopLinks chosen = acceptor.assign(from.purpose(), loopOf(from));
            target = chosen;
            network.admitted(from);
            network.isRefusedNoMore(subject());
            network.lookAtClock(socket, clockAheadMillis);
            if (chosen.isControl()) {
                moved(chosen, from, accepted);
            } else {
                move(chosen, from, accepted);
            }
        }
    }

    /** Null if the other side has not proved what it must. */
    private Proofs.@Nullable Accepted judge(Handshake.Hello from, byte[] proof) {
        Handshake.Identity peer = from.identity();
        Guard guard = network.guard();
        // The secret may have been set or removed since HELLO.
        if (from.hasSecret() != network.secrets().isRequired()) {
            return null;
        }
        if (from.hasSecret()) {
            String secret = network.secrets().proved(peer.nodeId(), proof, helloBytes, challengeBytes);
            return secret == null || secret.isEmpty() ? null : new Proofs.Accepted(
                    new Pass.BySecret(), Handshake.proofOfAccepting(secret, helloBytes, challengeBytes));
        }
        NodeKey.Public key = from.key();
        if (key != null) {
            return new Proofs(guard, new Pass.ByKey(peer.nodeId(), key), helloBytes, challengeBytes).accept(proof);
        }
        Pass pass = new Pass.ByName(peer.nodeId(), peer.incarnation());
        boolean isEnough = !guard.isOn() || (namesCluster(from) && guard.honours(pass));
        return isEnough ? new Proofs.Accepted(pass, new byte[0]) : null;
    }

    private boolean namesCluster(Handshake.Hello from) {
        long clusterId = from.identity().clusterId();
        return clusterId != 0 && clusterId == network.identity().clusterId();
    }

    private void move(LoopLinks chosen, Handshake.Hello from, Proofs.Accepted accepted) {
        Channel channel = socket.channel();
        channel.config().setAutoRead(false);
        channel.deregister().addListener(left -> chosen.eventLoop().register(channel).addListener(arrived -> {
            if (arrived.isSuccess()) {
                moved(chosen, from, accepted);
            } else {
                channel.unsafe().closeForcibly();
                socket.end();
            }
        }));
    }

    /** On the loop that the connection is for. */
    private void moved(LoopLinks chosen, Handshake.Hello from, Proofs.Accepted accepted) {
        if (state != State.MOVING) {
            return;
        }
        if (!socket.isOpen()) {
            socket.end();
            return;
        }
        state = State.DONE;
        socket.pass(accepted.pass());
        chosen.accept(socket, from.identity().nodeId(), version, loopOf(from));
        network.metrics().link(from.identity().nodeId()).protocolVersion = from.versionMax();
        byte[] ready = Handshake.encodeReady(accepted.answer());
        socket.queue(ready, 0, ready.length);
        socket.channel().config().setAutoRead(true);
        network.alive(from.identity().nodeId());
    }

    /** Without the port, which differs at each attempt. */
    private String subject() {
        String host = socket.channel().remoteAddress() instanceof InetSocketAddress address
                ? address.getHostString()
                : "an unknown address";
        String node = hello == null ? "" : String.format(Locale.ROOT, "node %012x at ", hello.identity().nodeId());
        return "refused the connection of " + node + host;
    }

    private void refuseVersions(int offeredMin, int offeredMax) {
        refuse(Refusal.VERSION, Refusal.ofVersions(offeredMin, offeredMax, network.oldestVersion()));
    }

    private void refuse(Refusal refusal) {
        refuse(refusal, refusal.text());
    }

    private void refuse(Refusal refusal, String reason) {
        state = State.DONE;
        acceptor.forget(this);
        network.metrics().refused(refusal);
        network.warnings(refusal).warn(subject(), reason);
        socket.closeWith(Handshake.encode(
                new Handshake.Refused(refusal.sentCode(), network.oldestVersion(), Handshake.VERSION_MAX)));
    }

    void tick() {
        if (state == State.CALLING_BACK) {
            lookWhetherFound();
        } else if (state != State.DONE && System.nanoTime() - deadlineNanos > 0) {
            network.metrics().handshakesTimedOut.increment();
            network.strangers().warn("closing the connection of {}: it did not say who it is in time", socket);
            abandon();
        }
    }

    /** Makes room for another. */
    void crowdedOut() {
        network.strangers().warn("closing the connection of {}: too many have not said who they are", socket);
        abandon();
    }

    void abandon() {
        state = State.DONE;
        acceptor.forget(this);
        socket.close();
    }

    @Override
    public void closed() {
        if (state == State.MOVING) {
            gone();
        } else {
            state = State.DONE;
            acceptor.forget(this);
        }
    }

    /** It ended between two loops. */
    private void gone() {
        state = State.DONE;
        LoopLinks chosen = target;
        Handshake.Hello from = hello;
        if (chosen != null && from != null) {
            network.incomingClosed(chosen, from.identity().nodeId());
        }
    }
}
