package io.ringtail.simulation.check;

import static io.ringtail.simulation.check.SearchesAreFresh.ABSENT;
import static io.ringtail.simulation.check.SearchesAreFresh.NO_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.simulation.check.IndexEqualsStore.Documents;
import io.ringtail.simulation.check.SearchesAreFresh.Row;
import io.ringtail.simulation.check.SearchesAreFresh.Search;
import io.ringtail.simulation.check.SearchesAreFresh.WallTimes;
import io.ringtail.simulation.check.SearchesAreFresh.Write;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each search here runs from 50 to 60, while the clocks show 1,000 to 2,000. */
class SearchCheckersTest {
    private static final Write FIRST = write(10, 20, 1);
    private static final Row OLD = new Row("k", 1);
    private static final Row NEW = new Row("k", 2);

    private static Write write(long callNanos, long replyNanos, int number) {
        return new Write(new Span(callNanos, replyNanos, (int) callNanos, 0), number, NO_EXPIRY);
    }

    private static SearchesAreFresh history(Write... writes) {
        SearchesAreFresh history = new SearchesAreFresh();
        List.of(writes).forEach(write -> history.written("k", write));
        return history;
    }

    private static String verdict(SearchesAreFresh history, int total, @Nullable List<Row> rows) {
        history.searched(
                new Search("s", new Span(50, 60, 50, 0), new WallTimes(1_000, 2_000), "k", _ -> true, total, rows));
        return history.check().stream().map(Violation::what).findFirst().orElse("fine");
    }

    private static String verdict(SearchesAreFresh history, Row... rows) {
        return verdict(history, rows.length, List.of(rows));
    }

    @Test
    void anAcknowledgedWriteHasToShow() {
        assertThat(verdict(history(FIRST), OLD)).isEqualTo("fine");
        assertThat(verdict(history(FIRST))).contains("misses k");
        assertThat(verdict(history(FIRST, write(30, 40, 2)), OLD)).contains("shows");
        assertThat(verdict(history(FIRST, write(30, 40, ABSENT)), new Row("k", null)))
                .contains("shows");
    }

    @Test
    void aWriteUnderWayMayShowAndALaterOneMayNot() {
        assertThat(verdict(history(FIRST, write(30, Span.NEVER, 2)), OLD)).isEqualTo("fine");
        assertThat(verdict(history(FIRST, write(55, 70, 2)), NEW)).isEqualTo("fine");
        assertThat(verdict(history(FIRST, write(55, 70, 2)))).contains("misses k");
        assertThat(verdict(history(FIRST, write(65, 70, 2)), NEW)).contains("shows");
    }

    @Test
    void aKeyCountsOnce() {
        assertThat(verdict(history(FIRST), OLD, OLD)).contains("twice");
        assertThat(verdict(history(FIRST), 2, List.of(OLD))).contains("total is 2");
        assertThat(verdict(history(FIRST), 2, null)).contains("total is 2");
        assertThat(verdict(history(FIRST), 0, null)).contains("total is 0");
    }

    @Test
    void aKeyExpiresWhenSomeClockSaysSo() {
        assertThat(verdict(history(new Write(FIRST.span(), 1, 999)), OLD)).contains("shows");
        assertThat(verdict(history(new Write(FIRST.span(), 1, 1_500)), OLD)).isEqualTo("fine");
        assertThat(verdict(history(new Write(FIRST.span(), 1, 1_500)))).isEqualTo("fine");
        assertThat(verdict(history(new Write(FIRST.span(), 1, 2_001)))).contains("misses k");
    }

    @Test
    void aPowerCutExcusesOnlyTheWritesBeforeIt() {
        SearchesAreFresh lost = history(FIRST);
        lost.mayLoseWrites(30);
        SearchesAreFresh kept = history(FIRST);
        kept.mayLoseWrites(5);

        assertThat(verdict(lost)).isEqualTo("fine");
        assertThat(verdict(kept)).contains("misses k");
    }

    @Test
    void anIndexHasEachDocumentOfItsStoreOnce() {
        assertThat(compared(List.of("b 2", "a 1"))).isEmpty();
        assertThat(compared(List.of("a 1"))).hasSize(1);
        assertThat(compared(List.of("a 1", "b 2", "b 2"))).hasSize(1);
        assertThat(compared(null)).hasSize(1);
    }

    private static List<Violation> compared(@Nullable List<String> indexed) {
        return IndexEqualsStore.check(Map.of(0, List.of(new Documents("i", indexed, Set.of("a 1", "b 2")))));
    }
}
