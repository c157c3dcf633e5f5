package io.ringtail.server.net;

import io.netty.channel.Channel;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.loop.NodeThreads;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a server that has been restarted serve test requests to itself before it accepts clients. A JVM that has just
 * started needs a hundred times as long for a command, until the code of the commands is compiled. A thousand clients
 * that connect at once would wait half a second each.
 *
 * <p>The requests are real ones, over real sockets, to all replicas, and few enough that other nodes do not notice
 * them. They write a fixed set of keys, which expire, into a database that clients cannot select.
 *
 * <p>The server opens the connections, and the test clients listen, so nobody else can connect this way. Confined to
 * the thread that starts the server, except for the test clients.
 */
final class WarmUp {
    /** Settings allow clients those below. */
    static final int DATABASE = Key.HIDDEN_DATABASE;

    /** For a connection too. */
    static final int ANSWER_MILLIS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final int CLIENTS = 4;
    /**
     * Between two commands of a client. Others of the machine serve meanwhile: it is to find out what is hot, not to be
     * fast.
     */
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A server is warm when the JVM compiles less than a fifth of the time. */
    private static final long LOOK_MILLIS = 500;

    private static final long COMPILING_MILLIS_MAX = 100;
    /**
     * So many looks in a row have to find that: the JVM counts what it has compiled, not what it is at, and that may
     * take it a second when others need the processor.
     */
    private static final int CALM_LOOKS = 3;

    /** Has an event loop connect to a socket, and serve what that sends. */
    interface Door {
        Channel connect(InetSocketAddress client) throws IOException;
    }

    private final long untilNanos;
    private final LongAdder commands = new LongAdder();
    private volatile boolean over;

    private WarmUp(long untilNanos) {
        this.untilNanos = untilNanos;
    }

    /**
     * Returns when the server is warm or the time is up, or soon after it is to be skipped. Whatever goes wrong is
     * logged, and harms nothing.
     */
    static void run(Door door, long millisMax, BooleanSupplier isSkipped) {
        long began = System.nanoTime();
        WarmUp warmUp = new WarmUp(began + TimeUnit.MILLISECONDS.toNanos(millisMax));
        List<Channel> served = new ArrayList<>();
        List<Thread> clients = new ArrayList<>();
        try (ServerSocket listening = new ServerSocket(0, CLIENTS, InetAddress.getLoopbackAddress())) {
            listening.setSoTimeout(ANSWER_MILLIS_MAX);
            for (int i = 0; i < CLIENTS; i++) {
                int number = i;
                Channel channel = door.connect((InetSocketAddress) listening.getLocalSocketAddress());
                served.add(channel);
                Socket accepted = warmUp.accept(listening, channel.localAddress());
                clients.add(NodeThreads.startDispensable("warm-up-" + i, () -> warmUp.client(accepted, number)));
            }
            warmUp.awaitCompiled(clients, isSkipped);
        } catch (IOException e) {
            LOG.warn("clients may find the server slow at first: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        warmUp.over = true;
        // Its clients end with their connections.
        for (Channel channel : served) {
            channel.close().awaitUninterruptibly(ANSWER_MILLIS_MAX);
        }
        LOG.info("warmed up with {} commands in {} ms", warmUp.commands.sum(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    }

    /** Returns when little is left to compile, or the time is up, or there is nobody any more for whom it would be. */
    private void awaitCompiled(List<Thread> clients, BooleanSupplier isSkipped) throws InterruptedException {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        if (compiler == null || !compiler.isCompilationTimeMonitoringSupported()) {
            return;
        }
        long compiled = compiler.getTotalCompilationTime();
        int calmLooks = 0;
        while (calmLooks < CALM_LOOKS && nanosLeft() > 0 && !isSkipped.getAsBoolean()) {
            long before = compiled;
            long waitMillis = Math.min(LOOK_MILLIS, TimeUnit.NANOSECONDS.toMillis(nanosLeft()));
            boolean ended = waitMillis > 0 && clients.getFirst().join(Duration.ofMillis(waitMillis));
            compiled = compiler.getTotalCompilationTime();
            if (ended) {
                return;
            }
            calmLooks = compiled - before > COMPILING_MILLIS_MAX ? 0 : calmLooks + 1;
        }
    }

    private long nanosLeft() {
        return untilNanos - System.nanoTime();
    }

    /** The server's connection; any program of this machine may come to this port. */
    private Socket accept(ServerSocket listening, SocketAddress server) throws IOException {
        while (nanosLeft() > 0) {
            Socket socket = listening.accept();
            if (socket.getRemoteSocketAddress().equals(server)) {
                return socket;
            }
            socket.close();
        }
        throw new IOException("the server's connection did not come in time");
    }

    /** Sends one operation after the other, as long as it is answered. */
    private void client(Socket socket, int number) {
        List<WarmUpWork> kinds = new ArrayList<>(List.of(WarmUpWork.values()));
        try (BlockingClient client = new BlockingClient(socket, ANSWER_MILLIS_MAX)) {
            // To wait for another data center would warm up nothing.
            boolean ignored = ask(client, List.of("RT.CONSISTENCY READ LOCAL_QUORUM WRITE LOCAL_QUORUM"));
            for (int i = 0; !over && !kinds.isEmpty(); i++) {
                WarmUpWork kind = kinds.get(i % kinds.size());
                // Members of an older version refuse some kinds.
                if (!ask(client, kind.commands(number, i / kinds.size())) && kinds.remove(kind)) {
                    LOG.debug("the warm-up goes on without {}", kind);
                }
                LockSupport.parkNanos(REST_NANOS);
            }
        } catch (IOException e) {
            if (!over) {
                LOG.warn("clients may find the server slow at first: {}", e.toString());
            }
        }
    }

    /** Returns false if a command has failed. All are sent even then, because the last one sets an expiry. */
    private boolean ask(BlockingClient client, List<String> lines) throws IOException {
        boolean areDone = true;
        for (String line : lines) {
            areDone &= !(client.call(line.split(" ", -1)) instanceof Reply.Failure);
            commands.increment();
        }
        return areDone;
    }
}
