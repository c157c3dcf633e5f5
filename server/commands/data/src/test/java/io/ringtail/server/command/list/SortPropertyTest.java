package io.ringtail.server.command.list;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.CommandTester;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A {@code SORT} with a limit answers a part of what a full sort gives. */
final class SortPropertyTest {
    private static final int ROUNDS = 300;

    @AutoClose
    private final CommandTester tester = new CommandTester();

    @Test
    void aLimitTakesAPartOfTheFullOrder() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            // Leading zeros spell one number in several ways, and make long names.
            List<String> elements = Stream.generate(() -> "0".repeat(9 * random.nextInt(5)) + random.nextInt(30))
                    .limit(1 + random.nextInt(120))
                    .toList();
            boolean byText = random.nextBoolean();
            boolean descends = random.nextBoolean();
            int skipped = random.nextInt(8);
            int most = random.nextInt(12) - 1;
            String command =
                    "SORT k LIMIT " + skipped + " " + most + (byText ? " ALPHA" : "") + (descends ? " DESC" : "");
            String ignored = tester.run("DEL k");
            tester.expect("RPUSH k " + String.join(" ", elements), ":" + elements.size());

            Comparator<String> order = Comparator.<String>comparingInt(each -> byText ? 0 : Integer.parseInt(each))
                    .thenComparing(Comparator.naturalOrder());
            assertThat(tester.run(command))
                    .as("%s of %s, seed %d", command, elements, seed)
                    .isEqualTo(elements.stream()
                            .sorted(descends ? order.reversed() : order)
                            .skip(skipped)
                            .limit(most < 0 ? Long.MAX_VALUE : most)
                            .map(each -> "\"" + each + "\"")
                            .collect(joining(" ", "[", "]")));
        }
    }

    @Test
    void anElementBehindTheLimitHasToBeANumberToo() {
        tester.expect("RPUSH k 1 2 3 4 word", ":5");

        assertThat(tester.run("SORT k LIMIT 0 1")).contains("can't be converted");
    }
}
