package io.ringtail.search.answer;

import io.ringtail.protocol.ReplyWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The frame around the rows of FT.SEARCH and FT.AGGREGATE. A row is a map in RESP3. In RESP2 the values of all rows
 * follow the total in one array. Confined to the thread that writes the reply.
 */
public final class RowsReply<R> {
    private final Map<String, Consumer<R>> parts = new LinkedHashMap<>();

    /** Gives each row one more value. */
    public void addPart(String name, Consumer<R> writer) {
        parts.put(name, writer);
    }

    public void write(ReplyWriter reply, long total, List<R> rows) {
        if (reply.protocolVersion() == 2) {
            reply.arrayHeader(1 + rows.size() * parts.size());
            reply.integer(total);
            rows.forEach(row -> parts.values().forEach(writer -> writer.accept(row)));
            return;
        }
        reply.mapHeader(5);
        reply.simpleString("attributes");
        reply.arrayHeader(0);
        reply.simpleString("format");
        reply.simpleString("STRING");
        reply.simpleString("results");
        reply.arrayHeader(rows.size());
        for (R row : rows) {
            reply.mapHeader(1 + parts.size());
            parts.forEach((name, writer) -> {
                reply.simpleString(name);
                writer.accept(row);
            });
            reply.simpleString("values");
            reply.arrayHeader(0);
        }
        reply.simpleString("total_results");
        reply.integer(total);
        reply.simpleString("warning");
        reply.arrayHeader(0);
    }
}
