package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.LockGrants;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The locks that a led command borrows for the jobs behind it, once it has its own. With these locks and their records,
 * jobs that share only one busy slot can be one group. Confined to the command's loop.
 *
 * <p>The locks are only tried, so there is no deadlock, and a refusal only ends the group early. But all jobs of an
 * entry share its fate and its copies, and it goes to the replicas of all of them. So the keys have to be of the
 * command's own keyspaces, and on few nodes. If they have several sets of replicas, all of these have to be well.
 */
final class FollowerLoan {
    private static final int REPLICAS_MAX = 12;

    private final Peers peers;
    private final SlotOwners owners;
    private final ClientState client;
    private final List<List<Key>> keysByJob;
    private final Set<Keyspace> keyspaces = new HashSet<>();
    private final Set<Council> councils = new HashSet<>();
    private final Set<Long> replicas = new HashSet<>();
    private final Set<LockGrant.Request> requested = new HashSet<>();
    private boolean areAllWell = true;

    FollowerLoan(Peers peers, SlotOwners owners, ClientState client, List<Key> own, List<List<Key>> keysByJob) {
        this.peers = peers;
        this.owners = owners;
        this.client = client;
        this.keysByJob = keysByJob;
        for (Key key : own) {
            keyspaces.add(peers.local().shards().keyspace(key));
            boolean ignored = takesIn(key);
        }
    }

    /** Tries the locks, and adds the keys of the jobs that have all of theirs to those which {@code read} asks for. */
    void borrow(Runnable read) {
        LockGrants held = client.locks.borrow();
        int jobCount = 0;
        held.await();
        while (!client.locks.isLacking() && jobCount < keysByJob.size() && tryFor(keysByJob.get(jobCount), read)) {
            jobCount++;
        }
        keysByJob.subList(jobCount, keysByJob.size()).clear();
        answered(held, read);
    }

    /** Returns false, and asks for nothing, if the job cannot follow. */
    private boolean tryFor(List<Key> keys, Runnable read) {
        Map<Long, List<LockGrant.Request>> byLender = new TreeMap<>();
        for (Key key : keys) {
            if (!isAlike(key) || !takesIn(key)) {
                return false;
            }
            LockGrant.Request lock = lockOf(key);
            if (!client.locks.holds(lock) && requested.add(lock)) {
                long lender = lenderOf(key);
                if (lender == Places.NOBODY) {
                    return false;
                }
                byLender.computeIfAbsent(lender, _ -> new ArrayList<>()).add(lock);
            }
        }
        byLender.forEach((lender, locks) -> ask(lender, locks, read));
        return true;
    }

    /** Whether the key is read and written as safely at the command's levels as at those of a job of its own. */
    private boolean isAlike(Key key) {
        Shards shards = peers.local().shards();
        return keyspaces.contains(shards.keyspace(key))
                && peers.isLed(key, client.writeLevel())
                && shards.isStrict(key, client.fetchLevel(), false);
    }

    /** Counts the replicas of a key among those of the entry. Returns whether the entry may have them all. */
    private boolean takesIn(Key key) {
        Council council = peers.local().shards().seat(key).council();
        if (councils.add(council)) {
            replicas.addAll(council.members());
            areAllWell &= !peers.local().mayLackRoom(council)
                    && council.members().stream().allMatch(peers.leaders().at::reaches);
        }
        return councils.size() == 1 || (areAllWell && replicas.size() <= REPLICAS_MAX);
    }

    private LockGrant.Request lockOf(Key key) {
        return new LockGrant.Request(key.slot(), peers.local().shards().of(key));
    }

    private long lenderOf(Key key) {
        try {
            long lender = owners.place(client, key);
            return lender == Places.SELF ? peers.selfId() : lender;
        } catch (QuorumException e) {
            // The job meets this again when it is the first, and is answered with it.
            return Places.NOBODY;
        }
    }

    private void ask(long lender, List<LockGrant.Request> locks, Runnable read) {
        LockGrants held = client.locks.borrow();
        int index = held.asked.size();
        locks.sort(Comparator.comparingInt(LockGrant.Request::slot));
        held.await();
        held.asked.add(peers.requests().borrow(lender, locks, false, isGranted -> {
            if (client.locks.borrowed() == held) {
                if (isGranted) {
                    held.addForFollowers(locks, held.asked.get(index));
                }
                peers.quorums().beginTurn();
                answered(held, read);
            }
        }));
    }

    private void answered(LockGrants held, Runnable read) {
        if (held.answered()) {
            // A record that is fetched is read without a look at its lock.
            keysByJob.stream().takeWhile(this::holdsAll).forEach(client.fetched::addAhead);
            read.run();
        }
    }

    private boolean holdsAll(List<Key> keys) {
        return keys.stream().allMatch(key -> client.locks.holds(lockOf(key)));
    }
}
