package io.ringtail.cluster.execution;

import io.ringtail.cluster.collection.ChainRules;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives chains to the trees of keyspaces that are written through leaders. The keyspace's own level counts, because
 * checkpoints are made at that level. Confined to its thread.
 */
final class KeyspaceChainRules implements ChainRules {
    private final RunContext context;
    private final @Nullable Peers peers;

    KeyspaceChainRules(RunContext context, @Nullable Peers peers) {
        this.context = context;
        this.peers = peers;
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
        return context.client().findings().needsPages();
    }

    @Override
    public RuntimeException restartWithPages() {
        context.client().findings().needPages();
        return Pause.LATER.restart();
    }

    @Override
    public boolean isReplica(Key key) {
        return peers == null || peers.isReplicaOf(context.ring(), key);
    }

    @Override
    public void maybeTakeLock(Key key, boolean awaitsLeader) {
        ClientState client = context.client();
        if (!client.intent.writes() && !client.findings().isOvertaken() && mayGetLock(key, awaitsLeader)) {
            client.findings().lockReads();
            throw Reroute.LOCK.restart();
        }
    }

    /** A read at a weak level gets the lock of any replica. */
    private boolean mayGetLock(Key key, boolean awaitsLeader) {
        Leadership leadership = Objects.requireNonNull(peers).leaders().node;
        if (!leadership.shards().isStrict(key, context.client().readLevel(), false)) {
            return true;
        }
        return leadership.mayBeWritten(key)
                && (awaitsLeader
                        || peers.leaders()
                                        .leader(
                                                leadership.routes(),
                                                leadership.shards().of(key))
                                != null);
    }

    @Override
    public boolean has(Flaw flaw) {
        return peers != null && peers.leaders().node.has(flaw);
    }
}
