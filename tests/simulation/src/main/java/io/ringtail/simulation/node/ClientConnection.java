package io.ringtail.simulation.node;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.protocol.client.RequestEncoder;
import io.ringtail.server.session.Session;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.check.Version;
import io.ringtail.simulation.world.SimulatedLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of one data loop: asks in the Redis protocol, and is answered in it. It may ask for several things at a time.
 * When it has lost patience it connects anew. Confined to the loop.
 */
final class ClientConnection implements Entrance {
    /** Somewhat less than what simulated clients have, who do not say that they have lost it. */
    private static final long PATIENCE_NANOS = 7_000_000_000L;

    private final NodeClients node;
    private final Deque<Awaited> awaited = new ArrayDeque<>();
    /** Whether something was asked for before all was answered: then nobody knows which write had which version. */
    private boolean overlaps;
    private @Nullable EmbeddedChannel channel;
    private @Nullable Session session;
    private ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
    private @Nullable ConsistencyLevel level;

    private record Awaited(Consumer<Reply> answer, long sinceNanos) {}

    ClientConnection(NodeClients node) {
        this.node = node;
    }

    @Override
    public SimulatedLoop loop() {
        return node.loop();
    }

    long awaitedCount() {
        return awaited.size();
    }

    private EmbeddedChannel connect() {
        EmbeddedChannel known = channel;
        Awaited first = awaited.peek();
        boolean isPatient = first == null || loop().nanoTime() - first.sinceNanos < PATIENCE_NANOS;
        overlaps = first != null && isPatient;
        if (known != null && isPatient && known.isOpen()) {
            return known;
        }
        if (known != null) {
            known.close();
            known.releaseOutbound();
        }
        awaited.clear();
        decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
        level = null;
        EmbeddedChannel made = new EmbeddedChannel(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel being) {
                being.config().setAllocator(node.buffers);
                session = node.serve(being);
            }
        });
        channel = made;
        return made;
    }

    @Override
    public void pipeline(ConsistencyLevel at, List<List<String>> requests, Consumer<Reply> each) {
        EmbeddedChannel to = connect();
        ByteBuf bytes = Unpooled.buffer();
        if (level == null || !at.equals(level)) {
            level = at;
            RequestEncoder.encode(bytes, "RT.CONSISTENCY", "READ", at.name(), "WRITE", at.name());
            awaited.add(new Awaited(unused -> {}, loop().nanoTime()));
        }
        for (List<String> words : requests) {
            RequestEncoder.encode(bytes, words.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toList());
            awaited.add(new Awaited(each, loop().nanoTime()));
        }
        node.expectReplies(this);
        to.writeInbound(bytes);
    }

    /** At the end of each turn: what the server has sent. */
    void takeReplies() {
        EmbeddedChannel from = channel;
        if (from == null || awaited.isEmpty()) {
            return;
        }
        from.runPendingTasks();
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            decoder.feed(bytes);
            bytes.release();
        }
        try {
            for (Reply reply = decoder.next(); reply != null; reply = decoder.next()) {
                awaited.remove().answer.accept(reply);
            }
        } catch (ProtocolException e) {
            throw new IllegalStateException("the server's replies make no sense", e);
        }
    }

    @Override
    public Supplier<@Nullable Version> versionOfNextWrite() {
        long revisedBefore = node.writesRevised();
        return () -> {
            long hlc = session == null ? 0 : session.state().writtenHlc();
            boolean isUnknown = overlaps || hlc == 0 || node.writesRevised() != revisedBefore;
            return isUnknown ? null : new Version(hlc, node.actor());
        };
    }
}
