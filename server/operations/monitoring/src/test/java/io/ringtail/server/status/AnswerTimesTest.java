package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AnswerTimesTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    /** @param waits by the node that waits and the node that it waits for, such as {@code ab} */
    private static List<String> slow(String datacenterOfC, Function<String, NodeReport.Wait> waits) {
        Map<String, NodeReport> reports = new HashMap<>();
        for (String from : NODES) {
            var own = NODES.stream().collect(Collectors.toMap(to -> to, to -> waits.apply(from + to)));
            reports.put(from, new NodeReport(
                    1, List.of(), own, List.of(), List.of(), 0, List.of(), Map.of(), 0, 1, 0, 0,
                    null, null, null, null, null, null));
        }
        return NODES.stream()
                .filter(new AnswerTimes(Map.of("a", "", "b", "", "c", datacenterOfC), reports)::isSlow).toList();
    }

    @Test
    void theOnlyWriterIsSlowAndNotThoseThatItWritesTo() {
        assertThat(slow("", pair ->
                new NodeReport.Wait(pair.contains("c") ? 50_000 : 200, pair.startsWith("c") ? 50_000 : 0)))
                .containsExactly("c");
    }

    @Test
    void aSlowDiskShowsInWrites() {
        assertThat(slow("", pair -> new NodeReport.Wait(200, pair.equals("ab") ? 40_000 : pair.equals("ac") ? 500 : 0)))
                .containsExactly("b");
    }

    @Test
    void theReplicasOfOneBusyWriterAreNotSlow() {
        assertThat(slow("", pair -> new NodeReport.Wait(200, pair.startsWith("a") ? 40_000 : 0))).isEmpty();
    }

    @Test
    void aFarDatacenterIsNotSlow() {
        assertThat(slow("far", pair -> new NodeReport.Wait(pair.contains("c") ? 50_000 : 200, 0))).isEmpty();
    }
}
