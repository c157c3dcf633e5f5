package io.ringtail.server.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Alarm;
import io.ringtail.cluster.transport.Transport;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection with another node, whoever made it: cuts what comes into frames and gathers what goes for the end of
 * the turn. What frames mean is its {@link User}'s, first a handshake's, then a link's.
 *
 * <p>Made for each socket. Confined to its event loop; an accepted one begins on the control loop and may move once, in
 * the middle of its handshake, when nothing of it is under way.
 *
 * <ol>
 *   <li>Before {@link #establish}, it takes at most {@value #HANDSHAKE_BYTES_MAX} bytes.
 *   <li>{@link User#closed} is called exactly once, last, and never from within a call of the user's.
 *   <li>When {@link PeerFaults} made it lose a message, it ends as soon as they no longer do: a link that is up has no gaps.
 * </ol>
 */
final class PeerSocket extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSocket.class);
    private static final int HANDSHAKE_BYTES_MAX = 1024;
    /** What a peer may need for each MiB of a message, on a slow machine. */
    private static final long MEBIBYTE_MILLIS = 100;
    /** How long a large message waits for memory, and how often that is looked for. */
    private static final long MEMORY_WAIT_NANOS = 3_000_000_000L;

    private static final int MEMORY_LOOK_MILLIS = 5;
    /** A larger write costs by its bytes, so waiting for more saves nothing. */
    private static final int UNHURRIED_BYTES_MAX = 64 << 10;

    /** To whom the connection belongs. Called on the loop. */
    interface User {
        /**
         * The bytes are the socket's again when this returns, but for large frames:
         * {@link io.ringtail.cluster.transport.TransportListener#BORROWED_BYTES}.
         */
        void frame(byte[] bytes, int offset, int size);

        void closed();
    }

    private LoopLinks links;
    private final PeerNetwork network;
    private final Channel channel;
    private final ExpandingReader reader;
    private final SendQueue queue;
    private final DelayLine delayed = new DelayLine(frame -> append(frame, 0, frame.length, false));
    private User user;
    private PeerMetrics.@Nullable Link counts;
    private @Nullable Pass pass;
    private @Nullable String tlsFailure;
    private long peerId;
    private int handshakeBytes;
    private boolean closing;
    private boolean closed;
    private boolean pausesReading;
    private boolean mayCompress;
    private boolean waitsForMemory;
    private boolean inTurn;
    /** Is set while only unhurried messages are queued. */
    private final Alarm laterTurn;
    private boolean lostIn;
    private boolean lostOut;
    private long heardMillis;
    private long progressMillis;
    /** Until then it may be dealing with large messages that were sent to it, and has time for nothing else. */
    private long busyUntilMillis;
    private boolean hadBacklog;
    private boolean isStill;
    private long queuedBefore;
    private long appendedBefore;

    private PeerSocket(LoopLinks links, Channel channel, boolean isPlain, User user) {
        this.links = links;
        laterTurn = new Alarm(links.loop(), this::joinTurn);
        this.network = links.network();
        this.channel = channel;
        this.user = user;
        this.reader = new ExpandingReader(network.receiveMemory());
        this.queue = new SendQueue(channel, isPlain);
    }

    /** Puts a connection with a user onto a channel that is new. */
    static PeerSocket install(LoopLinks links, Channel channel, User user) {
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        Tls tls = links.network().tls();
        SslHandler encryption = tls == null ? null : tls.forNode(channel.alloc(), channel.parent() != null);
        PeerSocket socket = new PeerSocket(links, channel, encryption == null, user);
        if (encryption == null) {
            // A channel asks for its handle once, and may move to another loop.
            channel.config().setRecvByteBufAllocator(
                    () -> links.receiveBuffer().newHandle(() -> socket.links.receiveBuffer()));
        } else {
            // It may keep what was read until a record is whole, so it cannot share the loop's buffer.
            channel.pipeline().addLast(encryption);
        }
        channel.pipeline().addLast(socket);
        return socket;
    }

    Channel channel() {
        return channel;
    }

    /** Who is at the other end, as it says; from here on faults apply. */
    void peer(long id) {
        peerId = id;
    }

    /** What the peer has proved. The connection ends as soon as that is not enough any more. */
    void pass(Pass proved) {
        pass = proved;
    }

    private void checkPass() {
        if (pass != null && !network.guard().honours(pass)) {
            fail("it has proved no password, and is not known as a member");
        }
    }

    /**
     * The handshake is done.
     *
     * @param home of the loop that the connection stays on
     * @param pausesReading whether the peer is not read while it does not read itself
     */
    void establish(LoopLinks home, User link, PeerMetrics.Link counts, int version, boolean pausesReading) {
        this.links = home;
        this.user = link;
        this.counts = counts;
        this.pausesReading = pausesReading;
        heardMillis = links.pulseMillis();
        progressMillis = heardMillis;
        busyUntilMillis = heardMillis;
        mayCompress = version >= ProtocolVersion.COMPRESSED_FRAMES;
        reader.establish(network.options().frameBytesMax(), mayCompress);
        counts.connects.increment();
        counts.connectedMillis = System.currentTimeMillis();
    }

    /** Why TLS has ended the connection; null if it has not. */
    @Nullable String tlsFailure() {
        return tlsFailure;
    }

    boolean isEstablished() {
        return counts != null;
    }

    boolean isOpen() {
        return !closing && channel.isActive();
    }

    /**
     * For how long nothing has been heard that should have been: a peer that was sent a large message is silent while
     * it deals with that.
     */
    long unexplainedSilenceMillis() {
        return links.pulseMillis() - Math.max(heardMillis, busyUntilMillis);
    }

    /** Whether the peer takes what waits for it, as far as is known. */
    boolean isProgressing() {
        return links.pulseMillis() - progressMillis < network.options().timeoutMillis();
    }

    /** For how long nothing has been heard. */
    long silentMillis() {
        return links.pulseMillis() - heardMillis;
    }

    long heardMillis() {
        return heardMillis;
    }

    /** Whether nothing has come that is not dealt with, and nothing waits for the end of the turn. */
    boolean isQuiet() {
        return reader.unfinished().bufferedBytes() == 0 && !inTurn;
    }

    /** Whether the last {@link #tick} has left nothing to look after, and nothing has come or gone since. */
    boolean isStill() {
        return isStill;
    }

    private void stir() {
        if (isStill) {
            isStill = false;
            progressMillis = links.pulseMillis();
        }
    }

    long queuedBytes() {
        return queue.queuedBytes() + delayed.bytes();
    }

    // ---- in

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        receive((ByteBuf) message);
    }

    private void receive(ByteBuf in) {
        try {
            checkPass();
            if (!closing) {
                read(in);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            messageFailed(e);
        } finally {
            in.release();
        }
    }

    /** Ends the connection, because a message that it has brought could not be handled. */
    void messageFailed(Throwable cause) {
        if (cause instanceof FrameException || cause instanceof MalformedMessageException) {
            network.metrics().malformed.increment();
            String rest = isEstablished() ? "" : reader.unfinished().preview();
            fail("it sent " + cause.getMessage() + (rest.isEmpty() ? "" : ", bytes " + rest));
        } else if (cause instanceof OutOfMemoryError) {
            fail("there is no memory for what it sends");
        } else {
            LOG.error("a message from {} failed", this, cause);
            close();
        }
    }

    private void read(ByteBuf in) {
        stir();
        links.beginTurn();
        int bytes = in.readableBytes();
        PeerMetrics.Link established = counts;
        if (established == null) {
            handshakeBytes += bytes;
            if (handshakeBytes > HANDSHAKE_BYTES_MAX) {
                throw new FrameException("more than " + HANDSHAKE_BYTES_MAX + " bytes before the handshake was done");
            }
        }
        reader.feed(in);
        boolean lost = network.faults().dropsFrom(peerId);
        if (!lost) {
            heardMillis = links.pulseMillis();
        }
        int messages = 0;
        while (!closing && reader.next() instanceof FrameReader frame) {
            messages++;
            if (network.faults().dropsFrom(peerId)) {
                lostIn = true;
            } else if (lostIn) {
                endCut();
            } else {
                user.frame(frame.payload(), frame.payloadOffset(), frame.payloadSize());
            }
        }
        if (reader.unfinished().awaitsMemory() && !waitsForMemory && !closing) {
            waitsForMemory = true;
            channel.config().setAutoRead(false);
            lookForMemory(System.nanoTime() + MEMORY_WAIT_NANOS);
        }
        if (established != null) {
            established.reads.increment();
            established.bytesIn.add(bytes);
            established.messagesIn.add(messages);
        }
    }

    /** Reads on once there is memory for the large message that has begun. */
    private void lookForMemory(long deadlineNanos) {
        links.eventLoop().schedule(
                () -> {
                    if (closing) {
                        return;
                    }
                    // It is this node that does not listen.
                    heardMillis = links.pulseMillis();
                    try {
                        if (reader.unfinished().findsMemory()) {
                            waitsForMemory = false;
                            channel.config().setAutoRead(!pausesReading || channel.isWritable());
                            // The rest of a compressed message may have come already.
                            receive(Unpooled.EMPTY_BUFFER);
                        } else if (System.nanoTime() - deadlineNanos > 0) {
                            fail("it sent " + reader.unfinished().noMemory().getMessage());
                        } else {
                            lookForMemory(deadlineNanos);
                        }
                    } catch (OutOfMemoryError e) {
                        fail("there is no memory for what it sends");
                    }
                },
                MEMORY_LOOK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    // ---- out

    /** Queues a frame for the end of the turn; false when the connection is ending. */
    boolean queue(byte[] payload, int offset, int size) {
        return queue(payload, offset, size, false);
    }

    /** @param isUnhurried whether it may wait for a later turn: see {@link Transport#sendUnhurried} */
    boolean queue(byte[] payload, int offset, int size, boolean isUnhurried) {
        if (size < 1 || size > network.options().frameBytesMax()) {
            throw new IllegalArgumentException(
                    "message of " + size + " bytes, 1 to " + network.options().frameBytesMax() + " are sent");
        }
        if (closing) {
            return false;
        }
        stir();
        if (network.faults().dropsTo(peerId)) {
            lostOut = true;
            return true;
        }
        if (lostOut) {
            endCut();
            return false;
        }
        int delayMillis = counts == null ? 0 : network.faults().delayMillis(peerId);
        if (delayMillis > 0 || !delayed.isEmpty()) {
            delayed.hold(links.eventLoop(), payload, offset, size, delayMillis);
            return true;
        }
        return append(payload, offset, size, isUnhurried);
    }

    private boolean append(byte[] payload, int offset, int size, boolean isUnhurried) {
        if (closing) {
            return false;
        }
        if (size >> 20 > 0) {
            busyUntilMillis = Math.max(busyUntilMillis, links.pulseMillis()) + (size >> 20) * MEBIBYTE_MILLIS;
        }
        if (mayCompress && counts != null && queue.messages() == 0 && network.compressesTo(peerId)) {
            queue.compressTurn(counts);
        }
        try {
            queue.append(payload, offset, size);
        } catch (OutOfMemoryError e) {
            fail("there is no memory for what it is sent");
            return false;
        }
        if (isUnhurried && hasRoomForMore()) {
            laterTurn.ringWithin(Transport.UNHURRIED_MILLIS);
        } else {
            joinTurn();
        }
        return true;
    }

    /** Whether the next write is so small that it pays to wait for more. */
    boolean hasRoomForMore() {
        return queue.turnBytes() < UNHURRIED_BYTES_MAX;
    }

    int queuedMessages() {
        return queue.messages();
    }

    private void joinTurn() {
        if (!inTurn) {
            inTurn = true;
            links.atTurnEnd(this);
        }
    }

    /** Sends what the turn queued. */
    void endTurn() {
        inTurn = false;
        laterTurn.clear();
        if (closed) {
            return;
        }
        if (counts != null) {
            counts.messagesOut.add(queue.messages());
            counts.writes.increment();
        }
        try {
            long writtenBytes = queue.flush();
            if (counts != null) {
                counts.bytesOut.add(writtenBytes);
            }
        } catch (OutOfMemoryError e) {
            fail("there is no memory for what it is sent");
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (pausesReading && !closing && !waitsForMemory) {
            channel.config().setAutoRead(channel.isWritable());
        }
    }

    /** Sends a last frame, then closes. */
    void closeWith(byte[] payload) {
        if (closing || network.faults().dropsTo(peerId)) {
            close();
            return;
        }
        queue.append(payload, 0, payload.length);
        queue.flush();
        closing = true;
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    // ---- the end

    /**
     * Looks after a connection that is established: whether it still gets rid of its bytes. Called at each pulse,
     * unless it {@link #isStill}.
     */
    void tick() {
        checkPass();
        if (closing) {
            return;
        }
        if ((lostOut && !network.faults().dropsTo(peerId)) || (lostIn && !network.faults().dropsFrom(peerId))) {
            endCut();
            return;
        }
        long queued = queue.queuedBytes();
        long appended = queue.appendedBytes();
        boolean progress = queued < queuedBefore + (appended - appendedBefore);
        // What only waits for the end of this turn, such as a ping, says nothing about the peer.
        boolean hasBacklog = queue.backlogBytes() > 0;
        if (progress && hadBacklog && hasBacklog) {
            // The system's own buffers were full all the time, so the peer reads. Its pong would come only after all
            // that waits before the ping.
            heardMillis = links.pulseMillis();
        }
        if (queued == 0 || progress) {
            progressMillis = links.pulseMillis();
        } else if (links.pulseMillis() - Math.max(progressMillis, busyUntilMillis) > network.options().closeAfterMillis()) {
            fail("it has not read for " + (links.pulseMillis() - progressMillis) + " ms while " + queued
                    + " bytes wait for it");
        }
        isStill = queued == 0 && delayed.isEmpty() && !lostIn && !lostOut;
        queue.trim();
        hadBacklog = hasBacklog;
        queuedBefore = queued;
        appendedBefore = appended;
    }

    private void endCut() {
        LOG.info("closing the connection with {}: a cut that lost some of its messages is healed", this);
        close();
    }

    /** Closes for a reason that the log is told. */
    void fail(String reason) {
        if (!closing) {
            network.warnings().warn("closing the connection with {}: {}", this, reason);
            dropUnsent();
            close();
        }
    }

    /** The system would go on sending after the close, and old messages would arrive behind those of the next link. */
    private void dropUnsent() {
        if (isEstablished() && channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
    }

    void close() {
        closing = true;
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end();
    }

    /** Also for channels that never were active, or were on no loop when they ended. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        end();
    }

    /** Says that it is over. By itself the channel does; not so when it closed while it was on no loop. */
    void end() {
        if (closed) {
            return;
        }
        closing = true;
        closed = true;
        reader.close();
        queue.close();
        delayed.clear();
        if (counts != null) {
            counts.breaks.increment();
        }
        user.closed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        String failure = Tls.failure(cause);
        if (failure != null) {
            tlsFailure = tlsFailure == null ? failure : tlsFailure;
            fail(failure);
        } else if (cause instanceof IOException) {
            LOG.debug("the connection with {} broke: {}", this, cause.toString());
        } else {
            LOG.error("the connection with {} failed", this, cause);
        }
        close();
    }

    /** {@code node 00000000002a at 127.0.0.1:16379}. */
    @Override
    public String toString() {
        String address = Addresses.text(channel.remoteAddress());
        return peerId == 0 ? address : String.format(Locale.ROOT, "node %012x at %s", peerId, address);
    }
}
