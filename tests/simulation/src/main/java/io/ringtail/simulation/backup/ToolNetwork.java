package io.ringtail.simulation.backup;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.backup.BackupNetwork;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connections of a tool that waits for each reply. The world runs meanwhile. Confined to the world's thread. */
final class ToolNetwork implements BackupNetwork {
    /** No other client has this number. */
    private static final int CLIENT = 1 << 30;

    private static final long STEP_NANOS = 100_000;
    private static final long WAY_NANOS_MAX = 4_000_000;
    private static final long PATIENCE_NANOS = 30_000_000_000L;

    private final SimulatedWorld world;
    private final IntFunction<@Nullable SimulatedNode> nodes;
    private final RandomGenerator random;

    /** @param nodes by the index of a machine, its node; null while the machine is off */
    ToolNetwork(SimulatedWorld world, IntFunction<@Nullable SimulatedNode> nodes) {
        this.world = world;
        this.nodes = nodes;
        this.random = world.newRandom();
    }

    @Override
    public BackupNetwork.Line connect(Endpoint endpoint) throws IOException {
        int index =
                world.machines().stream().map(SimulatedMachine::host).toList().indexOf(endpoint.host());
        SimulatedNode node = index < 0 ? null : nodes.apply(index);
        if (node == null || !node.isReady()) {
            throw new IOException(endpoint + " does not serve");
        }
        return new BackupNetwork.Line() {
            @Override
            public Reply ask(Object... words) throws IOException {
                pause(random.nextLong(WAY_NANOS_MAX));
                return request(
                        index, node, Stream.of(words).map(String::valueOf).toList());
            }

            @Override
            public void close() {}
        };
    }

    Reply request(int index, SimulatedNode node, List<String> words) throws IOException {
        List<Reply> replies = new ArrayList<>();
        Entrance entrance = node.entrance(CLIENT);
        entrance.loop().arrive(0, () -> entrance.ask(ConsistencyLevel.QUORUM, List.of(words), replies::add));
        long endNanos = world.nowNanos() + PATIENCE_NANOS;
        for (pause(0); replies.isEmpty(); pause(STEP_NANOS)) {
            if (!node.equals(nodes.apply(index)) || world.nowNanos() > endNanos) {
                throw new IOException("n" + index + " does not answer " + words.getFirst());
            }
        }
        return replies.getFirst();
    }

    @Override
    public long nanoTime() {
        return world.nowNanos();
    }

    @Override
    public void pause(long nanos) {
        world.runUntil(world.nowNanos() + nanos);
    }
}
