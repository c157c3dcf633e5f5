package io.ringtail.search.aggregate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.match.Hit;
import io.ringtail.search.schema.IndexDefinition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A schema and documents for tests of aggregations, with the plumbing that runs a request on them. */
final class SampleIndex {
    record Document(String key, long writtenHlc, double distance, List<Content.Value> values) {}

    final List<Document> documents = new ArrayList<>();
    boolean isOnJson;

    /** The count of a KNN clause that yields {@code d}, or null. */
    Integer nearest;

    int reads;

    /** Adds a document from names and values in turn. Its distance is the lower the later it is added. */
    SampleIndex with(String key, String... namesAndValues) {
        List<Content.Value> values = new ArrayList<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            values.add(new Content.Value(namesAndValues[i].getBytes(UTF_8), namesAndValues[i + 1].getBytes(UTF_8)));
        }
        // Pairs of documents share their time, so that their ids must break the tie.
        documents.add(new Document(key, documents.size() / 2, 1.0 / (1 + documents.size()), values));
        return this;
    }

    AggregatePlan plan(String request) {
        String schema = "SCHEMA $.name AS name TEXT SORTABLE $.age AS age NUMERIC SORTABLE $.city AS city TAG"
                + " $.price AS price NUMERIC $.v AS v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2";
        List<byte[]> words = words(nearest == null ? request : "PARAMS 2 v x DIALECT 2 " + request);
        words.addFirst((nearest == null ? "*" : "*=>[KNN " + nearest + " @v $v AS d]").getBytes(UTF_8));
        return AggregateRequest.plan(
                IndexDefinition.parse("idx", words(isOnJson ? "ON JSON " + schema : schema.replace("$.", ""))), words);
    }

    private static List<byte[]> words(String line) {
        return Arrays.stream(line.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> word.getBytes(UTF_8))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    byte[] part(AggregatePlan plan, List<Document> matches, Allowance allowance) {
        PartialAggregation part = new PartialAggregation(plan, null, allowance);
        Selection selection = plan.loader().selection();
        for (Document match : matches) {
            if (!part.maybeSkip(match.writtenHlc())) {
                reads++;
                List<Content.Value> selected = match.values().stream()
                        .filter(value ->
                                selection.isWhole() || selection.names().contains(new String(value.name(), UTF_8)))
                        .toList();
                byte[] key = match.key().getBytes(UTF_8);
                byte[] id = DocumentId.of(0, key, 0, key.length);
                Hit hit = new Hit(0, id, match.writtenHlc(), 0.5, match.distance(), Datum.Absent.MISSING);
                Content content = new Content(selected, match.writtenHlc(), Long.MAX_VALUE);
                part.add(plan.loader().load(hit, new double[] {match.distance()}, content));
            }
        }
        return part.finish();
    }

    AggregateResult result(String request, Allowance allowance) {
        AggregatePlan plan = plan(request);
        return new AggregateResult(plan, List.of(part(plan, documents, allowance)), false, allowance);
    }

    /** The reply in RESP2, or the error. */
    String run(String request) {
        try {
            return show(2, result(request, Allowance.UNLIMITED)::writeAll);
        } catch (SearchException refused) {
            return refused.getMessage();
        }
    }

    static String show(int protocol, Consumer<ReplyWriter> writing) {
        ReplyWriter writer = new ReplyWriter();
        writer.protocolVersion(protocol);
        writing.accept(writer);
        ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
        decoder.feed(Unpooled.wrappedBuffer(writer.takeBytes()));
        try {
            String shown = show(decoder.next());
            assertThat(decoder.bufferedBytes()).isZero();
            return shown;
        } catch (ProtocolException malformed) {
            throw new AssertionError(malformed);
        }
    }

    private static String show(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk -> bulk.text();
            case Reply.SimpleString simple -> simple.text();
            case Reply.Int number -> Long.toString(number.value());
            case Reply.Nil _ -> "nil";
            case Reply.Array array ->
                array.elements().stream().map(SampleIndex::show).collect(Collectors.joining(" ", "[", "]"));
            case Reply.Map map ->
                map.entries().stream()
                        .map(entry -> show(entry.key()) + "=" + show(entry.value()))
                        .collect(Collectors.joining(" ", "{", "}"));
            default -> throw new AssertionError(reply);
        };
    }
}
