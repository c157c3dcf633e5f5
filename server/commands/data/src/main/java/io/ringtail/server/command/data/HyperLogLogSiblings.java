package io.ringtail.server.command.data;

import io.ringtail.engine.record.Causal;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Sibling;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Unites {@link HyperLogLog}s that were written concurrently. They are ordinary siblings, so records merge as always. A
 * command reads their union, and its write replaces them all.
 *
 * <p>Old registers cannot be taken out of a union. So a value that replaces a deleted or expired one notes the time of
 * that end, its <i>origin</i>, and only the siblings of the latest origin count. The origin lies in the bytes of the
 * cached count, which Redis ignores while they are marked as stale.
 *
 * <p>Stateless; confined to the thread of its call.
 */
final class HyperLogLogSiblings {
    /** Where the milliseconds begin in a hybrid time. */
    private static final int MILLIS_SHIFT = 16;
    /** Every hybrid time is greater. A smaller number is a count that Redis has cached. */
    private static final long ORIGIN_MIN = 1L << 48;

    private HyperLogLogSiblings() {}

    /** The origin of a value that replaces the dead or empty record of an argument; 0 if the value needs none. */
    static long originAfter(Call call, int key, Record dead) {
        if (!dead.hasValue() || call.data().isAlone() || !call.data().keepsSiblingsToUnite(call.key(key))) {
            return 0;
        }
        boolean isExpired = dead.isExpired(call.data().nowMillis());
        return Math.max(dead.hlc(), isExpired ? dead.expireAtMillis() << MILLIS_SHIFT : 0);
    }

    static boolean areIn(Record record) {
        return record.isCausal() && record.causal().siblingCount() > 1;
    }

    /** What a live record counts. Fails if the value that a plain reader sees is no HyperLogLog. */
    static HyperLogLog unite(Call call, Record record) {
        long sparseBytesMax = call.typeSettings().sparseBytesMax();
        HyperLogLog union = new HyperLogLog(record.value(), sparseBytesMax);
        if (!areIn(record)) {
            return union;
        }
        Causal causal = record.causal();
        // Replicas forget an end below the floor at different times, so such origins are all alike.
        long floor = Math.max(
                ORIGIN_MIN, causal.context().hasFloor() ? causal.context().floorHlc() : 0);
        byte[] registers = union.registers();
        for (int i = 0; i < causal.siblingCount(); i++) {
            HyperLogLog other =
                    causal.isLive(i, call.data().nowMillis()) ? parse(causal.sibling(i), sparseBytesMax) : null;
            if (other == null) {
                continue;
            }
            int order = Long.compare(Math.max(floor, other.origin()), Math.max(floor, union.origin()));
            if (order > 0) {
                union = other;
                registers = other.registers();
            } else if (order == 0) {
                other.raise(registers);
            }
        }
        union.fill(registers, union.isDense());
        HyperLogLog.markStale(union.bytes());
        return union;
    }

    /** Returns null for a sibling that is no valid HyperLogLog. */
    private static @Nullable HyperLogLog parse(Sibling sibling, long sparseBytesMax) {
        int offset = sibling.valueOffset();
        try {
            HyperLogLog counter = new HyperLogLog(
                    Arrays.copyOfRange(sibling.valueArray(), offset, offset + sibling.valueSize()), sparseBytesMax);
            if (!counter.isDense()) {
                counter.eachRun((_, _, _) -> {});
            }
            return counter;
        } catch (CommandException e) {
            return null;
        }
    }
}
