package io.ringtail.simulation.old;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.simulation.NodeFactory;
import java.util.random.RandomGenerator;

/**
 * What the machines of an old run are like. Immutable.
 *
 * @param racks 0 if no machine names its rack
 * @param weightMax of a machine that joins
 * @param firstVersion of the node protocol, which all machines speak until the upgrade begins
 * @param hasSearch whether the nodes have the readers of change lists
 */
record Fleet(int racks, int weightMax, int firstVersion, boolean hasSearch) {
    static final int WEIGHT_MAX = 4;
    static final Fleet UNIFORM = new Fleet(0, 1, ProtocolVersion.NEWEST, false);
    static final Fleet WITH_SEARCH = new Fleet(0, 1, ProtocolVersion.NEWEST, true);

    private static final int RACKS_MAX = 4;

    /** The oldest version that has all types of the model. */
    private static final int OLDEST_VERSION = ProtocolVersion.MODULE_TYPES;

    static Fleet draw(RandomGenerator random) {
        int racks = random.nextInt(3) == 0 ? random.nextInt(2, RACKS_MAX + 1) : 0;
        boolean hasWeights = random.nextInt(3) == 0;
        int version =
                random.nextInt(4) == 0 ? random.nextInt(OLDEST_VERSION, ProtocolVersion.TEAMS) : ProtocolVersion.NEWEST;
        // Weights leave some members none of the few partitions. Beside older members, such a newcomer is put off.
        return new Fleet(racks, hasWeights && version >= ProtocolVersion.OWNERS_VOTE ? WEIGHT_MAX : 1, version, false);
    }

    /** The same with the newest program, and with weights that leave no member without partitions. */
    Fleet upgraded() {
        return new Fleet(racks, Math.min(2, weightMax), ProtocolVersion.NEWEST, hasSearch);
    }

    /** Racks mostly take turns, so some clusters have equal racks and others have not. */
    NodeFactory.Site drawSite(RandomGenerator random, int machine, String datacenter) {
        String rack = racks == 0 ? "" : "rack" + (random.nextInt(4) == 0 ? random.nextInt(racks) : machine % racks);
        return new NodeFactory.Site(rack, weightMax == 1 ? 1 : 1 + random.nextInt(weightMax), datacenter);
    }
}
