package io.ringtail.server.search.indexer;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes some indexes equal to the store in one partition, a few keys at a time. It updates the document of each key,
 * and then deletes the documents whose keys are gone. The change list names what changes meanwhile. Confined to the
 * indexer.
 */
final class PartitionScan {
    /** What one step may look at. A document costs as much as {@value #DOCUMENT_COST} keys of no index. */
    static final int STEP_COST = 4096;

    private static final int DOCUMENT_COST = 32;
    private static final int START_COST = 16;

    private final int partition;
    private final long firstToken;
    private final long lastToken;
    private final List<OpenIndex> indexes;

    /** The indexes whose documents are still to be gone over. */
    private final Deque<OpenIndex> unswept;

    /** The last key of the store that was looked at; null when all were. */
    private byte @Nullable [] afterKey = {};

    private byte @Nullable [] afterId;

    PartitionScan(Ring ring, int partition, List<OpenIndex> indexes) {
        this.partition = partition;
        this.indexes = indexes;
        firstToken = ring.firstToken(partition);
        lastToken = ring.lastToken(partition);

        unswept = indexes.stream().filter(OpenIndex::mayHaveStale).collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Whether it may go on: the partition is still here, and so are its indexes. */
    boolean isOf(OpenIndexes open) {
        return indexes.stream().allMatch(index -> index.stored().get(partition) && open.find(index.index()) == index);
    }

    /** Returns what is left of a cost; more than 0 only if the partition is done. */
    int advance(Store store, KeyReader reader, int cost) throws IOException {
        int left = cost - START_COST;
        if (afterKey != null) {
            left = scanKeys(store, reader, afterKey, left);
        }
        while (left > 0 && !unswept.isEmpty()) {
            left = sweep(unswept.element(), reader, left);
        }
        if (left > 0) {
            indexes.forEach(index -> index.noteScanned(partition));
        }
        return left;
    }

    private int scanKeys(Store store, KeyReader reader, byte[] after, int cost) throws IOException {
        int left = cost;
        try (StoreSession session = store.session();
                RecordCursor cursor = session.scanVersionsBehind(after, firstToken, lastToken)) {
            while (left > 0 && cursor.next()) {
                Key key = cursor.key();
                left--;
                for (OpenIndex index : indexes) {
                    if (!key.hasSubkey() && index.index().prefixes().covers(key)) {
                        index.update(reader, KeyReader.idOf(key));
                        left -= DOCUMENT_COST;
                    }
                }
                afterKey = left > 0 ? afterKey : Arrays.copyOf(key.bytes(), key.size());
            }
        }
        afterKey = left > 0 ? null : afterKey;
        return left;
    }

    private int sweep(OpenIndex index, KeyReader reader, int cost) throws IOException {
        int count = Math.ceilDiv(cost, DOCUMENT_COST);
        // A part of the first token comes before all ids of the partition.
        byte[] from = afterId != null
                ? afterId
                : ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) (firstToken >>> Integer.SIZE))
                        .array();
        List<byte[]> ids = index.local().idsAfter(from, count).stream()
                .filter(id -> Long.compareUnsigned(Key.token(id, 0), lastToken) <= 0)
                .toList();
        for (byte[] id : ids) {
            index.update(reader, id);
        }
        afterId = ids.size() < count ? null : ids.getLast();
        if (afterId == null) {
            unswept.remove();
        }
        return cost - ids.size() * DOCUMENT_COST;
    }
}
