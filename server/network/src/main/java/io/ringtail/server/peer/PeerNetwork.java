package io.ringtail.server.peer;

import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Links;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.loop.OffloadPool;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.loop.Sockets;
import io.ringtail.server.loop.TroubleLog;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's connections with all other nodes: the port they connect to, and the links of each loop.
 *
 * <p>Made by the server, which gives it its loops ({@link #addLoop}), gives each of their {@link LoopLinks} a listener,
 * then calls {@link #open}, and at the end {@link #close} before the loops are closed. Safe for concurrent use from
 * {@link #open} on.
 */
public final class PeerNetwork implements Links {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

    /** Clocks that differ by more are spoken of. */
    private static final long CLOCK_WARNING_MILLIS = 1000;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final long process = RANDOM.nextLong();
    private final PeerOptions options;
    private final PeerFaults faults;
    private final PeerMetrics metrics;
    private final Sockets sockets;
    private final OffloadPool pool;
    private final ReceiveMemory receiveMemory = ReceiveMemory.ofHeap();
    private final WriteBufferWaterMark waterMark;
    private final LoopLinks control;
    private final List<LoopLinks> data = new ArrayList<>();
    private final Acceptor acceptor;
    private final RateLimitedLog warnings = new RateLimitedLog(LOG);
    private final RateLimitedLog strangers = new RateLimitedLog(LOG);
    /** The nodes that answer on their control link. The control loop writes it. */
    private final Set<Long> running = ConcurrentHashMap.newKeySet();

    private final RateLimitedLog clocks = new RateLimitedLog(LOG);
    private final TroubleLog unreached = new TroubleLog(LOG);
    private final Map<Refusal, TroubleLog> refusals = new EnumMap<>(Refusal.class);
    private volatile long clusterId;
    private volatile IntSupplier oldestVersion = () -> Handshake.VERSION_MIN;
    private volatile VersionListener versionListener = (_, _, _) -> {};
    private volatile LongPredicate compression = _ -> false;
    private volatile PeerSecrets secrets;
    private volatile Guard guard = new Guard(Protection.NONE, MemberKeys.inMemory());
    private volatile @Nullable Tls tls;

    /** @param control the control loop's, made of {@code sockets} as all other loops are */
    public PeerNetwork(
            PeerOptions options,
            Sockets sockets,
            EventLoopLoop control,
            OffloadPool pool,
            PeerFaults faults,
            PeerMetrics metrics) {
        this.options = options;
        this.secrets = new PeerSecrets(() -> List.of(options.secret()));
        this.sockets = sockets;
        this.pool = pool;
        this.faults = faults;
        this.metrics = metrics;
        // A peer that leaves a quarter of what may wait unread is not read itself until it has halved that.
        int high = (int) Math.min(options.queueBytes() / 4, 16 << 20);
        this.waterMark = new WriteBufferWaterMark(high / 2, high);
        this.control = new LoopLinks(this, control, null);
        this.acceptor = new Acceptor(this, this.control, data);
        for (Refusal refusal : Refusal.values()) {
            refusals.put(refusal, new TroubleLog(LOG));
        }
    }

    /** The links of one more event loop. To be called before {@link #open}. */
    public LoopLinks addLoop(EventLoop eventLoop) {
        LoopLinks links = new LoopLinks(this, new EventLoopLoop(eventLoop, pool), new LoopName(process, data.size()));
        data.add(links);
        return links;
    }

    /** Before {@link #open}: the secrets that are valid at any time, in place of that of the options, and TLS. */
    public void secure(Supplier<List<String>> validSecrets, Tls encryption) {
        secrets = new PeerSecrets(validSecrets);
        tls = encryption;
    }

    /** Before {@link #open}: what decides which nodes are let in. Without it, only a cluster secret does. */
    public void protect(Protection protection, MemberKeys known) {
        guard = new Guard(protection, known);
    }

    /** Is told what another node, which has proved itself, names as the oldest version that it speaks. */
    @FunctionalInterface
    public interface VersionListener {
        void heard(long clusterId, long nodeId, int oldest);
    }

    /** Before {@link #open}: the oldest version of the protocol that the cluster takes at any time. */
    public void versions(IntSupplier oldest, VersionListener listener) {
        oldestVersion = oldest;
        versionListener = listener;
    }

    /** Says by their ids which nodes get compressed frames. Each connection asks once in each turn that sends. */
    public void compressTo(LongPredicate members) {
        compression = members;
    }

    /** The links of the control loop. */
    public LoopLinks control() {
        return control;
    }

    /** Listens for other nodes; returns the port. @throws IOException naming the address that cannot be listened on */
    public int open() throws IOException {
        int port = acceptor.open();
        for (LoopLinks links : all()) {
            links.start();
        }
        return port;
    }

    /** The cluster this node is a member of; 0, as in the beginning, for none. New handshakes say so. */
    public void clusterId(long id) {
        clusterId = id;
    }

    /** Has all nodes that are connected to this one pass a new handshake, which compares the clusters' ids. */
    public void closeIncoming() {
        for (LoopLinks links : all()) {
            links.loop().execute(links::closeIncoming);
        }
    }

    @Override
    public void members(List<Member> others) {
        List<Member> copy = List.copyOf(others);
        guard.members(copy);
        for (LoopLinks links : all()) {
            links.loop().execute(() -> links.members(copy));
        }
    }

    /** By the control loop: it is the one that speaks with nodes that are no members yet. */
    @Override
    public void contact(String host, int port) {
        control.loop().execute(() -> control.contact(host, port, null));
    }

    @Override
    public void meet(String host, int port, LongConsumer reached) {
        control.loop().execute(() -> control.contact(host, port, reached));
    }

    @Override
    public void lookUp(String host, int port, Consumer<List<String>> found) {
        List<InetSocketAddress> own = acceptor.addresses();
        if (!control.loop().offload(() -> NameLookUp.others(host, port, own), found)) {
            control.loop().execute(() -> found.accept(List.of(host)));
        }
    }

    public PeerFaults faults() {
        return faults;
    }

    public PeerMetrics metrics() {
        return metrics;
    }

    /** Closes the port and every connection. Not to be called on one of the loops. */
    public void close(long timeoutMillis) {
        acceptor.close(timeoutMillis);
        control.eventLoop().submit(acceptor::closeUnknown).awaitUninterruptibly(timeoutMillis, TimeUnit.MILLISECONDS);
        for (LoopLinks links : all()) {
            links.eventLoop().submit(links::close).awaitUninterruptibly(timeoutMillis, TimeUnit.MILLISECONDS);
        }
        guard.known().maybeSave();
    }

    // ---- what links and handshakes use

    PeerOptions options() {
        return options;
    }

    boolean compressesTo(long memberId) {
        return compression.test(memberId);
    }

    int oldestVersion() {
        return oldestVersion.getAsInt();
    }

    /** A node has proved itself. */
    void admitted(Handshake.Hello hello) {
        versionListener.heard(hello.identity().clusterId(), hello.identity().nodeId(), hello.versionMin());
    }

    PeerSecrets secrets() {
        return secrets;
    }

    Guard guard() {
        return guard;
    }

    @Nullable Tls tls() {
        return tls;
    }

    Sockets sockets() {
        return sockets;
    }

    WriteBufferWaterMark waterMark() {
        return waterMark;
    }

    ReceiveMemory receiveMemory() {
        return receiveMemory;
    }

    /** Who this node says it is. */
    Handshake.Identity identity() {
        return new Handshake.Identity(
                clusterId, options.nodeId(), options.incarnation(), System.currentTimeMillis());
    }

    Handshake.Nonce nonce() {
        return new Handshake.Nonce(RANDOM.nextLong(), RANDOM.nextLong());
    }

    /** Says so when the clock of a node is far from ours. */
    void lookAtClock(PeerSocket socket, long aheadMillis) {
        if (Math.abs(aheadMillis) > CLOCK_WARNING_MILLIS) {
            clocks.warn("the clock of {} is at least {} ms {} this node's", socket, Math.abs(aheadMillis),
                    aheadMillis > 0 ? "ahead of" : "behind");
        }
    }

    int loopCount() {
        return data.size();
    }

    boolean isRunning(long memberId) {
        return running.contains(memberId);
    }

    void noteRunning(long memberId, boolean isSo) {
        boolean ignored = isSo ? running.add(memberId) : running.remove(memberId);
    }

    /** A node has connected, or has been reached by a loop: every loop that has no link to it tries again now. */
    @Override
    public void alive(long memberId) {
        for (LoopLinks links : all()) {
            links.loop().execute(() -> links.peerContacted(memberId));
        }
    }

    void incomingClosed(LoopLinks links, long memberId) {
        control.loop().execute(() -> acceptor.leave(links, memberId));
    }

    /** Called by the control loop's links a few times a second. */
    void tick() {
        acceptor.tick();
    }

    /** About links. */
    RateLimitedLog warnings() {
        return warnings;
    }

    /** About connections that have not said whose they are. */
    RateLimitedLog strangers() {
        return strangers;
    }

    /** About nodes to which this one cannot connect. All loops share it, because they meet the same troubles. */
    TroubleLog unreached() {
        return unreached;
    }

    /** About nodes that this one refuses. Each kind has its own log, so that a flood of one hides no other. */
    TroubleLog warnings(Refusal refusal) {
        return refusals.getOrDefault(refusal, unreached);
    }

    /** A node that may have been refused before has been let in. */
    void isRefusedNoMore(String subject) {
        refusals.values().forEach(log -> log.isOver(subject));
    }

    private List<LoopLinks> all() {
        List<LoopLinks> all = new ArrayList<>(data);
        all.add(control);
        return all;
    }
}
