package io.ringtail.cluster.membership;

import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.List;

/** How a newcomer takes the place of its namesakes, the dead members with its address. Pure. */
final class Succession {
    private Succession() {}

    /** Whether a member has nothing to hand over to a namesake among the newcomers, so that it can go at once. */
    static boolean isSuperfluous(Member member, List<Member> newcomers, Topology now) {
        return newcomers.stream().anyMatch(member::isNamesakeOf) && !Placement.ownsAny(now, member.id());
    }

    /**
     * What is under way in {@code next}, in which newcomers succeed their namesakes. A member that returns under
     * another name was not lost, and stays.
     */
    static Transition of(Topology now, Topology next) {
        Transition transition = next.transition();
        for (Transition.Departure departure : now.transition().departures()) {
            if (!departure.isLost() && isToNamesake(departure, now) && hasMovedAway(departure, now, next)) {
                transition = transition.withoutDeparture(departure.memberId());
            }
        }
        for (Member newcomer : next.members()) {
            if (now.indexOf(newcomer.id()) < 0) {
                transition = withSuccessor(transition, newcomer, now, next);
            }
        }
        return transition;
    }

    private static Transition withSuccessor(Transition before, Member newcomer, Topology now, Topology next) {
        Transition transition = before;
        for (Member member : next.members()) {
            if (member.isNamesakeOf(newcomer) && now.indexOf(member.id()) >= 0) {
                transition = transition.withDeparture(member.id(), newcomer.id());
            }
        }
        // The newcomer also inherits what its namesakes were to inherit.
        for (Transition.Departure departure : now.transition().departures()) {
            if (departure.successor() != 0
                    && transition.isLeaving(departure.memberId())
                    && latest(departure.successor(), now, next).isNamesakeOf(newcomer)) {
                transition = transition.withDeparture(departure.memberId(), newcomer.id());
            }
        }
        return transition;
    }

    private static boolean isToNamesake(Transition.Departure departure, Topology topology) {
        return departure.successor() != 0
                && member(topology, departure.memberId()).isNamesakeOf(member(topology, departure.successor()));
    }

    private static boolean hasMovedAway(Transition.Departure departure, Topology now, Topology next) {
        Member successor = member(now, departure.successor());
        return latest(successor.id(), now, next).equals(successor)
                && !latest(departure.memberId(), now, next).isNamesakeOf(successor);
    }

    private static Member latest(long id, Topology now, Topology next) {
        return member(next.indexOf(id) >= 0 ? next : now, id);
    }

    private static Member member(Topology topology, long id) {
        return topology.members().get(topology.indexOf(id));
    }
}
