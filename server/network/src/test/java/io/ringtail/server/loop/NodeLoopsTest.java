package io.ringtail.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SelectStrategy;
import io.netty.channel.nio.NioIoHandler;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeLoopsTest {
    @Test
    void theGroupOfTheMakerHearsWhyALoopHasDied() throws Exception {
        Error error = new OutOfMemoryError("on purpose");
        SelectStrategy failing = (_, _) -> {
            throw error;
        };
        CompletableFuture<List<Object>> heard = new CompletableFuture<>();
        ThreadGroup group = new ThreadGroup("node") {
            @Override
            public void uncaughtException(Thread thread, Throwable cause) {
                heard.complete(List.of(thread.getName(), cause));
            }
        };
        IoHandlerFactory io = NioIoHandler.newFactory(SelectorProvider.provider(), () -> failing);
        NodeLoops loops = CompletableFuture.supplyAsync(
                        () -> new NodeLoops(1, _ -> "loop", io), task -> new Thread(group, task).start())
                .get();

        loops.execute(() -> {});

        assertThat(heard.get()).containsExactly("loop", error);
        assertThat(loops.submit(() -> "closes its sockets").get()).isNotEmpty();
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
    }

    @Test
    void aPeriodicTaskOutlivesAFullHeap() throws InterruptedException {
        NodeLoops loops = new NodeLoops(1, _ -> "loop", NioIoHandler.newFactory());
        CountDownLatch runs = new CountDownLatch(2);
        Runnable task = () -> {
            runs.countDown();
            if (runs.getCount() > 0) {
                throw new OutOfMemoryError("on purpose");
            }
        };
        loops.scheduleAtFixedRate(task, 0, 1, TimeUnit.MILLISECONDS);

        runs.await();
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
    }
}
