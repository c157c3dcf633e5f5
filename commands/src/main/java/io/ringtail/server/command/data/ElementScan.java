package io.ringtail.server.command.data;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.DoubleText;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.GlobPattern;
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
    private static final int DEFAULT_COUNT = 10;

    /** Members of a sorted set that is small. */
    private static final int WHOLE_MAX = 128;
    /** Elements that one call looks at, whatever COUNT asks for. */
    private static final int MAX_COUNT = 1 << 20;
    /** A call stops once its elements are so many bytes. */
    private static final int MAX_BYTES = KeyBatch.MAX_BYTES / 4;

    private final Call call;
    private final OpenCollection collection;
    private final KeyBatch batch;
    private int count = DEFAULT_COUNT;
    private GlobPattern pattern = new GlobPattern(new byte[] {'*'});
    private boolean withValues;

    private ElementScan(Call call, CollectionType type, String instead) {
        this.call = call;
        this.collection = call.collection();
        this.batch = new KeyBatch(instead);
        this.withValues = type.hasValues();
    }

    static void register(CommandTable table) {
        table.add("zscan", -3, call -> run(call, CollectionType.SORTED_SET, "ZSCAN"))
                .flags(CommandFlag.READONLY)
                .keys(1, 1, 1)
                .docs("sorted-set", "2.8.0", "O(log N) a call", "Walks the members of a sorted set, a batch a call.",
                        "key cursor [MATCH pattern] [COUNT count] [NOSCORES]");
    }

    static void run(Call call, CollectionType type, String name) {
        long fromHash = ScanCommands.cursor(call, 2);
        long next = 0;
        ElementScan scan = new ElementScan(call, type, name);
        OpenSortedSet sorted = call.trees().sortedSet();
        if (type.isTree() ? call.open(sorted, 1, OpenTree.Purpose.READ) : call.open(type)) {
            scan.readOptions(type);
            next = type.isTree() ? scan.gather(sorted, fromHash) : scan.gather(fromHash);
        }
        ReplyWriter reply = call.reply();
        reply.arrayHeader(2);
        reply.bulk(Long.toString(next));
        scan.batch.writeTo(reply);
    }

    private void readOptions(CollectionType type) {
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "NOVALUES")) {
                if (type != CollectionType.HASH) {
                    throw ScanCommands.NOVALUES_OF_NO_HASH;
                }
                withValues = false;
                continue;
            }
            if (call.is(i, "NOSCORES")) {
                if (type != CollectionType.SORTED_SET) {
                    throw new CommandException("ERR NOSCORES option can only be used in ZSCAN");
                }
                withValues = false;
                continue;
            }
            if (i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            }
            i++;
            if (call.is(i - 1, "COUNT")) {
                long asked = call.integer(i);
                if (asked < 1) {
                    throw CommandException.SYNTAX;
                }
                count = (int) Math.min(asked, MAX_COUNT);
            } else if (call.is(i - 1, "MATCH")) {
                pattern = new GlobPattern(call.bytes(i));
            } else {
                throw CommandException.SYNTAX;
            }
        }
    }

    /** Gathers matching elements until so many were looked at; answers the cursor to go on with. */
    private long gather(long fromHash) {
        if (!collection.isLarge()) {
            collection.forEach(this::take);
            return 0;
        }
        try (PausingCursor cursor = collection.scan(fromHash)) {
            int seen = 0;
            long last = fromHash;
            cursor.pauseAfter(ScanCommands.passedMax(count));
            while (true) {
                if (cursor.next()) {
                    long at = MemberKeys.hash(cursor.key());
                    if ((seen >= count || batch.size() >= MAX_BYTES) && ScanCursor.isInLaterStretch(at, last)) {
                        return ScanCursor.at(at);
                    }
                    last = at;
                    seen++;
                    take(cursor, at);
                } else if (!cursor.isPaused()) {
                    return 0;
                } else if (ScanCursor.isInLaterStretch(cursor.pausedAt(), last)) {
                    return ScanCursor.at(cursor.pausedAt());
                } else {
                    cursor.pauseAfter(ScanCommands.passedMax(count));
                }
            }
        }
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
            if ((place - first >= count || batch.size() >= MAX_BYTES) && at != last) {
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
        if (!pattern.matches(key.bytes(), offset, size)) {
            return;
        }
        ScanCommands.checkRoom(batch, size, place);
        Record record = collection.header().withoutVoidCounts(at.record());
        if (!withValues) {
            batch.add(key.bytes(), offset, size);
        } else if (record.hasValue()) {
            take(key.bytes(), offset, size, record.valueArray(), record.valueOffset(), record.valueSize());
        } else if (collection.find(key.bytes(), offset, size)) {
            take(key.bytes(), offset, size, collection.valueArray(), collection.valueOffset(), collection.valueSize());
        }
    }

    private void take(byte[] name, int nameOffset, int nameSize, byte[] value, int valueOffset, int valueSize) {
        if (pattern.matches(name, nameOffset, nameSize)) {
            batch.add(name, nameOffset, nameSize);
            if (withValues) {
                batch.add(value, valueOffset, valueSize);
            }
        }
    }
}
