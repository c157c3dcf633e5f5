package io.ringtail.server.peer;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Pairing;
import io.ringtail.cluster.transport.Pings;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.TransportListener;
import org.jspecify.annotations.Nullable;

/**
 * A connection that another node made and whose handshake is done: its requests go to the loop's listener, answers back
 * on it.
 *
 * <p>Made by the acceptor; confined to the event loop that the connection was given to. Answers that the peer leaves
 * unread stop it from being read, and end the connection when one more comes to those that are more than
 * {@value PeerOptions#LARGE_QUEUES} times {@code peer-queue-bytes}.
 *
 * <p>If this loop's own link to the peer ends at the loop that has made this connection, the two are
 * {@linkplain Pairing paired}.
 */
final class IncomingLink implements PeerSocket.User, ReplyPath {
    private final LoopLinks links;
    private final PeerSocket socket;
    private final long memberId;
    private final int version;

    /** Null for a control loop, and for a peer that names no loops. */
    private final @Nullable LoopName asking;

    private @Nullable OutgoingLink partner;

    /** Since the last {@link #tick}. */
    private boolean wasAsked;

    /** When the peer's control link last answered, by the loop's pulse. */
    private long runningMillis;

    IncomingLink(LoopLinks links, PeerSocket socket, long memberId, int version, @Nullable LoopName asking) {
        this.links = links;
        this.socket = socket;
        this.memberId = memberId;
        this.version = version;
        this.asking = asking;
        runningMillis = links.pulseMillis();
    }

    @Override
    public long memberId() {
        return memberId;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public boolean isOpen() {
        return socket.channel().isOpen();
    }

    @Override
    public boolean isPaired() {
        return partner != null && isOpen();
    }

    boolean isFrom(long member, LoopName loop) {
        return memberId == member && loop.equals(asking) && isOpen();
    }

    void pairWith(OutgoingLink own) {
        partner = own;
    }

    void unpair() {
        partner = null;
    }

    void close() {
        partner = null;
        socket.close();
    }

    @Override
    public void send(byte[] message, int offset, int size) {
        if (partner != null && Pairing.carries(message[offset]) && partner.carry(message, offset, size)) {
            return;
        }
        long queued = socket.queuedBytes();
        // However large: what waits may be another's large value, and to end the link would fail all that was asked
        // over it.
        if (queued > PeerOptions.LARGE_QUEUES * links.network().options().queueBytes()) {
            links.network().metrics().link(memberId).overflows.increment();
            socket.fail("it leaves " + queued + " bytes of answers unread");
            return;
        }
        socket.queue(message, offset, size);
    }

    @Override
    public void requestFailed(Throwable cause) {
        socket.messageFailed(cause);
    }

    @Override
    public void frame(byte[] bytes, int offset, int size) {
        byte type = bytes[offset];
        if (asking != null && Pairing.carries(type)) {
            links.listener().reply(memberId, bytes, offset, size);
            return;
        }
        if (type == Frames.NAME && version < ProtocolVersion.PAIRED_LINKS && size == Frames.PING_SIZE) {
            return;
        }
        if (Frames.isReply(type)) {
            throw new FrameException("an answer, type " + type + ", where requests come");
        }
        if (type == Frames.PING) {
            if (size != Frames.PING_SIZE) {
                throw new FrameException("a ping of " + size + " bytes");
            }
            send(links.linkMessage(Frames.PONG, Frames.longAt(bytes, offset + 1)), 0, size);
            return;
        }
        wasAsked = true;
        TransportListener listener = links.listener();
        listener.request(this, bytes, offset, size);
    }

    boolean isStill() {
        return socket.isStill();
    }

    /** The connecting side pings when there is nothing else to say: one that is silent for long rests, or is gone. */
    void tick() {
        if (wasAsked && links.outgoing(memberId) instanceof OutgoingLink own && own.isLasting()) {
            own.wasAsked();
        }
        wasAsked = false;
        runningMillis = links.network().isRunning(memberId) ? links.pulseMillis() : runningMillis;
        long limitMillis = 2L * links.network().options().closeAfterMillis();
        int restMillisMax = links.isControl() ? Pings.WATCHING_MILLIS_MAX : Pings.INTERVAL_MILLIS_MAX;
        long overdueMillis = socket.unexplainedSilenceMillis() - limitMillis;
        if (overdueMillis > 0
                && (overdueMillis > restMillisMax || !mayRest(limitMillis))
                && socket.channel().config().isAutoRead()) {
            socket.fail("nothing was heard of it for " + socket.silentMillis() + " ms");
        }
        socket.tick();
    }

    /** Only the connection of a process that still runs can be resting. */
    private boolean mayRest(long limitMillis) {
        OutgoingLink own = links.outgoing(memberId);
        return version >= ProtocolVersion.RESTING_LINKS
                && links.pulseMillis() - runningMillis < limitMillis
                && !(asking != null && own != null && own.endsAtOtherProcess(asking));
    }

    @Override
    public void closed() {
        partner = null;
        links.incomingClosed(this);
    }
}
