package io.ringtail.simulation;

import io.ringtail.simulation.check.RingAgreement.Adoption;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.Keyspace;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Makes the nodes of one run: a new one for each life. One per run, so that it may remember what no disk does. */
@FunctionalInterface
public interface NodeFactory {
    /**
     * What a node is told at its start. Immutable.
     *
     * @param machine it runs on: its disk, clock, randomness, and the world's network
     * @param contacts hosts of the nodes to join, which listen at {@link SimulatedMachine#NODE_PORT}; of the first node
     * that ever starts none
     * @param dataLoops of the node: event loops that clients are spread over
     * @param keyspaces of the cluster when it is created
     * @param topologies told of each topology that comes into force at the node
     * @param mending how replicas that missed something come to have it
     * @param flaws planted
     * @param program its version and settings
     * @param site with which it joins
     */
    record Setup(
            SimulatedMachine machine,
            List<String> contacts,
            int dataLoops,
            List<Keyspace> keyspaces,
            Consumer<Adoption> topologies,
            Mending mending,
            Set<Flaw> flaws,
            Program program,
            Site site) {
        /** Of a node without a rack, and of weight 1. */
        public Setup(
                SimulatedMachine machine,
                List<String> contacts,
                int dataLoops,
                List<Keyspace> keyspaces,
                Consumer<Adoption> topologies,
                Mending mending,
                Set<Flaw> flaws,
                Program program) {
            this(machine, contacts, dataLoops, keyspaces, topologies, mending, flaws, program, new Site("", 1));
        }
    }

    /** The settings {@code rack}, which may be empty, and {@code weight}. Immutable. */
    record Site(String rack, int weight, String datacenter) {
        public Site(String rack, int weight) {
            this(rack, weight, "");
        }
    }

    SimulatedNode create(Setup setup);
}
