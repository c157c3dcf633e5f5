package io.ringtail.cluster.fetch;

import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gets a group the locks of several slots that this node leads. Confined to the loop.
 *
 * <p>The first job waits for its locks in the order of their slots, as a borrower does at one lender. Later jobs only
 * try theirs. So there is no deadlock.
 */
public final class LeaderLocks {
    private final LocalShards local;
    private final SlotLocks locks;
    private final Quorums quorums;
    private final Loop loop;

    public LeaderLocks(Peers peers) {
        local = peers.local();
        locks = local.locks;
        quorums = peers.quorums();
        loop = peers.loop();
    }

    /**
     * Takes the locks of a job that has none. It stops at a lock that is worth nothing.
     *
     * @param keys those of one slot have one shard
     * @return whether that has ended; if not, {@code then} runs when it has
     */
    boolean lockAll(ClientState client, List<Key> keys, Runnable then) {
        Shards shards = local.shards();
        Map<Integer, Shard> wanted = new TreeMap<>();
        for (Key key : keys) {
            wanted.put(key.slot(), shards.of(key));
        }
        client.locks.tie();
        return lockRest(client, wanted.entrySet().iterator(), then);
    }

    private boolean lockRest(ClientState client, Iterator<Map.Entry<Integer, Shard>> rest, Runnable then) {
        int number = client.fetched.number();
        while (rest.hasNext() && !client.locks.isLacking()) {
            Map.Entry<Integer, Shard> next = rest.next();
            SlotLocks.Grant grant = locks.acquire(next.getKey(), loop, () -> {
                if (client.fetched.number() != number) {
                    // The client is gone.
                    locks.release(next.getKey());
                    return;
                }
                quorums.beginTurn();
                client.locks.moveTo(led(next.getKey(), next.getValue()));
                if (lockRest(client, rest, then)) {
                    then.run();
                }
            });
            switch (grant) {
                case NOW -> client.locks.moveTo(led(next.getKey(), next.getValue()));
                case REFUSED -> client.locks.refused();
                case LATER -> {
                    client.note(local.selfId, "wait for slot", "another command has it");
                    return false;
                }
            }
        }
        return true;
    }

    /** Of a lock that has just been taken. */
    private HeldLocks.Led led(int slot, Shard shard) {
        long term = shard.term();
        long base = local.shards().stamp(shard.id, slot) instanceof SlotStamp stamp ? stamp.currentBase(term) : 0;
        return new HeldLocks.Led(slot, shard, term, base);
    }

    /**
     * Lets a group go on with the jobs of another slot, if that needs no wait: this node leads the slot with the same
     * replicas, trusts its store, and nobody else has the lock.
     */
    public boolean moveTo(ClientState client, int slot) {
        HeldLocks held = client.locks;
        if (held.tied(slot) != null) {
            return true;
        }
        Shard before = held.shard();
        Shard shard = before == null || held.slot() < 0 || held.borrowed() != null
                ? null
                : local.shards().beside(before, slot);
        // A record that was fetched without the lock may be outdated.
        if (shard == null || client.fetched.hasSlot(slot) || !locks.tryAcquire(slot)) {
            return false;
        }
        HeldLocks.Led lock = led(slot, shard);
        if (lock.currentBase() == 0) {
            locks.release(slot);
            return false;
        }
        held.moveTo(lock);
        return true;
    }

    /** Tries the locks of a job that is to join a group, unless that group borrows. Returns false if one is refused. */
    public boolean tryFor(ClientState client, List<Key> keys) {
        HeldLocks held = client.locks;
        for (int i = 0; i < keys.size() && held.slot() >= 0 && held.borrowed() == null; i++) {
            int slot = keys.get(i).slot();
            if (slot != held.slot()) {
                held.tie();
                if (!moveTo(client, slot)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Gives back the locks beyond the first {@code count}, because their jobs are not in the group. */
    public void keepFirst(ClientState client, int count) {
        while (client.locks.ledCount() > count) {
            int slot = client.locks.slot();
            client.locks.moveBack();
            client.fetched.expired.removeIf(key -> key.slot() == slot);
            locks.release(slot);
        }
    }
}
