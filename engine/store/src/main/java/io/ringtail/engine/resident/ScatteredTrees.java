package io.ringtail.engine.resident;

import io.ringtail.engine.tree.ResidentTree;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * The trees that must not be resident, because their changes are scattered over more leaves than the budget holds. A
 * resident would write a whole leaf for each change. The stored Bε-tree passes changes down in batches, and takes
 * nothing of the budget. A mistake here costs only speed, so a token stands for its key. Guarded by their stripe.
 */
final class ScatteredTrees {
    /** The stored tree writes a change about so many times, on its way from the root to a leaf. */
    private static final int AMPLIFICATION = 14;

    private static final int LEAVES_MIN = 64;
    private static final int COUNT_MAX = 1024;
    private static final int ENTRY_BYTES = 128;

    /** After so long a tree gets another try, if it might fit. Other trees may have taken the room. */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** @param count the most entries that a stored root has had since. A resident may have had far more in its chain */
    private record Noted(long count, long nanos) {}

    private final SequencedMap<Long, Noted> byToken = new LinkedHashMap<>();
    private final ResidentHost host;
    private final long budgetBytes;

    ScatteredTrees(ResidentHost host, long budgetBytes) {
        this.host = host;
        this.budgetBytes = budgetBytes;
    }

    /** Judges a tree whose changed leaves have to be written for want of memory. Returns whether it is scattered. */
    boolean maybeAdd(long token, ResidentTree tree, long deltaBytes) {
        // A tiny budget, as in the simulation, has tiny leaves and few of them.
        boolean isScattered = budgetBytes < ResidentStripe.TINY_BUDGET_BYTES
                ? tree.changedLeafCount() > 2 && tree.changedBytes() > 2 * deltaBytes
                : tree.changedLeafCount() >= LEAVES_MIN && tree.changedBytes() > AMPLIFICATION * deltaBytes;
        if (isScattered) {
            add(token);
        }
        return isScattered;
    }

    void add(long token) {
        byToken.putLast(token, new Noted(0, host.nanos()));
        if (byToken.size() > COUNT_MAX) {
            byToken.pollFirstEntry();
        }
    }

    /** @param root the tree's stored root, without a chain */
    boolean has(long token, ByteBuffer root) {
        Noted noted = byToken.isEmpty() ? null : byToken.get(token);
        if (noted == null) {
            return false;
        }
        long count = ResidentTree.countOf(root);
        if (2 * count < noted.count
                || (count * ENTRY_BYTES < budgetBytes && host.nanos() - noted.nanos > RETRY_NANOS)) {
            byToken.remove(token);
            return false;
        }
        if (count > noted.count) {
            byToken.put(token, new Noted(count, noted.nanos));
        }
        return true;
    }
}
