package io.ringtail.cluster.fetch;

import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.VersionGate.Verdict;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.PrimaryChanges;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Finds the owners of slots for one event loop. Confined to the loop. */
public final class SlotOwners {
    public final SlotReaders readers;

    private final Peers peers;
    private final LocalShards local;

    public SlotOwners(Peers peers) {
        this.peers = peers;
        this.readers = new SlotReaders(peers);
        this.local = peers.local();
    }

    public Places placesOf(ClientState client) {
        return new ClientPlaces(client);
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
        return new ClientPlaces(client).leader(shard);
    }

    private long place(ClientState client, Key key, boolean isLed) {
        Places places = placesOf(client);
        return isLed && local.isActive()
                ? places.leader(key)
                : places.primary(key, client.findings().has(Finding.NEEDS_REPLICA));
    }

    /** Whether this node follows the key's leader, and needs only its proposals to be in sync. */
    public boolean keepsUp(Key key) {
        return !leads(key) && local.shards().stamps.of(key) instanceof SlotStamp stamp && stamp.knows(stamp.base());
    }

    public boolean leads(Key key) {
        return local.shards().of(key).term() != 0;
    }

    /** Whether a key needs a leader, and this node knows of none. */
    public boolean lacksLeader(Key key) {
        Shards shards = local.shards();
        long leaderId = local.routes().servingId(shards.table(key), shards.partition(key));
        return isLed(key) && (leaderId == 0 || !peers.leaders().at.speaksWith(leaderId));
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
        boolean isLed = isLed(key);
        if (isLed && local.shards().of(key).term() != 0 && !local.locks.isHeldAlone(key.slot())) {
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
                new LockGrant.Request(key.slot(), isLed ? local.shards().of(key) : null);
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
    public void countOwnCommand(int slot) {
        peers.leaders().at.countOwnCommand(slot);
    }

    /** Whether a command that has found no leader, or no lock, is to try again. */
    public boolean isPatient(ClientState client) {
        long patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMillis());
        return client.findings().retriesForLeader(peers.loop().nanoTime(), patienceNanos);
    }

    /** How long a job may wait for a leader, or for its answer. */
    public long patienceMillis() {
        return peers.leaders().at.patienceMillis();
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
        return new ClientPlaces(client).firstInReach(key, client.findings().has(Finding.NEEDS_REPLICA));
    }

    /** The replica that is the primary of a key, or a guess while that changes. Throws as {@link #primary} does. */
    public long likelyPrimary(ClientState client, Key key) {
        ClientPlaces places = new ClientPlaces(client);
        long primary = places.primary(key, true);
        return primary == Places.NOBODY ? places.firstInReach(key, true) : primary;
    }

    /** The primary of a key before a move that has just ended; otherwise {@link Places#NOBODY}. */
    public long formerPrimary(ClientState client, Key key) {
        return new ClientPlaces(client).formerPrimary(key, client.findings().has(Finding.NEEDS_REPLICA));
    }

    /** Says that the job which is being placed here takes the lock of a key as its primary. */
    public void actAsPrimary(ClientState client, Key key) {
        client.locks.primary.want(local.shards().of(key));
    }

    /** Restarts a job without a leader before it commits, if it has kept a lock for so long that the lead has moved. */
    public void checkPrimaries(ClientState client) {
        HeldLocks locks = client.locks;
        if (!locks.hasAny() || !locks.primary.commits()) {
            return;
        }
        if (locks.borrowed() instanceof LockGrants borrowed && borrowed.isOver()) {
            peers.leaders().at.askForPromisedTerms(borrowed.shardsOfEndedTerms());
            throw Pause.LATER.restart();
        }
        if (locks.primary.isOver(local)) {
            throw Pause.LATER.restart();
        }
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

    /** The leaders and primaries that one event loop reaches now, at the levels of one client. Confined to the loop. */
    private final class ClientPlaces implements Places {

        private final ClientState client;

        ClientPlaces(ClientState client) {
            this.client = client;
        }

        @Override
        public boolean isLed(Key key, boolean writes) {
            return local.isLed(key, writes ? client.writeLevel() : client.readLevel(), writes);
        }

        @Override
        public boolean isClearingLed() {
            return local.isActive() && !local.shards().allStrict().isEmpty();
        }

        @Override
        public boolean shareLock(Key one, Key other) {
            return one.slot() == other.slot()
                    && local.shards().of(one) == local.shards().of(other);
        }

        @Override
        public boolean shareSoleLeader(Key one, Key other) {
            Shards.Table table = local.shards().table(one);
            return table == local.shards().table(other) && local.routes().soleLeaderOf(table) != 0;
        }

        @Override
        public boolean isReplicaOf(Key key) {
            return peers.isReplicaOf(peers.ringView().ring(), key);
        }

        @Override
        public long reader(Key key) {
            return readers.of(key, _ -> false);
        }

        @Override
        public boolean keepsSiblings(Key key) {
            Ring ring = peers.ringView().ring();
            return ring.anyKeepsSiblings() && keyspace(ring, key).keepsSiblings();
        }

        private static Keyspace keyspace(Ring ring, Key key) {
            return ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        }

        @Override
        public long leader(Key key) {
            Shards shards = local.shards();
            long leader = placeOf(local.routes().servingId(shards.table(key), shards.partition(key)));
            RequestTrace trace = client.trace();
            if (trace != null) {
                Claim.trace(trace, local.routes().of(shards.of(key)));
            }
            if (leader == NOBODY) {
                peers.quorums().checkWritable(key, ConsistencyLevel.QUORUM);
            }
            return leader;
        }

        long leader(Shard shard) {
            return placeOf(local.routes().servingId(shard));
        }

        /** @param leaderId 0 for none */
        private long placeOf(long leaderId) {
            if (leaderId == peers.selfId()) {
                return SELF;
            }
            return leaderId != 0 && peers.leaders().at.speaksWith(leaderId) ? leaderId : NOBODY;
        }

        /** While all is well, jobs of all levels meet at the leader's lock. */
        @Override
        public long primary(Key key, boolean needsReplica) {
            if (!local.isActive()) {
                return firstInReach(key, needsReplica);
            }
            Shard shard = local.shards().of(key);
            long leader = PrimaryChanges.followsLeaders(peers.ringView().ring()) ? leader(shard) : NOBODY;
            if (leader != NOBODY) {
                return leader;
            }
            return local.holdsBackUnled(shard, peers.loop().nanoTime()) ? NOBODY : firstInReach(key, needsReplica);
        }

        /** Unless the primary changes, a job has come here because its sender reaches no better node. */
        @Override
        public Admission admission(Key key, boolean needsReplica) {
            Shards shards = local.shards();
            Shards.Seat seat = shards.seat(key);
            if (local.holdsBackUnled(seat.shard(), client.locks.primary.arrivalNanos())) {
                return Admission.HAND_BACK;
            }
            if (!local.isActive() || PrimaryChanges.followsLeaders(shards.ring)) {
                return Admission.RUN;
            }
            long first = firstOn(shards.ring, key, needsReplica);
            long former = formerPrimary(key, needsReplica);
            if (first == SELF || first == NOBODY) {
                return former == SELF || former == NOBODY ? Admission.RUN : Admission.BORROW;
            }
            if (former != NOBODY) {
                return Admission.HAND_BACK;
            }
            // The sender may know that the move has ended.
            return seat.replicas().isJoint() ? Admission.BORROW : Admission.RUN;
        }

        long formerPrimary(Key key, boolean needsReplica) {
            Ring former = local.primaries.formerRing(
                    local.shards().of(key), peers.loop().nanoTime());
            return former == null || !local.isActive() || former.topology().indexOf(peers.selfId()) < 0
                    ? NOBODY
                    : firstOn(former, key, needsReplica);
        }

        /** {@link #firstOn} the present ring. Throws if there is none. */
        long firstInReach(Key key, boolean needsReplica) {
            Ring ring = peers.ringView().ring();
            long first = firstOn(ring, key, needsReplica);
            if (first != NOBODY) {
                return first;
            }
            Keyspace keyspace = keyspace(ring, key);
            if (staysLocal(ring, keyspace)) {
                throw new QuorumException("NOREPLICAS none of the key's replicas in data center '"
                        + ring.datacenters().name(ring.datacenterOf(peers.selfId()))
                        + "' can be reached, if it has any");
            }
            int listed = candidateCount(keyspace, ring.replicas(keyspace, key.token()), needsReplica);
            throw new QuorumException("NOREPLICAS none of the key's " + listed + " replicas can be reached");
        }

        /** The first member of the key's preference list that can be reached, or {@link #NOBODY}. */
        private long firstOn(Ring ring, Key key, boolean needsReplica) {
            Keyspace keyspace = keyspace(ring, key);
            ReplicaSet replicas = ring.replicas(keyspace, key.token());
            int[] preference = replicas.preference();
            int listed = candidateCount(keyspace, replicas, needsReplica);
            boolean stays = staysLocal(ring, keyspace);
            int here = stays ? ring.datacenterOf(peers.selfId()) : 0;
            for (int i = 0; i < listed; i++) {
                if (stays && ring.datacenters().of(preference[i]) != here) {
                    continue;
                }
                long memberId = ring.topology().members().get(preference[i]).id();
                if (memberId == peers.selfId()) {
                    return SELF;
                }
                if (peers.reachability().isReachable(memberId)) {
                    return memberId;
                }
            }
            return NOBODY;
        }

        /** A node that stands in does not hold what it writes, and could not tell which of its writes it has seen. */
        private static int candidateCount(Keyspace keyspace, ReplicaSet replicas, boolean needsReplica) {
            boolean mayStandIn = keyspace.sloppy() && !keyspace.keepsSiblings() && !needsReplica;
            return mayStandIn ? replicas.preference().length : replicas.count();
        }

        /** What need not wait for another data center is not carried out there. */
        private boolean staysLocal(Ring ring, Keyspace keyspace) {
            ConsistencyLevel level = Objects.requireNonNullElse(client.writeLevel(), keyspace.writeLevel());
            return level.scope() == ConsistencyLevel.Scope.LOCAL
                    && ring.datacenters().areSeveral();
        }
    }
}
