package io.ringtail.search.aggregate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Aggregations from their words to their replies. In the tables, each request has its reply on the next line. */
class AggregatePlanTest {
    private final SampleIndex people = new SampleIndex()
            .with("p1", "name", "Ann", "age", "30", "city", "Oslo", "price", "10", "tags", "a,b")
            .with("p2", "name", "Bob", "age", "9", "city", "Rome", "price", "2.50", "tags", "b")
            .with("p3", "name", "ann", "age", "41", "city", "Oslo", "price", "3")
            .with("p4", "name", "Cy", "price", "8");

    private static void check(SampleIndex index, String table) {
        List<String> lines = table.lines().toList();
        for (int i = 0; i < lines.size(); i += 2) {
            assertThat(index.run(lines.get(i)))
                    .as(lines.get(i))
                    .isEqualTo(lines.get(i + 1).strip());
        }
    }

    private static SampleIndex numbered(int count) {
        SampleIndex index = new SampleIndex();
        for (int i = 0; i < count; i++) {
            index.with("k" + (1_000_000 + i), "age", Integer.toString(i), "city", "c" + i % 3);
        }
        return index;
    }

    @Test
    void rowsHaveWhatIsLoadedOrUsed() {
        check(people, """
            DIALECT 2
                [4 [] [] [] []]
            LOAD 6 @__key name AS who price none LIMIT 1 1
                [4 [__key p2 who Bob price 2.5]]
            LOAD * APPLY upper(@tags) AS tags LIMIT 0 1
                [4 [name Ann age 30 city Oslo price 10 tags A,B]]
            FILTER @name=='ann'&&@age>$least PARAMS 2 least 30 DIALECT 2 ADDSCORES
                [4 [__score 0.5 name ann age 41]]
            APPLY @age*2 APPLY lower(1) AS x
                [4 [age 30 @age*2 60 x nil] [age 9 @age*2 18 x nil] [age 41 @age*2 82 x nil] [x nil]]
            APPLY @price AS x
                Property `price` not loaded nor in pipeline
            SORTBY 1 @tags
                Property `tags` not loaded nor in schema
            GROUPBY 1 @city FILTER @age
                Property `age` not loaded nor in pipeline
            """);
    }

    @Test
    void jsonIsLoadedByPath() {
        SampleIndex json = new SampleIndex()
                .with("j", "$", "[{\"age\":7}]", "$.age", "[7]", "$.t[*]", "[\"x\",\"y\"]", "$.no", "[]");
        json.isOnJson = true;
        check(json, """
            LOAD 5 $.t[*] AS t $.no bare
                [1 [t x]]
            LOAD * APPLY @age+1 AS next
                [1 [$ {"age":7} age 7 next 8]]
            """);
        AggregatePlan plan = json.plan("LOAD * LOAD 2 @age $.x");
        assertThat(plan.loader().selection()).isEqualTo(new Selection(true, List.of("$.age", "$.x")));
        assertThat(json.plan("LOAD 1 __key GROUPBY 0 REDUCE COUNT 0").loader().selection())
                .isEqualTo(new Selection(false, List.of()));
    }

    @Test
    void groupsAreReduced() {
        check(people, """
            GROUPBY 1 @city REDUCE count 0 REDUCE SUM 1 @price AS s
                [3 [city Oslo __generated_aliascount 2 s 13] [city Rome __generated_aliascount 1 s 2.5] [city \
            nil __generated_aliascount 1 s 8]]
            GROUPBY 0 REDUCE MIN 1 age AS a REDUCE MAX 1 age AS b REDUCE AVG 1 age AS c REDUCE STDDEV 1 age AS d
                [1 [a 9 b 41 c 26.6666666667 d 16.2583311977]]
            GROUPBY 0 REDUCE QUANTILE 2 @Age 0.5
                Property `Age` not loaded nor in schema
            GROUPBY 0 REDUCE QUANTILE 2 @age 0.5 REDUCE QUANTILE 2 @age 0 AS low REDUCE MIN 1 @city AS none
                [1 [__generated_aliasquantileage,0.5 30 low 9 none 0]]
            GROUPBY 0 REDUCE COUNT_DISTINCT 1 @name AS a REDUCE COUNT_DISTINCTISH 1 @city AS b REDUCE TOLIST 1 \
            @city AS c
                [1 [a 3 b 2 c [Oslo Rome]]]
            GROUPBY 0 REDUCE FIRST_VALUE 1 @price AS a REDUCE FIRST_VALUE 4 @price BY @age DESC AS b
                [1 [a 10 b 3]]
            LOAD 1 tags APPLY split(@tags) AS tag GROUPBY 1 @tag REDUCE COUNT 0 AS n
                [3 [tag a n 1] [tag b n 2] [tag nil n 2]]
            GROUPBY 1 @city REDUCE COUNT 0 AS n GROUPBY 1 @n REDUCE TOLIST 1 @city AS all FILTER @n==1
                [2 [n 1 all [Rome]]]
            FILTER 0 GROUPBY 0 REDUCE COUNT 0
                [0]
            """);
    }

    @Test
    void samplesVaryAndLargeCountsAreEstimated() {
        Set<String> samples = new HashSet<>();
        for (int round = 0; round < 300; round++) {
            samples.add(people.run("GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @age 1 AS s"));
        }
        assertThat(samples).containsExactlyInAnyOrder("[1 [s [30]]]", "[1 [s [9]]]", "[1 [s [41]]]");
        assertThat(numbered(20_000).run("GROUPBY 0 REDUCE COUNT_DISTINCTISH 1 @age AS n APPLY abs(@n-20000)<2000 AS n"))
                .isEqualTo("[1 [n 1]]");
    }

