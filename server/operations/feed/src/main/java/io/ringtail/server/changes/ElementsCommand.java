package io.ringtail.server.changes;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.WholeTrees;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * {@code RT.ELEMENTS}: compares adjacent ranges of a collection with digests, and answers the {@link RangeElement}s of
 * the ranges that differ. One call reads a bounded part. Made for one command; confined to its thread.
 */
public final class ElementsCommand {

    /** What lies beside the last range of a reply. Replies carry the name. */
    public enum Ending {
        /** The range is whole, and elements follow it. */
        MORE,
        /** No element follows. */
        END,
        /** The range was too large. It is answered up to a key. */
        CUT,
        /** The first range of a list was too large. Only its end is answered, because a list grows by pushes. */
        HEADLESS
    }

    private static final int FROM = 2;
    private static final int BYTES_MAX = 256 << 10;
    private static final int SCANNED_ELEMENTS = 2048;
    private static final int STREAM_SUMMARY_COUNT = 6;
    private static final byte STREAM_CONSUMERS = 2;
    private static final byte STREAM_INDEXES = 4;
    private static final byte STREAM_PRODUCERS = 6;
    private static final byte[] NONE = {};

    private final Call call;
    private final byte[] from;

    /** Empty for a range that has its digest. */
    private final List<Optional<byte[]>> answered = new ArrayList<>();

    private final EntryBytes range = new EntryBytes();
    private byte[] bound;
    private long digest;
    private long readBytes;

    /** Members cost more than the entries of a tree, because a quorum has to send them. */
    private int memberCount;

    private Ending ending = Ending.END;
    private byte[] cut = NONE;
    private boolean isOver;

    /** How many ranges are next compared at once with the digests that a tree has cached; 0 if it has none. */
    private int span = 8;

    private ElementsCommand(Call call) {
        this.call = call;
        from = call.bytes(FROM);
        bound = call.bytes(FROM + 1);
    }

