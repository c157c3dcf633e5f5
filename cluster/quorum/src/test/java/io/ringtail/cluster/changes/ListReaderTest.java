package io.ringtail.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.changes.ChangePosition;
import org.junit.jupiter.api.Test;

final class ListReaderTest {
    private final ListReader<String> reader = new ListReader<>(new ChangePosition(1, 0));

    private static PageHeader page(long next, long endMark, long end) {
        return new PageHeader(1, false, false, new ChangePosition(1, next), new ChangePosition(endMark, end));
    }

    @Test
    void aBusyListIsReadThroughTheEndOfAnEarlierQuestion() {
        assertThat(reader.pass(page(10, 1, 25), "first")).isEqualTo(new ListReader.Progress<>("first", null));
        assertThat(reader.pass(page(20, 1, 50), "second")).isEqualTo(new ListReader.Progress<>("first", null));
        assertThat(reader.pass(page(30, 1, 75), "third")).isEqualTo(new ListReader.Progress<>("third", "first"));
        assertThat(reader.pass(page(75, 1, 99), "fourth")).isEqualTo(new ListReader.Progress<>("third", "third"));
        assertThat(reader.pass(page(99, 1, 99), "fifth")).isEqualTo(new ListReader.Progress<>("fifth", "fifth"));
    }

    @Test
    void aGoalFromBeforeARestartProvesNothing() {
        reader.pass(page(10, 1, 25), "before");
        assertThat(reader.pass(page(30, 2, 75), "after").readThrough()).isNull();
    }

    @Test
    void aSkipGivesUpTheGoal() {
        reader.pass(page(10, 1, 25), "before");
        reader.skipTo(reader.position());
        assertThat(reader.pass(page(30, 1, 75), "after").readThrough()).isNull();
    }
}
