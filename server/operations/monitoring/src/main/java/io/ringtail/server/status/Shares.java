package io.ringtail.server.status;

import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.topology.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Which share of the keys the clients of one node can use. Keys are spread evenly, so their share is that of the
 * partitions. Immutable.
 *
 * @param keyspaces one entry for each keyspace of the cluster
 */
record Shares(List<Status.Share> keyspaces) {
    /** A text names so many keyspaces or nodes, and counts the others. */
    private static final int NAMED_MAX = 3;

    static Shares of(Topology topology, List<Availability.Gap> gaps) {
        return new Shares(topology.keyspaces().stream()
                .map(keyspace -> {
                    List<Availability.Gap> own = gaps.stream()
                            .filter(gap -> gap.prefix().equals(keyspace.prefix()))
                            .toList();
                    return new Status.Share(
                            keyspace.prefix().isEmpty() ? "" : Shown.prefix(keyspace.prefix()),
                            percentWithout(own, Availability.Lack::stopsReads, topology.partitions()),
                            percentWithout(own, Availability.Lack::stopsWrites, topology.partitions()));
                })
                .toList());
    }

    private static int percentWithout(List<Availability.Gap> gaps, Predicate<Availability.Lack> stops, int partitions) {
        int lacking = gaps.stream()
                .filter(gap -> stops.test(gap.lack()))
                .mapToInt(Availability.Gap::partitions)
                .sum();
        return 100 - Outages.percent(lacking, partitions);
    }

    /**
     * The service of a cluster. Its shares are those of the nodes that serve most.
     *
     * @param byNode of the nodes that have told their gaps, by address; not empty
     */
    static Status.Service service(Map<String, Shares> byNode, int memberCount) {
        Shares best = byNode.values().stream()
                .max(Comparator.comparingInt(Shares::total))
                .orElseThrow();
        List<String> through = byNode.keySet().stream()
                .filter(address -> best.equals(byNode.get(address)))
                .toList();
        boolean isAlike = through.size() == byNode.size();
        Status.State state = !isAlike && best.state() == Status.State.AVAILABLE ? Status.State.PARTIAL : best.state();
        // Nodes that have not reported may be beyond a cut, and serve their clients.
        boolean namesNodes = state != Status.State.AVAILABLE && through.size() < memberCount;
        String nodes = through.size() > NAMED_MAX ? through.size() + " nodes" : String.join(", ", through);
        return new Status.Service(state, best.text() + (namesNodes ? " through " + nodes : ""), best.keyspaces);
    }

    private int total() {
        return keyspaces.stream()
                .mapToInt(share -> share.readablePercent() + share.writablePercent())
                .sum();
    }

    /** The share of its keys that the worst keyspace cannot read, or cannot write. */
    int unservedPercent() {
        return keyspaces.stream()
                .mapToInt(share -> 100 - Math.min(share.readablePercent(), share.writablePercent()))
                .max()
                .orElse(0);
    }

    Status.State state() {
        if (unservedPercent() == 0) {
            return Status.State.AVAILABLE;
        }
        boolean isDown = keyspaces.stream().allMatch(share -> share.readablePercent() == 0)
                || keyspaces.stream().allMatch(share -> share.writablePercent() == 0);
        return isDown ? Status.State.DOWN : Status.State.PARTIAL;
    }

    String text() {
        if (keyspaces.stream().map(share -> text(share, "")).distinct().count() == 1) {
            return text(keyspaces.getFirst(), "");
        }
        List<Status.Share> lacking = keyspaces.stream()
                .filter(share -> share.readablePercent() < 100 || share.writablePercent() < 100)
                .toList();
        String more = lacking.size() > NAMED_MAX
                ? "; " + (lacking.size() - NAMED_MAX) + " more of the keyspaces cannot be used in full"
                : lacking.size() < keyspaces.size() ? "; all other keys can be read and written" : "";
        return lacking.stream()
                .limit(NAMED_MAX)
                .map(share -> text(
                        share,
                        share.prefix().isEmpty() ? " of the default keyspace" : " with the prefix " + share.prefix()))
                .collect(Collectors.joining("; ", "", more));
    }

    private static String text(Status.Share share, String keyspace) {
        int readable = share.readablePercent();
        if (readable != share.writablePercent()) {
            return readable + " % of the keys" + keyspace + " can be read and " + share.writablePercent()
                    + " % written";
        }
        return switch (readable) {
            case 0 -> "no key" + keyspace + " can be read or written";
            case 100 -> "all keys" + keyspace + " can be read and written";
            default -> readable + " % of the keys" + keyspace + " can be read and written";
        };
    }
}
