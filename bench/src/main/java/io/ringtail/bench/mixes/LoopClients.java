package io.ringtail.bench.mixes;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import io.ringtail.bench.load.Client;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.net.DirectClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

/**
 * One event loop that serves a server's commands, and clients that live on the same loop and reach it without sockets.
 * So the work of n loops takes n cores and no more. Its methods are for one other thread.
 */
final class LoopClients {

    private final EventLoop loop;
    private final DirectClients served;
    private final Channel listening;

    /** One load. Confined to the loop. */
    private static final class Run {
        final CompletableFuture<Long> answered = new CompletableFuture<>();
        final int pipeline;
        final long stopNanos;
        long unsent;
        long answeredCount;
        int active;

        Run(int clients, int pipeline, long operationsMax, long stopNanos) {
            this.active = clients;
            this.pipeline = pipeline;
            this.unsent = operationsMax;
            this.stopNanos = stopNanos;
        }
    }

    private static final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        private final Run run;
        private final Client client;
        private final ByteBuffer replies;
        private int awaited;

        Connection(Run run, Client client) {
            this.run = run;
            this.client = client;
            replies = ByteBuffer.allocate(client.readBufferBytes());
        }

        void send(Channel channel) {
            // On a busy machine a short run may be over before its clients have connected. It still needs a reply.
            boolean isOver = run.answeredCount > 0 && System.nanoTime() - run.stopNanos >= 0;
            awaited = isOver ? 0 : (int) Math.min(run.pipeline, run.unsent);
            run.unsent -= awaited;
            if (awaited > 0) {
                ByteBuffer requests = client.next(awaited);
                var _ = channel.writeAndFlush(
                        channel.alloc().buffer(requests.remaining()).writeBytes(requests), channel.voidPromise());
                return;
            }
            var _ = channel.close();
            if (--run.active == 0) {
                run.answered.complete(run.answeredCount);
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf read) throws IOException {
            int completed = 0;
            while (read.isReadable()) {
                read.readBytes(replies.limit(Math.min(replies.capacity(), replies.position() + read.readableBytes())));
                completed = client.scan(replies.flip(), awaited);
                replies.compact();
            }
            if (completed > 0) {
                run.answeredCount += completed;
                // Not from within the server's write, which a socket would never do.
                context.executor().execute(() -> send(context.channel()));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (awaited > 0) {
                run.answered.completeExceptionally(new IOException("the server has closed a connection"));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            run.answered.completeExceptionally(cause);
        }
    }

    LoopClients(EventLoop loop, Services services, ThreadPoolExecutor workers) {
        this.loop = loop;
        served = new DirectClients(loop, services, workers);
        listening = new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        var _ = served.serve(channel);
                    }
                })
                .bind(LocalAddress.ANY)
                .syncUninterruptibly()
                .channel();
    }

    /** Completes with the number of operations that were answered. */
    CompletableFuture<Long> drive(
            int count, Supplier<Client> clients, int pipeline, long operationsMax, long stopNanos) {
        Run run = new Run(count, pipeline, operationsMax, stopNanos);
        List<Runnable> starts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Connection connection = new Connection(run, clients.get());
            Channel channel = new Bootstrap()
                    .group(loop)
                    .channel(LocalChannel.class)
                    .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                    .handler(connection)
                    .connect(listening.localAddress())
                    .syncUninterruptibly()
                    .channel();
            starts.add(() -> connection.send(channel));
        }
        starts.forEach(loop::execute);
        return run.answered;
    }

    void close() {
        var _ = listening.close().syncUninterruptibly();
        var _ = loop.submit(served::close).syncUninterruptibly();
    }
}
