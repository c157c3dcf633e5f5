package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.netty.buffer.Unpooled;
import io.ringtail.protocol.DoubleText;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.search.content.Content;
import io.ringtail.search.content.ContentSource;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.index.IndexHome;
import io.ringtail.search.index.LocalIndex;
import io.ringtail.search.match.Scope;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the server: one map of keys, and some nodes that index all of them and answer for a share of the slots.
 * Commands are lines of words. Backticks quote a word, {@code f32:1,2} is a vector and {@code hex:ff} is any bytes.
 * Replies come back as text, in which bytes are characters of ISO 8859-1.
 */
final class SampleCluster implements AutoCloseable, ContentSource {
    private record Stored(
            Map<String, byte[]> fields, @Nullable JsonElement json, long writtenHlc) {}

    final IndexDefinition definition;
    final List<LocalIndex> nodes = new ArrayList<>();
    private final IndexHome home;
    private final Map<String, Stored> keys = new HashMap<>();
    private long clock;

    /** While it is set, writes reach the store and not the indexes. */
    boolean isAhead;

    int protocolVersion = 2;
    int reads;
    Allowance allowance = Allowance.UNLIMITED;

    SampleCluster(String definition) throws IOException {
        this(IndexDefinition.parse("idx", words(definition)), 1, IndexHome.inMemory());
    }

    SampleCluster(IndexDefinition definition, int nodeCount, IndexHome home) throws IOException {
        this.definition = definition;
        this.home = home;
        for (int node = 0; node < nodeCount; node++) {
            nodes.add(home.open("node" + node, definition));
        }
    }

    static List<byte[]> words(String line) {
        List<byte[]> words = new ArrayList<>();
        String[] parts = line.split("`", -1);
        for (int i = 0; i < parts.length; i++) {
            if (i % 2 == 1) {
                words.add(parts[i].getBytes(StandardCharsets.UTF_8));
            } else {
                Stream.of(parts[i].split("\\s+"))
                        .filter(word -> !word.isEmpty())
                        .forEach(word -> words.add(word(word)));
            }
        }
        return words;
    }

    private static byte[] word(String word) {
        if (word.startsWith("f32:")) {
            String[] elements = word.substring(4).split(",");
            ByteBuffer blob = ByteBuffer.allocate(Float.BYTES * elements.length).order(ByteOrder.LITTLE_ENDIAN);
            Stream.of(elements).forEach(element -> blob.putFloat(Float.parseFloat(element)));
            return blob.array();
        }
        return word.startsWith("hex:")
                ? HexFormat.of().parseHex(word.substring(4))
                : word.getBytes(StandardCharsets.UTF_8);
    }

    static byte[] id(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return DocumentId.of(key.hashCode() * 0x9E3779B97F4A7C15L, bytes, 0, bytes.length);
    }

    /** Replaces a hash. */
    void hash(String key, String fieldsAndValues) throws IOException {
        Map<String, byte[]> fields = new LinkedHashMap<>();
        List<byte[]> words = words(fieldsAndValues);
        for (int i = 0; i < words.size(); i += 2) {
            fields.put(new String(words.get(i), StandardCharsets.ISO_8859_1), words.get(i + 1));
        }
        keys.put(key, new Stored(fields, null, ++clock));
        index(key);
    }

    void json(String key, String text) throws IOException {
        keys.put(key, new Stored(Map.of(), JsonParser.parseString(text), ++clock));
        index(key);
    }

    void delete(String key) throws IOException {
        keys.remove(key);
        index(key);
    }

    /** Commits the index of a node, and opens it again. */
    void restart(int node) throws IOException {
        nodes.get(node).commit(Map.of());
        nodes.get(node).close();
        nodes.set(node, home.open("node" + node, definition));
    }

    private void index(String key) throws IOException {
        for (LocalIndex node : isAhead ? List.<LocalIndex>of() : nodes) {
            node.update(id(key), select(id(key), definition.indexed()), 0);
        }
    }

    @Override
    public boolean mayBeAhead() {
        return isAhead;
    }

    @Override
    public @Nullable Content read(byte[] id, Selection selection) {
        reads++;
        return select(id, selection);
    }

    private @Nullable Content select(byte[] id, Selection selection) {
        Stored stored = keys.get(new String(DocumentId.key(id), StandardCharsets.UTF_8));
        if (stored == null) {
            return null;
        }
        List<Content.Value> values = new ArrayList<>();
        stored.fields().forEach((name, value) -> {
            if (selection.isWhole() || selection.names().contains(name)) {
                values.add(new Content.Value(name.getBytes(StandardCharsets.ISO_8859_1), value));
            }
        });
        if (stored.json() != null) {
            Stream.concat(selection.isWhole() ? Stream.of("$") : Stream.of(), selection.names().stream())
                    .forEach(path -> values.add(new Content.Value(
                            path.getBytes(StandardCharsets.UTF_8),
                            matches(stored.json(), path).toString().getBytes(StandardCharsets.UTF_8))));
        }
        return new Content(values, stored.writtenHlc(), Long.MAX_VALUE);
    }

