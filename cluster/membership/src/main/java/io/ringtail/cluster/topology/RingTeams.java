package io.ringtail.cluster.topology;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link Teams} of all rings of a topology. Immutable.
 *
 * @param byRing by the name of the ring, so the ring of all members is the first. Empty where replicas go clockwise
 */
record RingTeams(SortedMap<String, Teams> byRing) {
    static final RingTeams NONE = new RingTeams(Collections.emptySortedMap());

    static RingTeams of(Map<String, Teams> byRing) {
        return new RingTeams(new TreeMap<>(byRing));
    }

    /** The numbers of replicas that keyspaces have on a ring or are to have, and 1. The last is the size of a team. */
    static SortedSet<Integer> factors(List<Keyspace> keyspaces, String ring) {
        return keyspaces.stream()
                .flatMap(keyspace ->
                        Stream.of(keyspace.replication(), keyspace.replication().wanted()))
                .map(replication -> Math.max(1, countOn(replication, ring)))
                .collect(Collectors.toCollection(() -> new TreeSet<>(Set.of(1))));
    }

    private static int countOn(Replication replication, String ring) {
        if (!replication.isPerDatacenter()) {
            return ring.equals(Teams.RING_OF_ALL) ? replication.count() : 0;
        }
        return replication.shares().stream()
                .filter(share -> share.datacenter().equals(ring))
                .mapToInt(Replication.Share::count)
                .sum();
    }

    RingTeams map(BiFunction<String, Teams, Teams> change) {
        SortedMap<String, Teams> next = new TreeMap<>(byRing);
        next.replaceAll(change);
        return new RingTeams(next);
    }

    /**
     * For other members and rings. A new ring that has taken over the owners of the ring of all takes its teams too.
     *
     * @param haveOwners by data center with a ring, whether anybody owns a partition there
     */
    RingTeams next(List<Member> members, Map<String, Boolean> haveOwners) {
        if (!(byRing.get(Teams.RING_OF_ALL) instanceof Teams ofAll)) {
            return NONE;
        }
        SortedMap<String, Teams> next = new TreeMap<>();
        next.put(Teams.RING_OF_ALL, ofAll.among(ids(members.stream())::contains));
        haveOwners.forEach((ring, hasOwners) -> next.put(
                ring,
                byRing.getOrDefault(
                                ring,
                                hasOwners ? ofAll : Teams.none(ofAll.followers().size()))
                        .among(ids(members.stream()
                                .filter(member -> member.datacenter().equals(ring)))::contains)));
        return new RingTeams(next);
    }

    private static Set<Long> ids(Stream<Member> members) {
        return members.map(Member::id).collect(Collectors.toSet());
    }

    /** By partition, the followers on a ring; empty without teams. */
    List<List<Long>> followers(String ring) {
        return byRing.get(ring) instanceof Teams teams ? teams.followers() : List.of();
    }

    /** The ids of the members that follow some owner on the ring of all members. */
    Stream<Long> followersOfAll() {
        return followers(Teams.RING_OF_ALL).stream().flatMap(List::stream).distinct();
    }

    boolean hasFollower(long memberId) {
        return byRing.values().stream()
                .anyMatch(teams -> teams.followers().stream().anyMatch(team -> team.contains(memberId)));
    }

    /** Whether some partition has followers that it has in neither of two others. Only their common rings count. */
    boolean differsFromBoth(RingTeams one, RingTeams other) {
        for (String ring : one.byRing.keySet()) {
            List<List<Long>> own = followers(ring);
            for (int partition = 0; partition < own.size(); partition++) {
                if (!own.get(partition).equals(one.followers(ring).get(partition))
                        && !own.get(partition).equals(other.followers(ring).get(partition))) {
                    return true;
                }
            }
        }
        return false;
    }
}
