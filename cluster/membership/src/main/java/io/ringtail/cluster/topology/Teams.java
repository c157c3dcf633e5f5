package io.ringtail.cluster.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Who follows the owner of each partition on one ring. An owner and its followers are a <i>team</i>, and they are the
 * first members of the partition's preference list. All partitions of an owner have the same team where weights and racks
 * allow it, so a leader's writes share their messages however large the cluster is. Immutable.
 *
 * @param followers by partition, their ids in order of preference
 * @param plan what the moves lead to; null until the first moves have begun
 */
record Teams(List<List<Long>> followers, @Nullable Plan plan) {
    /** The name of the ring of all members. Other rings have the names of their data centers. */
    static final String RING_OF_ALL = "";

    /**
     * A plan is stored because it takes several steps. One that was worked out anew after each step might never be
     * reached.
     *
     * @param basis a hash of the members, weights, racks and size of team that the plan was made for
     * @param teams by partition, the owner and then its followers; empty where nobody is to own it
     */
    record Plan(long basis, List<List<Long>> teams) {
        Plan {
            teams = List.copyOf(teams);
        }
    }

    Teams {
        followers = List.copyOf(followers);
    }

    /** Of a ring that nobody owns yet. */
    static Teams none(int partitions) {
        return new Teams(Collections.nCopies(partitions, List.of()), null);
    }

    /** Teams that leave every preference list as it is. */
    static Teams clockwise(List<Member> members, int[] owners, int size) {
        int[][] lists = new PreferenceSweep(members, owners).preferences();
        return new Teams(
                IntStream.range(0, owners.length)
                        .mapToObj(partition -> Arrays.stream(lists[partition])
                                .limit(owners[partition] < 0 ? 0 : size)
                                .skip(1)
                                .mapToObj(member -> members.get(member).id())
                                .toList())
                        .toList(),
                null);
    }

    /**
     * The preference lists: each partition's team, and then the other owners going clockwise.
     *
     * @param owners as indexes into the members; -1 for nobody
     */
    int[][] preferences(List<Member> members, int[] owners) {
        Map<Long, Integer> indexes = indexes(members);
        int[][] lists = new PreferenceSweep(members, owners).preferences();
        for (int partition = 0; partition < lists.length; partition++) {
            if (owners[partition] >= 0) {
                lists[partition] = teamFirst(indexes, followers.get(partition), lists[partition]);
            }
        }
        return lists;
    }

    /** By id, the place of each member in the list. */
    static Map<Long, Integer> indexes(List<Member> members) {
        return IntStream.range(0, members.size())
                .boxed()
                .collect(Collectors.toMap(i -> members.get(i).id(), i -> i));
    }

    /** @param clockwise begins with the owner */
    private static int[] teamFirst(Map<Long, Integer> indexes, List<Long> followers, int[] clockwise) {
        int[] list = Arrays.copyOf(clockwise, clockwise.length + followers.size());
        int count = clockwise.length;
        int seat = 1;
        for (Long id : followers) {
            int follower = Objects.requireNonNull(indexes.get(id));
            int place = 0;
            while (place < count && list[place] != follower) {
                place++;
            }
            if (place >= seat) {
                System.arraycopy(list, seat, list, seat + 1, place - seat);
                list[seat++] = follower;
                count = Math.max(count, place + 1);
            }
        }
        return Arrays.copyOf(list, Math.min(count, PreferenceSweep.MEMBERS_MAX));
    }

    Teams withPlan(@Nullable Plan other) {
        return new Teams(followers, other);
    }

    /** @param moved by partition, its new followers */
    Teams with(Map<Integer, List<Long>> moved) {
        List<List<Long>> next = new ArrayList<>(followers);
        moved.forEach(next::set);
        return new Teams(next, plan);
    }

    /** Without the members that are not on the ring any more. A planned team that had one of them is given up. */
    Teams among(LongPredicate isOnRing) {
        List<List<Long>> left = followers.stream()
                .map(team -> areAll(team, isOnRing)
                        ? team
                        : team.stream().filter(isOnRing::test).toList())
                .toList();
        if (plan == null || plan.teams.stream().allMatch(team -> areAll(team, isOnRing))) {
            return new Teams(left, plan);
        }
        return new Teams(
                left,
                new Plan(
                        0,
                        plan.teams.stream()
                                .map(team -> areAll(team, isOnRing) ? team : List.<Long>of())
                                .toList()));
    }

    static boolean areAll(List<Long> team, LongPredicate isSo) {
        for (int i = 0; i < team.size(); i++) {
            if (!isSo.test(team.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** @throws IllegalArgumentException when a partition lacks its team, or a team is not of distinct members */
    void check(int partitions, LongPredicate isOnRing) {
        for (List<List<Long>> teams : plan == null ? List.of(followers) : List.of(followers, plan.teams)) {
            if (teams.size() != partitions) {
                throw new IllegalArgumentException(teams.size() + " teams for " + partitions + " partitions");
            }
            // Partitions share the list of their team, so each list is checked once.
            Set<List<Long>> checked = Collections.newSetFromMap(new IdentityHashMap<>());
            for (List<Long> team : teams) {
                if (checked.add(team)) {
                    check(team, isOnRing);
                }
            }
        }
    }

    static void check(List<Long> team, LongPredicate isOnRing) {
        if (team.size() > Keyspace.MAX_REPLICATION_FACTOR
                || Set.copyOf(team).size() != team.size()
                || !areAll(team, isOnRing)) {
            throw new IllegalArgumentException("a team that is not of distinct members of its ring: " + team);
        }
    }
}
