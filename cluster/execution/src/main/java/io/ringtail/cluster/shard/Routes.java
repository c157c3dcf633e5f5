package io.ringtail.cluster.shard;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest claim to each shard among the members that this node reaches. Immutable once it is published. */
public final class Routes {

    private final @Nullable Claim[] byNumber;
    private final Map<Shards.Table, Long> soleLeaders = new IdentityHashMap<>(2);
    private long soleLeaderId;

    public Routes(int shardCount) {
        byNumber = new Claim[shardCount];
    }

    int shardCount() {
        return byNumber.length;
    }

    public void add(Shard shard, Claim claim) {
        if (claim.term() >= shard.established) {
            byNumber[shard.number] = claim;
        }
    }

    /** Follows the last {@link #add}. */
    public void findSoleLeaders(Shards shards) {
        for (Shards.Table table : shards.tables) {
            long leaderId = servingId(table.seats[0].shard());
            for (int i = 1; leaderId != 0 && i < table.seats.length; i++) {
                leaderId = servingId(table.seats[i].shard()) == leaderId ? leaderId : 0;
            }
            if (leaderId != 0) {
                soleLeaders.put(table, leaderId);
                soleLeaderId = leaderId;
            }
        }
    }

    private long servingId(Shard shard) {
        return of(shard) instanceof Claim claim && claim.isServing() ? claim.memberId() : 0;
    }

    /** The member that leads all shards of some keyspaces; 0 if there is none. */
    public long soleLeaderOf(Shards.Table table) {
        return soleLeaders.getOrDefault(table, 0L);
    }

    /** The same for any keyspaces. */
    public long soleLeaderId() {
        return soleLeaderId;
    }

    public @Nullable Claim of(Shard shard) {
        return shard.number < byNumber.length ? byNumber[shard.number] : null;
    }

    public List<Claim> of(long memberId) {
        List<Claim> claims = new ArrayList<>();
        for (Claim claim : byNumber) {
            if (claim != null && claim.memberId() == memberId) {
                claims.add(claim);
            }
        }
        return claims;
    }
}
