import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.redis.RedisVectorStore;
import org.springframework.ai.vectorstore.redis.RedisVectorStore.MetadataField;
import redis.clients.jedis.JedisPooled;

/** Keeps articles in the vector store of Spring AI. The argument is {@code redis://HOST:PORT}. */
final class SpringAiExample {
    private static final String INDEX = "example-articles";

    private SpringAiExample() {}

    public static void main(String[] arguments) {
        try (JedisPooled jedis = new JedisPooled(URI.create(arguments[0]))) {
            RedisVectorStore store = RedisVectorStore.builder(jedis, new WordCountModel())
                    .indexName(INDEX)
                    .prefix("example-article:")
                    .metadataFields(MetadataField.tag("country"), MetadataField.numeric("year"))
                    .initializeSchema(true)
                    .build();
            store.afterPropertiesSet();
            store.add(List.of(
                    article("wind", "wind power at sea", "DK", 2021),
                    article("solar", "solar power on every flat roof", "ES", 2024),
                    article("rail", "night trains return", "AT", 2024)));
            searchInEachWay(store);

            store.add(List.of(article("rail", "wind power", "AT", 2025)));
            expect(store.similaritySearch(about("wind power").topK(1).build()), "rail");
            store.delete(List.of("wind"));
            store.delete("year > 2024");
            expect(store.similaritySearch("wind power"), "solar");
            jedis.ftDropIndexDD(INDEX);
        }
    }

    private static void searchInEachWay(RedisVectorStore store) {
        expect(store.similaritySearch("wind power"), "wind", "solar", "rail");
        expect(
                store.similaritySearch(
                        about("wind power").similarityThreshold(0.8).build()),
                "wind");
        expect(filtered(store, "year >= 2024 && country != 'AT'"), "solar");
        expect(filtered(store, "country in ['AT', 'DK']"), "wind", "rail");
        expect(store.searchByRange("wind power", 0.6), "wind", "solar");
        expect(store.searchByText("train", "content"), "rail");
        if (store.count("@year:[2024 2024]") != 2) {
            throw new AssertionError("two articles are of 2024");
        }
    }

    private static Document article(String id, String text, String country, int year) {
        return new Document(id, text, Map.of("country", country, "year", year));
    }

    private static SearchRequest.Builder about(String text) {
        return SearchRequest.builder().query(text);
    }

    private static List<Document> filtered(RedisVectorStore store, String filter) {
        return store.similaritySearch(
                about("wind power").filterExpression(filter).build());
    }

    private static void expect(List<Document> found, String... ids) {
        if (!found.stream().map(Document::getId).toList().equals(List.of(ids))) {
            throw new AssertionError("expected " + List.of(ids) + ", and found " + found);
        }
    }

    private static final class WordCountModel implements EmbeddingModel {
        @Override
        public EmbeddingResponse call(EmbeddingRequest request) {
            List<String> texts = request.getInstructions();
            return new EmbeddingResponse(IntStream.range(0, texts.size())
                    .mapToObj(index -> new Embedding(WordCounts.embed(texts.get(index)), index))
                    .toList());
        }

        @Override
        public float[] embed(Document document) {
            return WordCounts.embed(document.getText());
        }
    }
}
