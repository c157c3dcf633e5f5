package io.ringtail.search.inquiry;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.content.Content;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.match.Hit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of FT.SEARCH on its way from a node to the client. Immutable.
 *
 * <pre>
 * row  = id:bytes written:i64 score:f64 distance:f64 sort payload:optional count:i32 (name:bytes value:bytes)...
 * sort = 1 number:f64 | 0 text:optional
 * </pre>
 *
 * @param namesAndValues in turn, as parts of the answer in which the row came
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record SearchRow(Hit hit, byte @Nullable [] payload, List<ByteBuffer> namesAndValues) {
    /** A document's number means nothing at another node. */
    private static final int NO_DOC = -1;

    private static final int ROW_BYTES = 160;
    private static final int SLICE_BYTES = 56;

    static void write(AnswerWriter out, Hit hit, byte @Nullable [] payload, List<Content.Value> values) {
        out.bytes(hit.id());
        out.integer(hit.writtenHlc());
        out.number(hit.score());
        out.number(hit.distance());
        out.flag(hit.sortValue() instanceof Datum.Numeric);
        if (hit.sortValue() instanceof Datum.Numeric(double number)) {
            out.number(number);
        } else {
            out.optional(hit.sortValue() instanceof Datum.Text(byte[] text) ? text : null);
        }
        out.optional(payload);
        out.count(values.size());
        for (Content.Value value : values) {
            out.bytes(value.name());
            out.bytes(value.bytes());
        }
    }

    static SearchRow read(AnswerReader in, Allowance allowance) {
        byte[] id = in.bytes();
        in.require(id.length >= Long.BYTES);
        Hit hit = new Hit(NO_DOC, id, in.integer(), in.number(), in.number(), readSortValue(in));
        byte[] payload = in.optional();
        long slices = 2L * in.count();
        allowance.take(ROW_BYTES + id.length + hit.sortValue().heapBytes() + slices * SLICE_BYTES);
        List<ByteBuffer> namesAndValues = new ArrayList<>();
        while (namesAndValues.size() < slices) {
            namesAndValues.add(in.slice());
        }
        return new SearchRow(hit, payload, namesAndValues);
    }

    private static Datum readSortValue(AnswerReader in) {
        if (in.flag()) {
            return Datum.of(in.number());
        }
        byte[] text = in.optional();
        return text == null ? Datum.Absent.MISSING : Datum.of(text);
    }
}
