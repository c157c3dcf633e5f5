package io.ringtail.cluster.shard;

import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.ring.Ring;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Knows which shards have just changed their primary. No replica checks a write without a leader, so the old and the
 * new primary have to keep out of each other's way.
 *
 * <ul>
 *   <li>In one data center the primary is the leader. While the lead moves, only a node with a term acts as primary.
 *   <li>In several it is the first replica. After a move, the new primary also takes the lock of the old one.
 * </ul>
 *
 * <p>A change lasts for a third of a job's patience, and no election is awaited that lacks a majority. So a job that
 * cannot reach a leader still runs. The campaign calls {@link #look}; the rest is safe for concurrent use.
 */
public final class PrimaryChanges {
    /** The members learn of an epoch within this part of a change. */
    private static final int PAUSE_SHARE = 4;

    /** @param isElectable false if this node has lost its links to so many replicas that they are no majority */
    private record Lead(@Nullable Claim claim, Council council, boolean isElectable, long untilNanos) {}

    /** @param from the last ring with other replicas */
    private record Move(Ring from, long untilNanos) {}

    /** The arrays go by the number of a shard, and are never changed. */
    private static final class Seen {
        final Shards shards;
        final @Nullable Lead[] leads;
        final @Nullable Move[] moves;
        final @Nullable Long pausedUntilNanos;

        Seen(Shards shards, int shardCount, @Nullable Long pausedUntilNanos) {
            this.shards = shards;
            this.pausedUntilNanos = pausedUntilNanos;
            leads = new Lead[shardCount];
            moves = new Move[shardCount];
        }

        @Nullable
        Lead lead(Shard shard) {
            return shard.number < leads.length ? leads[shard.number] : null;
        }

        @Nullable
        Move move(Shard shard) {
            return shard.number < moves.length ? moves[shard.number] : null;
        }
    }

    private final long selfId;
    private final long changeNanos;

    /** A member that has never been reached may be a newcomer, whose link is about to come up. */
    private final Set<Long> everReached = new HashSet<>();

    private volatile @Nullable Seen seen;

    PrimaryChanges(long selfId, QuorumOptions options) {
        this.selfId = selfId;
        changeNanos =
                TimeUnit.MILLISECONDS.toNanos((long) options.readTimeoutMillis() + options.writeTimeoutMillis()) / 3;
    }

    /** Comes before the routes are published, so that a job that misses a leader there finds the change here. */
    public void look(Shards shards, Routes routes, Set<Long> reached, long nowNanos) {
        everReached.addAll(reached);
        everReached.removeIf(
                id -> !reached.contains(id) && shards.ring.topology().indexOf(id) < 0);
        Seen before = seen instanceof Seen known ? known : new Seen(shards, 0, null);
        Long pausedUntilNanos = before.pausedUntilNanos;
        if (followsLeaders(before.shards.ring) != followsLeaders(shards.ring)) {
            pausedUntilNanos = nowNanos + changeNanos / PAUSE_SHARE;
        }
        Seen next = new Seen(shards, routes.shardCount(), pausedUntilNanos);
        for (Shards.Seat seat : shards.seats) {
            Shard shard = seat.shard();
            if (followsLeaders(shards.ring)) {
                next.leads[shard.number] = nextLead(before.lead(shard), seat, routes.of(shard), reached, nowNanos);
            } else if (before.shards != shards && !holders(before.shards, shard).equals(holders(shards, shard))) {
                next.moves[shard.number] = new Move(before.shards.ring, nowNanos + changeNanos);
            } else if (before.move(shard) instanceof Move move && nowNanos - move.untilNanos < 0) {
                next.moves[shard.number] = move;
            }
        }
        seen = next;
    }

    private Lead nextLead(
            @Nullable Lead last, Shards.Seat seat, @Nullable Claim claim, Set<Long> reached, long nowNanos) {
        boolean isElectable = everReached.size() == reached.size()
                || seat.council().hasMajority(id -> reached.contains(id) || !everReached.contains(id));
        // The new claim and council are kept even if they are equal, so the next look compares only references.
        long untilNanos = last != null
                        && last.isElectable == isElectable
                        && Objects.equals(last.claim, claim)
                        && last.council.equals(seat.council())
                ? last.untilNanos
                : nowNanos + changeNanos;
        return new Lead(claim, seat.council(), isElectable, untilNanos);
    }

    /** The ids of a shard's replicas in their order, without those that only receive it. */
    private static List<Long> holders(Shards shards, Shard shard) {
        return shards.seat(shard.id) instanceof Shards.Seat seat
                ? Arrays.stream(seat.replicas().preference(), 0, seat.replicas().countBefore())
                        .mapToObj(index ->
                                shards.ring.topology().members().get(index).id())
                        .toList()
                : List.of();
    }

    /** With several data centers, the leader may be too far away. */
    public static boolean followsLeaders(Ring ring) {
        return !ring.datacenters().areSeveral();
    }

    /**
     * Whether this node must not act as the primary of a shard now. A caller that has a lock asks after taking it: a
     * leader that gives way first ends its term, and then waits for its locks.
     *
     * @param askedNanos when the job came to this node. It may have waited behind others since the change
     */
    boolean holdsBack(Ring ring, Shard shard, long askedNanos) {
        Seen now = seen;
        if (now == null || isPaused(now, ring, askedNanos)) {
            return true;
        }
        if (followsLeaders(ring) && shard.term() != 0) {
            return false;
        }
        // The term may have ended after the first read.
        now = Objects.requireNonNull(seen);
        return now.shards.ring != ring || (now.lead(shard) instanceof Lead lead && isMoving(lead, askedNanos));
    }

    /** A second data center, or its end, changes the rule for all primaries. Nobody acts until all may know that. */
    private static boolean isPaused(Seen now, Ring ring, long askedNanos) {
        return followsLeaders(now.shards.ring) != followsLeaders(ring)
                || (now.pausedUntilNanos instanceof Long untilNanos && askedNanos - untilNanos < 0);
    }

    private boolean isMoving(Lead lead, long askedNanos) {
        boolean hasJustResigned = lead.claim instanceof Claim claim && claim.memberId() == selfId && claim.isServing();
        return hasJustResigned || (lead.isElectable && askedNanos - lead.untilNanos < 0);
    }

    /** The ring by which some members may still find the primary of a shard; null if there is none. */
    public @Nullable Ring formerRing(Shard shard, long nowNanos) {
        return seen instanceof Seen now && now.move(shard) instanceof Move move && nowNanos - move.untilNanos < 0
                ? move.from
                : null;
    }
}
