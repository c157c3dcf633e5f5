package io.ringtail.cluster.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What of a topology is under way: partitions that are being handed over, members that are to go, and whether the
 * cluster is told to leave it at that. Immutable.
 *
 * <p>While a partition is handed over its keys have the replicas of the owner it has <i>and</i> those of the owner it
 * will have; see {@code ring.ReplicaSet}.
 *
 * @param moves partitions being handed over, sorted by partition and ring, each there once
 * @param departures members that give away what they own and then go, sorted by member
 * @param paused whether no further hand-over is begun
 * @param recounts whether all partitions are handed over to the replicas that {@link Recount} gives them
 */
public record Transition(List<Move> moves, List<Departure> departures, boolean paused, boolean recounts) {
    /** Partitions that are handed over at a time. */
    public static final int MAX_MOVES = 256;

    /** The same when a member is replaced in one step, which needs version 13 of the topology. */
    public static final int MAX_MOVES_OF_REPLACEMENT = Topology.MAX_PARTITIONS;

    public static final Transition NONE = new Transition(List.of(), List.of(), false);

    /**
     * A partition being handed over.
     *
     * @param newOwner the id of the member that will own it; 0, on the ring of a data center that loses its last owner,
     * for nobody
     * @param ring the data center on whose ring it will; empty on the ring of all members
     * @param followers the rest of its new team; empty in a topology without teams
     */
    public record Move(int partition, long newOwner, String ring, List<Long> followers) {
        public Move(int partition, long newOwner, String ring) {
            this(partition, newOwner, ring, List.of());
        }

        /** Whether a member is the new owner, or one of its followers. */
        public boolean anyMember(LongPredicate isSo) {
            return isSo.test(newOwner) || followers.stream().anyMatch(isSo::test);
        }

        /** One on the ring of all members. */
        public Move(int partition, long newOwner) {
            this(partition, newOwner, "");
        }
    }

    /**
     * A member that is to go.
     *
     * @param successor the id of the member that is to own what it owned; 0 when all share it
     * @param isLost whether its data are given up. Such a member is no replica and no voter, and can never stay
     */
    public record Departure(long memberId, long successor, boolean isLost) {
        public Departure(long memberId, long successor) {
            this(memberId, successor, false);
        }
    }

    public Transition(List<Move> moves, List<Departure> departures, boolean paused) {
        this(moves, departures, paused, false);
    }

    public Transition {
        moves = moves.stream().sorted(Comparator.comparingInt(Move::partition).thenComparing(Move::ring)).toList();
        departures = departures.stream().sorted(Comparator.comparingLong(Departure::memberId)).toList();
        if (moves.size() > MAX_MOVES_OF_REPLACEMENT) {
            throw new IllegalArgumentException(
                    moves.size() + " partitions handed over at a time, at most " + MAX_MOVES_OF_REPLACEMENT);
        }
    }

    public boolean isMoving() {
        return !moves.isEmpty() || recounts;
    }

    public Transition withRecounts(boolean next) {
        return new Transition(moves, departures, paused, next);
    }

    /** With nothing else handed over. */
    public Transition withMoves(List<Move> next) {
        return new Transition(next, departures, paused);
    }

    public Transition withPaused(boolean next) {
        return new Transition(moves, departures, next, recounts);
    }

    /** With a member that is to go, or with another successor of one. */
    public Transition withDeparture(long memberId, long successor) {
        return with(new Departure(memberId, successor, isLost(memberId)));
    }

    /** With members that are lost. Hand-overs are taken back, because they may have been to those members. */
    public Transition withLost(Collection<Long> memberIds) {
        Transition next = withMoves(List.of());
        for (Departure departure : departures) {
            next = memberIds.contains(departure.successor()) ? next.withDeparture(departure.memberId(), 0) : next;
        }
        for (long memberId : memberIds) {
            next = next.with(new Departure(memberId, 0, true));
        }
        return next;
    }

    Transition with(Departure added) {
        List<Departure> next = new ArrayList<>(departures);
        next.removeIf(departure -> departure.memberId() == added.memberId());
        next.add(added);
        return new Transition(moves, next, paused, recounts);
    }

    /** Without one: the member stays. */
    public Transition withoutDeparture(long memberId) {
        if (isLost(memberId)) {
            throw new IllegalArgumentException("a lost node cannot stay: empty its data directory, and add it anew");
        }
        List<Departure> next = new ArrayList<>(departures);
        next.removeIf(departure -> departure.memberId() == memberId);
        return new Transition(moves, next, paused, recounts);
    }

    public boolean isLost(long memberId) {
        return departures.stream().anyMatch(departure -> departure.isLost() && departure.memberId() == memberId);
    }

    public List<Long> lostIds() {
        return departures.stream()
                .filter(Departure::isLost)
                .map(Departure::memberId)
                .toList();
    }

    public boolean isLeaving(long memberId) {
        return departures.stream().anyMatch(departure -> departure.memberId() == memberId);
    }

    /** Whether the member is to take the place of another one. */
    public boolean isSuccessor(long memberId) {
        return departures.stream().anyMatch(departure -> departure.successor() == memberId);
    }

    /** Whether a partition is being handed over to the member. */
    public boolean isReceiving(long memberId) {
        return moves.stream().anyMatch(move -> move.anyMember(id -> id == memberId));
    }

