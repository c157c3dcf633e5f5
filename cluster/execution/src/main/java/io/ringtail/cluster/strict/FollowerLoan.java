package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.LockGrants;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.shard.Council;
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
 * <p>The locks are only tried, so there is no deadlock, and a refusal only ends the group early. The group's entry
 * needs a majority for each of them, and goes to all their replicas. So it takes in no shard with a replica that is
 * down, unless the command needs these replicas itself, and only so many nodes.
 */
final class FollowerLoan {
    private static final int REPLICAS_MAX = 12;

    private final Peers peers;
    private final SlotOwners owners;
    private final ClientState client;
    private final List<List<Key>> keysByJob;
    private final Set<Council> councils = new HashSet<>();
    private final Set<Long> replicas = new HashSet<>();
    private final Set<LockGrant.Request> requested = new HashSet<>();

    FollowerLoan(Peers peers, SlotOwners owners, ClientState client, List<Key> own, List<List<Key>> keysByJob) {
        this.peers = peers;
        this.owners = owners;
        this.client = client;
        this.keysByJob = keysByJob;
        own.forEach(key -> councils.add(peers.local().shards().seat(key).council()));
        councils.forEach(council -> replicas.addAll(council.members()));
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
            if (!isAlike(key) || !takesIn(peers.local().shards().seat(key).council())) {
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
        return peers.isLed(key, client.writeLevel())
                && peers.local().shards().isStrict(key, client.fetchLevel(), false);
    }

    private boolean takesIn(Council council) {
        if (councils.contains(council)) {
            return true;
        }
        replicas.addAll(council.members());
        return replicas.size() <= REPLICAS_MAX
                && council.members().stream().allMatch(peers.leaders().at::reaches)
                && councils.add(council);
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
                    held.add(locks, held.asked.get(index));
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
