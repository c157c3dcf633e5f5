package io.ringtail.cluster.fetch;

import io.ringtail.cluster.replication.Draft;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.Stamp;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The locks that one placement of a job has borrowed, from any number of members. Confined to the job's loop. */
public final class LockGrants {

    record Granted(LockGrant grant, int request) {}

    /** A key with its elements and pages. */
    private record Name(int database, long token) {}
    /** Keys that the last run has come upon without their locks. */
    public final List<Key> toTry = new ArrayList<>();

    /** One for each question to a lender, answered or not. */
    public final List<LockGrant> asked = new ArrayList<>();

    final Set<Integer> slots = new HashSet<>();
    final Map<LockGrant.Request, Granted> granted = new HashMap<>();

    private final Map<Shard, Long> terms = new LinkedHashMap<>();

    /** The keys of which a majority has confirmed, under these locks, that it has nothing more than this node. */
    private final Set<Name> confirmed = new HashSet<>();

    private int awaited;
    private boolean hasLocksOfFollowers;

    public void await() {
        awaited++;
    }

    /** Counts an answer, and returns whether it was the last. */
    public boolean answered() {
        return --awaited == 0;
    }

    public void add(List<LockGrant.Request> requests, LockGrant grant) {
        for (int i = 0; i < requests.size(); i++) {
            LockGrant.Request request = requests.get(i);
            slots.add(request.slot());
            granted.put(request, new Granted(grant, i));
            if (request.shard() != null) {
                terms.merge(request.shard(), grant.term(i), Math::min);
            } else if (request.primaryOf() != null && grant.term(i) != 0) {
                terms.merge(request.primaryOf(), grant.term(i), Math::min);
            }
        }
    }

    /** Adds locks that only later jobs of the group need. */
    public void addForFollowers(List<LockGrant.Request> requests, LockGrant grant) {
        add(requests, grant);
        hasLocksOfFollowers = true;
    }

    public boolean hasLocksOfFollowers() {
        return hasLocksOfFollowers;
    }

    /** Whether a term has ended in which a lock was granted. */
    public boolean isOver() {
        for (Map.Entry<Shard, Long> each : terms.entrySet()) {
            if (each.getKey().isOver(each.getValue())) {
                return true;
            }
        }
        return false;
    }

    /** The shards whose locks were granted in terms that have ended. */
    public List<Shard> shardsOfEndedTerms() {
        return terms.entrySet().stream()
                .filter(each -> each.getKey().isOver(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether this node holds all proposals that the lender of a key's lock has counted, and nothing else. */
    boolean isInSync(Key key, Shards shards) {
        return granted.get(new LockGrant.Request(key.slot(), shards.of(key))) instanceof Granted found
                && shards.stamps.of(key) instanceof SlotStamp own
                && own.precedes(found.grant.stamp(found.request));
    }

    void confirm(Key key) {
        confirmed.add(new Name(key.database(), key.token()));
    }

    /**
     * Whether the job may read a key from this node's store, as a leader does that trusts its own. That does not hold
     * for the whole slot: other keys may have been fetched before it came into sync, or be those of later jobs.
     */
    public boolean isCurrent(Key key, Shards shards) {
        return !confirmed.isEmpty()
                && confirmed.contains(new Name(key.database(), key.token()))
                && isInSync(key, shards);
    }

    /** See {@link LockGrant#takeStamp}. None if the lock is not among these. */
    public Stamp takeStamp(LockGrant.Request lock) {
        Granted found = granted.get(lock);
        return found == null ? Stamp.NONE : found.grant.takeStamp(found.request);
    }

    public void fence(Draft entry) {
        terms.forEach(entry::fence);
    }

    /**
     * Ends the grants of an entry that has changed some slots without stamps. Their counts are used up and never
     * arrive, which takes these slots out of sync at their lenders. Slots that were only read stay in sync.
     */
    public void endUnstamped(BitSet changedSlots) {
        granted.keySet().stream().filter(lock -> changedSlots.get(lock.slot())).forEach(this::takeStamp);
        end(LockGrant.Outcome.STAMPED);
    }

    /** See {@link LockGrant#end}. */
    public void end(LockGrant.Outcome outcome) {
        asked.forEach(grant -> grant.end(outcome));
    }
}