    /** Of what is under way, all that is about members and rings that are there. */
    Transition among(List<Member> members, List<DatacenterRing> rings) {
        Set<Long> ids = new HashSet<>();
        members.forEach(member -> ids.add(member.id()));
        Set<String> names = new HashSet<>(Set.of(""));
        rings.forEach(ring -> names.add(ring.datacenter()));
        Map<Long, String> datacenters = new HashMap<>();
        members.forEach(member -> datacenters.put(member.id(), member.datacenter()));
        List<Move> movesLeft = moves.stream()
                .filter(move -> names.contains(move.ring()))
                .filter(move -> !move.anyMember(id -> move.ring().isEmpty()
                        ? !ids.contains(id)
                        : id != 0 && !move.ring().equals(datacenters.get(id))))
                .toList();
        List<Departure> departuresLeft = departures.stream()
                .filter(departure -> ids.contains(departure.memberId()))
                .map(departure -> ids.contains(departure.successor())
                        ? departure
                        : new Departure(departure.memberId(), 0, departure.isLost()))
                .toList();
        return new Transition(movesLeft, departuresLeft, paused, recounts);
    }

    /** @throws IllegalArgumentException when it speaks of partitions or members that there are not */
    void check(Topology of) {
        if (recounts && (!moves.isEmpty() || !Recount.isPlanned(of))) {
            throw new IllegalArgumentException("replicas are recounted beside moves, or without a change");
        }
        Move last = null;
        for (Move move : moves) {
            boolean isThere = move.ring().isEmpty()
                    ? of.indexOf(move.newOwner()) >= 0
                    : of.datacenterRing(move.ring()) != null
                            && (move.newOwner() == 0 || of.isIn(move.newOwner(), move.ring()));
            boolean isTwice = last != null && last.partition() == move.partition() && last.ring().equals(move.ring());
            if (move.partition() < 0 || move.partition() >= of.partitions() || !isThere || isTwice) {
                throw new IllegalArgumentException("no partition to be handed over, or there twice: " + move);
            }
            Teams.check(move.followers(), id -> of.hasTeams() && of.isOn(move.ring(), id));
            last = move;
        }
        long lastMember = 0;
        for (Departure departure : departures) {
            if (departure.memberId() <= lastMember
                    || of.indexOf(departure.memberId()) < 0
                    || departure.successor() == departure.memberId()
                    || (departure.successor() != 0 && of.indexOf(departure.successor()) < 0)) {
                throw new IllegalArgumentException("no member to go, or there twice: " + departure);
            }
            lastMember = departure.memberId();
        }
    }

    RingTeams teamsAfter(RingTeams now) {
        return now.map((ring, teams) -> teams.with(moves.stream()
                .filter(move -> move.ring().equals(ring))
                .collect(Collectors.toMap(Move::partition, Move::followers))));
    }

    /** The owners once all moves are made, as indexes into the topology's members. */
    int[] ownersAfter(Topology of) {
        int[] owners = of.owners();
        for (Move move : moves) {
            if (move.ring().isEmpty()) {
                owners[move.partition()] = of.indexOf(move.newOwner());
            }
        }
        return owners;
    }

    /**
     * Where all partitions are to be in the end: balanced by weight among the members that stay, by the fewest moves.
     * As indexes into the topology's members.
     */
    public static int[] goal(Topology of) {
        int[] weights = of.members().stream().mapToInt(Member::weight).toArray();
        int[] goal = goal(of, of.owners(), weights, ReplicaLoads.REPLICAS);
        return goal == null ? of.owners() : goal;
    }

    /** {@link #goal} of each data center's ring, among the members that are in it. */
    public static List<DatacenterRing> datacenterGoals(Topology of) {
        List<DatacenterRing> goals = new ArrayList<>();
        for (DatacenterRing ring : of.datacenterRings()) {
            int[] weights = of.members().stream()
                    .mapToInt(member -> member.datacenter().equals(ring.datacenter()) ? member.weight() : 0)
                    .toArray();
            int[] goal = goal(of, ring.ownersIn(of), weights, ring.replication(of.keyspaces()));
            if (goal == null) {
                goal = new int[of.partitions()];
                Arrays.fill(goal, -1);
            }
            goals.add(ring.owned(of, goal));
        }
        return goals;
    }

    /** @return null when nobody stays who could own anything */
    private static int @Nullable [] goal(Topology of, int[] owners, int[] weights, int replication) {
        for (Departure departure : of.transition().departures()) {
            int leaving = of.indexOf(departure.memberId());
            weights[leaving] = 0;
            int successor = departure.successor() == 0 ? -1 : of.indexOf(departure.successor());
            int heir = successor >= 0 && weights[successor] > 0 ? successor : -1;
            for (int partition = 0; partition < owners.length; partition++) {
                owners[partition] = owners[partition] == leaving ? heir : owners[partition];
            }
        }
        if (Arrays.stream(weights).sum() == 0) {
            return null;
        }
        disinherit(of, owners, weights);
        return PartitionAssignment.assignEvenly(owners, of.members(), weights, replication);
    }

    /**
     * Where successors would come to own too much, takes back some of what they inherit, here and there: it goes to
     * others at once, and what they own already stays theirs.
     */
    private static void disinherit(Topology of, int[] owners, int[] weights) {
        int[] surplus = OwnerShares.surplus(owners, weights);
        for (long successor : of.transition().departures().stream().mapToLong(Departure::successor).distinct().toArray()) {
            int heir = successor == 0 ? -1 : of.indexOf(successor);
            if (heir < 0 || surplus[heir] <= 0) {
                continue;
            }
            int[] inherited = IntStream.range(0, owners.length)
                    .filter(partition -> owners[partition] == heir && of.owner(partition) != heir)
                    .toArray();
            int taken = Math.min(surplus[heir], inherited.length);
            for (int i = 0; i < taken; i++) {
                owners[inherited[(int) ((long) i * inherited.length / taken)]] = -1;
            }
        }
    }
}
