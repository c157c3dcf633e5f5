package io.ringtail.cluster.topology;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The teams that the partitions of one ring are to have in the end, and the moves that lead there. Immutable.
 *
 * @param now by partition, the owner and its followers; empty where nobody owns it
 * @param racks by the id of each member that stays; equal numbers for equal racks
 * @param factors see {@link RingTeams#factors}
 */
record TeamGoal(
        String ring, List<List<Long>> now, Teams.Plan plan, Map<Long, Integer> racks, SortedSet<Integer> factors) {
    private static final long BASIS_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    /**
     * The stored plan stays as long as what it was made for does.
     *
     * @param owners by partition, as indexes into {@code members}; -1 for nobody
     * @param successors by the id of each member that leaves; 0 for none
     */
    static TeamGoal of(
            String ring,
            Teams teams,
            int[] owners,
            List<Member> members,
            Map<Long, Long> successors,
            SortedSet<Integer> factors) {
        List<List<Long>> now = IntStream.range(0, owners.length)
                .mapToObj(partition -> owners[partition] < 0
                        ? List.<Long>of()
                        : team(
                                members.get(owners[partition]).id(),
                                teams.followers().get(partition)))
                .toList();
        boolean isOfAll = ring.equals(Teams.RING_OF_ALL);
        List<Member> staying = members.stream()
                .filter(member -> (isOfAll || member.datacenter().equals(ring)) && !successors.containsKey(member.id()))
                .toList();
        int[] rackOf = OwnerShares.racks(staying);
        Map<Long, Integer> racks = new HashMap<>(Teams.indexes(staying));
        racks.replaceAll((_, index) -> rackOf[index]);
        Teams.Plan plan = staying.isEmpty()
                ? new Teams.Plan(0, isOfAll ? now : Collections.nCopies(now.size(), List.of()))
                : plan(teams, now, staying, successors, Math.min(factors.last(), staying.size()));
        return new TeamGoal(ring, now, plan, racks, factors);
    }

    private static Teams.Plan plan(
            Teams teams, List<List<Long>> now, List<Member> staying, Map<Long, Long> successors, int size) {
        long basis = basis(staying, size);
        Map<Long, Integer> indexes = Teams.indexes(staying);
        if (teams.plan() instanceof Teams.Plan stored
                && stored.basis() == basis
                && stored.teams().stream().allMatch(team -> isOf(team, indexes))) {
            return stored;
        }
        List<List<Integer>> before = teams.plan() instanceof Teams.Plan stored
                ? startingPoint(indexes, successors, now, stored)
                : Collections.nCopies(now.size(), List.of());
        Map<List<Integer>, List<Long>> named = new HashMap<>();
        List<List<Long>> planned = TeamPlanner.plan(before, staying, size).stream()
                .map(team -> named.computeIfAbsent(
                        team,
                        _ -> team.stream()
                                .map(member -> staying.get(member).id())
                                .toList()))
                .toList();
        return new Teams.Plan(basis, planned);
    }

    private static boolean isOf(List<Long> team, Map<Long, Integer> staying) {
        return !team.isEmpty() && Teams.areAll(team, staying::containsKey);
    }

    private static List<Long> team(long owner, List<Long> followers) {
        return Stream.concat(Stream.of(owner), followers.stream()).toList();
    }

    /** Never 0, which is the basis of a plan that has to be made anew. */
    private static long basis(List<Member> staying, int size) {
        long hash = size;
        for (Member member : staying) {
            for (long part :
                    new long[] {member.id(), member.weight(), member.rack().hashCode()}) {
                hash = Long.rotateLeft((hash ^ part) * BASIS_MULTIPLIER, 29);
            }
        }
        return hash | 1;
    }

    /**
     * The next plan starts from the last one, which may not have been reached yet. Where that has a member that goes,
     * it starts from the present team, so a newcomer that fails causes no further copies.
     */
    private static List<List<Integer>> startingPoint(
            Map<Long, Integer> indexes, Map<Long, Long> successors, List<List<Long>> now, Teams.Plan last) {
        return IntStream.range(0, now.size())
                .mapToObj(partition -> {
                    List<Long> planned = last.teams().get(partition);
                    return isOf(planned, indexes) ? planned : now.get(partition);
                })
                .map(team -> team.stream()
                        .map(id -> indexes.getOrDefault(successors.getOrDefault(id, id), TeamSeats.VACANT))
                        .toList())
                .toList();
    }

    /** The id of a partition's planned owner; 0 for nobody. */
    long owner(int partition) {
        return plan.teams().get(partition).isEmpty()
                ? 0
                : plan.teams().get(partition).getFirst();
    }

    Teams reached() {
        return new Teams(plan.teams().stream().map(TeamGoal::followers).toList(), plan);
    }

    private static List<Long> followers(List<Long> team) {
        return team.isEmpty() ? team : team.subList(1, team.size());
    }

    /** The followers of a partition after its next move. */
    List<Long> nextFollowers(int partition) {
        return followers(nextTeam(partition));
    }

    /**
     * A team that has no member in common with the present one is reached in two moves, which copy no more than one.
     * The first keeps an old replica. That replica can answer searches while the new ones compare their data.
     */
    private List<Long> nextTeam(int partition) {
        List<Long> planned = plan.teams().get(partition);
        List<Long> keepable =
                now.get(partition).stream().filter(racks::containsKey).toList();
        if (planned.size() < 2 || keepable.isEmpty() || !Collections.disjoint(planned, keepable)) {
            return planned;
        }
        List<Long> best = planned;
        for (int seat = planned.size() - 1; seat > 0; seat--) {
            for (long kept : keepable.reversed()) {
                List<Long> team = new ArrayList<>(planned);
                team.set(seat, kept);
                best = best.equals(planned) || rackCount(team) > rackCount(best) ? List.copyOf(team) : best;
            }
        }
        return best;
    }

    private long rackCount(List<Long> team) {
        return team.stream().map(racks::get).distinct().count();
    }

    /**
     * Whether some team grows, shrinks, or is short and loses a member. Between two steps, other owners would stand in
     * for the members that a team lacks, and be sent data in vain.
     */
    boolean resizes() {
        return IntStream.range(0, now.size()).anyMatch(partition -> growth(partition) != 0)
                || now.stream()
                        .anyMatch(team -> team.size() < factors.last() && !Teams.areAll(team, racks::containsKey));
    }

    private int growth(int partition) {
        return plan.teams().get(partition).size() - now.get(partition).size();
    }

    /**
     * The partitions that can move now. The planned teams take turns, so that all members gain and lose partitions at
     * the same pace. Teams shrink together or not at all, or a member that leaves might have to stand in.
     *
     * @param receives has to hold for the new owner, and for each member that becomes a replica of some keyspace
     */
    List<Integer> misplaced(LongPredicate receives) {
        Map<List<Long>, Integer> counts = new HashMap<>();
        int[] turns = new int[now.size()];
        List<Integer> partitions = new ArrayList<>();
        for (int partition = 0; partition < now.size(); partition++) {
            List<Long> planned = plan.teams().get(partition);
            if (now.get(partition).equals(planned)) {
                continue;
            }
            if (mayMove(now.get(partition), nextTeam(partition), receives)) {
                turns[partition] = counts.merge(planned, 1, Integer::sum);
                partitions.add(partition);
            } else if (growth(partition) < 0) {
                return List.of();
            }
        }
        partitions.sort(Comparator.comparingInt(partition -> turns[partition]));
        return partitions;
    }

    private boolean mayMove(List<Long> from, List<Long> to, LongPredicate receives) {
        return IntStream.range(0, to.size()).allMatch(seat -> {
            int oldSeat = from.indexOf(to.get(seat));
            boolean needsNothing =
                    oldSeat >= 0 && factors.stream().noneMatch(factor -> seat < factor && factor <= oldSeat);
            return needsNothing || receives.test(to.get(seat));
        });
    }
}
