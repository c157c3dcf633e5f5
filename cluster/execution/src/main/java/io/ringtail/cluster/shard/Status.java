package io.ringtail.cluster.shard;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a member tells all others whenever it changes: the body of LEAD. Immutable.
 *
 * @param isFit whether it can lead: its disk and its clock work, and it is not about to stop
 * @param isSlow whether it is warming up or lacks room, or its writes wait for a stalled disk, or for the time that
 *     its versions have reached
 * @param mayLackRoom whether it is slow because it lacks room, or is slow and too old to tell why
 * @param isWarmingUp whether it does not accept clients yet; false if it is too old to tell
 * @param demand how much its own clients write, as a logarithm
 * @param hasRoutedClients whether nearly all of that goes to slots whose preferred leader it is
 * @param offersToLeadAlone whether it has the time to be the sole leader of a small cluster, and a reason
 * @param linked how many other members it reaches that say they reach it
 * @param reached ids of the members that it reaches, its own included
 */
public record Status(
        boolean isFit, boolean isSlow, boolean mayLackRoom, boolean isWarmingUp, int demand, boolean hasRoutedClients,
        boolean offersToLeadAlone, int linked, Set<Long> reached, List<Claim> claims) {

    public static final Status UNKNOWN =
            new Status(false, false, false, false, 0, false, false, 0, Set.of(), List.of());

    // The values of the byte "slow".
    private static final int NOT_SLOW = 0;
    private static final int SLOW = 1;
    private static final int SLOW_WITH_ROOM = 2;
    // These are added to one of the values above.
    private static final int WARMING_UP = 4;
    private static final int ROUTED_CLIENTS = 8;
    private static final int SOLE_OFFER = 16;
    private static final int ADDED = WARMING_UP | ROUTED_CLIENTS | SOLE_OFFER;

    public Status withClaims(List<Claim> held) {
        return new Status(
                isFit, isSlow, mayLackRoom, isWarmingUp, demand, hasRoutedClients, offersToLeadAlone, linked, reached,
                held);
    }

    /** @param version of the protocol that the receiver speaks */
    public MessageWriter write(MessageWriter out, int version) {
        int slow = !isSlow ? NOT_SLOW : mayLackRoom || version < ProtocolVersion.SLOW_WITH_ROOM ? SLOW : SLOW_WITH_ROOM;
        slow |= isWarmingUp && version >= ProtocolVersion.WARM_UPS ? WARMING_UP : 0;
        slow |= hasRoutedClients && version >= ProtocolVersion.ROUTED_CLIENTS ? ROUTED_CLIENTS : 0;
        slow |= offersToLeadAlone && version >= ProtocolVersion.SOLE_LEADER ? SOLE_OFFER : 0;
        out.writeBoolean(isFit).writeByte(slow).writeByte(demand).writeVarint(linked).writeVarint(reached.size());
        reached.forEach(out::writeLong);
        out.writeVarint(claims.size());
        for (Claim claim : claims) {
            out.writeLong(claim.shardId()).writeLong(claim.term()).writeLong(claim.epoch());
            out.writeLong(claim.sinceMillis()).writeBoolean(claim.isServing());
        }
        return out;
    }

    public static Status read(long memberId, MessageReader in) {
        boolean isFit = in.readBoolean();
        int told = in.readVarint(ADDED | SLOW_WITH_ROOM);
        int slow = told & ~ADDED;
        Status status = new Status(
                isFit, slow != NOT_SLOW, slow == SLOW, (told & WARMING_UP) != 0, in.readByte(),
                (told & ROUTED_CLIENTS) != 0, (told & SOLE_OFFER) != 0, in.readVarint(Topology.MAX_MEMBERS),
                new HashSet<>(), new ArrayList<>());
        for (int left = in.readVarint(Topology.MAX_MEMBERS); left > 0; left--) {
            status.reached.add(in.readLong());
        }
        for (int left = in.readVarint(in.remaining()); left > 0; left--) {
            status.claims.add(
                    new Claim(memberId, in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readBoolean()));
        }
        return status;
    }

    /** The replica with the highest rank leads, so that a cut link leaves no client without its leader. */
    public int rank(Council council) {
        return !isFit || !council.hasMajority(reached::contains) ? 0 : isSlow ? 1 : 2 + linked;
    }
}
