package io.ringtail.cluster.fetch;

import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.VersionGate.Verdict;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Finds the owners of slots for one event loop. Confined to the loop. */
public final class SlotOwners {
    private final Peers peers;

    public SlotOwners(Peers peers) {
        this.peers = peers;
    }

    public Places placesOf(ClientState client) {
        return new ClientPlaces(peers, client);
    }

    /**
     * The member that has the lock of a key for a client's command.
     *
     * @throws QuorumException when too few of the key's replicas can be reached
     */
    public long place(ClientState client, Key key) {
        return place(client, key, client.isLed());
    }

    /** The leader of a shard, as {@link Places#leader} tells it. */
    public long leader(ClientState client, Shard shard) {
        return new ClientPlaces(peers, client).leader(shard);
    }

    private long place(ClientState client, Key key, boolean isLed) {
        Places places = placesOf(client);
        return isLed && peers.leaders().node.isActive()
                ? places.leader(key)
                : places.primary(key, client.findings().needsReplica());
    }

    public boolean isLed(Key key) {
        return peers.isLed(key, null);
    }

    /**
     * Calls back when the commands that have the lock of a key alone have ended. The call may come at once.
     *
     * @param then is told false if that could not be found out, or has taken too long
     */
    public void afterLockHolders(Key key, Consumer<Boolean> then) {
        Leadership leadership = peers.leaders().node;
        boolean isLed = isLed(key);
        if (isLed && leadership.shards().of(key).term() != 0 && !leadership.locks.isHeldAlone(key.slot())) {
            then.accept(true);
            return;
        }
        long lender;
        try {
            lender = place(new ClientState(), key, isLed);
        } catch (QuorumException e) {
            lender = Places.NOBODY;
        }
        if (lender == Places.NOBODY) {
            then.accept(false);
            return;
        }
        LockGrant.Request request =
                new LockGrant.Request(key.slot(), isLed ? leadership.shards().of(key) : null);
        List<LockGrant> grants = new ArrayList<>(1);
        grants.add(peers.requests().borrow(lender == 0 ? peers.selfId() : lender, List.of(request), true, isGranted -> {
            // A grant whose answer could not be read is told twice.
            if (!grants.isEmpty()) {
                grants.removeLast().end(LockGrant.Outcome.UNUSED);
                then.accept(isGranted);
            }
        }));
    }

    /** Counts a command of one of this node's own clients that needs a leader. */
    public void countOwnCommand() {
        peers.leaders().countOwnCommand();
    }

    /** Whether a command that has found no leader, or no lock, is to try again. */
    public boolean isPatient(ClientState client) {
        long patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMillis());
        return client.findings().retriesForLeader(peers.loop().nanoTime(), patienceNanos);
    }

    /** How long a job may wait for a leader, or for its answer. */
    public long patienceMillis() {
        return peers.leaders().patienceMillis();
    }

    /** By which other nodes know a client. */
    public long nameOf(ClientState client) {
        return client.copies().clientName(peers.requests());
    }

    /**
     * The primary of a key for a client's command; 0 when it is this node.
     *
     * @throws QuorumException when none of the key's replicas can be reached
     */
    public long primary(ClientState client, Key key) {
        return new ClientPlaces(peers, client)
                .firstInReach(key, client.findings().needsReplica());
    }

    /** Throws if a client's write of a key would be refused now. */
    public void checkWritable(ClientState client, Key key) {
        peers.quorums().checkWritable(key, client.writeLevel());
        long ignored = primary(client, key);
    }

    /** Throws unless all nodes can read collections of a type. */
    public void checkVersion(ClientState client, CollectionType type) {
        Verdict verdict = peers.versions().reach(ProtocolVersion.leastFor(type));
        if (!(verdict instanceof Verdict.Reached)) {
            refuse(client, verdict, "a " + type.title() + " cannot be written");
        }
    }

    /** Throws unless all nodes speak the version that a feature needs. */
    public void checkVersion(ClientState client, int least, String feature) {
        Verdict verdict = peers.versions().reach(least);
        if (!(verdict instanceof Verdict.Reached)) {
            refuse(client, verdict, feature + " cannot be used");
        }
    }

    private void refuse(ClientState client, Verdict verdict, String refusal) {
        switch (verdict) {
            case Verdict.Reached _ -> {}
            case Verdict.TooOld(String reason) -> throw new QuorumException("ERR " + refusal + ": " + reason);
            case Verdict.Unknown(String reason) ->
                throw isPatient(client)
                        ? Pause.LATER.restart()
                        : new QuorumException("CLUSTERDOWN " + refusal + ": " + reason);
        }
    }

    /** How many nodes have a client's write of a key when the write is answered. */
    public int copiesOf(ClientState client, Key key) {
        return peers.quorums().quorumOfWrite(key, client.writeLevel());
    }
}
