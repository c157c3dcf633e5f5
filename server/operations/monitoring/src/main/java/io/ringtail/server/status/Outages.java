package io.ringtail.server.status;

import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says for which keys the service is down, and through which nodes. Pure. */
final class Outages {
    private Outages() {}

    /**
     * One finding for each thing that keys lack.
     *
     * @param gapsByNode of the nodes that have reported, by their address
     */
    static List<Status.Finding> of(Topology topology, Map<String, List<Availability.Gap>> gapsByNode) {
        Map<Status.Finding, List<String>> nodesByFinding = new LinkedHashMap<>();
        gapsByNode.forEach((address, gaps) -> ofNode(topology, gaps)
                .forEach(finding -> nodesByFinding
                        .computeIfAbsent(finding, _ -> new ArrayList<>())
                        .add(address)));
        // Nodes that have not reported may be beyond a cut, and serve their clients.
        return nodesByFinding.entrySet().stream()
                .map(each -> each.getValue().size() == topology.members().size()
                        ? each.getKey()
                        : new Status.Finding(
                                true,
                                each.getKey().text() + " through " + String.join(", ", each.getValue()),
                                each.getKey().advice()))
                .toList();
    }

    /** A gap that all keyspaces have is told once. */
    private static List<Status.Finding> ofNode(Topology topology, List<Availability.Gap> gaps) {
        return gaps.stream()
                .map(gap -> {
                    long alike = gaps.stream()
                            .filter(other -> other.lack().equals(gap.lack()) && other.partitions() == gap.partitions())
                            .count();
                    String keyspace = alike == topology.keyspaces().size() ? "" : keyspace(gap.prefix());
                    return new Status.Finding(true, text(gap, keyspace, topology.partitions()), advice(gap.lack()));
                })
                .distinct()
                .toList();
    }

    private static String keyspace(String prefix) {
        return prefix.isEmpty() ? " of the default keyspace" : " with the prefix " + Shown.prefix(prefix);
    }

    private static String text(Availability.Gap gap, String keyspace, int partitions) {
        Availability.Lack lack = gap.lack();
        String use =
                lack.stopsReads() && lack.stopsWrites() ? "read or written" : lack.stopsReads() ? "read" : "written";
        if (gap.partitions() == partitions) {
            return "The service is down" + (keyspace.isEmpty() ? "" : " in part") + ": no key" + keyspace + " can be "
                    + use;
        }
        int percent = percent(gap.partitions(), partitions);
        return "The service is down in part: " + percent + " % of the keys" + keyspace + " cannot be " + use;
    }

    /** Only none of the partitions are 0 %, and only all are 100 %. */
    static int percent(int count, int partitions) {
        return count == 0 ? 0 : count >= partitions ? 100 : Math.clamp(Math.round(100.0 * count / partitions), 1, 99);
    }

    private static String advice(Availability.Lack lack) {
        return switch (lack.cause()) {
            case MEMBERSHIP -> "The node is no member of the cluster. Its log says why.";
            case REPLICAS -> "Too few replicas are reached. Start the nodes that are down, or mend the network.";
            case CLOCK -> "The node does not trust its clock. Set the clock, and run NTP on all nodes.";
            case REFUSALS -> "Too few replicas take writes. Their logs say whether the disk or the clock is at fault.";
            case LEADER ->
                "No leader is elected. Look for nodes that are cut off, out of disk or have a wrong clock."
                        + " After a power cut all replicas are needed: start them, or remove those that are lost.";
            // A later version may know more causes.
            case null -> "Look at the log of the node.";
        };
    }
}
