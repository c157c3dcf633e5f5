package io.ringtail.server.web;

import static io.ringtail.server.web.UserReads.bytes;
import static io.ringtail.server.web.UserReads.elements;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.session.Topic;
import io.ringtail.server.status.Shown;
import io.ringtail.server.web.UserReads.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Reads the first elements of each type of collection, for a {@link KeyPreview}. Stateless.
 *
 * <p>No command reads a part of an element. So a large collection is read one element at a time, until
 * {@link #READ_BYTES_MAX} bytes have come. Only the last reply can exceed that bound.
 */
enum Elements {
    HASH(Read.HLEN, "Field", "Value"),
    SET(Read.SCARD, "Member"),
    LIST(Read.LLEN, "Element"),
    SORTED_SET(Read.ZCARD, "Member", "Score"),
    STREAM(Read.XLEN, "ID", "Field", "Value");

    static final int READ_BYTES_MAX = 1 << 20;
    private static final int ROWS_MAX = 50;
    private static final int CELL_BYTES_MAX = 256;

    /** The rows of one command, and where the next command begins; null at the end. */
    private record Step(List<List<byte[]>> rows, @Nullable String next) {}

    final Read length;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    final List<String> columns;

    Elements(Read length, String... columns) {
        this.length = length;
        this.columns = List.of(columns);
    }

    /** Escaped cells. A stream has a row for each field of an entry. */
    List<List<String>> first(UserReads reads, byte[] key, boolean isSmall) {
        List<List<byte[]>> rows = new ArrayList<>();
        String from = this == STREAM ? "-" : "0";
        long readBytes = 0;
        for (int i = 0; i < ROWS_MAX && from != null && rows.size() < ROWS_MAX && readBytes < READ_BYTES_MAX; i++) {
            Step step = step(reads, key, from, isSmall ? ROWS_MAX : 1);
            rows.addAll(step.rows);
            readBytes += step.rows.stream()
                    .flatMap(List::stream)
                    .mapToLong(cell -> cell.length)
                    .sum();
            from = step.next;
        }
        return rows.stream()
                .limit(ROWS_MAX)
                .map(row -> row.stream()
                        .map(cell -> Shown.value(cell, CELL_BYTES_MAX))
                        .toList())
                .toList();
    }

    private Step step(UserReads reads, byte[] key, String from, int count) {
        String counted = Integer.toString(count);
        return switch (this) {
            case HASH -> scanned(reads.run(Read.HSCAN, key, from, "count", counted));
            case SET -> scanned(reads.run(Read.SSCAN, key, from, "count", counted));
            case LIST -> ranked(reads.run(Read.LRANGE, key, from, plus(from, count - 1)), from, count);
            case SORTED_SET ->
                ranked(reads.run(Read.ZRANGE, key, from, plus(from, count - 1), "withscores"), from, count);
            case STREAM -> entries(elements(reads.run(Read.XRANGE, key, from, "+", "count", counted)), count);
        };
    }

    private static String plus(String index, int more) {
        return Integer.toString(Integer.parseInt(index) + more);
    }

    private Step scanned(Reply reply) {
        String cursor = Topic.text(bytes(elements(reply).getFirst()));
        return new Step(rows(elements(reply).getLast(), columns.size()), cursor.equals("0") ? null : cursor);
    }

    private Step ranked(Reply reply, String from, int count) {
        List<List<byte[]>> rows = rows(reply, columns.size());
        return new Step(rows, rows.size() < count ? null : plus(from, count));
    }

    private static Step entries(List<Reply> entries, int count) {
        List<List<byte[]>> rows = new ArrayList<>();
        for (Reply entry : entries) {
            byte[] id = bytes(elements(entry).getFirst());
            rows(elements(entry).getLast(), 2).forEach(pair -> rows.add(List.of(id, pair.getFirst(), pair.getLast())));
        }
        String last = entries.size() < count
                ? null
                : Topic.text(bytes(elements(entries.getLast()).getFirst()));
        // No entry can follow the greatest id, and XRANGE refuses a range that begins behind it.
        boolean isEnd = last == null || last.equals(Long.toUnsignedString(-1) + "-" + Long.toUnsignedString(-1));
        return new Step(rows, isEnd ? null : "(" + last);
    }

    private static List<List<byte[]>> rows(Reply array, int width) {
        return elements(array).stream()
                .map(UserReads::bytes)
                .gather(Gatherers.windowFixed(width))
                .toList();
    }
}
