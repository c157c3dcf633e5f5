package io.ringtail.simulation.node;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.cache.Evictor;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.psync.FollowerRuns;
import io.ringtail.server.psync.FollowerSetup;
import io.ringtail.simulation.world.SimulatedThread;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Followers and quotas in one life of a simulated node. Their threads run in lock step, and their temporary files are
 * real. Nothing runs until a follower connects or a keyspace has a quota. Confined to the world's thread.
 */
final class SimulatedOutflow implements ThreadHost {

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int READ_MILLIS = 10;

    final FollowerRuns followers;
    private final Evictor evictor;
    private final NodeClients clients;
    private final List<SimulatedThread> threads = new ArrayList<>();

    SimulatedOutflow(Services services, ClusterNode node, NodeClients clients, NameMessages messages, Survey survey) {
        this.clients = clients;
        FollowerSetup setup =
                new FollowerSetup(this, Path.of(System.getProperty("java.io.tmpdir")), SmallFile.NONE, 3, 2, 4096);
        followers = new FollowerRuns(services, node, messages, clients.ownCommands(), survey, setup);
        evictor = new Evictor(services, node, survey, clients.ownCommands(), this);
    }

    void measureQuotas() {
        evictor.look();
        clients.loop().schedule(this::measureQuotas, Evictor.LOOK_MILLIS);
    }

    /** See {@link io.ringtail.simulation.SimulatedNode#follow}. */
    void follow(String request, Predicate<byte[]> reader, Runnable closed) {
        clients.loop().arrive(STEP_NANOS, () -> {
            EmbeddedChannel channel = new EmbeddedChannel(new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel being) {
                    var _ = clients.serve(being);
                }
            });
            channel.writeInbound(Unpooled.copiedBuffer(request, StandardCharsets.US_ASCII));
            read(channel, reader, closed);
        });
    }

    private void read(EmbeddedChannel channel, Predicate<byte[]> reader, Runnable closed) {
        channel.runPendingTasks();
        boolean stays = true;
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            stays = stays && reader.test(ByteBufUtil.getBytes(bytes));
            bytes.release();
        }
        if (stays && channel.isOpen()) {
            clients.loop().schedule(() -> read(channel, reader, closed), READ_MILLIS);
        } else {
            channel.finishAndReleaseAll();
            closed.run();
        }
    }

    @Override
    public long nanoTime() {
        return clients.loop().nanoTime();
    }

    @Override
    public CompletableFuture<?> start(String name, Runnable work) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        threads.add(new SimulatedThread(clients.loop()));
        threads.getLast()
                .start(
                        () -> {
                            work.run();
                            ended.complete(true);
                        },
                        STEP_NANOS);
        return ended;
    }

    /** It polls, because a real timer may complete the result outside the world's events. */
    @Override
    public boolean await(CompletableFuture<?> result, long nanos) {
        for (long leftNanos = nanos, stepNanos = STEP_NANOS;
                leftNanos > 0 && !result.isDone();
                leftNanos -= stepNanos) {
            stepNanos = Math.min(leftNanos, 4 * stepNanos);
            Objects.requireNonNull(SimulatedThread.current()).sleep(stepNanos);
        }
        return result.isDone();
    }

    void close() {
        threads.forEach(SimulatedThread::kill);
    }
}
