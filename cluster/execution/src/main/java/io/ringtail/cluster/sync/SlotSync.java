package io.ringtail.cluster.sync;

import io.ringtail.cluster.antientropy.AntiEntropy;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.cluster.stamp.StampQuery;
import io.ringtail.cluster.stamp.StampReport;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks after the slots whose stamps are not settled. Nothing here is needed for safety: a slot that is out of sync is
 * only slower. One for each node; confined to its first event loop, except for {@link #stop}.
 *
 * <ul>
 *   <li>A leader founds a base for a slot that is out of sync. It asks its followers until it may trust its store.
 *   <li>A follower has a {@link Comparison} with its leader, one at a time for each leader.
 * </ul>
 */
public final class SlotSync {

    private static final long LOOK_MILLIS = 100;

    /** A leader asks so seldom, unless a follower shows that it is coming into sync. */
    private static final int LOOKS_BETWEEN_POLLS = 10;

    private static final int COMPARED_SLOTS_MAX = 1024;
    private final ShardLoop at;
    private final AntiEntropy antiEntropy;

    // Sets of slots.
    private final BitSet toLookAt = new BitSet();
    private final BitSet untrusted = new BitSet();

    /** Positions of stamps. */
    private final BitSet toCompare = new BitSet();

    private final Set<Long> comparingWith = new HashSet<>();
    private @Nullable StampLayout known;
    private int looks;

    /** Where the search for slots to compare begins, so that slots that keep failing hold up no others. */
    private int nextPosition;

    private volatile boolean isStopped;

    public SlotSync(ShardLoop at, AntiEntropy antiEntropy) {
        this.at = at;
        this.antiEntropy = antiEntropy;
    }

    public void start() {
        at.node.repairSlotsBy((memberId, ring, slots, told) ->
                at.loop.execute(() -> antiEntropy.repairSlotsAtOnce(memberId, ring, slots, told)));
        at.loop.execute(this::look);
    }

    public void stop() {
        isStopped = true;
    }

    private void look() {
        if (isStopped) {
            return;
        }
        at.loop.scheduleTick(this::look, LOOK_MILLIS);
        Shards shards = at.node.shards();
        if (shards.stamps.size() == 0 || !at.node.isActive()) {
            return;
        }
        if (shards.stamps != known) {
            known = shards.stamps;
            toCompare.clear();
            toLookAt.set(0, HashSlot.COUNT);
        }
        at.node.stamps.takeUnsettled(toLookAt);
        if (++looks % LOOKS_BETWEEN_POLLS == 0) {
            toLookAt.or(untrusted);
            untrusted.clear();
        }
        TrustPoll poll = new TrustPoll(at, shards);
        BitSet slots = (BitSet) toLookAt.clone();
        toLookAt.clear();
        int slotsEach = shards.slotsEach();
        for (int group = 0; group < shards.stamps.size(); group += HashSlot.COUNT) {
            for (int slot = slots.nextSetBit(0); slot >= 0; ) {
                int first = slot - slot % slotsEach;
                lookAtShard(shards, group + first, slots, poll);
                slot = slots.nextSetBit(first + slotsEach);
            }
        }
        poll.begin(() -> {});
        compareNext();
    }

    /** Looks at some slots of the shard that begins at a position. */
    private void lookAtShard(Shards shards, int first, BitSet slots, TrustPoll poll) {
        SlotStamp ofFirst = shards.stamps.at(first);
        int endSlot = ofFirst.slot() + shards.slotsEach();
        if (!shards.stamps.isReplicated(ofFirst)) {
            return;
        }
        Shard shard = shards.of(ofFirst);
        boolean hasAmnesia = hasAmnesia(shard);
        long term = shard.term();
        List<SlotStamp> toAsk = new ArrayList<>();
        for (int slot = slots.nextSetBit(ofFirst.slot());
                slot >= 0 && slot < endSlot;
                slot = slots.nextSetBit(slot + 1)) {
            SlotStamp stamp = shards.stamps.at(first + slot - ofFirst.slot());
            SlotStamp.Condition condition = stamp.look();
            if (condition == SlotStamp.Condition.WAITING) {
                toLookAt.set(slot);
            } else if (term == 0) {
                toCompare.set(stamp.position, condition != SlotStamp.Condition.IN_SYNC);
            } else if (hasAmnesia) {
                untrusted.set(slot);
            } else if (!leadsWithTrust(stamp, condition, term)) {
                untrusted.set(slot);
                toAsk.add(stamp);
            }
        }
        poll.add(shard, toAsk, term);
    }

    /** All other replicas go by their leader's stamp. */
    private static boolean leadsWithTrust(SlotStamp stamp, SlotStamp.Condition condition, long term) {
        stamp.endDoubt();
        if (condition == SlotStamp.Condition.OUT_OF_SYNC) {
            stamp.found(term);
        }
        return stamp.isTrusted(term);
    }

    private boolean hasAmnesia(Shard shard) {
        return at.node.ringView.amnesia().covers(shard.partition()) && !at.node.has(Flaw.AMNESIA_IGNORED);
    }

    private void compareNext() {
        Shards shards = at.node.shards();
        if (isStopped || shards.stamps != known || toCompare.isEmpty()) {
            return;
        }
        Map<Long, List<SlotStamp>> byLeader = new TreeMap<>();
        int slotsEach = shards.slotsEach();
        int size = shards.stamps.size();
        int first = nextPosition / slotsEach * slotsEach;
        for (int i = 0; i < size; i += slotsEach) {
            gather(shards, (first + i) % size, byLeader);
        }
        byLeader.forEach((leaderId, stamps) -> {
            nextPosition = (stamps.getLast().position + slotsEach) % size;
            comparingWith.add(leaderId);
            new Comparison(shards.stamps, leaderId, stamps).begin();
        });
    }

    /** Takes the slots of the shard that begins at a position. */
    private void gather(Shards shards, int first, Map<Long, List<SlotStamp>> byLeader) {
        int end = first + shards.slotsEach();
        int position = toCompare.nextSetBit(first);
        long leaderId = position < 0 || position >= end ? 0 : leaderToCompareWith(shards, shards.stamps.at(first));
        if (leaderId == 0 || byLeader.getOrDefault(leaderId, List.of()).size() >= COMPARED_SLOTS_MAX) {
            return;
        }
        List<SlotStamp> stamps =
                leaderId == at.node.selfId ? null : byLeader.computeIfAbsent(leaderId, _ -> new ArrayList<>());
        for (; position >= 0 && position < end; position = toCompare.nextSetBit(position + 1)) {
            if (stamps == null) {
                toLookAt.set(position % HashSlot.COUNT);
            } else {
                stamps.add(shards.stamps.at(position));
            }
        }
        toCompare.clear(first, end);
    }

    /** 0 if the slot cannot be compared now. */
    private long leaderToCompareWith(Shards shards, SlotStamp stamp) {
        Shard shard = shards.of(stamp);
        Claim claim = at.leader(at.node.routes(), shard);
        return claim != null
                        && !comparingWith.contains(claim.memberId())
                        && !hasAmnesia(shard)
                        && shards.isSteadyReplica(shard, claim.memberId())
                ? claim.memberId()
                : 0;
    }

    /**
     * Brings some slots of a follower into sync, while entries go on.
     *
     * <ol>
     *   <li>The follower asks the leader for its stamps. A slot that only waits for proposals needs no more.
     *   <li>Anti-entropy makes the other slots equal, in both directions.
     *   <li>The follower asks again. If the leader still has the same base, the two had no record that the other
     *       lacked.
     * </ol>
     */
    private final class Comparison {
        private final StampLayout layout;
        private final long leaderId;
        private final List<SlotStamp> wanted;
        private final List<SlotStamp> compared = new ArrayList<>();

        Comparison(StampLayout layout, long leaderId, List<SlotStamp> wanted) {
            this.layout = layout;
            this.leaderId = leaderId;
            this.wanted = wanted;
        }

        void begin() {
            ask(wanted, before -> {
                BitSet slots = choose(before.reports());
                if (slots.isEmpty()) {
                    end();
                } else if (at.node.has(Flaw.SYNC_UNCOMPARED)) {
                    finish(before.actor());
                } else {
                    antiEntropy.repairSlots(leaderId, layout.ring, slots, isWhole -> {
                        if (isWhole) {
                            finish(before.actor());
                        } else {
                            end();
                        }
                    });
                }
            });
        }

        private BitSet choose(List<StampReport> reports) {
            BitSet slots = new BitSet();
            for (int i = 0; i < wanted.size(); i++) {
                SlotStamp stamp = wanted.get(i);
                StampReport leaders = reports.get(i);
                stamp.endDoubt();
                if (!leaders.isNameless() && (stamp.isStuck() || !stamp.heard(leaders))) {
                    stamp.beginComparison(this, leaders);
                    compared.add(stamp);
                    slots.set(stamp.slot());
                }
            }
            return slots;
        }

        /** A leader that has started again may have shown less than its stamp says. */
        private void finish(long actor) {
            ask(compared, after -> {
                for (int i = 0; i < compared.size() && after.actor() == actor; i++) {
                    compared.get(i).endComparison(this, after.reports().get(i));
                }
                end();
            });
        }

        private void ask(List<SlotStamp> stamps, Consumer<StampQuery.Answer> then) {
            Consumer<StampQuery.@Nullable Answer> told = answer -> {
                if (answer == null) {
                    end();
                } else {
                    then.accept(answer);
                }
            };
            if (!StampQuery.ask(at.calls, leaderId, layout, stamps, told)) {
                end();
            }
        }

        /** Slots that are still out of sync wait for the next look. */
        private void end() {
            wanted.forEach(stamp -> toLookAt.set(stamp.slot()));
            at.loop.execute(() -> {
                comparingWith.remove(leaderId);
                compareNext();
            });
        }
    }
}
