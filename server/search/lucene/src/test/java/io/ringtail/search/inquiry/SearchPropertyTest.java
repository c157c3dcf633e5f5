package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.search.index.IndexHome;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random documents are written, replaced and deleted on one or three nodes that commit and restart, and random queries
 * must equal a plain scan. {@code -Dringtail.search.rounds=N} runs more histories.
 */
class SearchPropertyTest {
    private static final List<String> WORDS = List.of("ant", "anchor", "bee", "beef", "cat", "cart", "dog", "éel");
    private static final List<String> TAGS = List.of("red", "rose", "green", "dark blue");
    private static final int KEYS = 60;

    /** @param words of the title, and then of the body */
    private record Sample(
            String key,
            List<String> words,
            int titleSize,
            Set<String> tags,
            @Nullable Integer n,
            double x) {}

    private record Question(String text, Predicate<Sample> test) {}

    /** In the order of their writes. */
    private final Map<String, Sample> samples = new LinkedHashMap<>();

    private Random random;
    private int writes;

    @Test
    void queriesEqualAPlainScan() throws IOException {
        long first = Long.getLong("ringtail.seed", System.nanoTime());
        for (long seed = first; seed < first + Integer.getInteger("ringtail.search.rounds", 2); seed++) {
            System.out.println("seed " + seed);
            random = new Random(seed);
            samples.clear();
            runHistory(seed);
        }
    }

    private void runHistory(long seed) throws IOException {
        String schema = "SCHEMA title TEXT NOSTEM body TEXT NOSTEM g TAG INDEXMISSING n NUMERIC"
                + " v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
        IndexDefinition definition = IndexDefinition.parse("idx", SampleCluster.words(schema));
        try (SampleCluster cluster = new SampleCluster(definition, seed % 2 == 0 ? 3 : 1, IndexHome.inMemory())) {
            for (int step = 0; step < 12; step++) {
                for (int i = random.nextInt(30); i > 0; i--) {
                    write(cluster);
                }
                // Without a refresh a node shows its latest documents from the heap.
                if (random.nextInt(3) == 0) {
                    cluster.nodes.get(random.nextInt(cluster.nodes.size())).refresh();
                }
                if (random.nextInt(4) == 0) {
                    cluster.restart(random.nextInt(cluster.nodes.size()));
                }
                for (int i = 0; i < 12; i++) {
                    compare(cluster, question(3), seed);
                }
            }
        }
    }

    private void write(SampleCluster cluster) throws IOException {
        String key = "k" + random.nextInt(KEYS);
        samples.remove(key);
        if (random.nextInt(6) == 0) {
            cluster.delete(key);
            return;
        }
        if (random.nextInt(12) == 0) {
            cluster.hash(key, "n none");
            return;
        }
        List<String> words =
                Stream.generate(this::word).limit(random.nextInt(9)).toList();
        int titleSize = random.nextInt(words.size() + 1);
        Set<String> tags = Stream.generate(this::tag).limit(random.nextInt(3)).collect(Collectors.toSet());
        Integer n = random.nextInt(5) == 0 ? null : random.nextInt(-5, 6);
        // No two vectors are alike, so no two are equally far from 0.
        double x = random.nextInt(20) + ++writes % 4096 / 4096.0;
        samples.put(key, new Sample(key, words, titleSize, tags, n, x));
        cluster.hash(
                key,
                "title `" + String.join(" ", words.subList(0, titleSize))
                        + "` body `" + String.join(", the ", words.subList(titleSize, words.size()))
                        + "` v f32:" + x
                        + (tags.isEmpty()
                                ? ""
                                : " g `" + String.join(" , ", tags).toUpperCase(Locale.ROOT) + "`")
                        + (n == null ? "" : " n " + n));
    }

    private void compare(SampleCluster cluster, Question question, long seed) throws IOException {
        List<Sample> matches = new ArrayList<>(
                samples.values().stream().filter(question.test()).toList());
        String query = question.text();
        if (random.nextInt(4) == 0) {
            int k = random.nextInt(12);
            query = "(" + query + ")=>[KNN " + k + " @v $zero]";
            matches.retainAll(matches.stream()
                    .sorted(Comparator.comparingDouble(Sample::x))
                    .limit(k)
                    .toList());
        }
        boolean isDescending = random.nextBoolean();
        if (isDescending) {
            Collections.reverse(matches);
        }
        Comparator<Integer> numbers = isDescending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        matches.sort(Comparator.comparing(Sample::n, Comparator.nullsLast(numbers)));
        int offset = random.nextInt(3);
        int limit = random.nextBoolean() ? KEYS : random.nextInt(6);
        String command = "SEARCH `" + query + "` NOCONTENT SORTBY n " + (isDescending ? "DESC" : "ASC") + " LIMIT "
                + offset + " " + limit + " PARAMS 2 zero f32:0 DIALECT 2";
        StringJoiner expected = new StringJoiner(" ", "[", "]").add(Integer.toString(matches.size()));
        matches.stream().skip(offset).limit(limit).forEach(sample -> expected.add(sample.key()));
        assertThat(cluster.run(command)).as("seed %d: %s", seed, command).isEqualTo(expected.toString());
        assertThat(cluster.run("SEARCH `" + query + "` PARAMS 2 zero f32:0 DIALECT 2 NOCONTENT"))
                .as("seed %d, by score: %s", seed, query)
                .matches("\\[" + matches.size() + "( k\\d+){" + Math.min(10, matches.size()) + "}]");
    }

