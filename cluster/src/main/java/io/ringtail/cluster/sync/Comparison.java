package io.ringtail.cluster.sync;

import io.ringtail.cluster.antientropy.AntiEntropy;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.cluster.stamp.StampQuery;
import io.ringtail.cluster.stamp.StampReport;
import io.ringtail.cluster.transport.Calls;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings some slots of a follower into sync, while entries go on. Confined to its loop.
 *
 * <ol>
 *   <li>The follower asks the leader for its stamps. A slot that only waits for proposals needs no more.
 *   <li>Anti-entropy makes the other slots equal, in both directions.
 *   <li>The follower asks again. If the leader still has the same base, the two had no record that the other lacked.
 * </ol>
 */
final class Comparison {

    private final Calls calls;
    private final AntiEntropy antiEntropy;
    private final StampLayout layout;
    private final long leaderId;
    private final List<SlotStamp> wanted;
    private final List<SlotStamp> compared = new ArrayList<>();
    private final Runnable ended;

    Comparison(
            Calls calls,
            AntiEntropy antiEntropy,
            StampLayout layout,
            long leaderId,
            List<SlotStamp> wanted,
            Runnable ended) {
        this.calls = calls;
        this.antiEntropy = antiEntropy;
        this.layout = layout;
        this.leaderId = leaderId;
        this.wanted = wanted;
        this.ended = ended;
    }

    /** @param skipsRecords a planted flaw */
    void begin(boolean skipsRecords) {
        ask(wanted, before -> {
            BitSet slots = choose(before.reports());
            if (slots.isEmpty()) {
                ended.run();
            } else if (skipsRecords) {
                finish(before.actor());
            } else {
                antiEntropy.repairSlots(leaderId, layout.ring, slots, isWhole -> {
                    if (isWhole) {
                        finish(before.actor());
                    } else {
                        ended.run();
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
            ended.run();
        });
    }

    private void ask(List<SlotStamp> stamps, Consumer<StampQuery.Answer> then) {
        Consumer<StampQuery.@Nullable Answer> told = answer -> {
            if (answer == null) {
                ended.run();
            } else {
                then.accept(answer);
            }
        };
        if (!StampQuery.ask(calls, leaderId, layout, stamps, told)) {
            ended.run();
        }
    }
}
