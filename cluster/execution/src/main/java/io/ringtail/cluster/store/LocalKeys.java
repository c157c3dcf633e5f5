package io.ringtail.cluster.store;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.scan.KeyFilter;
import io.ringtail.cluster.scan.SlotCells;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.SlotChanges;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Finds keys for the commands of a transaction before the transaction takes the exclusive section. Within the section
 * only hash slots that have changed since are scanned. Belongs to a {@link StoreSource}; confined to its thread.
 */
public final class LocalKeys {
    /** Bytes of keys that are kept for one transaction, and what each takes besides. */
    private static final int KEPT_BYTES_MAX = 256 << 20;

    private static final int KEY_OVERHEAD = 24;

    /**
     * How often slots that have changed during the scan are scanned outside before the rest is left for within, and how
     * few are left at once.
     */
    private static final int ROUNDS = 8;

    private static final int FEW_SLOTS = 16;

    private record Question(int database, KeyFilter filter) {}

    private final Source source;
    private final CriticalSection section;
    private final SlotChanges changes;
    private final Map<Question, SlotCells> found = new HashMap<>();
    private int keptBytes;

    LocalKeys(Source source, CriticalSection section, SlotChanges changes) {
        this.source = source;
        this.section = section;
        this.changes = changes;
    }

    /** The transaction has ended. */
    public void forget() {
        if (!found.isEmpty()) {
            found.clear();
            keptBytes = 0;
        }
    }

    /** Finds keys now, so that {@link #give} reads only the slots that have changed since. */
    public void find(int database, KeyFilter filter) {
        Question question = new Question(database, filter);
        changes.keepTokens();
        SlotCells cells = found.computeIfAbsent(question, _ -> new SlotCells(changes, key -> keeps(filter, key)));
        try {
            int rounds = 0;
            while (refresh(database, cells) > FEW_SLOTS && ++rounds < ROUNDS) {
                continue;
            }
        } catch (QuorumException e) {
            // The command meets it, too, and says so.
            found.remove(question);
        }
    }

    private int refresh(int database, SlotCells cells) {
        return cells.refreshAll(section.nowMillis(), (from, through) -> source.scan(database, from, through));
    }

    /** See {@link Source#eachKey}. False, and nothing done, if the keys were not found ahead. */
    boolean give(int database, KeyFilter filter, Consumer<Key> taker) {
        SlotCells cells = found.get(new Question(database, filter));
        if (cells == null) {
            return false;
        }
        int ignored = refresh(database, cells);
        Key key = new Key();
        for (int slot = 0; slot < HashSlot.COUNT; slot++) {
            for (byte[] userKey : cells.listedIn(slot)) {
                taker.accept(key.set(database, userKey));
            }
        }
        return true;
    }

    /** Whether a key is asked for. Its memory is counted then. */
    private boolean keeps(KeyFilter filter, Key key) {
        if (!filter.takes(key.bytes(), key.userKeyOffset(), key.userKeySize())) {
            return false;
        }
        keptBytes += key.userKeySize() + KEY_OVERHEAD;
        if (keptBytes > KEPT_BYTES_MAX) {
            throw new QuorumException("ERR the keys are too many for a transaction");
        }
        return true;
    }
}
