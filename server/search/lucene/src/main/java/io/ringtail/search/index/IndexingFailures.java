package io.ringtail.search.index;

import io.ringtail.search.content.DocumentId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often a key was kept out of an index. The counts are kept by hash slot, so that the nodes of a cluster can
 * add theirs up without counting a replica twice. The indexer writes, and any thread reads. Guarded by {@code this}.
 */
public final class IndexingFailures {
    /** Of the key that is remembered. */
    private static final int KEY_BYTES_MAX = 1024;

    private static final int RECENT_WRITES_MAX = 256;

    /** The latest failure since the index was opened. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Latest(String reason, byte[] key) {}

    private final Map<Integer, Long> countsBySlot = new TreeMap<>();
    private final SequencedSet<Long> recentWrites = new LinkedHashSet<>();
    private @Nullable Latest latest;

    /** @param stored what {@link #encode} has returned */
    IndexingFailures(String stored) {
        ByteBuffer entries = ByteBuffer.wrap(HexFormat.of().parseHex(stored));
        while (entries.hasRemaining()) {
            countsBySlot.put((int) entries.getShort(), entries.getLong());
        }
    }

    /** @param write tells the writes of one key apart. A scan and the change list may both bring the same write */
    synchronized void count(byte[] id, long write, String reason) {
        if (!recentWrites.add(write * 31 + Arrays.hashCode(id))) {
            return;
        }
        if (recentWrites.size() > RECENT_WRITES_MAX) {
            recentWrites.removeFirst();
        }
        countsBySlot.merge(DocumentId.slot(id), 1L, Long::sum);
        byte[] key = DocumentId.key(id);
        latest = new Latest(reason, Arrays.copyOf(key, Math.min(key.length, KEY_BYTES_MAX)));
    }

    /** @param slots null for all */
    public synchronized long countIn(@Nullable BitSet slots) {
        return countsBySlot.entrySet().stream()
                .filter(entry -> slots == null || slots.get(entry.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    public synchronized @Nullable Latest latest() {
        return latest;
    }

    synchronized String encode() {
        ByteBuffer entries = ByteBuffer.allocate(countsBySlot.size() * (Short.BYTES + Long.BYTES));
        countsBySlot.forEach(
                (slot, count) -> entries.putShort(slot.shortValue()).putLong(count));
        return HexFormat.of().formatHex(entries.array());
    }
}
