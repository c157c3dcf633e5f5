package io.ringtail.cluster.transfer;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import java.util.Collection;

/** Of the replicas of before, in all or in one data center, how many have handed over. Confined to its thread. */
final class SourceCount {
    int before;
    int have;
    int givenUp;

    void add(boolean has, boolean isGivenUp) {
        before++;
        have += has ? 1 : 0;
        givenUp += isGivenUp ? 1 : 0;
    }

    /**
     * Whether so many have that every majority has met one, and that one of them has whatever a write at the level
     * has been accepted by.
     */
    boolean isEnough(ConsistencyLevel level, boolean sloppy) {
        int acknowledging = sloppy ? before : Math.min(before, level.required(before));
        return have >= Math.max((before + 1) / 2, before - acknowledging + 1);
    }

    /**
     * Whether nobody is left of a data center, and its members have been told to go: what only they have is given
     * up with them.
     */
    boolean isGivenUp() {
        return givenUp == before;
    }

    /**
     * By what the keyspace's level promises. What is acknowledged at a {@code LOCAL_} level may be in one data center
     * only, whichever: so of each there have to be enough. What is acknowledged at {@code EACH_QUORUM} is in all: so
     * enough of one have it.
     */
    static boolean haveEnough(Keyspace keyspace, SourceCount all, Collection<SourceCount> byDatacenter) {
        ConsistencyLevel level = keyspace.writeLevel();
        return switch (level.scope()) {
            case ALL -> all.isEnough(level, keyspace.sloppy());
            case LOCAL ->
                byDatacenter.stream().allMatch(each -> each.isGivenUp() || each.isEnough(level, keyspace.sloppy()))
                        && byDatacenter.stream().anyMatch(each -> !each.isGivenUp());
            case EACH ->
                all.isEnough(ConsistencyLevel.QUORUM, keyspace.sloppy())
                        && byDatacenter.stream().anyMatch(each -> each.isEnough(level, keyspace.sloppy()));
        };
    }
}