    /** Knows the paths {@code $}, {@code $.name} and {@code $.name[*]}. */
    private static JsonArray matches(JsonElement document, String path) {
        JsonElement found = path.length() < 2
                ? document
                : document.getAsJsonObject().get(path.substring(2).replace("[*]", ""));
        JsonArray matches = new JsonArray();
        if (found != null && found.isJsonArray() && path.endsWith("[*]")) {
            matches.addAll(found.getAsJsonArray());
        } else if (found != null) {
            matches.add(found);
        }
        return matches;
    }

    /** Runs SEARCH, AGGREGATE, TAGVALS or INFO. */
    String run(String line) throws IOException {
        List<byte[]> words = words(line);
        try {
            return run(parse(new String(words.getFirst(), StandardCharsets.UTF_8), words.subList(1, words.size())));
        } catch (SearchException refused) {
            return "-" + refused.getMessage();
        }
    }

    Inquiry parse(String command, List<byte[]> words) {
        return switch (command) {
            case "SEARCH" -> Inquiries.search(definition, words);
            case "AGGREGATE" -> Inquiries.aggregate(definition, words);
            case "TAGVALS" -> Inquiries.tagValues(definition, words);
            case "EXPLAIN" -> Inquiries.explain(definition, words, true);
            case "SPELLCHECK" -> Inquiries.spelling(definition, words, Map.of("slang", words("Lore lorm")));
            default -> Inquiries.info(definition, 0, 0, 128);
        };
    }

    String run(Inquiry inquiry) throws IOException {
        return text(inquiry.combine(answers(inquiry), false, allowance));
    }

    List<byte[]> answers(Inquiry inquiry) throws IOException {
        return answers(inquiry, null);
    }

    List<byte[]> answers(Inquiry inquiry, byte @Nullable [] batchStart) throws IOException {
        List<byte[]> answers = new ArrayList<>();
        for (int node = 0; node < nodes.size(); node++) {
            BitSet slots = new BitSet();
            slots.set(node * DocumentId.SLOT_COUNT / nodes.size(), (node + 1) * DocumentId.SLOT_COUNT / nodes.size());
            nodes.get(node).show();
            Scope scope = new Scope(
                    nodes.size() == 1 ? null : slots, this, allowance, 1, Integer.MAX_VALUE, List.of(), batchStart);
            answers.add(nodes.get(node).read(snapshot -> inquiry.answer(snapshot, scope)));
        }
        return answers;
    }

    String text(SearchResult result) {
        ReplyWriter writer = new ReplyWriter();
        writer.protocolVersion(protocolVersion);
        switch (result) {
            case SearchResult.Whole whole -> whole.write(writer);
            case SearchResult.Paged paged -> paged.rows().writeNext(writer, 0);
        }
        ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);
        decoder.feed(Unpooled.wrappedBuffer(writer.takeBytes()));
        try {
            String text = text(Objects.requireNonNull(decoder.next(), "the reply is incomplete"));
            assertThat(decoder.bufferedBytes()).as("bytes behind the reply").isZero();
            return text;
        } catch (ProtocolException e) {
            throw new AssertionError(e);
        }
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk -> new String(bulk.bytes(), StandardCharsets.ISO_8859_1);
            case Reply.SimpleString simple -> simple.text();
            case Reply.Int number -> Long.toString(number.value());
            case Reply.Real number -> DoubleText.of(number.value());
            case Reply.Nil _ -> "nil";
            case Reply.Array array ->
                array.elements().stream().map(SampleCluster::text).collect(Collectors.joining(" ", "[", "]"));
            case Reply.Map map ->
                map.entries().stream()
                        .map(entry -> text(entry.key()) + "=" + text(entry.value()))
                        .collect(Collectors.joining(" ", "{", "}"));
            default -> reply.toString();
        };
    }

    /** Each line is a command, {@code ->}, and the reply. */
    void expect(String transcript) throws IOException {
        StringBuilder actual = new StringBuilder();
        for (String line : transcript.lines().toList()) {
            String command = line.substring(0, line.indexOf(" -> "));
            actual.append(command).append(" -> ").append(run(command)).append('\n');
        }
        assertThat(actual.toString().lines())
                .containsExactlyElementsOf(transcript.lines().toList());
    }

    /** Each line is a query, {@code ->}, and the keys that it finds, sorted, or the error. */
    void expectKeys(String options, String transcript) throws IOException {
        List<String> actual = new ArrayList<>();
        for (String line : transcript.lines().toList()) {
            String query = line.substring(0, line.indexOf(" -> "));
            String reply = run("SEARCH `" + query + "` NOCONTENT " + options);
            List<String> found = Stream.of(reply.replaceAll("[\\[\\]]", "").split(" "))
                    .skip(1)
                    .sorted()
                    .toList();
            actual.add(query + " -> "
                    + (reply.startsWith("-") ? reply : found.isEmpty() ? "none" : String.join(" ", found)));
        }
        assertThat(actual).containsExactlyElementsOf(transcript.lines().toList());
    }

    @Override
    public void close() throws IOException {
        for (LocalIndex node : nodes) {
            node.close();
        }
    }
}
