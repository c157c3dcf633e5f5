package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.register.TopologyProposer;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.PartitionAssignment;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who wants to become a member, or to be known by another address, and the change that makes all of them so at once.
 * Confined to the control loop.
 *
 * <p>When the placement may change, all partitions are assigned anew among all members that are not about to go, those
 * included that own nothing so far; nothing is handed over then. When not, those who are new own nothing, and a member
 * that owns something keeps the rack it is known in, and the data center, once keyspaces count replicas by data center.
 *
 * <p>At most {@value #MAX_PENDING} wait; more are told to come again.
 */
final class PendingJoins implements TopologyProposer.Change {
    static final int MAX_PENDING = 1_024;

    /** Somebody who waits for an answer. */
    private static final class Applicant {
        final Member member;
        final int version;
        final Consumer<@Nullable Topology> answer;
        boolean isProposed;

        Applicant(Member member, int version, Consumer<@Nullable Topology> answer) {
            this.member = member;
            this.version = version;
            this.answer = answer;
        }
    }

    private final Map<Long, Applicant> applicants = new LinkedHashMap<>();
    private final LongPredicate isDown;
    private final Predicate<Topology> canMark;
    private final Predicate<Topology> knowsTeams;

    /**
     * @param canMark whether all members could read a topology in which only owners vote
     * @param knowsTeams whether all members of a topology could read one with teams
     */
    PendingJoins(LongPredicate isDown, Predicate<Topology> canMark, Predicate<Topology> knowsTeams) {
        this.isDown = isDown;
        this.canMark = canMark;
        this.knowsTeams = knowsTeams;
    }

    boolean isEmpty() {
        return applicants.isEmpty();
    }

    boolean contains(long memberId) {
        return applicants.containsKey(memberId);
    }

    /**
     * Takes one in; one with the same id or address is replaced, and not answered.
     *
     * @param version of the protocol that it speaks
     * @param answer called once with the topology it is in, or with null when it has to ask again
     * @return false when too many wait
     */
    boolean add(Member member, int version, Consumer<@Nullable Topology> answer) {
        if (applicants.size() >= MAX_PENDING && !applicants.containsKey(member.id())) {
            return false;
        }
        applicants.values().removeIf(earlier -> earlier.member.isNamesakeOf(member));
        applicants.put(member.id(), new Applicant(member, version, answer));
        return true;
    }

    @Override
    public @Nullable Topology next(Topology now, boolean mayMove) {
        applicants.values().forEach(applicant -> applicant.isProposed = false);
        List<Applicant> taken = new ArrayList<>();
        List<Applicant> newcomers = new ArrayList<>();
        for (Applicant applicant : applicants.values()) {
            if (now.indexOf(applicant.member.id()) >= 0) {
                taken.add(applicant);
            } else if (now.members().size() + newcomers.size() < Topology.MAX_MEMBERS
                    && !hasLivingNamesake(applicant.member, now)) {
                newcomers.add(applicant);
            }
        }
        Topology next = with(now, taken, newcomers, mayMove);
        if (!newcomers.isEmpty() && !keepsQuorum(next)) {
            // Beside older members every newcomer votes, so they come one at a time.
            newcomers = newcomers.stream()
                    .filter(each -> keepsQuorum(with(now, taken, List.of(each), false)))
                    .limit(1)
                    .toList();
            next = with(now, taken, newcomers, mayMove);
            if (newcomers.isEmpty() && isNamesakeReceiving(now)) {
                // Then the namesake is superfluous, and the newcomer gets in when it asks again.
                return next.with(next.transition().withMoves(List.of()));
            }
        }
        taken.addAll(newcomers);
        taken.forEach(applicant -> applicant.isProposed = true);
        return next.members().equals(now.members()) && !Placement.differs(now, next) ? null : next;
    }

    /** Such a member may just have died, or have been let in by another member since the newcomer has asked. */
    boolean hasLivingNamesake(Member newcomer, Topology topology) {
        return topology.members().stream()
                .anyMatch(member -> member.isNamesakeOf(newcomer) && !isDown.test(member.id()));
    }

    /** Whether most owners can still decide if all other members die. */
    private boolean keepsQuorum(Topology next) {
        return !next.electorate().needsMark() || canMark.test(next);
    }

    private boolean isNamesakeReceiving(Topology now) {
        return now.members().stream()
                .filter(member -> isDown.test(member.id()) && now.transition().isReceiving(member.id()))
                .anyMatch(member -> applicants.values().stream().anyMatch(each -> each.member.isNamesakeOf(member)));
    }

    private Topology with(Topology now, List<Applicant> known, List<Applicant> newcomers, boolean mayMove) {
        TreeMap<Long, Member> members = new TreeMap<>();
        now.members().forEach(member -> members.put(member.id(), member));
        for (Applicant applicant : known) {
            Member before = now.members().get(now.indexOf(applicant.member.id()));
            members.put(
                    before.id(),
                    mayMove ? weighedAs(applicant.member, before) : inItsPlace(applicant.member, before, now));
        }
        List<Member> coming = newcomers.stream().map(applicant -> applicant.member).toList();
        members.values().removeIf(member -> Succession.isSuperfluous(member, coming, now));
        coming.forEach(member -> members.put(member.id(), member));
        List<Member> sorted = new ArrayList<>(members.values());
        Topology next = now.next(sorted, PartitionAssignment.carryOver(now, sorted), now.keyspaces());
        next = next.with(Succession.of(now, next));
        // What is being handed over is others' to end: here nobody looks whether it has been.
        if (now.transition().isMoving()) {
            return next;
        }
        // A new layout is free while there are no data, and while only the newcomers lack any.
        boolean isFree = mayMove || (!now.hasTeams() && Placement.isEverywhere(now));
        next = isFree && !newcomers.isEmpty() && mayHaveTeams(now) ? next.regrouped() : next;
        return mayMove ? next.placed() : next;
    }

    private boolean mayHaveTeams(Topology now) {
        return now.hasTeams()
                || (knowsTeams.test(now)
                        && applicants.values().stream().allMatch(each -> each.version >= ProtocolVersion.TEAMS));
    }

    private static Member inItsPlace(Member member, Member known, Topology now) {
        Member next = weighedAs(member, known);
        if (!Placement.ownsAny(now, member.id())) {
            return next;
        }
        // As long as no ring of a data center says where the data are, it may still be named.
        return (now.datacenterRings().isEmpty() ? next : next.withDatacenter(known.datacenter())).withRack(known.rack());
    }

    /** The weight a node comes with is for its coming; from then on it is the operator's to change. */
    private static Member weighedAs(Member member, Member known) {
        return member.withWeight(known.weight());
    }

    /** Answers those that were part of a proposal, now that it is in force. */
    void answerProposed(Topology decided) {
        answer(applicant -> applicant.isProposed && decided.indexOf(applicant.member.id()) >= 0, decided);
    }

    /** Tells all that they have to ask again. */
    void putOff() {
        answer(applicant -> true, null);
    }

    private void answer(Predicate<Applicant> which, @Nullable Topology with) {
        List<Applicant> answered = applicants.values().stream().filter(which).toList();
        answered.stream()
                .sorted(Comparator.comparingLong(applicant -> applicant.member.id()))
                .forEach(applicant -> {
                    applicants.remove(applicant.member.id());
                    applicant.answer.accept(with);
                });
    }
}
