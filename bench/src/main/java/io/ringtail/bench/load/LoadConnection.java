package io.ringtail.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/**
 * The socket of one {@link Client}, with at most one batch under way. It is the attachment of its key in the selector.
 * Confined to the driver's thread, which closes it.
 */
final class LoadConnection {
    private static final int CONNECT_MILLIS = 5_000;

    private final SocketChannel channel;
    private final SelectionKey key;
    private final Client client;
    private final ByteBuffer in;
    private ByteBuffer out = ByteBuffer.allocate(0);
    private int awaited;
    private long sinceNanos;

    LoadConnection(InetSocketAddress address, Client client, Selector selector) throws IOException {
        this.client = client;
        this.in = ByteBuffer.allocateDirect(client.readBufferBytes());
        this.channel = SocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.socket().connect(address, CONNECT_MILLIS);
            channel.configureBlocking(false);
            this.key = channel.register(selector, SelectionKey.OP_READ, this);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Sends a batch whose latency counts from {@code nanos}. */
    void send(int count, long nanos) throws IOException {
        out = client.next(count);
        awaited = count;
        sinceNanos = nanos;
        write();
    }

    private void write() throws IOException {
        channel.write(out);
        int interest = out.hasRemaining() ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
        if (key.interestOps() != interest) {
            key.interestOps(interest);
        }
    }

    /** Writes and reads what the selector has found possible. Returns how many requests that has completed. */
    int ready() throws IOException {
        if (key.isWritable()) {
            write();
        }
        if (!key.isReadable()) {
            return 0;
        }
        if (channel.read(in) < 0) {
            throw new IOException("the server closed a connection with " + awaited + " replies missing");
        }
        in.flip();
        int count = client.scan(in, awaited);
        if (in.hasRemaining()) {
            in.compact();
        } else {
            in.clear();
        }
        awaited -= count;
        return count;
    }

    boolean isFree() {
        return awaited == 0;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    long missing() {
        return client.missing();
    }

    void close() throws IOException {
        channel.close();
    }
}
