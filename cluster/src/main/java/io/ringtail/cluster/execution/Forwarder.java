package io.ringtail.cluster.execution;

import io.ringtail.cluster.leader.Claim;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.leader.Shard;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Finds the node that runs a command which reads and then writes, and sends it there. Confined to its loop. */
public final class Forwarder {
    private static final byte[] UNKNOWN_OUTCOME = "-TIMEOUT ".getBytes(StandardCharsets.US_ASCII);

    /** In place of a member: a key has no leader now. */
    public static final long NOBODY = -1;

    private final Peers peers;

    Forwarder(Peers peers) {
        this.peers = peers;
    }

    /**
     * The node that has the lock of a key for a client's command: 0 when it is this node, or {@link #NOBODY}.
     *
     * @throws QuorumException when too few of the key's replicas can be reached
     */
    public long place(ClientState client, Key key) {
        Leadership leadership = peers.leaders().node;
        if (!leadership.isActive()) {
            return primary(client, key);
        }
        Shard shard = leadership.shards().of(key);
        long leader = leader(shard);
        if (!client.attempt.isLed) {
            // While all is well, commands of all levels meet at one lock.
            boolean follows = leader != NOBODY && !peers.ringView().ring().datacenters().areSeveral();
            return follows ? leader : primary(client, key);
        }
        RequestTrace trace = client.trace();
        if (trace != null) {
            Claim.trace(trace, leadership.routes().of(shard));
        }
        if (leader == NOBODY) {
            peers.quorums().checkWritable(key, ConsistencyLevel.QUORUM);
        }
        return leader;
    }

    long leader(Shard shard) {
        Claim claim = peers.leaders().leader(peers.leaders().node.routes(), shard);
        return claim == null ? NOBODY : claim.memberId() == peers.selfId() ? 0 : claim.memberId();
    }

    /**
     * Calls back when the commands that have the lock of a key now have ended, or when that cannot be found out. The
     * call may come at once.
     */
    public void afterLockHolders(Key key, Runnable then) {
        Leadership leadership = peers.leaders().node;
        ClientState nobody = new ClientState();
        nobody.attempt.isLed = leadership.isActive() && leadership.shards().isStrict(key, null, true);
        long lender;
        try {
            lender = place(nobody, key);
        } catch (QuorumException e) {
            lender = NOBODY;
        }
        if (lender == NOBODY) {
            then.run();
            return;
        }
        Loan.Wish wish = new Loan.Wish(key.slot(), nobody.attempt.isLed ? leadership.shards().of(key) : null);
        List<Loan> loans = new ArrayList<>(1);
        loans.add(peers.forwarding().borrow(lender == 0 ? peers.selfId() : lender, List.of(wish), true, _ -> {
            // A loan whose answer could not be read is told twice.
            if (!loans.isEmpty()) {
                loans.removeLast().end(true);
                then.run();
            }
        }));
    }

    /** Counts a command of one of this node's own clients, unless it is being tried again. */
    public void count(ClientState client) {
        if (client.attempt.leaderDueNanos == 0) {
            peers.leaders().countOwnCommand();
        }
    }

    /** Whether a command that has found no leader, or no lock, is to try again. */
    public boolean isPatient(ClientState client) {
        long nowNanos = peers.loop().nanoTime();
        Attempt attempt = client.attempt;
        if (attempt.leaderDueNanos == 0) {
            attempt.leaderDueNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(peers.leaders().patienceMillis());
        }
        return nowNanos - attempt.leaderDueNanos < 0;
    }

    /** Has a command that a former leader has handed back started again in a moment. */
    public void retrySoon(ClientState client, Runnable resume) {
        peers.loop().schedule(resume, client.attempt.retryMillis());
    }

    /** By which other nodes know a client. */
    long nameOf(ClientState client) {
        if (client.copies.clientName == 0) {
            client.copies.clientName = peers.forwarding().newClientName();
        }
        return client.copies.clientName;
    }

    /**
     * The primary of a key for a client's command; 0 when it is this node.
     *
     * @throws QuorumException when none of the key's replicas can be reached
     */
    public long primary(ClientState client, Key key) {
        Ring ring = peers.ringView().ring();
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        int[] preference = replicas.preference();
        // A node that stands in does not hold what it writes, and could not tell which of its own writes it has seen.
        boolean mayStandIn = keyspace.sloppy() && !keyspace.keepsSiblings() && !client.attempt.needsReplica;
        int listed = mayStandIn ? preference.length : replicas.count();
        ConsistencyLevel level = Objects.requireNonNullElse(client.writeLevel(), keyspace.writeLevel());
        // What need not wait for another data center is not carried out there.
        boolean stays = level.scope() == ConsistencyLevel.Scope.LOCAL && ring.datacenters().areSeveral();
        int here = stays ? ring.datacenterOf(peers.selfId()) : 0;
        for (int i = 0; i < listed; i++) {
            if (stays && ring.datacenters().of(preference[i]) != here) {
                continue;
            }
            long memberId = ring.topology().members().get(preference[i]).id();
            if (memberId == peers.selfId()) {
                return 0;
            }
            if (peers.reachability().isReachable(memberId)) {
                return memberId;
            }
        }
        throw new QuorumException(stays
                ? "NOREPLICAS none of the key's replicas in data center '" + ring.datacenters().name(here)
                        + "' can be reached, if it has any"
                : "NOREPLICAS none of the key's " + listed + " replicas can be reached");
    }

    /**
     * Sends a command to the primary of a key.
     *
     * @param listener given the reply, or an error if there is none; not from within this call
     * @throws QuorumException when it was not sent
     */
    public void forward(ClientState client, Key key, long memberId, ByteBuffer command, ForwardListener listener) {
        client.note(memberId, "forward", "it carries out what reads and then writes this key");
        int copies = peers.quorums().quorumOfWrite(key, client.writeLevel());
        ForwardListener counting = (reply, at, size) -> {
            // A command that failed has written nothing, unless it says that it does not know.
            int compared = Math.min(size, UNKNOWN_OUTCOME.length);
            if (!Arrays.equals(reply, at, at + compared, UNKNOWN_OUTCOME, 0, UNKNOWN_OUTCOME.length)) {
                client.copies.carriedBy(memberId, copies);
            }
            client.synced.changedElsewhere();
            listener.replied(reply, at, size);
        };
        long name = nameOf(client);
        if (!peers.forwarding().forward(memberId, name, command, client.attempt.extraMillis, counting)) {
            throw new QuorumException("NOREPLICAS the node that carries out commands on this key cannot be reached");
        }
    }
}
