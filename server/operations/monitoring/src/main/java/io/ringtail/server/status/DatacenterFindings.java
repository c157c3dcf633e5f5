package io.ringtail.server.status;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transfer.Rebalancer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What is wrong with data centers, with the keyspaces that name them, and with lost members. Immutable. */
final class DatacenterFindings {
    private final Ring ring;
    private final Topology topology;
    private final LongPredicate isSilent;

    /** The ids of each data center's members, without the lost ones. */
    private final Map<String, List<Long>> members;

    /** The data centers of which no member answers. */
    private final List<String> dead;

    DatacenterFindings(Ring ring, LongPredicate isSilent) {
        this.ring = ring;
        this.isSilent = isSilent;
        topology = ring.topology();
        members = topology.members().stream()
                .filter(member ->
                        !topology.shutsOut(member.id()) && !member.datacenter().isEmpty())
                .collect(
                        Collectors.groupingBy(Member::datacenter, Collectors.mapping(Member::id, Collectors.toList())));
        dead = members.keySet().stream()
                .filter(name -> idsIn(name).allMatch(isSilent::test))
                .sorted()
                .toList();
    }

    private Stream<Long> idsIn(String datacenter) {
        return members.getOrDefault(datacenter, List.of()).stream();
    }

    /** Whether these findings say what to do about a member. */
    boolean tellsOf(long id) {
        return topology.shutsOut(id) || dead.stream().anyMatch(name -> topology.isIn(id, name));
    }

    /** Whether data centers are down, and no other member is. */
    boolean areOnlyDatacentersDown() {
        return !dead.isEmpty()
                && topology.members().stream().allMatch(member -> tellsOf(member.id()) || !isSilent.test(member.id()));
    }

    /** @param leaders gives the id of the leader of each partition that has one */
    List<Status.Finding> all(Function<Keyspace, List<Long>> leaders) {
        List<Status.Finding> findings = new ArrayList<>();
        if (!dead.isEmpty()) {
            String text = dead.size() == 1
                    ? "Data center " + dead.getFirst() + " is down"
                    : "Data centers " + String.join(", ", dead) + " are down";
            findings.add(new Status.Finding(true, text + " or cut off", adviceForDead()));
        }
        List<Long> lost = topology.transition().lostIds();
        if (!lost.isEmpty()) {
            findings.add(warning(
                    lost.stream()
                            .map(id -> Reporter.address(topology, id))
                            .collect(Collectors.joining(", ", "Nodes are lost and shut out: ", "")),
                    "Stop no other node: all survivors are needed until their hand-over ends."
                            + (topology.transition().paused() ? " It waits for RT.TRANSFERS RESUME." : "")));
        }
        Map<Status.Finding, List<Keyspace>> shared = new LinkedHashMap<>();
        for (Keyspace keyspace : topology.keyspaces()) {
            Stream.concat(ofFactor(keyspace.replication()), ofHome(keyspace, leaders))
                    .forEach(finding -> shared.computeIfAbsent(finding, _ -> new ArrayList<>())
                            .add(keyspace));
        }
        shared.forEach((finding, keyspaces) ->
                findings.add(warning(finding.text() + ": " + Shown.keyspaces(keyspaces, topology), finding.advice())));
        return findings;
    }

    private String adviceForDead() {
        boolean canRemove =
                topology.electorate().isQuorum(id -> !tellsOf(id)) && Rebalancer.canDoWithout(ring, this::tellsOf);
        String first = areOnlyDatacentersDown() ? "" : " First start the other nodes that are down.";
        if (canRemove && dead.stream().flatMap(this::idsIn).allMatch(topology.transition()::isLeaving)) {
            return "The nodes are being removed." + first;
        }
        String command = canRemove
                ? dead.stream()
                        .map(name -> "'ringtail datacenter remove " + name + "'")
                        .collect(Collectors.joining(" and "))
                : "'ringtail datacenter lose " + String.join(",", dead) + "', on one side only";
        return "Start the nodes, or mend the network. To go on without them: " + command + "." + first;
    }

    private Stream<Status.Finding> ofFactor(Replication factor) {
        if (!factor.wanted().isPerDatacenter() && members.size() > 1) {
            return Stream.of(warning(
                    "A plain replication-factor spreads keys over the data centers",
                    "Say how many replicas each data center holds: RT.KEYSPACE SET prefix replication-factor"
                            + " name:count,..."));
        }
        return factor.wanted().shares().stream()
                .map(Replication.Share::datacenter)
                .filter(name -> !members.containsKey(name))
                .map(name -> warning(
                        factor.shares().stream()
                                        .anyMatch(share -> share.datacenter().equals(name))
                                ? "A replication-factor names " + name + ", which has no nodes"
                                : "Data center " + name + " is being added, and waits for its nodes",
                        "Start nodes with 'datacenter " + name + "', or run 'ringtail datacenter remove " + name
                                + "'."));
    }

    private Stream<Status.Finding> ofHome(Keyspace keyspace, Function<Keyspace, List<Long>> leaders) {
        Stream<Status.Finding> empty = keyspace.home().stream()
                .filter(name -> !members.containsKey(name))
                .map(name -> warning(
                        "A home names " + name + ", which has no nodes",
                        "Start nodes with 'datacenter " + name + "', or set another home with RT.KEYSPACE SET."));
        Stream<Status.Finding> away = keyspace.home().stream()
                .filter(members::containsKey)
                .limit(1)
                .filter(home -> leaders.apply(keyspace).stream().distinct().anyMatch(id -> !topology.isIn(id, home)))
                .map(home -> warning(
                        "Leaders are away from their home " + home,
                        "They return by themselves when " + home + " has replicas that are up and keep pace."));
        return Stream.concat(empty, away);
    }

    private static Status.Finding warning(String text, String advice) {
        return new Status.Finding(false, text, advice);
    }
}
