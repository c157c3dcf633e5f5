package io.ringtail.search.aggregate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Random pipelines over random documents. {@code -Dringtail.aggregations=100000} runs more of them. */
class PartialAggregationPropertyTest {
    private static final int ROUNDS = Integer.getInteger("ringtail.aggregations", 600);

    /** Each step keeps the properties age, city and tags, so that any step may follow any other. */
    private static final List<String> STEPS = List.of(
            "FILTER @age>2",
            "FILTER exists(@city)",
            "APPLY floor(@age)%3 AS age",
            "APPLY split('x,y') AS city",
            "SORTBY 2 @age DESC FILTER 1",
            "SORTBY 3 @city @tags DESC MAX 7 FILTER 1",
            "SORTBY 1 @age LIMIT 3 5 FILTER 1",
            "LIMIT 2 9",
            "GROUPBY 1 @city REDUCE SUM 1 @age AS age REDUCE TOLIST 1 @tags AS tags REDUCE COUNT 0",
            "GROUPBY 2 @tags @city REDUCE MAX 1 @age AS age REDUCE MIN 1 @age REDUCE AVG 1 @age FILTER 1",
            "GROUPBY 1 @age REDUCE FIRST_VALUE 1 @city AS city REDUCE FIRST_VALUE 4 @tags BY @city DESC AS tags",
            "GROUPBY 1 @tags REDUCE COUNT_DISTINCT 1 @city AS city REDUCE COUNT_DISTINCTISH 1 @age AS age REDUCE"
                    + " QUANTILE 2 @age 0.7",
            // The last bits of a deviation depend on the order of the rows, and the members of a sample on chance.
            "GROUPBY 2 @city @tags REDUCE STDDEV 1 @age AS age REDUCE RANDOM_SAMPLE 2 @city 2 AS some"
                    + " APPLY floor(@age*100+0.31416) AS age APPLY !@some AS some");

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);

    private SampleIndex randomIndex() {
        SampleIndex index = new SampleIndex();
        for (int left = random.nextInt(40); left > 0; left--) {
            index.with(
                    "k" + left,
                    random.nextInt(6) == 0 ? "other" : "age",
                    Integer.toString(random.nextInt(9)),
                    random.nextInt(6) == 0 ? "town" : "city",
                    "c" + random.nextInt(4),
                    "tags",
                    "t" + random.nextInt(3) + ",t" + random.nextInt(3));
        }
        index.nearest = random.nextInt(5) == 0 ? random.nextInt(20) : null;
        return index;
    }

    private String randomRequest() {
        StringBuilder request = new StringBuilder(random.nextBoolean() ? "LOAD *" : "LOAD 4 __key age city tags");
        request.append(random.nextBoolean() ? " APPLY split(@tags) AS tags" : "");
        for (int left = random.nextInt(4); left > 0; left--) {
            request.append(' ').append(STEPS.get(random.nextInt(STEPS.size())));
        }
        return request.toString();
    }

    @Test
    void anySplitOfTheRowsOverNodesGivesTheReplyOfOneNode() {
        for (int round = 0; round < ROUNDS; round++) {
            SampleIndex index = randomIndex();
            String request = randomRequest();
            List<SampleIndex.Document> shuffled = new ArrayList<>(index.documents);
            Collections.shuffle(shuffled, random);
            List<byte[]> parts = new ArrayList<>();
            int from = 0;
            for (int nodes = 1 + random.nextInt(5); nodes > 0; nodes--) {
                int to = nodes == 1 ? shuffled.size() : random.nextInt(from, shuffled.size() + 1);
                parts.add(index.part(index.plan(request), shuffled.subList(from, to), Allowance.UNLIMITED));
                from = to;
            }
            assertThat(SampleIndex.show(
                            2, new AggregateResult(index.plan(request), parts, false, Allowance.UNLIMITED)::writeAll))
                    .as("seed %d: %s", seed, request)
                    .isEqualTo(index.run(request));
        }
    }

    @Test
    void damagedBytesGiveARefusalOrAWellFormedReply() {
        System.out.println("seed " + seed);
        for (int round = 0; round < ROUNDS; round++) {
            SampleIndex index = randomIndex();
            AggregatePlan plan = index.plan(randomRequest());
            byte[] part = index.part(plan, index.documents, Allowance.UNLIMITED);
            byte[] resized = Arrays.copyOf(part, random.nextBoolean() ? part.length + 1 : random.nextInt(part.length));
            assertThatThrownBy(() -> new AggregateResult(plan, List.of(resized), false, Allowance.UNLIMITED))
                    .hasMessageContaining("malformed");
            part[random.nextInt(part.length)] = (byte) (random.nextBoolean() ? random.nextInt(6) : random.nextInt());
            try {
                SampleIndex.show(3, new AggregateResult(plan, List.of(part), false, Allowance.UNLIMITED)::writeAll);
            } catch (SearchException refused) {
                assertThat(refused).hasMessageMatching(".*(malformed|Could not convert).*");
            }
        }
    }
}
