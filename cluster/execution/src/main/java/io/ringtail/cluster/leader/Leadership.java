package io.ringtail.cluster.leader;

import io.ringtail.cluster.election.Campaign;
import io.ringtail.cluster.election.Candidacy;
import io.ringtail.cluster.election.Candidate;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.replication.EntryLog;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Routes;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.shard.Status;
import io.ringtail.cluster.stamp.Stamps;
import io.ringtail.engine.Store;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A node's part in leading and following. It only wires. Made with the node. Safe for concurrent use. */
public final class Leadership {
    public final Stamps stamps;

    public final LocalShards local;
    public final EntryLog log;
    final Candidacy candidacy = new Candidacy();
    volatile @Nullable Campaign campaign;

    /** Of the first loop. */
    private volatile @Nullable Candidate candidate;

    /**
     * @param protocolVersion the newest that this node speaks
     * @param randomId where the ids of this node's proposals begin
     */
    public Leadership(
            Store store, RingView ringView, NodeClock clock, QuorumOptions options, int protocolVersion,
            long randomId) {
        local = new LocalShards(store, ringView, clock, options, protocolVersion, randomId, this::reconsider);
        stamps = local.stamps;
        log = new EntryLog(local, store.notes());
        local.locked(log::replay);
    }

    /** Returns whether it is the first loop. */
    synchronized boolean addLoop(Candidate ofLoop) {
        candidacy.add(ofLoop.at());
        boolean isFirst = candidate == null;
        candidate = isFirst ? ofLoop : candidate;
        return isFirst;
    }

    /** Begins to take part in elections, on the first loop. */
    public void start(BooleanSupplier isMember, IntPredicate allSpeak, int soleLeaderRate) {
        local.delegateWhile(() -> allSpeak.test(ProtocolVersion.DELEGATES));
        Candidate first = Objects.requireNonNull(candidate);
        Campaign begun = new Campaign(first, candidacy, isMember, soleLeaderRate);
        local.setActive(local.protocolVersion >= ProtocolVersion.LEADERS && !local.has(Flaw.NO_LEADERS));
        campaign = begun;
        first.at().loop.execute(begun::tick);
    }

    /** Hands all that this node leads to others, because it is about to stop. */
    public void retire() {
        candidacy.retire();
        reconsider();
    }

    /** A node whose code is not compiled yet leads only where no other can. */
    public void warmsUp(boolean isSo) {
        candidacy.warmsUp(isSo);
        reconsider();
    }

    /** Whether another member says that it does not accept clients yet. */
    public boolean isWarmingUp(long memberId) {
        return candidacy.statusOf(memberId).isWarmingUp();
    }

    public void stop() {
        Campaign running = campaign;
        campaign = null;
        if (running != null) {
            running.stop();
        }
    }

    void heard(long memberId, Status status, boolean wantsOurs) {
        candidacy.heard(memberId, status);
        Campaign running = campaign;
        if (wantsOurs && running != null) {
            running.tellAgain(memberId);
        }
        reconsider();
    }

    /** On the first loop: its link to a member has come up or has broken. */
    public void linkChanged(long memberId) {
        Campaign running = campaign;
        if (running != null) {
            running.linkChanged(memberId);
        }
    }

    /** On the control loop, so that no event loop has to work the shards out. */
    public void ringChanged() {
        if (!local.ringView.ring().hasOnly(local.selfId)) {
            Shards ignored = local.shards();
        }
        reconsider();
    }

    /** Has the campaign look at what has changed. */
    private void reconsider() {
        Campaign running = campaign;
        if (running != null) {
            running.planSoon();
        }
    }

    /** Whether this node's first loop has reached a member a moment ago. Known only while leaders are active. */
    public boolean reaches(long memberId) {
        Campaign running = campaign;
        return memberId == local.selfId || (running != null && running.lastReached().contains(memberId));
    }

    /** Whether a member says that it reaches this node. Known only while leaders are active. */
    public boolean isReachedBy(long memberId) {
        return memberId == local.selfId || candidacy.statusOf(memberId).reached().contains(local.selfId);
    }

    /** Whether shards have no leader, and another member that this node reaches could take them. */
    public boolean awaitsSuccessors() {
        return leaderlessCount() > 0 && candidacy.hasFitMember();
    }

    // ---- see LocalShards and EntryLog

    public boolean isActive() {
        return local.isActive();
    }

    public Routes routes() {
        return local.routes();
    }

    public long leaderlessCount() {
        return local.leaderlessCount();
    }

    public long heldThrough(long hlc) {
        return log.heldThrough(hlc);
    }
}
