import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;

import dev.langchain4j.community.store.embedding.redis.RedisEmbeddingStore;
import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest.EmbeddingSearchRequestBuilder;
import java.net.URI;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;

/** Keeps support tickets in the embedding store of LangChain4j. The argument is {@code redis://HOST:PORT}. */
final class LangChain4jExample {
    private static final String INDEX = "example-tickets";

    private final RedisEmbeddingStore store;

    private LangChain4jExample(RedisClient redis) {
        store = RedisEmbeddingStore.builder()
                .unifiedJedis(redis)
                .indexName(INDEX)
                .prefix("example-ticket:")
                .dimension(WordCounts.DIMENSIONS)
                .metadataConfig(Map.of(
                        "state", TagField.of("$.state").as("state"),
                        "priority", NumericField.of("$.priority").as("priority")))
                .build();
    }

    public static void main(String[] arguments) {
        try (RedisClient redis = RedisClient.create(URI.create(arguments[0]))) {
            new LangChain4jExample(redis).run();
            redis.ftDropIndex(INDEX);
        }
    }

    private void run() {
        put("jam", "printer paper jam", "open", 2);
        put("toner", "printer is out of toner", "closed", 1);
        put("login", "cannot log in", "open", 3);
        expect(about("printer jam"), "jam", "toner", "login");
        expect(about("printer jam").minScore(0.8), "jam");
        expect(about("printer jam").filter(metadataKey("state").isNotEqualTo("open")), "toner");
        expect(about("printer jam").filter(metadataKey("priority").isGreaterThan(1)), "jam", "login");
        expect(
                about("printer jam")
                        .filter(metadataKey("state")
                                .isIn("new", "closed")
                                .or(metadataKey("priority").isEqualTo(3))),
                "toner",
                "login");

        put("jam", "printer paper jam", "closed", 2);
        store.removeAll(metadataKey("state").isEqualTo("closed"));
        expect(about("printer jam"), "login");
        store.remove("login");
        expect(about("printer jam"));
    }

    private void put(String id, String text, String state, int priority) {
        Metadata metadata = new Metadata().put("state", state).put("priority", priority);
        store.addAll(
                List.of(id),
                List.of(Embedding.from(WordCounts.embed(text))),
                List.of(TextSegment.from(text, metadata)));
    }

    private static EmbeddingSearchRequestBuilder about(String text) {
        return EmbeddingSearchRequest.builder().queryEmbedding(Embedding.from(WordCounts.embed(text)));
    }

    private void expect(EmbeddingSearchRequestBuilder request, String... ids) {
        List<String> found = store.search(request.build()).matches().stream()
                .map(EmbeddingMatch::embeddingId)
                .toList();
        if (!found.equals(List.of(ids))) {
            throw new AssertionError("expected " + List.of(ids) + ", and found " + found);
        }
    }
}
