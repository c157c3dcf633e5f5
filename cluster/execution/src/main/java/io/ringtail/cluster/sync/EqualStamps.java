package io.ringtail.cluster.sync;

import io.ringtail.cluster.antientropy.EqualSlots;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.cluster.stamp.StampQuery;
import io.ringtail.cluster.stamp.StampReport;
import io.ringtail.cluster.transport.Transport;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Spares anti-entropy the slots in which this node has reached the stamp of the other replica. That says nothing of
 * keys without stamps, so a cluster that has a sloppy or a weak keyspace compares everything. Confined to its loop.
 */
public final class EqualStamps implements EqualSlots {

    /** The other replica may be ahead by proposals that are on their way to this node. */
    private static final long LAG_MILLIS = 4L * Transport.UNHURRIED_MILLIS;

    private static final int LAGS_MAX = 30;

    private final ShardLoop at;

    public EqualStamps(ShardLoop at) {
        this.at = at;
    }

    @Override
    public void find(long memberId, BitSet slots, Consumer<BitSet> told) {
        StampLayout layout = at.node.stamps.layout();
        if (!layout.coversAll()) {
            told.accept(new BitSet());
            return;
        }
        List<SlotStamp> asked = new ArrayList<>();
        slots.stream().forEach(slot -> layout.forEachOf(slot, asked::add));
        asked.removeIf(stamp -> !layout.isReplicated(stamp));
        boolean isAsked = StampQuery.ask(at.calls, memberId, layout, asked, answer -> {
            if (answer == null) {
                told.accept(new BitSet());
            } else {
                awaitLag(asked, answer.reports(), LAGS_MAX, () -> told.accept(reached(slots, asked, answer.reports())));
            }
        });
        if (!isAsked) {
            told.accept(new BitSet());
        }
    }

    /** Hashing a slot that is written all the time costs far more than waiting for it. */
    private void awaitLag(List<SlotStamp> asked, List<StampReport> reports, int lagsLeft, Runnable then) {
        boolean lags = IntStream.range(0, asked.size()).anyMatch(i -> {
            StampReport other = reports.get(i);
            return asked.get(i).knows(other.base()) && asked.get(i).report().through() < other.highest();
        });
        if (lags && lagsLeft > 0) {
            at.loop.schedule(() -> awaitLag(asked, reports, lagsLeft - 1, then), LAG_MILLIS);
        } else {
            then.run();
        }
    }

    private static BitSet reached(BitSet slots, List<SlotStamp> asked, List<StampReport> reports) {
        BitSet equal = (BitSet) slots.clone();
        for (int i = 0; i < asked.size(); i++) {
            StampReport own = asked.get(i).report();
            StampReport other = reports.get(i);
            if (own.isNameless() || own.base() != other.base() || own.through() < other.highest()) {
                equal.clear(asked.get(i).slot());
            }
        }
        return equal;
    }
}
