package io.ringtail.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringtail.protocol.client.RequestEncoder;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Connections of one user, each of which sends a pipeline of {@code SET} as soon as its last one is answered. Each has
 * a thread. The thread that makes the flood closes it.
 */
final class Flood implements Closeable {
    static final String USER = "flood";

    private static final String OK = "+OK\r\n";

    private final List<Socket> sockets = new ArrayList<>();
    private final LongAdder answered = new LongAdder();
    private volatile @Nullable IOException failure;

    Flood(int port, int clients, int pipeline) throws IOException {
        for (int i = 0; i < clients; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(socket);
            socket.setTcpNoDelay(true);
            ByteBuf requests = Unpooled.buffer();
            for (int key = 0; key < pipeline; key++) {
                RequestEncoder.encode(requests, "SET", "flood:" + i + ":" + key, "v".repeat(64));
            }
            Thread.ofPlatform().daemon().start(() -> send(socket, ByteBufUtil.getBytes(requests), pipeline));
        }
    }

    private void send(Socket socket, byte[] requests, int count) {
        byte[] replies = OK.repeat(count).getBytes(US_ASCII);
        try {
            exchange(socket, ("AUTH " + USER + " any\r\n").getBytes(US_ASCII), OK.getBytes(US_ASCII));
            while (true) {
                exchange(socket, requests, replies);
                answered.add(count);
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    private static void exchange(Socket socket, byte[] requests, byte[] replies) throws IOException {
        socket.getOutputStream().write(requests);
        if (!Arrays.equals(socket.getInputStream().readNBytes(replies.length), replies)) {
            throw new IOException("a command of the flood was not answered with OK");
        }
    }

    /** The commands of all pipelines that were answered whole. */
    long answered() throws IOException {
        if (failure instanceof IOException failed) {
            throw failed;
        }
        return answered.sum();
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
