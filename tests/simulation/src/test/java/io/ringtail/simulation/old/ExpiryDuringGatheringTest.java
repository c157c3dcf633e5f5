package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Nearly all fields of a large hash expire while a command waits for some of them from the replicas. */
final class ExpiryDuringGatheringTest {
    private static final String BRIEF_FIELDS =
            IntStream.range(0, 100).mapToObj(i -> " f" + i + " v").collect(Collectors.joining("", " FIELDS 100", ""));

    @AutoClose
    private final ScriptedCluster cluster = new ScriptedCluster();

    @Test
    void eachPickedFieldHasItsValue() {
        atEachMoment(key -> assertThat(cluster.ask(0, "HRANDFIELD " + key + " 2 WITHVALUES"))
                .matches("\\w+ v \\w+ v"));
    }

    @Test
    void aChangedHashDoesNotSeemEmpty() {
        atEachMoment(key -> {
            String replies =
                    cluster.ask(0, "MULTI", "SET other 1", "HDEL " + key + " removed", "HRANDFIELD " + key, "EXEC");

            assertThat(replies).matches("OK 1 [a-z0-9]+");
        });
    }

    private void atEachMoment(Consumer<String> check) {
        cluster.join();
        cluster.join();
        cluster.join();
        for (int millis = 1; millis <= 100; millis++) {
            String key = "hash" + millis;
            // The lasting fields come when the hash is large, so that its header does not hold them.
            cluster.ask(0, "HSETEX " + key + BRIEF_FIELDS, "HSET " + key + " stays v removed v");
            cluster.ask(0, "HSETEX " + key + " PX " + millis + BRIEF_FIELDS);
            check.accept(key);
        }
    }
}
