package io.ringtail.cluster.shard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest claim to each shard among the members that this node reaches. Immutable once it is published. */
public final class Routes {

    /** @param ids by partition */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Leaders(long[] ids, long soleId) {}

    private final @Nullable Claim[] byNumber;
    private final Map<Shards.Table, Leaders> byTable = new IdentityHashMap<>(2);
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
    public void complete(Shards shards) {
        for (Shards.Table table : shards.tables) {
            long[] ids = Arrays.stream(table.seats)
                    .mapToLong(seat -> servingId(seat.shard()))
                    .toArray();
            long soleId = Arrays.stream(ids).allMatch(id -> id == ids[0]) ? ids[0] : 0;
            byTable.put(table, new Leaders(ids, soleId));
            soleLeaderId = soleId == 0 ? soleLeaderId : soleId;
        }
    }

    /** The member that grants the locks of a shard; 0 if there is none. */
    public long servingId(Shard shard) {
        return of(shard) instanceof Claim claim && claim.isServing() ? claim.memberId() : 0;
    }

    /** The same without a look at the objects of the shard, each of which would cost a write a cache miss. */
    public long servingId(Shards.Table table, int partition) {
        if (byTable.get(table) instanceof Leaders leaders) {
            return leaders.soleId != 0 ? leaders.soleId : leaders.ids[partition];
        }
        return servingId(table.seats[partition].shard());
    }

    /** The member that leads all shards of some keyspaces; 0 if there is none. */
    public long soleLeaderOf(Shards.Table table) {
        return byTable.get(table) instanceof Leaders leaders ? leaders.soleId : 0;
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
