package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisorTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    /** What a socket in the place of systemd's is told first. */
    private static String told(String bound, Runnable tell) throws Exception {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            CompletableFuture<String> received = new CompletableFuture<>();
            new Bootstrap()
                    .group(loop)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
                            received.complete(packet.content().toString(StandardCharsets.US_ASCII));
                        }
                    })
                    .bind(new DomainSocketAddress(bound))
                    .sync();
            tell.run();
            return received.get(60, TimeUnit.SECONDS);
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void systemdIsToldAtTheSocketItNames() throws Exception {
        assumeTrue(Epoll.isAvailable());
        String file = directory.resolve("notify").toString();
        assertThat(told(file, () -> Supervisor.ready("auto", file))).startsWith("READY=1\n");
        String name = "ringtail-test-" + ProcessHandle.current().pid();
        assertThat(told("\0" + name, () -> Supervisor.ready("auto", "@" + name)))
                .startsWith("READY=1\n");
    }

    @Test
    void whoIsNotSupervisedTellsNobody() throws Exception {
        assumeTrue(Epoll.isAvailable());
        String file = directory.resolve("notify").toString();
        String first = told(file, () -> {
            Supervisor.ready("no", file);
            Supervisor.ready("upstart", file);
            Supervisor.ready("auto", null);
            Supervisor.send(file, "last");
        });
        assertThat(first).isEqualTo("last");
    }
}
