package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.ringtail.server.loop.DirectSocket;
import io.ringtail.server.loop.SharedReceiveBuffer;
import io.ringtail.server.loop.Sockets;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Over a real socket with small buffers, which takes a turn whole, in part or not at all. */
class DirectWritesTest {
    private static final int SOCKET_BYTES = 8 << 10;

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final SplittableRandom random = new SplittableRandom(seed);
    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, Sockets.best().ioHandlers());
    private final Queue<byte[]> unread = new ArrayDeque<>();
    private Channel channel;
    private Socket peer;
    private SendQueue queue;

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setReceiveBufferSize(SOCKET_BYTES);
            channel = new Bootstrap()
                    .group(loops)
                    .channel(Sockets.best().connected())
                    .option(ChannelOption.SO_SNDBUF, SOCKET_BYTES)
                    .option(ChannelOption.TCP_NODELAY, true)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(listener.getLocalSocketAddress())
                    .syncUninterruptibly()
                    .channel();
            peer = listener.accept();
        }
        peer.setSoTimeout(60_000);
        queue = new SendQueue(channel, true);
    }

    @AfterEach
    void close() throws IOException {
        onLoop(queue::close);
        peer.close();
        var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private void onLoop(Runnable step) {
        var _ = loops.submit(step).syncUninterruptibly();
    }

    private void sendTurn() {
        for (int left = random.nextInt(4); left > 0; left--) {
            byte[] message = new byte[1 + random.nextInt(random.nextInt(100) == 0 ? 400_000 : 6000)];
            random.nextBytes(message);
            unread.add(message);
            queue.append(message, 0, message.length);
            // The pulse of a link may come in the middle of a turn.
            queue.trim();
        }
        long ignored = queue.flush();
    }

    /** Sends until the socket is full. Returns the bytes that it has taken. */
    private byte[] fillFromHeap(SharedReceiveBuffer shared) throws IOException {
        DirectSocket socket = new DirectSocket(channel, true);
        ByteArrayOutputStream taken = new ByteArrayOutputStream();
        ByteBuf rest = Unpooled.EMPTY_BUFFER;
        while (!rest.isReadable()) {
            byte[] reply = new byte[1 + random.nextInt(30_000)];
            random.nextBytes(reply);
            rest = Unpooled.wrappedBuffer(reply);
            int sent = socket.trySend(rest, shared);
            assertThat(rest.readerIndex()).as("seed %d", seed).isEqualTo(sent);
            taken.write(reply, 0, sent);
        }
        return taken.toByteArray();
    }

    @Test
    void ofBytesInTheHeapJustThoseAreSkippedThatWereSent() throws IOException {
        SharedReceiveBuffer shared = new SharedReceiveBuffer();
        byte[] taken =
                loops.submit(() -> fillFromHeap(shared)).syncUninterruptibly().getNow();
        shared.free();
        var _ = channel.close();
        assertThat(peer.getInputStream().readAllBytes()).as("seed %d", seed).isEqualTo(taken);
        assertThat(taken.length > 0).as("whether the socket was written").isEqualTo(Sockets.best() == Sockets.EPOLL);
    }

    @Test
    void framesArriveWholeAndInOrder() throws IOException {
        DataInputStream in = new DataInputStream(peer.getInputStream());
        for (int round = 0; round < 40; round++) {
            for (int turns = 1 + random.nextInt(10); turns > 0; turns--) {
                onLoop(this::sendTurn);
            }
            while (!unread.isEmpty() && (round == 39 || random.nextInt(20) > 0)) {
                byte[] expected = unread.remove();
                assertThat(in.readInt()).as("seed %d", seed).isEqualTo(expected.length);
                in.skipNBytes(Integer.BYTES);
                assertThat(in.readNBytes(expected.length)).as("seed %d", seed).isEqualTo(expected);
            }
        }
        onLoop(() -> assertThat(queue.queuedBytes()).isZero());
    }
}
