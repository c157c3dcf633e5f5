package io.ringtail.server.peer;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Pairing;
import io.ringtail.cluster.transport.Pings;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One loop's link to another node: connects, connects again when that failed or the connection broke, and pings when
 * nothing is heard, unless it {@linkplain Pings rests}.
 *
 * <p>Made by {@link LoopLinks}, for each member and for nodes that were contacted by address. Confined to the loop.
 *
 * <p>Invariant: {@code linkUp} and {@code linkDown} alternate, beginning with {@code linkUp}; between them
 * {@code socket} is not null.
 */
final class OutgoingLink implements PeerSocket.User {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingLink.class);

    private static final int BACKOFF_FIRST_MILLIS = 50;
    /**
     * An attempt that has taken, or a link that has been silent for, so long when the peer is known to be alive has
     * probably lost packets, and would wait for seconds until they are sent again. A node that has just started, on a
     * busy machine, may need a good part of it.
     */
    private static final int STUCK_MILLIS = 1_500;

    /** How long a silent link is left after a sign of life. The loops of a stalled node go on one after the other. */
    private static final int WAKING_MILLIS = 1_000;

    /**
     * An event loop may be silent for so many timeouts while its node answers on the control link. It is busy then, as
     * with the first large request after a start, and electing other leaders would take longer than waiting.
     */
    private static final int BUSY_TIMEOUTS = 4;

    private static final long NEVER = Long.MAX_VALUE;
    private static final int SMALL_BYTES = 64 << 10;

    private final LoopLinks links;
    private final PeerMetrics.Link counts;
    final long memberId;
    private Pings pings;
    private String host;
    private int port;
    /** Whether it is kept up; else it ends with its connection. */
    private boolean lasting;

    private @Nullable PeerSocket socket;
    /** Of the protocol, that is or was last spoken on it. */
    private int version;
    /** The loop at the other end of the present connection, if the peer has named it. */
    private @Nullable LoopName serving;

    private @Nullable IncomingLink partner;

    private @Nullable Initiation attempt;
    private boolean removed;
    /** Whether the peer has shown itself alive since the present attempt began. */
    private boolean contacted;

    private int backoffMillis = BACKOFF_FIRST_MILLIS;
    private long retryNanos;
    private long attemptNanos;
    private long upNanos;
    /** When the peer has shown itself alive although this link was stuck, by the loop's pulse. */
    private long aliveMillis = NEVER;

    OutgoingLink(LoopLinks links, long memberId, String host, int port, boolean lasting) {
        this.links = links;
        this.memberId = memberId;
        this.host = host;
        this.port = port;
        this.lasting = lasting;
        this.counts = links.network().metrics().link(memberId);
        this.retryNanos = System.nanoTime();
        this.attemptNanos = retryNanos - TimeUnit.MILLISECONDS.toNanos(BACKOFF_FIRST_MILLIS);
        this.pings = newPings();
    }

    private Pings newPings() {
        long seed = ThreadLocalRandom.current().nextLong();
        int timeoutMillis = links.network().options().timeoutMillis();
        return new Pings(links.role(), counts.doubts, seed, timeoutMillis, links.pulseMillis());
    }

    int version() {
        return version;
    }

    boolean isUp() {
        return socket != null;
    }

    boolean isResting() {
        return pings.rests(links.pulseMillis());
    }

    boolean isRemoved() {
        return removed;
    }

    boolean isLasting() {
        return lasting;
    }

    /**
     * It is a member's, at this address, from now on. A link to another address of the member's ends; one that came
     * about by contact is kept, however the address was written then.
     */
    void keep(String memberHost, int memberPort) {
        boolean moved = lasting && (!host.equals(memberHost) || port != memberPort);
        boolean reachable = lasting || socket != null;
        lasting = true;
        host = memberHost;
        port = memberPort;
        if (moved || !reachable) {
            abandonAttempt();
            backoffMillis = BACKOFF_FIRST_MILLIS;
            retryNanos = System.nanoTime();
            PeerSocket connected = socket;
            if (connected != null) {
                connected.close();
            } else {
                connect();
            }
        }
    }

    // ---- connecting

    void connect() {
        if (removed || socket != null || attempt != null || links.network().faults().isCut(memberId)) {
            return;
        }
        attemptNanos = System.nanoTime();
        contacted = false;
        Initiation next = new Initiation(links, this, host, port, null);
        attempt = next;
        next.start();
    }

    /**
     * The peer is alive: a loop of it has reached us, one of ours has reached it, or gossip has heard of it again. So
     * it can probably be reached from here too.
     */
    void peerContacted() {
        PeerSocket connected = socket;
        backoffMillis = BACKOFF_FIRST_MILLIS;
        if (connected == null) {
            contacted = true;
            retryNanos = attemptNanos + TimeUnit.MILLISECONDS.toNanos(BACKOFF_FIRST_MILLIS);
            retry();
        } else if (isStuck(connected)) {
            aliveMillis = Math.min(aliveMillis, links.pulseMillis());
        }
    }

    private boolean isStuck(PeerSocket connected) {
        return unexplainedSilenceMillis(connected) >= Math.max(STUCK_MILLIS, links.network().options().timeoutMillis());
    }

    private long silentMillis(PeerSocket connected) {
        return pings.silentMillis(links.pulseMillis(), connected.heardMillis());
    }

    private long unexplainedSilenceMillis(PeerSocket connected) {
        return Math.min(silentMillis(connected), connected.unexplainedSilenceMillis());
    }

    private void retry() {
        long now = System.nanoTime();
        if (contacted && attempt != null && now - attemptNanos >= TimeUnit.MILLISECONDS.toNanos(STUCK_MILLIS)) {
            abandonAttempt();
        }
        if (attempt == null && now - retryNanos >= 0) {
            connect();
        }
    }

    /** The handshake of an attempt of ours, or of a contact that turned out to be the same node, is done. */
    void up(PeerSocket connected, int spoken, @Nullable LoopName servedBy, long clockAheadMillis) {
        if (removed || socket != null) {
            connected.close();
            return;
        }
        abandonAttempt();
        socket = connected;
        version = spoken;
        connected.establish(links, this, counts, spoken, false);
        counts.clockAheadMillis = clockAheadMillis;
        upNanos = System.nanoTime();
        pings = newPings();
        aliveMillis = NEVER;
        links.network().unreached().isOver(noLink());
        log("link to {} is up", connected);
        serving = servedBy;
        maybePair();
        links.listener().linkUp(memberId);
        links.network().alive(memberId);
    }

    /** The attempt came to nothing. @param reason for the log */
    void attemptFailed(Initiation failed, String reason, boolean wasRefused) {
        if (attempt != failed) {
            return;
        }
        attempt = null;
        if (wasRefused) {
            backoffMillis = links.network().options().retryMillisMax();
        }
        backOff();
        if (links.isControl()) {
            links.network().metrics().troubles.note(host, port, reason);
        }
        if (!removed) {
            links.network().unreached().warn(noLink(), reason);
        }
        if (!lasting) {
            links.forget(this);
        }
    }

    private void backOff() {
        int jitterMillis = ThreadLocalRandom.current().nextInt(backoffMillis / 2 + 1);
        retryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis / 2 + jitterMillis);
        backoffMillis = Math.min(backoffMillis * 2, links.network().options().retryMillisMax());
    }

    private void abandonAttempt() {
        Initiation under = attempt;
        attempt = null;
        if (under != null) {
            under.abandon();
        }
    }

    // ---- in use

    boolean send(byte[] message, int offset, int size, boolean isUnhurried) {
        PeerSocket connected = socket;
        if (connected == null) {
            return false;
        }
        long queued = connected.queuedBytes();
        // Small messages go behind a large value, which alone may be more than that: others are not to fail for it.
        long bound = links.network().options().queueBytes() * (size <= SMALL_BYTES ? PeerOptions.LARGE_QUEUES : 1);
        if (queued > 0 && queued + size > bound) {
            counts.overflows.increment();
            return false;
        }
        pings.asks(links.pulseMillis());
        return connected.queue(message, offset, size, isUnhurried);
    }

    /** The peer has sent this loop a request. */
    void wasAsked() {
        pings.wasAsked(links.pulseMillis());
    }

    /** Pairs with the connection that the loop at the other end has made to this loop, if there is one. */
    void maybePair() {
        if (serving != null && links.incoming(memberId, serving) instanceof IncomingLink incoming) {
            partner = incoming;
            incoming.pairWith(this);
        }
    }

    /** Whether this link ends at another process of the peer than that loop's. */
    boolean endsAtOtherProcess(LoopName loop) {
        return serving != null && serving.process() != loop.process();
    }

    /** Sends an answer of the paired connection, unless that would have to wait behind much, or make others wait. */
    boolean carry(byte[] answer, int offset, int size) {
        return socket != null
                && socket.queuedBytes() + size <= Pairing.CARRIED_BYTES_MAX
                && socket.queue(answer, offset, size);
    }

    boolean isResponsive() {
        PeerSocket connected = socket;
        return connected != null
                && connected.isOpen()
                && !isOverdue(silentMillis(connected))
                && (connected.queuedBytes() < links.network().options().queueBytes() || connected.isProgressing());
    }

    private boolean isOverdue(long silentMillis) {
        long timeoutMillis = links.network().options().timeoutMillis();
        return silentMillis >= timeoutMillis
                && (links.isControl()
                        || silentMillis >= BUSY_TIMEOUTS * timeoutMillis
                        || !links.network().isRunning(memberId));
    }

    @Override
    public void frame(byte[] bytes, int offset, int size) {
        byte type = bytes[offset];
        if (!Frames.isReply(type)) {
            throw new FrameException("a request, type " + type + ", where answers come");
        }
        if (type != Frames.PONG) {
            links.listener().reply(memberId, bytes, offset, size);
        } else if (size == Frames.PING_SIZE) {
            counts.roundTripNanos = Math.max(1, System.nanoTime() - Frames.longAt(bytes, offset + 1));
        } else {
            throw new FrameException("a pong of " + size + " bytes");
        }
    }

    boolean isStill() {
        return socket != null && socket.isStill() && pings.restsUndisturbed(links.pulseMillis());
    }

    void tick() {
        PeerSocket connected = socket;
        if (connected == null) {
            counts.doubts.raise();
            retry();
            return;
        }
        if (lasting && version < links.network().oldestVersion()) {
            connected.fail("the cluster has gone beyond version " + version + " of the protocol, which it speaks");
            return;
        }
        boolean mayRest = lasting && version >= ProtocolVersion.RESTING_LINKS;
        int intervalMillis = mayRest ? links.pingIntervalMillis() : Pings.INTERVAL_MILLIS_MIN;
        boolean isPingDue = pings.pulse(links.pulseMillis(), connected.heardMillis(), intervalMillis);
        long silentMillis = silentMillis(connected);
        if (links.isControl()) {
            links.network().noteRunning(memberId, !isOverdue(silentMillis));
        }
        if (unexplainedSilenceMillis(connected) > links.network().options().closeAfterMillis()) {
            connected.fail("nothing was heard of it for " + silentMillis + " ms");
            return;
        }
        aliveMillis = isStuck(connected) ? aliveMillis : NEVER;
        if (links.pulseMillis() - aliveMillis >= WAKING_MILLIS) {
            // Whatever has silenced it is over, but what was lost meanwhile is sent again late, and all else waits
            // behind it.
            connected.fail("nothing was heard on it for " + silentMillis + " ms, though the node is alive");
            return;
        }
        if (!lasting && pings.unusedMillis(links.pulseMillis()) > links.network().options().contactIdleMillis()) {
            log("link to {} is not used", connected);
            connected.close();
            return;
        }
        if (isPingDue) {
            counts.pings.increment();
            connected.queue(links.linkMessage(Frames.PING, System.nanoTime()), 0, Frames.PING_SIZE);
        }
        connected.tick();
    }

    // ---- the end

    @Override
    public void closed() {
        PeerSocket was = socket;
        socket = null;
        serving = null;
        if (was == null) {
            return;
        }
        if (partner != null) {
            // Answers may be lost with this link, and the peer has to learn that from its own connection.
            partner.close();
            partner = null;
        }
        if (links.isControl()) {
            links.network().noteRunning(memberId, false);
        }
        // One that breaks as soon as it is up must not be made again at once for ever.
        if (System.nanoTime() - upNanos > TimeUnit.MILLISECONDS.toNanos(links.network().options().retryMillisMax())) {
            backoffMillis = BACKOFF_FIRST_MILLIS;
        }
        backOff();
        log("link to {} is down", was);
        if (!lasting || removed) {
            links.forget(this);
        }
        links.listener().linkDown(memberId);
    }

    /**
     * Ends it for good. The paired connection stays open: a member that leaves may learn of its removal last, and
     * serves its clients until then.
     */
    void remove() {
        removed = true;
        abandonAttempt();
        serving = null;
        if (partner != null) {
            partner.unpair();
            partner = null;
        }
        PeerSocket connected = socket;
        if (connected != null) {
            // The answers that it carries in this turn are still to arrive.
            connected.endTurn();
            connected.close();
        }
    }

    private void log(String text, PeerSocket connected) {
        if (links.isControl()) {
            LOG.info(text, connected);
        } else {
            LOG.debug(text, connected);
        }
    }

    private String noLink() {
        return String.format(Locale.ROOT, "no link to node %012x at %s:%d", memberId, host, port);
    }
}
