package io.ringtail.cluster.execution;

import io.ringtail.cluster.collection.ChainRules;
import io.ringtail.cluster.collection.InodeRules;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Says which collections get chains and inodes. Confined to its thread.
 *
 * <p>The trees of keyspaces that are written through leaders get chains. The keyspace's own level counts, because
 * checkpoints are made at that level.
 *
 * <p>Only commands that commit as a whole make and move pointers. A replica that had the pointer and not its back
 * pointer, or the reverse, could take the inode for an orphan.
 */
final class KeyspaceRules implements ChainRules, InodeRules {
    private final RunContext context;
    private final @Nullable Peers peers;

    KeyspaceRules(RunContext context) {
        this.context = context;
        this.peers = context.peers;
    }

    @Override
    public boolean takesChain(Key key) {
        if (peers == null || context.overlay.isAlone() || !peers.isLed(key, null)) {
            return false;
        }
        return context.section.mayBlock()
                ? peers.versions().isKnownToHaveReached(ProtocolVersion.CHAINS)
                : peers.versions().hasReached(ProtocolVersion.CHAINS);
    }

    @Override
    public boolean needsPages() {
        return context.client().findings().has(Finding.NEEDS_PAGES);
    }

    @Override
    public RuntimeException restartWithPages() {
        context.client().findings().note(Finding.NEEDS_PAGES);
        return Pause.LATER.restart();
    }

    @Override
    public boolean isReplica(Key key) {
        return context.isReplicaOf(key);
    }

    @Override
    public void maybeTakeLock(Key key, boolean awaitsLeader) {
        ClientState client = context.client();
        if (!client.intent.writes() && !client.findings().isOvertaken() && mayGetLock(key, awaitsLeader)) {
            client.findings().lockReads();
            throw Reroute.LOCK.restart();
        }
    }

    @Override
    public boolean mayReplayInSteps() {
        return context.client().findings().replaysInSteps();
    }

    /** A read at a weak level gets the lock of any replica. */
    private boolean mayGetLock(Key key, boolean awaitsLeader) {
        ShardLoop at = Objects.requireNonNull(peers).leaders().at;
        Shards shards = at.node.shards();
        if (!shards.isStrict(key, context.client().readLevel(), false)) {
            return true;
        }
        return at.node.mayBeWritten(key) && (awaitsLeader || at.leader(at.node.routes(), shards.of(key)) != null);
    }

    @Override
    public boolean has(Flaw flaw) {
        return peers != null && peers.local().has(flaw);
    }

    /** The keyspace's own level counts too: a writer at a lower one may miss the pointer, and then writes in vain. */
    @Override
    public boolean mayCreate(Key name) {
        if (!Inodes.suit(name) || context.keepsSiblings.test(name)) {
            return false;
        }
        if (peers == null || context.overlay.isAlone()) {
            return ProtocolVersion.NEWEST >= ProtocolVersion.INODES;
        }
        // Only a cluster of that version runs commands in the background.
        return context.overlay.commit().isAtomic()
                && peers.isLed(name, null)
                && (context.section.mayBlock() || peers.versions().hasReached(ProtocolVersion.INODES));
    }

    @Override
    public boolean mayName(Key inode, Key name) {
        return inode.slot() == name.slot()
                && context.overlay.commit().isAtomic()
                && !context.keepsSiblings.test(name)
                && (peers == null || keyspace(inode).equals(keyspace(name)));
    }

    private Keyspace keyspace(Key key) {
        return context.ring().keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }
}
