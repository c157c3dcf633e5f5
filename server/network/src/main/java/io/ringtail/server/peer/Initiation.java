package io.ringtail.server.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.NetUtil;
import io.ringtail.server.loop.Causes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The connecting side of a connection, from the name of the host to the end of the handshake. Ends once: established,
 * failed, or abandoned by whoever began it.
 *
 * <p>Confined to its loop; a name is looked up on another thread.
 */
final class Initiation implements PeerSocket.User {
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    private enum State {
        CONNECTING,
        HELLO_SENT,
        PROOF_SENT,
        DONE
    }

    private final LoopLinks links;
    private final @Nullable OutgoingLink link;
    private final String host;
    private final int port;
    private final long deadlineNanos;
    private final @Nullable LongConsumer reached;
    private State state = State.CONNECTING;
    private @Nullable PeerSocket socket;
    private @Nullable Channel channel;
    private byte[] hello = new byte[0];
    private byte[] challenge = new byte[0];
    private Handshake.@Nullable Challenge answered;
    private @Nullable Proofs proofs;
    private String secret = "";
    private long helloNanos;
    private long clockAheadMillis;

    /**
     * @param link that it is for; null when only the address is known
     * @param reached told who is there, of whatever cluster: to it this node says of none that it belongs to it. Null
     * when it has to be of this node's own
     */
    Initiation(LoopLinks links, @Nullable OutgoingLink link, String host, int port, @Nullable LongConsumer reached) {
        this.links = links;
        this.link = link;
        this.reached = reached;
        this.host = host;
        this.port = port;
        this.deadlineNanos = System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(links.network().options().handshakeMillis());
    }

    boolean isContactOf(String otherHost, int otherPort) {
        return link == null && host.equals(otherHost) && port == otherPort;
    }

    boolean isContact() {
        return link == null;
    }

    void start() {
        links.add(this);
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
        if (literal != null) {
            try {
                connect(InetAddress.getByAddress(literal));
            } catch (UnknownHostException e) {
                throw new IllegalStateException(e);
            }
        } else if (!links.loop().offload(this::lookUp)) {
            links.loop().execute(() -> fail("too many names wait to be looked up", false));
        }
    }

    private void lookUp() {
        try {
            InetAddress found = InetAddress.getByName(host);
            links.loop().execute(() -> connect(found));
        } catch (UnknownHostException e) {
            links.loop().execute(() -> fail("there is no host of that name", false));
        }
    }

