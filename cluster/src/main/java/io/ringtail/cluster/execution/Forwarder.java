package io.ringtail.cluster.execution;

import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.route.Places;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds the owners of slots for one event loop, and notes what they carry out for its clients. Confined to the loop.
 */
public final class Forwarder {
    private final Peers peers;

    Forwarder(Peers peers) {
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
    long place(ClientState client, Key key) {
        return place(client, key, client.placement.isLed());
    }

    private long place(ClientState client, Key key, boolean isLed) {
        Places places = placesOf(client);
        return isLed && peers.leaders().node.isActive()
                ? places.leader(key)
                : places.primary(key, client.findings().has(Need.REPLICA));
    }

    /**
     * Calls back when the commands that have the lock of a key now have ended, or when that cannot be found out. The
     * call may come at once.
     */
    public void afterLockHolders(Key key, Runnable then) {
        Leadership leadership = peers.leaders().node;
        boolean isLed = leadership.isActive() && leadership.shards().isStrict(key, null, true);
        long lender;
        try {
            lender = place(new ClientState(), key, isLed);
        } catch (QuorumException e) {
            lender = Places.NOBODY;
        }
        if (lender == Places.NOBODY) {
            then.run();
            return;
        }
        Loan.Wish wish = new Loan.Wish(key.slot(), isLed ? leadership.shards().of(key) : null);
        List<Loan> loans = new ArrayList<>(1);
        loans.add(peers.forwarding().borrow(lender == 0 ? peers.selfId() : lender, List.of(wish), true, _ -> {
            // A loan whose answer could not be read is told twice.
            if (!loans.isEmpty()) {
                loans.removeLast().end(true);
                then.run();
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
        return new ClientPlaces(peers, client).firstInReach(key, client.findings().has(Need.REPLICA));
    }

    /** How many nodes have a client's write of a key when the write is answered. */
    public int copiesOf(ClientState client, Key key) {
        return peers.quorums().quorumOfWrite(key, client.writeLevel());
    }
}
