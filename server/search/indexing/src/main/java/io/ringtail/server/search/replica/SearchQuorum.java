package io.ringtail.server.search.replica;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Whether a replica has caught up with enough others to answer a search of some partitions. Pure.
 *
 * <p>A read quorum of the replicas has every acknowledged write. While a partition moves, the old replicas have the
 * data, and the new ones only have to confirm the epoch: then no write can have been acknowledged by them alone.
 */
public final class SearchQuorum {
    /** From the best to the worst. */
    public enum Verdict {
        MET,
        /** Answers are on their way. */
        AWAITED,
        /** A repair has to end first. */
        UNPROVEN,
        UNREACHABLE;

        Verdict or(Verdict other) {
            return compareTo(other) <= 0 ? this : other;
        }

        Verdict and(Verdict other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /**
     * One reachable replica, as far as one search knows.
     *
     * @param hasAnswered whether its list was read to an end that it had after the search began
     * @param isProven see {@link FollowedList}
     * @param isNew whether it is still receiving the partitions
     */
    record Witness(int datacenter, boolean hasAnswered, boolean isProven, boolean isNew, boolean hasAmnesia) {}

    private SearchQuorum() {}

    /** @param datacenter of the node that answers */
    static Verdict of(
            Ring ring,
            ReplicaSet replicas,
            Keyspace keyspace,
            ConsistencyLevel level,
            int datacenter,
            List<Witness> reached) {
        Requirement requirement = replicas.requirement(level, datacenter);
        boolean needsMemory = !keyspace.sloppy() && replicas.isMajority(level);
        Verdict verdict = Verdict.MET;
        for (int part = 0; part < requirement.parts(); part++) {
            IntPredicate isInPart = isIn(requirement.datacenter(part));
            List<Witness> all = reached.stream()
                    .filter(each -> isInPart.test(each.datacenter))
                    .toList();
            long newCount = IntStream.range(replicas.countBefore(), replicas.count())
                    .filter(i -> isInPart.test(ring.datacenters().of(replicas.preference()[i])))
                    .count();
            // A sloppy read takes whoever is there.
            int needed = keyspace.sloppy() ? Math.min(requirement.needed(part), all.size()) : requirement.needed(part);
            List<Witness> remembering = all.stream()
                    .filter(each -> !needsMemory || !each.hasAmnesia)
                    .toList();
            Verdict ofAll = count(all, Math.max(needed, requirement.replicas(part)), newCount);
            verdict = verdict.and(count(remembering, needed, newCount).or(ofAll));
        }
        return verdict;
    }

    private static IntPredicate isIn(int datacenter) {
        return other -> datacenter == Requirement.ANYWHERE || other == datacenter;
    }

    private static Verdict count(List<Witness> witnesses, int needed, long newCount) {
        int answered = 0;
        int proven = 0;
        int both = 0;
        for (Witness witness : witnesses) {
            boolean hasData = witness.isProven && !witness.isNew;
            answered += witness.hasAnswered ? 1 : 0;
            proven += hasData ? 1 : 0;
            both += hasData && witness.hasAnswered ? 1 : 0;
        }
        if (witnesses.size() < needed) {
            return Verdict.UNREACHABLE;
        }
        if (proven < needed - newCount) {
            return Verdict.UNPROVEN;
        }
        return answered >= needed && both >= needed - newCount ? Verdict.MET : Verdict.AWAITED;
    }
}