    @Test
    void sortbyAndTheLimitsBesideItAreOneStep() {
        check(people, """
            SORTBY 2 @age DESC
                [4 [age 41] [age 30] [age 9] []]
            SORTBY 3 @city @price ASC MAX 2
                [4 [city Oslo price 3] [city Oslo price 10]]
            LIMIT 1 2 SORTBY 1 @age MAX 1
                [4 [age 30] [age 41]]
            SORTBY 1 @age MAX 2 FILTER 1 SORTBY 2 @age DESC
                [4 [age 30] [age 9]]
            LIMIT 0 0
                [4]
            """);
        check(numbered(30), """
            SORTBY 1 @age GROUPBY 0 REDUCE COUNT 0 AS n
                [1 [n 10]]
            SORTBY 1 @age LIMIT 29 9223372036854775807
                [30 [age 29]]
            """);
    }

    @Test
    void aLimitReadsOnlyTheDocumentsThatItMayKeep() {
        SampleIndex index = numbered(100);
        assertThat(index.run("LOAD 1 age LIMIT 2 2")).isEqualTo("[100 [age 2] [age 3]]");
        assertThat(index.reads).isEqualTo(4);
    }

    @Test
    void stepsSeeOnlyTheNearestRows() {
        people.nearest = 2;
        check(people, """
            LOAD 5 __key d price AS d
                [2 [d 0.25 __key p4] [d 0.333333333333 __key p3]]
            FILTER @name=='ann' GROUPBY 0 REDUCE COUNT 0 AS n
                [1 [n 1]]
            """);
    }

    @Test
    void aCursorEndsWithAPageThatIsNotFull() {
        String request = "WITHCURSOR MAXIDLE 9999999 COUNT 1 LOAD 1 __key";
        assertThat(people.plan(request).cursor()).isEqualTo(new CursorOptions(1, 300_000));
        AggregateResult result = people.result(request, Allowance.UNLIMITED);
        assertThat(SampleIndex.show(3, reply -> result.writeNext(reply, 0)))
                .isEqualTo("{attributes=[] format=STRING results=[{extra_attributes={__key=p1} values=[]}]"
                        + " total_results=4 warning=[]}");
        assertThat(result.bytes()).isPositive();
        assertThat(SampleIndex.show(2, reply -> result.writeNext(reply, 3)))
                .isEqualTo("[3 [__key p2] [__key p3] [__key p4]]");
        assertThat(result.hasMore()).isTrue();
        assertThat(SampleIndex.show(2, reply -> result.writeNext(reply, 0))).isEqualTo("[0]");
        assertThat(result.hasMore()).isFalse();
        assertThat(result.bytes()).isZero();
    }

    @Test
    void malformedRequestsAreRefused() {
        check(people, """
            NOPE
                Unknown argument `NOPE` at position 1 for <main>
            LOAD 2 a
                Bad arguments for LOAD: Expected an argument, but none provided
            LIMIT -1 1
                Bad arguments for LIMIT: Could not convert argument to expected type
            SORTBY 2 @age UP
                MISSING ASC or DESC after sort field (UP)
            SORTBY 1 @age SORTBY 1 @name
                Multiple SORTBY steps are not allowed. Sort multiple fields in a single step
            GROUPBY 0 REDUCE MEDIAN 0
                No such reducer `MEDIAN`
            GROUPBY 0 REDUCE QUANTILE 2 @age 2
                Percentage must be between 0.0 and 1.0
            GROUPBY 1 @age REDUCE COUNT 0 AS age
                Property `age` specified more than once
            GROUPBY 0 LOAD *
                LOAD cannot be applied after projectors or reducers
            """);
        assertThat(people.run("FILTER 1 ".repeat(AggregateRequest.CLAUSES_MAX + 1)))
                .contains("at most 2048 steps");
        assertThat(people.run("APPLY split('" + "x,".repeat(300) + "') AS a APPLY @a AS b GROUPBY 2 @a @b"))
                .contains("at most 65536 groups");
    }

    @Test
    void memoryGrowsWithGroupsAndLimitsAndNotWithRows() {
        SampleIndex index = numbered(5000);
        index.result(
                "GROUPBY 1 @city REDUCE COUNT 0 REDUCE AVG 1 @age REDUCE FIRST_VALUE 4 @age BY @age DESC",
                new Ration(10_000, 1000));
        index.result("SORTBY 2 @age DESC", new Ration(10_000, 1000));
        for (String request : List.of(
                "LOAD *", "GROUPBY 1 @age", "GROUPBY 0 REDUCE TOLIST 1 @age", "GROUPBY 0 REDUCE QUANTILE 2 @age 1")) {
            assertThatThrownBy(() -> index.result(request, new Ration(10_000, 1000)))
                    .as(request)
                    .hasMessage("no room");
        }
        assertThatThrownBy(() -> index.result("FILTER 0", new Ration(10_000, 1)))
                .hasMessage("no time");
    }

    @Test
    void aNodeKeepsOnlyItsBytes() {
        Ration ration = new Ration(100_000, 1000);
        byte[] part = people.part(people.plan("GROUPBY 1 @city REDUCE TOLIST 1 @name"), people.documents, ration);
        assertThat(ration.bytesLeft).isEqualTo(100_000 - part.length);
    }

    private static final class Ration extends Allowance {
        long bytesLeft;
        int checksLeft;

        Ration(long bytes, int checks) {
            bytesLeft = bytes;
            checksLeft = checks;
        }

        @Override
        public void checkTime() {
            if (--checksLeft < 0) {
                throw new SearchException("no time");
            }
        }

        @Override
        public void take(long bytes) {
            bytesLeft -= bytes;
            if (bytesLeft < 0) {
                throw new SearchException("no room");
            }
        }
    }
}
