package io.ringtail.server.command.topk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.CommandTester;
import io.ringtail.server.command.Zipf;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TopKTest {
    private static final long SEED = 41;
    private static final Pattern LISTED = Pattern.compile("\"(\\d+)\" :(\\d+)");

    @AutoClose
    private final CommandTester tester = new CommandTester();

    private Map<Integer, Integer> listed() {
        return LISTED.matcher(tester.run("TOPK.LIST s WITHCOUNT"))
                .results()
                .collect(Collectors.toMap(
                        each -> Integer.valueOf(each.group(1)), each -> Integer.valueOf(each.group(2))));
    }

    @Test
    void theListIsInTheOrderOfCountsAndThenOfWhoReachedThemFirst() {
        tester.expect("TOPK.RESERVE s 3 100 4 0.9", "OK", "TOPK.LIST s", "[]");
        tester.expect("TOPK.ADD s oak elm ash ash oak", "[nil nil nil nil nil]");
        tester.expect("TOPK.LIST s", "[\"ash\" \"oak\" \"elm\"]");
        tester.expect("TOPK.INCRBY s fir 0 yew 100000", "[nil \"elm\"]");
        tester.expect("TOPK.LIST s withcount", "[\"yew\" :100000 \"ash\" :2 \"oak\" :2]");
        tester.expect("TOPK.COUNT s elm fir oak", "[:1 :0 :2]", "TOPK.QUERY s elm oak", "[:0 :1]");
        tester.expect("TOPK.INFO s", "[k :3 width :100 depth :4 decay \"0.9\"]");
        tester.protocolVersion = 3;
        tester.expect("TOPK.QUERY s elm oak", "[#f #t]");
        tester.expect("TOPK.RESERVE usual 5", "OK", "TOPK.INFO usual", "{k :5 width :8 depth :7 decay ,0.9}");
    }

    /** Client libraries test for this choice. */
    @Test
    void ofEqualItemsTheTopOfTheHeapIsExpelled() {
        tester.expect("TOPK.RESERVE s 3 100 4 0.9", "OK");
        tester.expect("TOPK.ADD s 1 2 3 4 5 6", "[nil nil nil \"1\" \"3\" \"4\"]");
    }

    @Test
    void aNewcomerWearsTheHolderOfItsBucketDown() {
        tester.expect("TOPK.RESERVE sure 1 1 1 1", "OK", "TOPK.INCRBY sure old 5 new 4", "[nil nil]");
        tester.expect("TOPK.COUNT sure new", "[:0]", "TOPK.INCRBY sure new 7", "[\"old\"]");
        tester.expect("TOPK.COUNT sure old new", "[:0 :7]");

        // From 10 to 0 takes 2 + 4 + … + 1024 increments on average.
        tester.expect("TOPK.RESERVE s 1 1 1 0.5", "OK", "TOPK.INCRBY s 1 10 2 100000", "[nil \"1\"]");
        assertThat(listed().get(2)).isBetween(90_000, 99_800);
        tester.expect("TOPK.INCRBY s 1 100000", "[nil]");
    }

    @Test
    void aRefusedCommandChangesNothing() {
        tester.expect("TOPK.RESERVE s 2", "OK", "SET text 1", "OK");
        String cases = """
            TOPK.RESERVE s 2 | TopK: key already exists
            TOPK.RESERVE new 2 10 | ERR wrong number of arguments
            TOPK.RESERVE new 0 | TopK: invalid k
            TOPK.RESERVE new 1 0 1 1 | TopK: invalid width
            TOPK.RESERVE new 1 1 -1 1 | TopK: invalid depth
            TOPK.RESERVE new 1 1 1 0 | TopK: invalid decay
            TOPK.RESERVE new 1 1 1 1.01 | TopK: invalid decay
            TOPK.RESERVE new 100001 | ERR the sketch is too large
            TOPK.RESERVE new 1 1073741824 2 1 | ERR the sketch is too large
            TOPK.ADD new a | TopK: key does not exist
            TOPK.ADD text a | WRONGTYPE
            TOPK.ADD s a %s | ERR item is too long
            TOPK.INCRBY s a 1 b | ERR wrong number of arguments
            TOPK.INCRBY s a 1 b -1 | TopK: increment must be
            TOPK.INCRBY s a 1 b 100001 | TopK: increment must be
            TOPK.LIST s WITHSCORES | ERR syntax error
            """.formatted("x".repeat(OpenTopK.ITEM_SIZE_MAX + 1));
        cases.lines()
                .map(line -> line.split(" \\| ", -1))
                .forEach(each ->
                        assertThat(tester.run(each[0])).as("%.60s", each[0]).startsWith("-" + each[1]));
        tester.expect("TOPK.LIST s", "[]", "TOPK.COUNT s a", "[:0]", "EXISTS new", ":0");
    }

    /** With so many buckets the counts are exact, and the heap has to agree with a plain map. */
    @Test
    void onlyALeastFrequentItemIsExpelled() {
        int k = 12;
        tester.expect("TOPK.RESERVE s " + k + " 100000 3 0.9", "OK");
        Random random = new Random(SEED);
        Map<Integer, Integer> counts = new HashMap<>();
        Map<Integer, Integer> top = new HashMap<>();
        for (int step = 0; step < 600; step++) {
            int item = random.nextInt(40);
            int increment = 1 + random.nextInt(3);
            int count = counts.merge(item, increment, Integer::sum);
            int least = top.size() < k ? 0 : Collections.min(top.values());
            boolean expels = least > 0 && count >= least && !top.containsKey(item);
            String expelled =
                    tester.run("TOPK.INCRBY s " + item + " " + increment).replaceAll("\\D", "");
            assertThat(expels ? top.remove(Integer.valueOf(expelled)) : expelled)
                    .as("step %d of seed %d", step, SEED)
                    .isEqualTo(expels ? least : "");
            if (count >= least) {
                top.put(item, count);
            }
        }
        assertThat(listed()).isEqualTo(top);
    }

    @Test
    void theFrequentItemsOfAStreamAreFoundAndHardlyUndercounted() {
        int k = 20;
        int[] counts = new int[10_000];
        Zipf items = new Zipf(counts.length, SEED);
        tester.expect("TOPK.RESERVE s " + k + " 200 4 0.9", "OK");
        for (int batch = 0; batch < 200; batch++) {
            StringBuilder command = new StringBuilder("TOPK.ADD s");
            for (int i = 0; i < 100; i++) {
                int item = items.next();
                counts[item]++;
                command.append(' ').append(item);
            }
            assertThat(tester.run(command.toString())).startsWith("[");
        }
        int least = IntStream.of(counts).sorted().toArray()[counts.length - k];
        assertThat(listed()).hasSize(k).allSatisfy((item, estimate) -> {
            assertThat(counts[item]).isGreaterThanOrEqualTo(least * 95 / 100);
            assertThat(estimate).isBetween(counts[item] * 95 / 100, counts[item]);
        });
    }
}
