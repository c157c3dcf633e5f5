package io.ringtail.cluster.shard;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest claim to each shard among the members that this node reaches. Immutable once it is published. */
public final class Routes {

    private final @Nullable Claim[] byNumber;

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
