package io.ringtail.simulation;

import io.ringtail.cluster.flaw.Flaw;
import java.util.Set;

/**
 * What does not come from the seed. Immutable.
 *
 * @param nodes of the cluster; 0 has the seed choose from 3 to 6, or a single node for some strict runs
 * @param clients that ask one thing at a time each
 * @param faultSeconds for which clients are at work and faults happen
 * @param settleSeconds that a cluster may take to form, and to come to rest after the last fault
 * @param faults which kinds the seed may choose from; none for a run without
 * @param flaws planted in every node
 * @param workloads which kinds the seed may choose from for a strict run
 */
public record SimulationOptions(
        int nodes,
        int clients,
        int faultSeconds,
        int settleSeconds,
        Set<Fault.Kind> faults,
        Set<Flaw> flaws,
        Set<StrictWorkload.Kind> workloads) {
    public static final int MAX_NODES = 32;

    public static final SimulationOptions DEFAULT = new SimulationOptions(
            0, 5, 10, 60, Set.of(Fault.Kind.values()), Set.of(), Set.of(StrictWorkload.Kind.values()));

    public SimulationOptions {
        if (nodes < 0 || nodes > MAX_NODES) {
            throw new IllegalArgumentException(nodes + " nodes, must be at most " + MAX_NODES);
        }
        if (faultSeconds < 1) {
            throw new IllegalArgumentException(faultSeconds + " seconds of faults, must be at least 1");
        }
        faults = Set.copyOf(faults);
        flaws = Set.copyOf(flaws);
        workloads = Set.copyOf(workloads);
    }

    public SimulationOptions withNodes(int other) {
        return new SimulationOptions(other, clients, faultSeconds, settleSeconds, faults, flaws, workloads);
    }

    public SimulationOptions withClients(int other) {
        return new SimulationOptions(nodes, other, faultSeconds, settleSeconds, faults, flaws, workloads);
    }

    public SimulationOptions withFaultSeconds(int other) {
        return new SimulationOptions(nodes, clients, other, settleSeconds, faults, flaws, workloads);
    }

    public SimulationOptions withFaults(Set<Fault.Kind> other) {
        return new SimulationOptions(nodes, clients, faultSeconds, settleSeconds, other, flaws, workloads);
    }

    public SimulationOptions withFlaws(Set<Flaw> other) {
        return new SimulationOptions(nodes, clients, faultSeconds, settleSeconds, faults, other, workloads);
    }

    public SimulationOptions withWorkloads(Set<StrictWorkload.Kind> other) {
        return new SimulationOptions(nodes, clients, faultSeconds, settleSeconds, faults, flaws, other);
    }
}
