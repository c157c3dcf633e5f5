package io.ringtail.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.simulation.check.SequenceOrder.Access;
import java.util.List;
import org.junit.jupiter.api.Test;

class SequenceOrderTest {
    private static Span alone(int call, long reply) {
        return new Span(call, reply, 100 + call, 0);
    }

    private static Span piped(int index) {
        return new Span(0, 9, 1, index);
    }

    private static Access grown(Span span, long length, String... element) {
        return new Access(span, "write", 1, length, List.of(element));
    }

    private static Access read(Span span, long length, String... tail) {
        return new Access(span, "read", 0, length, List.of(tail));
    }

    private static String verdict(List<String> elements, Access... history) {
        return SequenceOrder.check("k", List.of(history), elements).toString();
    }

    private static String verdict(Access... history) {
        return verdict(List.of(), history);
    }

    @Test
    void commandsOfDifferentClientsMayOvertakeEachOtherWhileTheyOverlap() {
        assertThat(verdict(grown(alone(0, 9), 2), grown(alone(1, 8), 1), read(alone(2, 3), 0)))
                .isEqualTo("[]");
        assertThat(verdict(grown(alone(0, 1), 2), grown(alone(2, 3), 1))).contains("before the first");
        assertThat(verdict(grown(alone(0, 1), 1), read(alone(2, 3), 0))).contains("before the first");
    }

    @Test
    void aPipelineKeepsItsOrder() {
        assertThat(verdict(grown(piped(0), 1), read(piped(1), 1), grown(piped(2), 2)))
                .isEqualTo("[]");
        assertThat(verdict(grown(piped(0), 2), grown(piped(1), 1))).contains("before the first");
        assertThat(verdict(grown(piped(0), 1), read(piped(1), 0))).contains("before the first");
        assertThat(verdict(read(piped(0), 1), grown(piped(1), 1))).contains("before the first");
    }

    @Test
    void aReplyForAWriteThatIsLostIsFound() {
        assertThat(verdict(grown(alone(0, 9), 1), grown(alone(1, 8), 1))).contains("has not built on");
        assertThat(verdict(List.of("b"), grown(alone(0, 9), SequenceOrder.UNTOLD, "a"), grown(alone(1, 8), 1, "b")))
                .contains("lost");
    }

    @Test
    void theChangeOfACommandThatHasFailedIsFound() {
        assertThat(verdict(grown(piped(0), 1), grown(piped(2), 3))).contains("grown by 1 more");
        assertThat(verdict(List.of("a", "failed"), grown(piped(0), 1, "a"))).contains("its write has failed");
    }

    @Test
    void aWriteOfUnknownOutcomeTakesEffectAtMostOnceAndAfterItsCall() {
        Access unknown = grown(new Span(2, Span.NEVER, 7, 0), SequenceOrder.UNTOLD);
        assertThat(verdict(unknown, grown(new Span(2, 3, 7, 1), 1), read(alone(4, 5), 2)))
                .isEqualTo("[]");
        assertThat(verdict(unknown, read(alone(4, 5), 2))).contains("more than its writes explain");
        assertThat(verdict(read(alone(0, 1), 1), unknown)).contains("more than its writes explain");
    }

    @Test
    void nobodySeesHalfOfATransactionOrAnElementThatIsNotCommitted() {
        Access two = new Access(alone(0, 9), "transaction", 2, 2, List.of());
        assertThat(verdict(two, read(alone(1, 8), 1))).isNotEqualTo("[]");
        assertThat(verdict(List.of("a"), grown(alone(0, 9), 1, "a"), read(alone(1, 8), 1, "void")))
                .contains("lost");
    }
}
