package io.ringtail.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueueOrderTest {
    private final QueueOrder queue = new QueueOrder("jobs");

    private static Span at(int call) {
        return new Span(call, call + 1, 100 + call, 0);
    }

    private String verdict() {
        return queue.check().toString();
    }

    @Test
    void anElementIsLostOnlyWithAPopOfUnknownOutcome() {
        queue.pushed(new Span(0, Span.NEVER, 0, 0), "unknown");
        assertThat(queue.check()).isEmpty();
        queue.pushed(at(2), "a");
        assertThat(verdict()).contains("1 elements are lost");
        queue.mayHavePopped();
        assertThat(queue.check()).isEmpty();
    }

    @Test
    void anElementIsTakenOnce() {
        queue.pushed(at(0), "a");
        queue.popped(at(2), "a");
        assertThat(queue.check()).isEmpty();
        queue.popped(at(4), "a");
        assertThat(verdict()).contains("taken twice");
    }

    @Test
    void anElementIsTakenAfterItsPush() {
        queue.popped(new Span(0, 1, 0, 0), "a");
        queue.pushed(new Span(0, 1, 0, 1), "a");
        assertThat(verdict()).contains("without a push before");
    }

    @Test
    void pushesOfOnePipelineKeepTheirOrderAndThoseOfTwoNeedNot() {
        queue.pushed(new Span(0, 1, 0, 0), "a");
        queue.pushed(new Span(0, 1, 1, 1), "b");
        queue.popped(at(4), "b");
        queue.popped(at(6), "a");
        assertThat(queue.check()).isEmpty();
        queue.pushed(new Span(0, 1, 0, 1), "c");
        queue.popped(at(2), "c");
        assertThat(verdict()).contains("overtaken");
    }

    @Test
    void aPopFindsAnElementThatIsCertainlyThere() {
        queue.pushed(at(0), "a");
        queue.foundEmpty(at(1));
        queue.popped(at(4), "a");
        assertThat(queue.check()).isEmpty();
        queue.foundEmpty(at(2));
        assertThat(verdict()).contains("missed an element");
    }
}
