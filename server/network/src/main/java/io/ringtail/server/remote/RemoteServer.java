package io.ringtail.server.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CodecException;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.RequestEncoder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A blocking connection to Ringtail or Redis, in RESP2. Requests may be sent ahead of their replies. Every exception
 * names the server. Confined to one thread, except that any thread may {@link #close} it.
 */
public final class RemoteServer implements Closeable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Endpoint endpoint;
    /** Closing it ends a read or write of another thread, also with TLS. */
    private final Closeable plain;

    private final InputStream in;
    private final OutputStream out;
    private final byte[] incoming = new byte[BUFFER_BYTES];
    private final ByteBuf outgoing = Unpooled.buffer();
    private final IncomingReplies replies = new IncomingReplies();

    private RemoteServer(Endpoint endpoint) throws IOException {
        this.endpoint = endpoint;
        Path path = endpoint.socket();
        plain = path == null ? new Socket() : SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            if (path == null) {
                Socket socket = connectByTcp((Socket) plain, endpoint);
                in = socket.getInputStream();
                out = socket.getOutputStream();
            } else {
                SocketChannel channel = (SocketChannel) plain;
                boolean ignored = inTime(() -> channel.connect(UnixDomainSocketAddress.of(path)));
                in = Channels.newInputStream(channel);
                out = Channels.newOutputStream(channel);
            }
        } catch (IOException | IllegalArgumentException e) {
            plain.close();
            throw new IOException("cannot connect to " + endpoint + ": " + e.getMessage(), e);
        }
    }

    private static Socket connectByTcp(Socket socket, Endpoint endpoint) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(endpoint.timeoutMillis());
        socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), endpoint.timeoutMillis());
        return endpoint.tls() == null ? socket : endpoint.tls().handshake(socket, endpoint.host());
    }

    /** Connects and logs in. */
    public static RemoteServer connect(Endpoint endpoint) throws IOException {
        RemoteServer server = new RemoteServer(endpoint);
        try {
            if (endpoint.user() != null) {
                server.call("AUTH", endpoint.user(), Objects.requireNonNullElse(endpoint.password(), ""));
            } else if (endpoint.password() != null) {
                server.call("AUTH", endpoint.password());
            }
            return server;
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    /** A request that may be changed. A word is an array of bytes, or stands for its text. */
    public static List<byte[]> request(Object... words) {
        List<byte[]> request = new ArrayList<>(words.length);
        for (Object word : words) {
            request.add(word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8));
        }
        return request;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Runs one command. An error reply is thrown. */
    public Reply call(Object... words) throws IOException {
        Reply reply = ask(words);
        if (reply instanceof Reply.Failure failure) {
            throw refusal(words[0].toString(), failure);
        }
        return reply;
    }

    /** What to throw for an error reply. */
    public IOException refusal(String command, Reply.Failure failure) {
        return new IOException(endpoint + " answers " + command + " with " + failure.text());
    }

    /** Runs one command. An error reply is returned. */
    public Reply ask(Object... words) throws IOException {
        send(request(words));
        return receive();
    }

    /** The request leaves at the latest when a reply has to be waited for. */
    public void send(List<byte[]> request) throws IOException {
        RequestEncoder.encode(outgoing, request);
        if (outgoing.readableBytes() >= BUFFER_BYTES) {
            flush();
        }
    }

    public void flush() throws IOException {
        while (outgoing.isReadable()) {
            try {
                var _ = inTime(() -> outgoing.readBytes(out, Math.min(outgoing.readableBytes(), 4 * BUFFER_BYTES)));
            } catch (IOException e) {
                throw new IOException("cannot write to " + endpoint + ": " + e.getMessage(), e);
            }
        }
        outgoing.clear();
    }

    private interface Blocking<T> {
        T call() throws IOException;
    }

    /** Ends a call that takes too long. A TCP socket has no timeout for writing, and a Unix socket has none at all. */
    private <T> T inTime(Blocking<T> blocking) throws IOException {
        CompletableFuture<Boolean> isLate = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, endpoint.timeoutMillis(), TimeUnit.MILLISECONDS);
        var _ = isLate.thenAccept(this::closeIf);
        try {
            return blocking.call();
        } catch (ClosedChannelException e) {
            throw isLate.getNow(false) ? new SocketTimeoutException("timed out") : new IOException("Socket closed", e);
        } finally {
            isLate.complete(false);
        }
    }

    private void closeIf(boolean isLate) {
        try {
            if (isLate) {
                close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next reply, which may be an error. */
    public Reply receive() throws IOException {
        try {
            Reply reply = replies.next();
            while (reply == null) {
                flush();
                replies.feed(incoming, read(incoming, incoming.length));
                reply = replies.next();
            }
            return reply;
        } catch (CodecException e) {
            throw new IOException(endpoint + " does not speak the Redis protocol: " + e.getMessage(), e);
        }
    }

    /** Reads at least one byte of what is no reply, such as a snapshot. Another thread may send meanwhile. */
    public int read(byte[] into, int countMax) throws IOException {
        int count;
        try {
            count = plain instanceof Socket ? in.read(into, 0, countMax) : inTime(() -> in.read(into, 0, countMax));
        } catch (IOException e) {
            throw new IOException("cannot read from " + endpoint + ": " + e.getMessage(), e);
        }
        if (count < 0) {
            throw new IOException(endpoint + " has closed the connection");
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        plain.close();
    }
}
