package io.ringtail.simulation.backup;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.sstable.Compression;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.backup.NewNodes;
import io.ringtail.server.backup.PastCluster;
import io.ringtail.server.backup.RestoreDisk;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.Program;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.node.RunningNodeFactory;
import io.ringtail.simulation.world.SimulatedClock;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * A single node with restored data, in a world of its own whose clock begins at the restored moment. Confined to one
 * thread. {@link #close} frees its memory.
 */
public final class RestoredNode implements AutoCloseable {
    /** Where a simulated node has its data. */
    private static final Path DIRECTORY = Path.of("/ringtail");

    private static final int FILE_BYTES = 256 << 10;
    private static final long START_STEP_NANOS = 1_000_000;
    private static final int START_STEPS_MAX = 10_000;

    private final SimulatedMachine machine;
    private final SimulatedNode node;
    private final ToolNetwork network;

    /** @param disk has the files of the backup */
    RestoredNode(Backup backup, long millis, SimulatedFileSystem disk, Set<Flaw> flaws) throws IOException {
        SimulatedWorld world = new SimulatedWorld(millis);
        machine = world.addMachine(millis - SimulatedClock.WORLD_BEGINS_MILLIS, 0);
        StoreOptions options = StoreOptions.of(DIRECTORY)
                .withFileSystem(machine.disk())
                .withSizes(FILE_BYTES, 0, FILE_BYTES, FILE_BYTES)
                .withCompression(Compression.NONE)
                .withTombstoneRule(TombstoneRule.KEEP)
                .withSources(new StoreSources(machine.clock()::millis, world::nowNanos, machine.random()::nextLong))
                .withoutThreads();
        List<Keyspace> keyspaces = Recount.finished(
                        backup.stateAt(millis).topology().keyspaces())
                .stream()
                .map(keyspace -> keyspace.withReplication(Keyspace.DEFAULT.replication()))
                .toList();
        RestoreDisk from = new RestoreDisk(SimulatedPlace.FILES, options.withFileSystem(disk), disk::link, warning -> {
            if (flaws.isEmpty()) {
                throw new AssertionError(warning);
            }
        });
        try (Store store = Store.open(options, StoreListener.NONE);
                PastCluster past = new PastCluster(backup, from, flaws)) {
            Member only = new Member(store.nodeId(), machine.host(), 1, 2, 1, "");
            Ring ring = Ring.of(Topology.alone(1, "restored", only, 1, keyspaces));
            past.replay(millis, new NewNodes(ring, List.of(store), _ -> {}), _ -> {});
        }
        node = new RunningNodeFactory()
                .create(new NodeFactory.Setup(
                        machine, List.of(), 1, keyspaces, _ -> {}, Mending.HINTS, Set.of(), Program.DURABLE));
        network = new ToolNetwork(world, _ -> node);
        node.start();
        for (int step = 0; step < START_STEPS_MAX && !node.isReady(); step++) {
            network.pause(START_STEP_NANOS);
        }
    }

    /** Runs a command. All commands share one connection. */
    public Reply ask(List<String> words) {
        try {
            return network.request(0, node, words);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The time by which keys expire here. It goes on only while a command has to wait. */
    public long nowMillis() {
        return machine.clock().millis();
    }

    @Override
    public void close() {
        node.close();
    }
}
