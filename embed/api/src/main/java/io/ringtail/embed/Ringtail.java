package io.ringtail.embed;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A Ringtail node within this process: a durable key-value store that any Redis client can talk to.
 *
 * <pre>{@code
 * try (Ringtail ringtail = Ringtail.start();
 *         RedisClient client = RedisClient.create(ringtail.uri())) {
 *     client.set("greeting", "hello");
 * }
 * }</pre>
 *
 * <p>A node listens on the loopback interface, on any free port, and keeps its data in a temporary folder, unless
 * {@link #builder} says otherwise. Several nodes in one process do not know of each other; {@link #cluster} starts
 * nodes that form a cluster. The JVM needs no options.
 *
 * <p>A node does not keep the JVM alive. If the JVM ends before {@link #close}, a node with a directory of its own has
 * lost nothing that was acknowledged, as a server that was killed; a temporary folder is deleted.
 *
 * <p>Safe for concurrent use.
 */
public final class Ringtail implements AutoCloseable {
    private static final int ANSWER_MILLIS_MAX = 60_000;

    private final EmbeddedNode node;
    private final DataFolder folder;
    private final InetSocketAddress address;
    private final String password;

    Ringtail(EmbeddedNode node, Configuration configuration, DataFolder folder) {
        this.node = node;
        this.folder = folder;
        this.password = configuration.text(Settings.REQUIREPASS);
        String bound = configuration.words(Settings.BIND).getFirst();
        String host = bound.startsWith("-") ? bound.substring(1) : bound;
        address = new InetSocketAddress(host.equals("*") || host.equals("0.0.0.0") ? "127.0.0.1" : host, node.running().port());
    }

    /**
     * Starts a node, and returns when it serves.
     *
     * @throws RingtailException when the node cannot start
     */
    public static Ringtail start() {
        return builder().start();
    }

    /** For a node with other settings than {@link #start} gives it. */
    public static RingtailBuilder builder() {
        return new RingtailBuilder();
    }

    /**
     * Starts a cluster of so many nodes, and returns when each of them serves every key.
     *
     * @throws RingtailException when one of them cannot start
     */
    public static RingtailCluster cluster(int nodes) {
        return builder().startCluster(nodes);
    }

    /** The port that clients connect to. */
    public int port() {
        return address.getPort();
    }

    /** The address that clients connect to. */
    public InetSocketAddress address() {
        return address;
    }

    /**
     * The address in the form that most clients take, for example {@code redis://127.0.0.1:41234}. It contains the
     * password, if there is one.
     */
    public URI uri() {
        try {
            return new URI("redis", password.isEmpty() ? null : ":" + password, address.getHostString(), address.getPort(), null, null, null);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("an address that is none: " + address, e);
        }
    }

    /** The directory with the node's files. */
    public Path dataDirectory() {
        return folder.path();
    }

    /** The port that other nodes connect to, for their setting {@code join}. */
    public int nodePort() {
        return node.running().nodePort();
    }

    /**
     * Completes when the node has stopped and freed everything. A node stops by itself when one of its threads dies.
     * Then the result is a {@link RingtailException} with the reason.
     */
    public CompletableFuture<@Nullable Void> onStop() {
        return node.stopped();
    }

    /** For tests that have a part of the node fail. */
    EmbeddedNode host() {
        return node;
    }

    /** Returns when this node serves every key of a cluster of so many. */
    void awaitMembers(int count) {
        try {
            node.awaitReady(node.running(), count);
        } catch (IOException e) {
            throw RingtailException.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RingtailException("interrupted while the cluster was starting", e);
        }
    }

    /**
     * Deletes all keys of all databases, as {@code FLUSHALL} does: in a cluster on all nodes.
     *
     * @throws RingtailException when the node refuses, or is closed
     */
    public void clear() {
        try (BlockingClient client = new BlockingClient(new Socket(address.getAddress(), address.getPort()), ANSWER_MILLIS_MAX)) {
            if (!password.isEmpty()) {
                String ignored = client.text("AUTH", password);
            }
            if (client.call("FLUSHALL") instanceof Reply.Failure failure) {
                throw new RingtailException(failure.text(), null);
            }
        } catch (IOException e) {
            throw new RingtailException("the node at " + address + " cannot be cleared: " + e.getMessage(), e);
        }
    }

    /**
     * Stops the node: ends its connections and threads, and frees its ports, memory and files. Again without effect.
     *
     * @throws RingtailException when not all data could be written, or a thread of the node had died; everything else
     *     is done all the same
     */
    @Override
    public void close() {
        node.stop();
    }

    @Override
    public String toString() {
        return "Ringtail[" + address + ", " + folder.path() + "]";
    }
}
