package io.ringtail.server.command.sorted;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.MemberKeys;
import io.ringtail.server.command.CommandTester;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Joins of sorted and plain sets give what joins of maps give, also where members share their hashes. */
class JoinPropertyTest {
    private static final int ROUNDS = 60;
    private static final int PAIRS = 12;

    @AutoClose
    private final CommandTester tester = new CommandTester();

    /** Pairs of names whose hashes have the same upper half, and as many other names. */
    private static List<String> names() {
        Map<Long, String> byHash = new HashMap<>();
        List<String> names = new ArrayList<>();
        for (int i = 0; names.size() < 4 * PAIRS; i++) {
            String name = "m" + i;
            long hash = MemberKeys.hash(name.getBytes(US_ASCII), 0, name.length()) >>> Integer.SIZE;
            if (byHash.put(hash, name) instanceof String other) {
                names.addAll(List.of(other, name, "a" + i, "z" + i));
            }
        }
        return names;
    }

    @Test
    void unionsIntersectionsAndDifferencesAreThoseOfMaps() {
        long seed = Long.getLong("ringtail.seed", 1);
        System.out.println("JoinPropertyTest: -Dringtail.seed=" + seed);
        Random random = new Random(seed);
        List<String> names = names();
        for (int round = 0; round < ROUNDS; round++) {
            Map<String, Integer> union = fill("k0", names, random);
            Map<String, Integer> intersection = new TreeMap<>(union);
            Map<String, Integer> difference = new TreeMap<>(union);
            StringBuilder keys = new StringBuilder(" k0");
            int count = 2 + random.nextInt(3);
            for (int i = 1; i < count; i++) {
                Map<String, Integer> input = fill("k" + i, names, random);
                keys.append(" k").append(i);
                input.forEach((name, score) -> union.merge(name, score, Integer::sum));
                intersection.keySet().retainAll(input.keySet());
                intersection.replaceAll((name, score) -> score + input.get(name));
                difference.keySet().removeAll(input.keySet());
            }

            assertJoin("ZUNION", count + keys.toString(), union);
            assertJoin("ZINTER", count + keys.toString(), intersection);
            assertJoin("ZDIFF", count + keys.toString(), difference);
        }
    }

    /** Makes a sorted or a plain set of a few of the names, or of most. */
    private Map<String, Integer> fill(String key, List<String> names, Random random) {
        boolean isPlain = random.nextInt(3) == 0;
        double share = random.nextInt(5) == 0 ? 0.03 : 0.7;
        Map<String, Integer> scores = new TreeMap<>();
        String ignored = tester.run("DEL " + key);
        for (String name : names) {
            if (random.nextDouble() < share) {
                int score = isPlain ? 1 : random.nextInt(5);
                scores.put(name, score);
                tester.expect(isPlain ? "SADD " + key + " " + name : "ZADD " + key + " " + score + " " + name, ":1");
            }
        }
        return scores;
    }

    private void assertJoin(String command, String inputs, Map<String, Integer> scores) {
        String listed = scores.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(each -> "\"" + each.getKey() + "\" \"" + each.getValue() + "\"")
                .collect(joining(" ", "[", "]"));

        assertThat(tester.run(command + " " + inputs + " WITHSCORES")).isEqualTo(listed);
        tester.expect(command + "STORE stored " + inputs, ":" + scores.size());
        assertThat(tester.run("ZRANGE stored 0 -1 WITHSCORES")).isEqualTo(listed);
    }
}
