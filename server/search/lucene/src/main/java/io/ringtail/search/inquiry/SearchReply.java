package io.ringtail.search.inquiry;

import io.ringtail.protocol.DoubleText;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitOrder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reply to FT.SEARCH, in RESP2 or RESP3. Immutable. */
record SearchReply(SearchRequest request, long total, List<SearchRow> rows) implements SearchResult.Whole {
    @Override
    public void write(ReplyWriter reply) {
        if (reply.protocolVersion() == 2) {
            reply.arrayHeader(1 + rows.size() * (1 + request.parts().size()));
            reply.integer(total);
            rows.forEach(row -> writeParts(row, reply));
            return;
        }
        reply.mapHeader(5);
        reply.simpleString("attributes");
        reply.arrayHeader(0);
        reply.simpleString("format");
        reply.simpleString("STRING");
        reply.simpleString("results");
        reply.arrayHeader(rows.size());
        for (SearchRow row : rows) {
            reply.mapHeader(2 + request.parts().size());
            writeParts(row, reply);
            reply.simpleString("values");
            reply.arrayHeader(0);
        }
        reply.simpleString("total_results");
        reply.integer(total);
        reply.simpleString("warning");
        reply.arrayHeader(0);
    }

    private void writeParts(SearchRow row, ReplyWriter reply) {
        byte[] id = row.hit().id();
        label("id", reply);
        reply.bulk(id, Long.BYTES, id.length - Long.BYTES);
        if (request.has(SearchRequest.Part.SCORE)) {
            label("score", reply);
            reply.doubleValue(row.hit().score());
        }
        if (request.has(SearchRequest.Part.PAYLOAD)) {
            label("payload", reply);
            bulkOrNull(row.payload(), reply);
        }
        if (request.has(SearchRequest.Part.SORT_KEY)) {
            label("sortkey", reply);
            bulkOrNull(sortKey(row.hit()), reply);
        }
        if (request.has(SearchRequest.Part.FIELDS)) {
            label("extra_attributes", reply);
            reply.mapHeader(row.namesAndValues().size() / 2);
            for (ByteBuffer part : row.namesAndValues()) {
                reply.bulk(part.array(), part.arrayOffset(), part.remaining());
            }
        }
    }

    /** A number has {@code #} before it, and a text has {@code $}. */
    private byte @Nullable [] sortKey(Hit hit) {
        if (request.matching().order() instanceof HitOrder.ByScore) {
            return null;
        }
        return switch (hit.sortValue()) {
            case Datum.Numeric(double number) -> ("#" + DoubleText.of(number)).getBytes(StandardCharsets.US_ASCII);
            case Datum.Text(byte[] text) ->
                ByteBuffer.allocate(1 + text.length).put((byte) '$').put(text).array();
            case Datum.Absent _, Datum.Items _ -> null;
        };
    }

    private static void label(String name, ReplyWriter reply) {
        if (reply.protocolVersion() == 3) {
            reply.simpleString(name);
        }
    }

    private static void bulkOrNull(byte @Nullable [] value, ReplyWriter reply) {
        if (value == null) {
            reply.nullBulk();
        } else {
            reply.bulk(value);
        }
    }
}
