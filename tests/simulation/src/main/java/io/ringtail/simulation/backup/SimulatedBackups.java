package io.ringtail.simulation.backup;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.server.backup.BackupRun;
import io.ringtail.server.backup.Retention;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The production backup tool, with one location, beside a simulated cluster. Confined to the world's thread.
 */
public final class SimulatedBackups {
    private final SimulatedWorld world;
    private final ToolNetwork network;
    private final Set<Flaw> flaws;
    private final SimulatedPlace place = new SimulatedPlace();

    /** @param nodes by the index of a machine, its node; null if the tool cannot reach it */
    public SimulatedBackups(SimulatedWorld world, IntFunction<@Nullable SimulatedNode> nodes, Set<Flaw> flaws) {
        this.world = world;
        this.network = new ToolNetwork(world, nodes);
        this.flaws = flaws;
    }

    /**
     * Takes a backup, and extends the last one up to it if the members allow that. This runs the world for about half a
     * second, with its clients and faults. So it is not to be called in a turn of a loop.
     *
     * @throws IOException if the tool gives up, as when too few nodes answer. The earlier backups stay
     */
    public void take() throws IOException {
        List<Endpoint> all = world.machines().stream()
                .map(machine -> new Endpoint(machine.host(), Endpoint.USUAL_PORT, null, null, null, 0, null))
                .toList();
        new BackupRun(network, place, place, all, new BackupRun.Choices(false, false, Retention.ALL), _ -> {}).take();
    }

    /** The oldest first. Each can restore the milliseconds of the nodes' clocks from its first through its last. */
    public List<Backup> all() {
        return place.catalog().readable();
    }

    /** Restores a millisecond that a backup has. The cluster's world stands still meanwhile. */
    public RestoredNode restore(Backup backup, long millis) throws IOException {
        if (!backup.has(Instant.ofEpochMilli(millis))) {
            throw new IllegalArgumentException(Instant.ofEpochMilli(millis) + " is not in the backup of " + backup);
        }
        try {
            return new RestoredNode(backup, millis, place.diskWith(backup), flaws);
        } finally {
            world.witnesses().resume();
        }
    }
}
