package io.ringtail.bench.load;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Thousands of connections that send the same pipeline, and check each byte of the replies. Confined to one thread;
 * the connections have an event loop.
 */
final class Crowd implements Closeable {
    /** Small, because the kernel's memory for sockets is limited, and the server needs its part. */
    private static final int SOCKET_BYTES = 64 << 10;

    private static final int WRITE_BYTES = 16 << 10;
    private static final int SHOWN_BYTES = 120;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Talker> talkers = new ArrayList<>();

    /** Adds a connection to a port of this machine. */
    void connect(int port, @Nullable SslContext tls) throws IOException {
        ChannelFuture connected = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.SO_SNDBUF, SOCKET_BYTES)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(InetAddress.getLoopbackAddress(), port)
                .awaitUninterruptibly();
        if (!connected.isSuccess()) {
            throw new IOException("client " + talkers.size() + " cannot connect: " + connected.cause());
        }
        Channel channel = connected.channel();
        talkers.add(new Talker(channel));
        channel.pipeline().addLast(talkers.getLast());
        if (tls != null) {
            SslHandler handler = tls.newHandler(channel.alloc(), "localhost", port);
            channel.pipeline().addFirst(handler);
            handler.handshakeFuture().awaitUninterruptibly();
        }
    }

    /** Has the first {@code count} clients send at once. Completes with what went wrong, a line for each client. */
    CompletableFuture<List<String>> send(CrowdLoad load, int count) {
        ByteBuf requests = Unpooled.directBuffer().writeBytes(load.requests().getBytes(StandardCharsets.US_ASCII));
        ByteBuf replies = Unpooled.copiedBuffer(load.replies(), StandardCharsets.US_ASCII);
        List<CompletableFuture<String>> outcomes = new ArrayList<>();
        for (Talker talker : talkers.subList(0, count)) {
            CompletableFuture<String> outcome = new CompletableFuture<>();
            outcomes.add(outcome);
            loop.execute(() -> talker.begin(requests.duplicate(), replies.duplicate(), outcome));
        }
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    requests.release();
                    return outcomes.stream()
                            .map(CompletableFuture::join)
                            .filter(failure -> !failure.isEmpty())
                            .toList();
                });
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).awaitUninterruptibly();
    }

    private static final class Talker extends SimpleChannelInboundHandler<ByteBuf> {
        private final Channel channel;
        private ByteBuf expected = Unpooled.EMPTY_BUFFER;

        /** Empty for success. */
        private CompletableFuture<String> outcome = new CompletableFuture<>();

        Talker(Channel channel) {
            this.channel = channel;
        }

        void begin(ByteBuf requests, ByteBuf replies, CompletableFuture<String> told) {
            expected = replies;
            outcome = told;
            write(requests);
        }

        /** Piece by piece, or TLS would keep an encrypted copy for each client. */
        private void write(ByteBuf rest) {
            channel.writeAndFlush(rest.readRetainedSlice(Math.min(WRITE_BYTES, rest.readableBytes())))
                    .addListener(written -> {
                        if (!written.isSuccess()) {
                            fail(written.cause().toString());
                        } else if (rest.isReadable() && !outcome.isDone()) {
                            write(rest);
                        }
                    });
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
            int size = Math.min(in.readableBytes(), expected.readableBytes());
            int wrong = in.nioBuffer().mismatch(expected.readSlice(size).nioBuffer());
            if (wrong >= 0) {
                in.skipBytes(wrong);
                fail("got " + in.readString(Math.min(SHOWN_BYTES, in.readableBytes()), StandardCharsets.US_ASCII));
            } else if (!expected.isReadable()) {
                outcome.complete("");
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail("closed by the server");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(cause.toString());
        }

        private void fail(String why) {
            outcome.complete(why);
            channel.close();
        }
    }
}
