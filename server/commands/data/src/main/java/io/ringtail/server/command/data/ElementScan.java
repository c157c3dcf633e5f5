package io.ringtail.server.command.data;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.DoubleText;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandTable;
import java.nio.charset.StandardCharsets;
import java.util.stream.LongStream;

/**
 * One call of {@code SSCAN}, {@code HSCAN} or {@code ZSCAN}. A small collection is answered whole.
 * Of another the cursor is a
 * {@link ScanCursor} over the elements' hashes; one call answers all elements of a stretch or none, so an element that is
 * there throughout is answered, once, and nothing is kept between calls.
 *
 * <p>Made for one command; confined to its thread.
 */
final class ElementScan {
    /** Members of a sorted set that is small. */
    private static final int WHOLE_MAX = 128;

    private final OpenCollection collection;
    private final KeyBatch batch;
    private final ScanOptions options;

    private ElementScan(Call call, KeyBatch batch, ScanOptions options) {
        this.collection = call.collection();
        this.batch = batch;
        this.options = options;
    }

    static void register(CommandTable table) {
        table.addRead("zscan", -3, call -> run(call, CollectionType.SORTED_SET, "ZSCAN"))
                .docs("2.8.0", "O(log N) a call", "Walks the members of a sorted set, a batch a call.",
                        "key cursor [MATCH pattern] [COUNT count] [NOSCORES]");
    }

    static void run(Call call, CollectionType type, String name) {
        long fromHash = ScanCommands.cursor(call, 2);
        long next = 0;
        KeyBatch batch = new KeyBatch(name);
        OpenSortedSet sorted = call.trees().sortedSet();
        if (type.isTree() ? call.open(sorted, 1, OpenTree.Purpose.READ) : call.open(type)) {
            ElementScan scan = new ElementScan(call, batch, ScanOptions.of(call, type, false));
            next = type.isTree() ? scan.gather(sorted, fromHash) : scan.gather(fromHash);
        }
        ScanCommands.answer(call.reply(), next, batch);
    }

    /** Gathers matching elements until so many were looked at; answers the cursor to go on with. */
    private long gather(long fromHash) {
        if (!collection.isLarge()) {
            collection.forEach(this::take);
            return 0;
        }
        PausingCursor cursor = collection.scan(fromHash, options.count());
        return ScanCommands.walk(cursor, fromHash, options.count(), batch, MemberKeys::hash, at -> take(cursor, at));
    }

    private long gather(OpenSortedSet set, long fromHash) {
        if (fromHash == 0 && set.size() <= WHOLE_MAX) {
            LongStream.range(0, set.size()).forEach(rank -> take(set.at(rank)));
            return 0;
        }
        long first = set.countBelowHash((int) (fromHash >>> Integer.SIZE));
        long last = fromHash;
        for (long place = first; place < set.size(); place++) {
            long at = (long) set.atHashed(place) << Integer.SIZE;
            if ((place - first >= options.count() || batch.size() >= ScanCommands.MAX_SCAN_BYTES) && at != last) {
                return ScanCursor.at(at);
            }
            last = at;
            take(set);
        }
        return 0;
    }

    private void take(OpenSortedSet at) {
        byte[] score = DoubleText.of(at.score()).getBytes(StandardCharsets.US_ASCII);
        take(at.memberArray(), at.memberOffset(), at.memberSize(), score, 0, score.length);
    }

    private void take(PausingCursor at, long place) {
        Key key = at.key();
        int offset = MemberKeys.memberOffset(key);
        int size = MemberKeys.memberSize(key);
        if (!options.pattern().matches(key.bytes(), offset, size)) {
            return;
        }
        ScanCommands.checkRoom(batch, size, place);
        Record record = collection.header().withoutVoidCounts(at.record());
        if (!options.withValues()) {
            batch.add(key.bytes(), offset, size);
        } else if (record.hasValue()) {
            take(key.bytes(), offset, size, record.valueArray(), record.valueOffset(), record.valueSize());
        } else if (collection.find(key.bytes(), offset, size)) {
            take(key.bytes(), offset, size, collection.valueArray(), collection.valueOffset(), collection.valueSize());
        }
    }

    private void take(byte[] name, int nameOffset, int nameSize, byte[] value, int valueOffset, int valueSize) {
        if (options.pattern().matches(name, nameOffset, nameSize)) {
            batch.add(name, nameOffset, nameSize);
            if (options.withValues()) {
                batch.add(value, valueOffset, valueSize);
            }
        }
    }
}
