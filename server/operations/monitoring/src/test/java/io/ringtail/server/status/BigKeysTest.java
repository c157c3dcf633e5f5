package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BigKeysTest {
    @Test
    void smallKeysAreLeftOutAndTypesHaveReadableNames() {
        assertThat(BigKeys.largest(Stream.of(
                        new Status.BigKey(0, "tiny", "string", 30),
                        new Status.BigKey(0, "seen", "MBbloom--", 20_000),
                        new Status.BigKey(0, "board", "zset", 50_000))))
                .containsExactly(
                        new Status.BigKey(0, "board", "zset", 50_000),
                        new Status.BigKey(0, "seen", "Bloom filter", 20_000));
    }
}
