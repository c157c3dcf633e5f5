package io.ringtail.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.hint.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class AlarmTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<Long> rungMillis = new ArrayList<>();
    private final Alarm alarm = new Alarm(loop, () -> rungMillis.add(TimeUnit.NANOSECONDS.toMillis(loop.nanoTime())));

    @Test
    void itRingsOnceAtTheEarliestTimeAndCanBeSetAgain() {
        alarm.ringWithin(30);
        alarm.ringWithin(10);
        alarm.ringWithin(20);
        loop.pass(100);
        alarm.ringWithin(50);
        loop.pass(100);

        assertThat(rungMillis).containsExactly(10L, 150L);
    }

    @Test
    void aClearedSettingDoesNotBringTheNextOneForward() {
        alarm.ringWithin(10);
        loop.pass(5);
        alarm.clear();
        alarm.ringWithin(10);
        loop.pass(100);

        assertThat(rungMillis).containsExactly(15L);
    }
}
