package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.VersionGate.Verdict;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import java.util.function.LongPredicate;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What must wait until all members speak a newer version of the protocol: a topology that some of them could not read
 * is not proposed, and a record is not written. Members are asked only for versions beyond the {@link ClusterVersion}.
 *
 * <p>Members that are down do not count, or a dead one of an older program could never be removed. Should it come back
 * after the cluster has gone on, it is refused until it is upgraded. One for each loop; confined to it.
 */
public final class SpokenVersions {
    private final long self;
    private final ClusterVersion cluster;
    private final LongPredicate isDown;
    private final LongToIntFunction spokenBy;

    /**
     * @param isDown whether a member is known to be down
     * @param spokenBy the newest version of a member; 0 when that is not known
     */
    public SpokenVersions(long self, ClusterVersion cluster, LongPredicate isDown, LongToIntFunction spokenBy) {
        this.self = self;
        this.cluster = cluster;
        this.isDown = isDown;
        this.spokenBy = spokenBy;
    }

    /** See {@link ClusterVersion}. */
    public int reached() {
        return cluster.reached();
    }

    /** The newest version that this node speaks. */
    public int newest() {
        return cluster.newest();
    }

    /** The cluster had reached a version before this node was started. */
    void remember(int version) {
        cluster.raise(version);
    }

    /** The newest version that all members are known to speak, whether they are up or down; 0 if one is unknown. */
    public int spokenByAll(Topology topology) {
        int version = newest();
        for (Member member : topology.members()) {
            version = Math.min(version, versionOf(member));
        }
        return version;
    }

    /** Raises the cluster's version to what all members speak, and to what it takes to read the topology in force. */
    public void follow(Topology topology) {
        cluster.raise(Math.max(spokenByAll(topology), TopologyCodec.versionOf(topology)));
    }

    /** See {@link io.ringtail.cluster.message.VersionGate#hasReached}. */
    public boolean hasReached(Topology topology, int version) {
        if (cluster.reached() < version) {
            follow(topology);
        }
        return cluster.reached() >= version;
    }

    /** See {@link io.ringtail.cluster.message.VersionGate#reach}. */
    public Verdict reach(Topology topology, int version) {
        if (hasReached(topology, version)) {
            return Verdict.REACHED;
        }
        Verdict verdict = askMembersThatAreUp(topology, version);
        if (!(verdict instanceof Verdict.Reached)) {
            return verdict;
        }
        long speaking = topology.members().stream().filter(member -> versionOf(member) >= version).count();
        boolean isQuorum = topology.electorate()
                .isQuorum(id -> versionOf(topology.members().get(topology.indexOf(id))) >= version);
        if (2 * speaking < topology.members().size() && !isQuorum) {
            // The first nodes of an upgrade must not lock out all others when they are cut off for a moment.
            return new Verdict.Unknown(needs(version) + "most members are down and are not known to speak it");
        }
        cluster.raise(version);
        return Verdict.REACHED;
    }

    /** Whether a topology can be the next one, as far as that goes. */
    public boolean isUnderstood(Topology next) {
        return objection(next) == null;
    }

    /** Why a topology cannot be the next one yet; null when everybody who is there can read it. */
    @Nullable String objection(Topology next) {
        int needed = TopologyCodec.versionOf(next);
        return switch (needed <= cluster.reached() ? Verdict.REACHED : askMembersThatAreUp(next, needed)) {
            case Verdict.Reached _ -> null;
            case Verdict.Unknown(String reason) -> reason;
            case Verdict.TooOld(String reason) -> reason;
        };
    }

    private Verdict askMembersThatAreUp(Topology topology, int needed) {
        if (needed > newest()) {
            return new Verdict.TooOld(needs(needed) + "this node speaks " + newest());
        }
        Verdict verdict = Verdict.REACHED;
        for (Member member : topology.members()) {
            int version = versionOf(member);
            if (version >= needed || isDown.test(member.id())) {
                continue;
            }
            if (version != 0) {
                return new Verdict.TooOld(
                        needs(needed) + "node " + member.name() + " speaks " + version + ": upgrade it first");
            }
            verdict = new Verdict.Unknown(needs(needed) + "what node " + member.name() + " speaks is not known yet");
        }
        return verdict;
    }

    private int versionOf(Member member) {
        return member.id() == self ? newest() : spokenBy.applyAsInt(member.id());
    }

    private static String needs(int version) {
        return "this needs version " + version + " of the protocol between nodes, and ";
    }
}
