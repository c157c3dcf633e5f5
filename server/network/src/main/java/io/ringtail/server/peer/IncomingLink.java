package io.ringtail.server.peer;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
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
 * <p>If this loop's own link to the peer ends at the loop that has made this connection, the two are <i>paired</i>. The
 * answers of commands then go over the own link, so that a turn has one write for each peer and not two.
 */
final class IncomingLink implements PeerSocket.User, ReplyPath {
    private final LoopLinks links;
    private final PeerSocket socket;
    private final long memberId;
    private final int version;

    /** 0 until the peer has told it. */
    private long name;

    private @Nullable OutgoingLink partner;

    /** Since the last {@link #tick}. */
    private boolean wasAsked;

    /** When the peer's control link last answered, by the loop's pulse. */
    private long runningMillis;

    IncomingLink(LoopLinks links, PeerSocket socket, long memberId, int version) {
        this.links = links;
        this.socket = socket;
        this.memberId = memberId;
        this.version = version;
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

    long name() {
        return name;
    }

    /** Answers may be lost with the own link, and the peer has to learn that from this connection. */
    void partnerClosed() {
        partner = null;
        socket.close();
    }

    PeerSocket socket() {
        return socket;
    }

    @Override
    public void send(byte[] message, int offset, int size) {
        if (partner != null && isOfCommands(message[offset]) && partner.carry(message, offset, size)) {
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

    /** Nobody relies on the order of these answers among others. */
    private static boolean isOfCommands(byte type) {
        return type == MessageType.PROPOSE_REPLY.code()
                || type == MessageType.CONFIRM_REPLY.code()
                || type == MessageType.JOBS_REPLY.code()
                || type == MessageType.SUBMIT_REPLY.code()
                || type == MessageType.COMMIT_REPLY.code()
                || type == MessageType.LOCK_REPLY.code()
                || type == MessageType.READ_REPLY.code();
    }

    private void pair(byte type, long told) {
        OutgoingLink own = links.outgoing(memberId);
        if (type == Frames.NAME) {
            name = told;
            if (own != null) {
                own.echo(told);
            }
        } else if (own != null && own.pairWith(this, told)) {
            partner = own;
        }
    }

    @Override
    public void frame(byte[] bytes, int offset, int size) {
        byte type = bytes[offset];
        boolean mayPair = version >= ProtocolVersion.PAIRED_LINKS && !links.isControl();
        if (mayPair && isOfCommands(type)) {
            links.listener().reply(memberId, bytes, offset, size);
            return;
        }
        if (mayPair && (type == Frames.NAME || type == Frames.ECHO) && size == Frames.PING_SIZE) {
            pair(type, Frames.longAt(bytes, offset + 1));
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

    /** The connecting side pings when there is nothing else to say: one that is silent for long rests, or is gone. */
    void tick() {
        if (wasAsked && links.outgoing(memberId) instanceof OutgoingLink own && own.isLasting()) {
            own.noteUse();
        }
        wasAsked = false;
        runningMillis = links.network().isRunning(memberId) ? links.pulseMillis() : runningMillis;
        long limitMillis = 2L * links.network().options().closeAfterMillis();
        boolean mayRest = version >= ProtocolVersion.RESTING_LINKS && links.pulseMillis() - runningMillis < limitMillis;
        if (socket.unexplainedSilenceMillis() > limitMillis + (mayRest ? Rest.MILLIS_MAX : 0)
                && socket.channel().config().isAutoRead()) {
            socket.fail("nothing was heard of it for " + socket.silentMillis() + " ms");
        }
        socket.tick();
    }

    @Override
    public void closed() {
        partner = null;
        links.incomingClosed(this);
    }
}
