package io.ringtail.cluster.topology;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The end of a topology of version 14. Pure functions.
 *
 * <pre>
 *   for the ring of all members, and then for each data center's:
 *       teams: the followers of each partition · has a plan (1) · [ basis (8) · teams: those planned ]
 *   teams: the followers of each move
 *
 *   teams = varint distinct ones · ( varint members · varint index of a member … ) … · varint index of a team …
 * </pre>
 */
final class TeamsCodec {
    private TeamsCodec() {}

    static void write(MessageWriter out, Topology topology) {
        for (Teams teams : topology.teams().byRing().values()) {
            write(out, topology, teams.followers());
            out.writeBoolean(teams.plan() != null);
            if (teams.plan() instanceof Teams.Plan plan) {
                write(out.writeLong(plan.basis()), topology, plan.teams());
            }
        }
        write(
                out,
                topology,
                topology.transition().moves().stream()
                        .map(Transition.Move::followers)
                        .toList());
    }

    private static void write(MessageWriter out, Topology topology, List<List<Long>> teams) {
        Map<List<Long>, Integer> indexes = new LinkedHashMap<>();
        int[] indexOfEach = new int[teams.size()];
        for (int i = 0; i < indexOfEach.length; i++) {
            boolean continuesRun = i > 0 && teams.get(i).equals(teams.get(i - 1));
            indexOfEach[i] =
                    continuesRun ? indexOfEach[i - 1] : indexes.computeIfAbsent(teams.get(i), _ -> indexes.size());
        }
        out.writeList(
                List.copyOf(indexes.keySet()),
                team -> out.writeList(team, id -> out.writeVarint(topology.indexOf(id))));
        Arrays.stream(indexOfEach).forEach(out::writeVarint);
    }

    /** @param without all of the topology that comes before its teams */
    static Topology read(MessageReader in, Topology without) {
        Map<String, Teams> byRing = new LinkedHashMap<>();
        for (String ring : without.ringNames()) {
            List<List<Long>> followers = read(in, without, without.partitions());
            Teams.Plan plan =
                    in.readBoolean() ? new Teams.Plan(in.readLong(), read(in, without, without.partitions())) : null;
            byRing.put(ring, new Teams(followers, plan));
        }
        Transition transition = without.transition();
        List<List<Long>> followers = read(in, without, transition.moves().size());
        List<Transition.Move> moves = new ArrayList<>();
        for (Transition.Move move : transition.moves()) {
            moves.add(new Transition.Move(move.partition(), move.newOwner(), move.ring(), followers.get(moves.size())));
        }
        return without.withTeams(RingTeams.of(byRing))
                .with(transition.withMoves(moves).withRecounts(transition.recounts()));
    }

    private static List<List<Long>> read(MessageReader in, Topology topology, int count) {
        List<Member> members = topology.members();
        List<List<Long>> distinct = in.readList(
                count,
                _ -> List.copyOf(in.readList(
                        Keyspace.MAX_REPLICATION_FACTOR,
                        _ -> members.get(in.readVarint(members.size() - 1)).id())));
        if (distinct.isEmpty() && count > 0) {
            throw new MalformedMessageException("no teams for " + count + " partitions");
        }
        List<List<Long>> teams = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            teams.add(distinct.get(in.readVarint(distinct.size() - 1)));
        }
        return teams;
    }
}
