package io.ringtail.bench;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.protocol.client.RequestEncoder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * One client of a server: sends commands, as many as are to be under way at once, and takes the time until all are
 * answered, whatever the answers say. Confined to one thread.
 */
public final class TimedClient implements Closeable {
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket = new Socket();
    private final InputStream in;
    private final byte[] read = new byte[1 << 16];
    private final ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
    private final ByteBuf requests = Unpooled.buffer(1 << 16);
    private int count;

    /** Connects to a server on this machine. */
    public TimedClient(int port) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
            in = socket.getInputStream();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Puts a command beside those that go with the next {@link #send}. */
    public void add(String... arguments) {
        RequestEncoder.encode(requests, arguments);
        count++;
    }

    /**
     * Sends what was added in one piece and waits for all answers: the nanoseconds that took.
     *
     * @throws IOException also when one is an error
     */
    public long send() throws IOException {
        long begin = System.nanoTime();
        socket.getOutputStream().write(requests.array(), requests.arrayOffset(), requests.readableBytes());
        for (; count > 0; count--) {
            readReply();
        }
        long nanos = System.nanoTime() - begin;
        requests.clear();
        return nanos;
    }

    /** Runs one command; the nanoseconds that took. */
    public long run(String... arguments) throws IOException {
        add(arguments);
        return send();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private void readReply() throws IOException {
        try {
            Reply reply;
            while ((reply = decoder.next()) == null) {
                int size = in.read(read);
                if (size < 0) {
                    throw new IOException("the connection ended in an answer");
                }
                decoder.feed(Unpooled.wrappedBuffer(read, 0, size));
            }
            if (reply instanceof Reply.Failure error) {
                throw new IOException("a command was answered " + error.text());
            }
        } catch (ProtocolException e) {
            throw new IOException("the server answered what is no reply", e);
        }
    }
}
