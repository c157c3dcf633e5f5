package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Among five nodes a pipeline fetches the keys that its node does not hold, ahead of the commands that read them. */
final class ReadAheadTest {
    @Test
    void aReadSeesTheWriteBeforeItAlthoughItsKeyWasFetchedEarlier() {
        try (Stage stage = new Stage(Set.of(), 5)) {
            stage.awaitSync();
            Random names = new Random(1);
            for (int i = 0; i < 100; i++) {
                String write = i % 2 == 0 ? "INCR key" : "SET key 1";
                // MGET waits until the writes are answered, and the last GET then looks at what was fetched.
                String requests = ("GET first;" + write + ";INCR {other}a;MGET {other}a {other}b;GET key")
                        .replace("first", "k" + names.nextInt())
                        .replace("other", "k" + names.nextInt())
                        .replace("key", "k" + names.nextInt());

                assertThat(stage.ask(0, requests)).as(requests).isEqualTo("1");
            }
        }
    }
}
