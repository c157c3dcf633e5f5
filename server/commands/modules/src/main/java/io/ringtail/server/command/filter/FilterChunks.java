package io.ringtail.server.command.filter;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * {@code SCANDUMP} and {@code LOADCHUNK}: a filter of any size in chunks. The first chunk has the summary, and the
 * iterator 1. Any other iterator is 1 more than the number of entries in all chunks so far. Filters never lose an
 * entry, so one that changes meanwhile is dumped with all items that it has had throughout. Stateless.
 *
 * <pre>
 *   chunk = format (1) = 1 · type (1) · ( summary (8) … | { key (8) · size (4) · value } … ) · CRC-32C (4)
 * </pre>
 */
public final class FilterChunks {
    private static final CommandException BAD_DATA = new CommandException("ERR received bad data");
    private static final String BAD_ITERATOR = "ERR invalid iterator";
    private static final int FORMAT = 1;
    private static final int HEAD_SIZE = 2;
    private static final int CHUNK_BYTES = 128 << 10;

    private FilterChunks() {}

    /** Answers the next iterator and chunk of an open filter. Returns false, and answers nothing, at the end. */
    public static boolean answerNext(Call call, OpenFilter filter) {
        long iterator = call.integer(2, 0, BAD_ITERATOR);
        if (iterator > filter.size()) {
            return false;
        }
        EntryBytes chunk =
                new EntryBytes().addByte(FORMAT).addByte(filter.type().id());
        if (iterator == 0) {
            Arrays.stream(filter.summary()).forEach(chunk::addLong);
            iterator = 1;
        } else {
            for (; iterator <= filter.size() && chunk.size() < CHUNK_BYTES; iterator++) {
                Tree entry = filter.entries().seek(iterator - 1);
                chunk.add(entry.key()).addInt(entry.valueSize()).add(entry.value());
            }
        }
        chunk.addInt(checksum(chunk.array(), chunk.size()));
        call.reply().arrayHeader(2);
        call.reply().integer(iterator);
        call.reply().bulk(chunk.array(), 0, chunk.size());
        return true;
    }

    /** The first chunk replaces a filter that the key holds. The caller commits. */
    static void load(Call call, OpenFilter filter) {
        boolean isFirst = call.integer(2, 1, BAD_ITERATOR) == 1;
        boolean isThere = filter.open(call, isFirst ? READ : CHANGE);
        if (!isFirst && !isThere) {
            throw OpenFilter.NOT_FOUND;
        }
        ByteBuffer content = contentOf(call.bytes(3), filter);
        if (isFirst) {
            boolean ignored = call.open(filter, 1, REPLACE);
            loadSummary(content, filter);
        } else {
            loadEntries(content, filter);
        }
    }

    private static ByteBuffer contentOf(byte[] chunk, OpenFilter filter) {
        int end = chunk.length - Integer.BYTES;
        check(end >= HEAD_SIZE
                && chunk[0] == FORMAT
                && chunk[1] == filter.type().id());
        check(end <= 2 * CHUNK_BYTES && checksum(chunk, end) == EntryBytes.intAt(chunk, end));
        return ByteBuffer.wrap(chunk, HEAD_SIZE, end - HEAD_SIZE);
    }

    private static void loadSummary(ByteBuffer content, OpenFilter filter) {
        check(content.remaining() == FilterRule.SUMMARY_SIZE * Long.BYTES);
        long[] summary = new long[FilterRule.SUMMARY_SIZE];
        content.asLongBuffer().get(summary);
        check(filter.loadSummary(summary));
    }

    private static void loadEntries(ByteBuffer content, OpenFilter filter) {
        byte[] key = new byte[OpenFilter.KEY_SIZE];
        while (content.hasRemaining()) {
            check(content.remaining() >= key.length + Integer.BYTES);
            int size = content.get(key).getInt();
            check(size >= 0 && size <= content.remaining());
            byte[] value = new byte[size];
            content.get(value);
            check(filter.loadEntry(key, value));
        }
        check(filter.hasFewLayers());
    }

    private static int checksum(byte[] array, int size) {
        CRC32C sum = new CRC32C();
        sum.update(array, 0, size);
        return (int) sum.getValue();
    }

    private static void check(boolean isSo) {
        if (!isSo) {
            throw BAD_DATA;
        }
    }
}
