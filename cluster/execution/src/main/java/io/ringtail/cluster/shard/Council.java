package io.ringtail.cluster.shard;

import java.util.List;
import java.util.function.LongPredicate;

/**
 * The replicas of a {@link Shard}, in no order of preference. Immutable.
 *
 * @param members their ids, ascending
 * @param majority while the shard is handed over, enough for a majority of the old and of the new replicas
 * @param isTrio whether they are three, this node among them, of which any two are a majority
 */
public record Council(List<Long> members, int majority, boolean isTrio) {

    /** Whether a majority is left when any one member is lost. */
    public boolean bearsLoss() {
        return members.size() > majority;
    }

    public boolean hasMajority(LongPredicate counts) {
        int count = 0;
        for (int i = 0; i < members.size(); i++) {
            count += counts.test(members.get(i)) ? 1 : 0;
        }
        return count >= majority;
    }
}