    private void connect(InetAddress address) {
        if (state != State.CONNECTING) {
            return;
        }
        ChannelFuture connecting = new Bootstrap()
                .group(links.eventLoop())
                .channel(links.network().sockets().connected())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, links.network().waterMark())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel made) {
                        socket = PeerSocket.install(links, made, Initiation.this);
                    }
                })
                .connect(new InetSocketAddress(address, port));
        channel = connecting.channel();
        connecting.addListener(future -> connected(future.isSuccess(), future.cause()));
    }

    private void connected(boolean success, @Nullable Throwable cause) {
        PeerSocket made = socket;
        if (state != State.CONNECTING) {
            return;
        }
        if (!success || made == null) {
            if (link != null) {
                links.network().guard().absent(link.memberId);
            }
            fail("cannot connect" + (cause == null ? "" : ": " + Causes.text(cause)), false);
            return;
        }
        if (link != null) {
            made.peer(link.memberId);
        }
        PeerOptions options = links.network().options();
        // The first time this takes a while, so it comes before the clock is read.
        NodeKey.Public ownKey = links.network().guard().known().ownKey().publicKey();
        hello = Handshake.encode(new Handshake.Hello(
                links.network().oldestVersion(),
                Handshake.VERSION_MAX,
                links.isControl() ? Handshake.Purpose.CONTROL : Handshake.Purpose.DATA,
                links.network().secrets().isRequired(),
                reached == null ? links.network().identity() : links.network().identity().ofNoCluster(),
                links.network().nonce(),
                options.clusterName(),
                ownKey,
                links.name()));
        state = State.HELLO_SENT;
        helloNanos = System.nanoTime();
        made.queue(hello, 0, hello.length);
    }

    @Override
    public void frame(byte[] bytes, int offset, int size) {
        if (Handshake.isRefused(bytes, offset, size)) {
            refused(Handshake.decodeRefused(bytes, offset));
            return;
        }
        switch (state) {
            case HELLO_SENT -> challenged(bytes, offset, size);
            case PROOF_SENT -> ready(Handshake.decodeReady(bytes, offset, size));
            case CONNECTING, DONE -> throw new FrameException("a message that was not asked for");
        }
    }

    private void challenged(byte[] bytes, int offset, int size) {
        Handshake.Challenge received = Handshake.decodeChallenge(bytes, offset, size);
        challenge = java.util.Arrays.copyOfRange(bytes, offset, offset + size);
        Handshake.Identity other = received.identity();
        answered = received;
        int version = received.version();
        PeerSocket made = java.util.Objects.requireNonNull(socket);
        made.peer(other.nodeId());
        if (links.network().faults().isCut(other.nodeId())) {
            return;
        }
        secret = links.network().secrets().toProve(other.nodeId());
        if (version < links.network().oldestVersion() || version > Handshake.VERSION_MAX) {
            refuse(Refusal.VERSION);
        } else if (link != null && link.memberId != other.nodeId()) {
            refuse(Refusal.OTHER_NODE);
        } else if (other.nodeId() == links.network().options().nodeId()) {
            refuse(Refusal.OWN_ID);
        } else if (received.hasSecret() != !secret.isEmpty()) {
            refuse(Refusal.SECRET_MISSING);
        } else {
            long arrivalMillis = System.currentTimeMillis();
            long roundTripMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - helloNanos);
            clockAheadMillis = ClockOffset.ofAnswer(other.wallMillis(), arrivalMillis, roundTripMillis);
            if (!received.hasSecret()) {
                Guard guard = links.network().guard();
                guard.answered(received, link != null);
                NodeKey.Public key = received.key();
                proofs = key == null ? null : new Proofs(guard, new Pass.ByKey(other.nodeId(), key), hello, challenge);
            }
            byte[] proof = Handshake.encodeProof(
                    proofs == null ? Handshake.proofOfConnecting(secret, hello, challenge) : proofs.offer());
            state = State.PROOF_SENT;
            made.queue(proof, 0, proof.length);
        }
    }

    private void ready(byte[] proof) {
        Handshake.Challenge received = java.util.Objects.requireNonNull(answered);
        Handshake.Identity other = received.identity();
        Pass pass = judge(received, proof);
        if (pass == null) {
            refuse(Refusal.ofFailedProof(received.hasSecret(), received.key()));
            return;
        }
        links.network().guard().linked(received, link != null);
        state = State.DONE;
        links.remove(this);
        PeerSocket made = java.util.Objects.requireNonNull(socket);
        made.pass(pass);
        links.network().lookAtClock(made, clockAheadMillis);
        if (links.isControl()) {
            links.network().metrics().troubles.note(host, port, null);
            links.network().unreached().isOver(noContact());
        }
        OutgoingLink found = link == null ? links.linkOfContact(other.nodeId(), host, port) : link;
        found.up(made, received.version(), received.loop(), clockAheadMillis);
        if (reached != null) {
            reached.accept(other.nodeId());
        }
    }

    /** Null if the other side has not proved what it must. */
    private @Nullable Pass judge(Handshake.Challenge received, byte[] proof) {
        if (proofs != null) {
            return proofs.confirm(proof);
        }
        Pass pass = received.hasSecret()
                ? new Pass.BySecret()
                : new Pass.ByName(received.identity().nodeId(), received.identity().incarnation());
        boolean isRight = Handshake.equal(Handshake.proofOfAccepting(secret, hello, challenge), proof);
        return isRight && links.network().guard().honours(pass) ? pass : null;
    }

    /** We refuse the node that answered. */
    private void refuse(Refusal refusal) {
        links.network().metrics().refused(refusal);
        fail("refused it: " + refusal.text(), true);
    }

    private void refused(Handshake.Refused by) {
        Refusal refusal = Refusal.of(by.code());
        String text = refusal == null ? "for reason " + by.code() : refusal.text();
        if (refusal == Refusal.SECRET && answered != null) {
            links.network().secrets().refused(answered.identity().nodeId(), secret);
        }
        if (refusal == Refusal.VERSION) {
            text = Refusal.ofVersions(by.versionMin(), by.versionMax(), links.network().oldestVersion());
        }
        fail("it refuses this node: " + text, true);
    }

    void tick() {
        if (state != State.DONE && System.nanoTime() - deadlineNanos > 0) {
            fail("the handshake was not done in time", false);
        }
    }

    private void fail(String reason, boolean wasRefused) {
        if (state == State.DONE) {
            return;
        }
        end();
        if (link != null) {
            link.attemptFailed(this, reason, wasRefused);
        } else {
            links.network().metrics().troubles.note(host, port, reason);
            links.network().unreached().warn(noContact(), reason);
        }
    }

    private String noContact() {
        return "no contact with " + host + ':' + port;
    }

    /** Ends it, and nobody is told. */
    void abandon() {
        if (state != State.DONE) {
            end();
        }
    }

    private void end() {
        state = State.DONE;
        links.remove(this);
        PeerSocket made = socket;
        Channel connecting = channel;
        if (made != null) {
            made.close();
        } else if (connecting != null) {
            connecting.close();
        }
    }

    @Override
    public void closed() {
        String failure = socket == null ? null : socket.tlsFailure();
        fail("the connection broke in the handshake"
                + (failure == null ? "; do tls-cluster and the certificates agree?" : ": " + failure), false);
    }
}
