package io.ringtail.bench.load;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The sockets of one load, on one selector. Confined to the driver's thread, which closes them. */
final class LoadConnections implements Closeable {
    private static final int CONNECT_MILLIS = 5_000;
    private static final long SILENCE_LIMIT_SECONDS = 20;
    private static final String SUBSCRIBED = "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n";

    interface Listener {
        /** Told after each system call of a connection, with the number of requests that it has completed. */
        void answered(Connection connection, int count) throws IOException;
    }

    private final Listener listener;
    private final Selector selector = Selector.open();
    private final List<Connection> all = new ArrayList<>();
    private final Consumer<SelectionKey> ready = this::ready;
    private final ByteBuffer messages = ByteBuffer.allocateDirect(256 << 10);
    private int subscribers;
    private long unanswered;
    private long unheardBytes;

    LoadConnections(Listener listener) throws IOException {
        this.listener = listener;
    }

    void connect(int[] ports, int count, IntFunction<Client> clients) throws IOException {
        for (int i = 0; i < count; i++) {
            all.add(new Connection(clients.apply(i), register(open(ports[i % ports.length]))));
        }
    }

    /** Subscribers only count bytes: a message has as many as the {@code PUBLISH} that has caused it. */
    void subscribe(int[] ports, int count) throws IOException {
        for (; subscribers < count; subscribers++) {
            SocketChannel channel = open(ports[subscribers % ports.length]);
            channel.write(StandardCharsets.US_ASCII.encode("SUBSCRIBE news\r\n"));
            channel.socket().getInputStream().skipNBytes(SUBSCRIBED.length());
            register(channel);
        }
    }

    private static SocketChannel open(int port) throws IOException {
        SocketChannel channel = SocketChannel.open().setOption(StandardSocketOptions.TCP_NODELAY, true);
        // A channel closes itself if it cannot connect.
        channel.socket().connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_MILLIS);
        return channel;
    }

    private SelectionKey register(SocketChannel channel) throws IOException {
        return channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
    }

    List<Connection> all() {
        return all;
    }

    /** Whether all replies and all messages have come. */
    boolean areIdle() {
        return unanswered == 0 && unheardBytes == 0;
    }

    static void requireLife(long silentNanos) throws IOException {
        if (silentNanos > TimeUnit.SECONDS.toNanos(SILENCE_LIMIT_SECONDS)) {
            throw new IOException("no reply for " + SILENCE_LIMIT_SECONDS + " s");
        }
    }

    /** Writes and reads what is possible within so long; with 0, what is possible now. */
    void select(long millis) throws IOException {
        try {
            int ignored = millis == 0 ? selector.selectNow(ready) : selector.select(ready, millis);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void ready(SelectionKey key) {
        try {
            if (key.attachment() instanceof Connection connection) {
                listener.answered(connection, connection.ready());
            } else {
                unheardBytes -= read(key, messages.clear());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int read(SelectionKey key, ByteBuffer into) throws IOException {
        int size = ((SocketChannel) key.channel()).read(into);
        if (size < 0) {
            throw new IOException("the server closed a connection with " + unanswered + " replies missing");
        }
        return size;
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : List.copyOf(selector.keys())) {
            key.channel().close();
        }
        selector.close();
    }

    /** The socket of one {@link Client}, with at most one batch under way. It is the attachment of its key. */
    final class Connection {
        final Client client;

        /** The latency of the batch counts from then. */
        long sinceNanos;

        private final SelectionKey key;
        private final ByteBuffer in;
        private ByteBuffer out = ByteBuffer.allocate(0);
        private int awaited;

        private Connection(Client client, SelectionKey key) {
            this.client = client;
            this.key = key;
            this.in = ByteBuffer.allocateDirect(client.readBufferBytes());
            key.attach(this);
        }

        void send(int count, long nanos) throws IOException {
            out = client.next(count);
            awaited = count;
            sinceNanos = nanos;
            unanswered += count;
            unheardBytes += (long) subscribers * out.remaining();
            write();
        }

        private void write() throws IOException {
            ((SocketChannel) key.channel()).write(out);
            int interest = out.hasRemaining() ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
            if (key.interestOps() != interest) {
                key.interestOps(interest);
            }
        }

        /** Writes and reads what the selector has found possible. Returns how many requests that has completed. */
        private int ready() throws IOException {
            if (key.isWritable()) {
                write();
            }
            if (!key.isReadable()) {
                return 0;
            }
            read(key, in);
            int count = client.scan(in.flip(), awaited);
            in.compact();
            awaited -= count;
            unanswered -= count;
            return count;
        }

        boolean isFree() {
            return awaited == 0;
        }
    }
}