    private Question question(int depth) {
        if (depth == 0 || random.nextInt(4) == 0) {
            return random.nextBoolean() ? textQuestion() : fieldQuestion();
        }
        Question left = question(depth - 1);
        Question right = question(depth - 1);
        return switch (random.nextInt(6)) {
            case 0, 1 ->
                new Question(
                        "(" + left.text() + " " + right.text() + ")",
                        left.test().and(right.test()));
            case 2, 3 ->
                new Question(
                        "(" + left.text() + " | " + right.text() + ")",
                        left.test().or(right.test()));
            case 4 -> new Question("-" + left.text(), left.test().negate());
            default -> new Question("(" + left.text() + " ~" + right.text() + ")", left.test());
        };
    }

    private Question textQuestion() {
        String word = word();
        String other = word();
        int slop = random.nextInt(3);
        return switch (random.nextInt(8)) {
            case 0 -> anyWord(word, word::equals);
            case 1 -> anyWord(word.substring(0, 2) + "*", found -> found.startsWith(word.substring(0, 2)));
            case 2 -> anyWord("*" + word.substring(1), found -> found.endsWith(word.substring(1)));
            case 3 ->
                anyWord("%".repeat(slop + 1) + word + "%".repeat(slop + 1), found -> edits(found, word) <= slop + 1);
            case 4 ->
                new Question(
                        "@title:" + word,
                        sample -> sample.words().subList(0, sample.titleSize()).contains(word));
            case 5 -> pair("\"" + word + " " + other + "\"", word, other, gap -> gap == 1);
            case 6 ->
                pair(
                        "(" + word + " " + other + ")=>{$slop:" + slop + "}",
                        word,
                        other,
                        gap -> gap != 0 && Math.abs(gap) <= slop + 1);
            default ->
                pair(
                        "(" + word + " " + other + ")=>{$slop:" + slop + ";$inorder:true}",
                        word,
                        other,
                        gap -> gap >= 0 && gap <= slop + 1);
        };
    }

    private Question fieldQuestion() {
        String tag = tag();
        String other = tag();
        int low = random.nextInt(-6, 6);
        int high = low + random.nextInt(6);
        return switch (random.nextInt(5)) {
            case 0 ->
                new Question(
                        "@g:{" + tag + "|" + other + "}",
                        sample -> sample.tags().contains(tag) || sample.tags().contains(other));
            case 1 ->
                new Question("@g:{*re*}", sample -> sample.tags().stream().anyMatch(found -> found.contains("re")));
            case 2 -> new Question("ismissing(@g)", sample -> sample.tags().isEmpty());
            case 3 -> new Question("@v:[VECTOR_RANGE 100 $zero]", sample -> sample.x() <= 10);
            default ->
                new Question(
                        "@n:[(" + low + " " + high + "]",
                        sample -> sample.n() != null && sample.n() > low && sample.n() <= high);
        };
    }

    private static Question anyWord(String text, Predicate<String> test) {
        return new Question(text, sample -> sample.words().stream().anyMatch(test));
    }

    private static Question pair(String text, String first, String second, IntPredicate gap) {
        return new Question(
                text,
                sample -> places(sample, first)
                        .anyMatch(i -> places(sample, second).anyMatch(j -> gap.test(j - i))));
    }

    private static IntStream places(Sample sample, String word) {
        return IntStream.range(0, sample.words().size())
                .filter(i -> sample.words().get(i).equals(word));
    }

    private static int edits(String a, String b) {
        if (a.isEmpty() || b.isEmpty()) {
            return a.length() + b.length();
        }
        int rest = edits(a.substring(1), b.substring(1));
        return a.charAt(0) == b.charAt(0)
                ? rest
                : 1 + Math.min(rest, Math.min(edits(a.substring(1), b), edits(a, b.substring(1))));
    }

    private String word() {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    private String tag() {
        return TAGS.get(random.nextInt(TAGS.size()));
    }
}