    static void register(CommandTable table) {
        table.addRead("rt.elements", -5, call -> new ElementsCommand(call).answer())
                .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT)
                .docs(
                        "ringtail",
                        "0.5.0",
                        "O(N), N elements of the ranges",
                        "Reads the ranges of a collection that a follower lacks.",
                        "key from to digest [to digest ...]");
    }

    private void answer() {
        if (call.count() % 2 == 0) {
            throw CommandException.SYNTAX;
        }
        Key key = call.key(1);
        Record record = call.record();
        CollectionType type = call.data().read(key, record, call.part().bytes(0, 1)) ? record.collectionType() : null;
        if (type == null || type.isOfModule()) {
            call.reply().nullBulk();
            return;
        }
        long expireAtMillis = record.expireAtMillis();
        long version = StateCommand.versionOf(call);
        if (type.isTree()) {
            readTree(key, type);
        } else if (call.open(call.collection(), key, type)) {
            readMembers(call.collection());
        }
        if (!isOver) {
            endRange();
        }
        call.reply().arrayHeader(5 + answered.size());
        call.reply().simpleString(type.title());
        call.reply().integer(expireAtMillis);
        call.reply().integer(version);
        call.reply().simpleString(ending.name());
        call.reply().bulk(cut);
        answered.forEach(each -> each.ifPresentOrElse(call.reply()::bulk, call.reply()::nullBulk));
    }

    private void readTree(Key key, CollectionType type) {
        OpenTree opened = WholeTrees.of(call.trees(), type);
        if (opened.open(key, OpenTree.Purpose.READ) != OpenCollection.Found.COLLECTION) {
            // Another thread has just replaced it.
            throw Pause.LATER.restart();
        }
        Tree tree = opened.entries();
        if (type == CollectionType.SORTED_SET) {
            readRanks(tree, opened.size(), tree.count(), Double.BYTES);
        } else if (type == CollectionType.STREAM) {
            readStream(tree, opened.size());
        } else if (from.length > 0 || call.integer(FROM + 2) == 0 || !readHeadless(tree)) {
            readRanks(tree, 0, tree.count(), Integer.MAX_VALUE);
        }
    }

    /** Returns false if the first range is small. */
    private boolean readHeadless(Tree list) {
        long end = bound.length == 0 ? list.count() : rank(list, bound);
        long first = end;
        long bytes = 0;
        while (first > 0 && (bytes < BYTES_MAX || end - first < 2)) {
            bytes += list.seek(--first).entrySize();
        }
        if (bytes < BYTES_MAX) {
            return false;
        }
        for (long rank = first; rank < end; rank++) {
            digest += add(list.seek(rank), Integer.MAX_VALUE);
        }
        answered.add(Optional.of(range.copy()));
        stop(first > 0 ? Ending.HEADLESS : end < list.count() ? Ending.MORE : Ending.END);
        return true;
    }

    private void readStream(Tree tree, long length) {
        readRanks(tree, 0, length, Integer.MAX_VALUE);
        byte[] key = new byte[RangeElement.STREAM_SUMMARY_KEY_SIZE];
        Arrays.fill(key, 1, key.length, (byte) 0xFF);
        EntryBytes summary = new EntryBytes();
        IntStream.range(0, STREAM_SUMMARY_COUNT).forEach(i -> summary.addLong(tree.summary(i)));
        offer(key, summary.copy());
        if (!isOver) {
            long consumers = rank(tree, STREAM_CONSUMERS);
            long pending = rank(tree, (byte) (STREAM_CONSUMERS + 1));
            readRanks(tree, length, consumers, Integer.MAX_VALUE);
            readRanks(tree, consumers, pending, 0);
            readRanks(tree, pending, rank(tree, STREAM_INDEXES), Integer.MAX_VALUE);
            readRanks(tree, rank(tree, STREAM_PRODUCERS), tree.count(), 0);
        }
    }

    private static long rank(Tree tree, byte... key) {
        return key.length == 0 ? 0 : tree.rank(new EntryBytes().add(key));
    }

    private void readRanks(Tree tree, long first, long end, int valueSizeMax) {
        for (long rank = Math.max(first, rank(tree, from));
                rank < end && reaches(tree.seek(rank).keyArray(), tree.keyOffset(), tree.keySize());
                rank++) {
            rank = range.size() == 0 ? skipEqualRanges(tree, rank, end, valueSizeMax) : rank;
            if (reaches(tree.seek(rank).keyArray(), tree.keyOffset(), tree.keySize())) {
                digest += add(tree, valueSizeMax);
            }
        }
    }

    /** Gallops from the first entry of a range. Returns the rank at which entries have to be read. */
    private long skipEqualRanges(Tree tree, long first, long end, int valueSizeMax) {
        long rank = first;
        while (span > 0 && !isOver) {
            int at = FROM + 1 + 2 * answered.size();
            span = Math.min(span, (call.count() - at) / 2);
            long to = rank(tree, call.bytes(at + 2 * span - 2));
            boolean isWithin = rank < to && to < end;
            OptionalLong found = !isWithin
                    ? OptionalLong.empty()
                    : tree.cachedDigest(rank, to, entry -> {
                        long hash = add(entry, valueSizeMax);
                        range.truncate(0);
                        return hash;
                    });
            if (found.equals(OptionalLong.of(IntStream.range(0, span)
                    .mapToLong(i -> call.integer(at + 2 * i + 1))
                    .sum()))) {
                answered.addAll(Collections.nCopies(span, Optional.empty()));
                beginRange();
                rank = to;
                span *= 2;
            } else if (isWithin && found.isEmpty()) {
                span = 0;
                if (rank > first) {
                    stop(Ending.MORE);
                }
            } else if (span == 1) {
                break;
            } else {
                span /= 2;
            }
        }
        return rank;
    }

    private void readMembers(OpenCollection members) {
        if (!members.isLarge()) {
            SortedMap<byte[], byte[]> sorted = new TreeMap<>(Arrays::compareUnsigned);
            members.forEach(visitor(members, sorted::put));
            sorted.forEach(this::offer);
            return;
        }
        long fromHash = EntryBytes.longAt(Arrays.copyOf(from, Long.BYTES), 0);
        OpenCollection.Visitor visitor = visitor(members, this::offer);
        try (PausingCursor cursor = members.scan(fromHash, SCANNED_ELEMENTS)) {
            long lastHash = fromHash;
            do {
                cursor.pauseAfter(SCANNED_ELEMENTS);
                while (!isOver && cursor.next()) {
                    lastHash = MemberKeys.hash(cursor.key());
                    memberCount++;
                    members.visit(cursor, visitor);
                }
            } while (!isOver && cursor.isPaused() && Long.compareUnsigned(cursor.pausedAt(), lastHash) <= 0);
            if (!isOver && cursor.isPaused()) {
                byte[] place = new EntryBytes().addLong(cursor.pausedAt()).copy();
                if (reaches(place, 0, place.length)) {
                    cutAt(place);
                }
            }
        }
    }

    private static OpenCollection.Visitor visitor(OpenCollection members, BiConsumer<byte[], byte[]> taker) {
        return (name, nameOffset, nameSize, value, offset, size) -> taker.accept(
                ByteBuffer.allocate(Long.BYTES + nameSize)
                        .putLong(MemberKeys.hash(name, nameOffset, nameSize))
                        .put(name, nameOffset, nameSize)
                        .array(),
                ByteBuffer.allocate(Long.BYTES + size)
                        .putLong(members.endMillis())
                        .put(value, offset, size)
                        .array());
    }

    private void offer(byte[] key, byte[] value) {
        if (Arrays.compareUnsigned(key, from) >= 0 && reaches(key, 0, key.length)) {
            int start = range.size();
            range.addInt(key.length).add(key).addInt(value.length).add(value);
            digest += MemberKeys.hash(range.array(), start, range.size() - start);
        }
    }

    /** Returns the hash of the entry. */
    private long add(Tree entry, int valueSizeMax) {
        int start = range.size();
        int size = Math.min(valueSizeMax, entry.valueSize());
        range.addInt(entry.keySize()).add(entry.keyArray(), entry.keyOffset(), entry.keySize());
        range.addInt(size).add(entry.valueArray(), entry.valueOffset(), size);
        return MemberKeys.hash(range.array(), start, range.size() - start);
    }

    /** Ends the ranges before a key. Returns whether the reply has room for that key. */
    private boolean reaches(byte[] key, int offset, int size) {
        while (!isOver
                && bound.length > 0
                && Arrays.compareUnsigned(key, offset, offset + size, bound, 0, bound.length) >= 0) {
            endRange();
            beginRange();
        }
        if (!isOver && range.size() >= BYTES_MAX) {
            cutAt(Arrays.copyOfRange(key, offset, offset + size));
        }
        return !isOver;
    }

    private void beginRange() {
        int next = FROM + 1 + 2 * answered.size();
        if (next == call.count() || readBytes >= BYTES_MAX || memberCount >= SCANNED_ELEMENTS * 3 / 4) {
            stop(Ending.MORE);
        } else {
            bound = call.bytes(next);
        }
    }

    private void endRange() {
        boolean isSame = digest == call.integer(FROM + 2 + 2 * answered.size());
        answered.add(isSame ? Optional.empty() : Optional.of(range.copy()));
        readBytes += range.size();
        range.truncate(0);
        digest = 0;
    }

    /** Only the first range is cut. A later one may fit into the next call. */
    private void cutAt(byte[] key) {
        stop(answered.isEmpty() ? Ending.CUT : Ending.MORE);
        if (answered.isEmpty()) {
            answered.add(Optional.of(range.copy()));
            cut = key;
        }
    }

    private void stop(Ending reason) {
        ending = reason;
        isOver = true;
    }
}
