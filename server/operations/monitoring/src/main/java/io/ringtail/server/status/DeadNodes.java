package io.ringtail.server.status;

import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Says what to do about members that are down. Pure.
 *
 * @param waiting the empty nodes that ask to be let in
 */
record DeadNodes(Topology topology, LongPredicate isDown, Findings.Changes changes, List<Member> waiting) {
    private static final Status.Finding MAJORITY_LOST = new Status.Finding(
            true,
            "The majority is lost. Without a majority no node can join or be removed",
            "If the nodes are gone for good, 'ringtail recover' makes a new cluster of a survivor."
                    + " 'ringtail recover --dry-run' says what that loses.");

    /** Members with one address are one machine, and are told once. */
    List<Status.Finding> findings(DatacenterFindings datacenters) {
        List<Status.Finding> findings = new ArrayList<>();
        List<Member> dead = topology.members().stream()
                .filter(member -> isDown.test(member.id()) && !datacenters.tellsOf(member.id()))
                .toList();
        for (Member member : dead) {
            long successor = successorOf(member);
            if (dead.stream().noneMatch(other -> other.id() == successor && other.isNamesakeOf(member))) {
                findings.add(of(member, successor));
            }
        }
        if (changes == Findings.Changes.NONE && !datacenters.areOnlyDatacentersDown()) {
            findings.add(MAJORITY_LOST);
        }
        return findings;
    }

    private long successorOf(Member member) {
        return topology.transition().departures().stream()
                .filter(departure -> departure.memberId() == member.id())
                .mapToLong(Transition.Departure::successor)
                .findAny()
                .orElse(0);
    }

    private Status.Finding of(Member member, long successor) {
        boolean isEmptied = waiting.stream().anyMatch(member::isNamesakeOf);
        String text = (isReplacedInPlace(member, successor) ? "The former node at " : "Node ")
                + Reporter.address(topology, member.id()) + " is down"
                + (isEmptied ? ", and an empty node waits at its address" : "");
        String advice = switch (changes) {
            case NONE -> "Start it with its data directory, or with a copy of that. An empty node is not enough.";
            case NO_REMOVAL -> "Start it, or restore it from a backup. The others lack data to take its place.";
            case ALL -> isEmptied ? "The empty node is about to take its place." : whileAllCanChange(member, successor);
        };
        return new Status.Finding(true, text, advice);
    }

    private boolean isReplacedInPlace(Member member, long successor) {
        return topology.members().stream().anyMatch(other -> other.id() == successor && other.isNamesakeOf(member));
    }

    private String whileAllCanChange(Member member, long successor) {
        if (isReplacedInPlace(member, successor)) {
            return "The new node at that address takes its place.";
        }
        if (successor != 0) {
            return "Node " + Reporter.address(topology, successor) + " takes its place.";
        }
        return topology.transition().isLeaving(member.id())
                ? "It is being removed."
                : "Start it, with an empty data directory if its disk is lost. To go on with one node fewer: RT.REMOVE "
                        + member.name() + ". To give its place to a new member: RT.REPLACE " + member.name()
                        + " NEW-ID";
    }
}
