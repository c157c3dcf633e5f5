package io.ringtail.simulation.node;

import io.ringtail.search.index.IndexHome;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Makes nodes of the production code. What a node is to find again is on its disk, but for its cluster's version and
 * its indexes.
 */
public final class RunningNodeFactory implements NodeFactory {
    /** By the index of the machine. It stands for the file in which a server keeps its cluster's version. */
    private final Map<Integer, Integer> reachedVersions = new HashMap<>();

    /** By the index of the machine, too. */
    private final Map<Integer, IndexHome> indexes = new HashMap<>();

    private final NodeWaits waits;
    private final NodeSizes sizes;

    public RunningNodeFactory() {
        this(NodeWaits.YOUNG);
    }

    public RunningNodeFactory(NodeWaits waits) {
        this(waits, NodeSizes.TINY);
    }

    public RunningNodeFactory(NodeWaits waits, NodeSizes sizes) {
        this.waits = waits;
        this.sizes = sizes;
    }

    @Override
    public SimulatedNode create(Setup setup) {
        try {
            return new RunningNode(setup, waits, sizes, reachedVersions,
                    () -> indexes.computeIfAbsent(setup.machine().index(), _ -> IndexHome.inMemory()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
