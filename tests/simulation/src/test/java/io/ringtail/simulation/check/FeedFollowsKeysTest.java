package io.ringtail.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FeedFollowsKeysTest {
    private static final String RESET = "event reset";
    private static final String DELETION = "event del key k";

    private static String set(int value) {
        return "event set key k value " + value;
    }

    private static FeedFollowsKeys feed(String... entries) {
        List<String> words = new ArrayList<>();
        for (int i = 0; i < entries.length; i++) {
            words.addAll(List.of(("1-" + i + " " + entries[i]).split(" ", -1)));
        }
        return new FeedFollowsKeys(words, entry -> entry.get("value"));
    }

    @Test
    void aCounterMayRepeatButNeverFall() {
        assertThat(feed(set(1), set(3), set(3)).checkCounters(_ -> true)).isEmpty();
        assertThat(feed(set(3), set(2)).checkCounters(_ -> true)).hasSize(1);
        assertThat(feed(set(3), DELETION).checkCounters(_ -> true)).hasSize(1);
        assertThat(feed(set(3), RESET, set(2)).checkCounters(key -> key.equals("k")))
                .hasSize(1);
        assertThat(feed(set(3), set(2)).checkCounters(_ -> false)).isEmpty();
    }

    @Test
    void theLastEntrySinceTheLastResetHasToBeTheState() {
        assertThat(feed(set(1), set(2)).checkLastEntries(Map.of("k", "2"))).isEmpty();
        assertThat(feed(set(2), set(1)).checkLastEntries(Map.of("k", "2"))).hasSize(1);
        assertThat(feed(set(2), RESET).checkLastEntries(Map.of("k", "2"))).hasSize(1);
        assertThat(feed(set(2)).checkLastEntries(Map.of("k", FeedFollowsKeys.ABSENT)))
                .hasSize(1);
        assertThat(feed(set(2), DELETION).checkLastEntries(Map.of("k", FeedFollowsKeys.ABSENT)))
                .isEmpty();
    }

    @Test
    void onlyTheFirstEntryMayBeAReset() {
        assertThat(feed(RESET, set(1)).checkOnlyFirstIsReset()).isEmpty();
        assertThat(feed(RESET, set(1), RESET).checkOnlyFirstIsReset()).hasSize(1);
    }
}
