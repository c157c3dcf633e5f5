package io.ringtail.search.inquiry;

import io.ringtail.protocol.DoubleText;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.answer.RowsReply;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitOrder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The reply to FT.SEARCH, in RESP2 or RESP3. Immutable. */
record SearchReply(Set<Part> parts, HitOrder order, long total, List<SearchRow> rows, double scoreDivisor)
        implements SearchResult.Whole {
    /** What a row has beside its key, in the order of the reply. */
    enum Part {
        SCORE,
        PAYLOAD,
        SORT_KEY,
        FIELDS
    }

    @Override
    public void write(ReplyWriter reply) {
        RowsReply<SearchRow> frame = new RowsReply<>();
        frame.addPart("id", row -> reply.bulk(DocumentId.key(row.hit().id())));
        for (Part part : parts) {
            switch (part) {
                case SCORE ->
                    frame.addPart("score", row -> reply.doubleValue(row.hit().score() / scoreDivisor));
                case PAYLOAD -> frame.addPart("payload", row -> bulkOrNull(row.payload(), reply));
                case SORT_KEY -> frame.addPart("sortkey", row -> bulkOrNull(sortKey(row.hit()), reply));
                case FIELDS -> frame.addPart("extra_attributes", row -> writeFields(row.namesAndValues(), reply));
            }
        }
        frame.write(reply, total, rows);
    }

    private static void writeFields(List<ByteBuffer> namesAndValues, ReplyWriter reply) {
        reply.mapHeader(namesAndValues.size() / 2);
        namesAndValues.forEach(each -> reply.bulk(each.array(), each.arrayOffset(), each.remaining()));
    }

    /** A number has {@code #} before it, and a text has {@code $}. */
    private byte @Nullable [] sortKey(Hit hit) {
        if (order instanceof HitOrder.ByScore) {
            return null;
        }
        return switch (hit.sortValue()) {
            case Datum.Numeric(double number) -> ("#" + DoubleText.of(number)).getBytes(StandardCharsets.US_ASCII);
            case Datum.Text(byte[] text) ->
                ByteBuffer.allocate(1 + text.length).put((byte) '$').put(text).array();
            case Datum.Absent _, Datum.Items _ -> null;
        };
    }

    private static void bulkOrNull(byte @Nullable [] value, ReplyWriter reply) {
        if (value == null) {
            reply.nullBulk();
        } else {
            reply.bulk(value);
        }
    }
}
