package io.ringtail.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ScheduledLoadTest {
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void aPauseOfTheServerCountsForEveryRequestThatIsDueInIt() throws IOException {
        Load load = new Load(Load.Command.SET, Load.KeyOrder.RANDOM, 1, 1, 10, 10, 100, 1);
        ScheduledLoad scheduled = new ScheduledLoad(
                new ScheduledLoad.Schedule(1, 1, 1000, 0.1), new DriverClock(() -> nanos.addAndGet(1000)));
        try (StubServer server = new StubServer(0, number -> {
            if (number == 1) {
                await().until(() -> nanos.get() > 100_000_000);
            }
            return "+OK\r\n";
        })) {
            Waits waits = scheduled.run(new int[] {server.port()}, index -> new LoadClient(load, 1, index));
            assertThat(waits.count()).isEqualTo(100);
            assertThat(waits.millis(50)).isGreaterThan(49);
            assertThat(waits.millisOverTime(100)[0]).isGreaterThan(99);
        }
    }

    @Test
    void aPauseOfTheDriverIsLeftOut() {
        DriverClock clock = new DriverClock(nanos::get);
        clock.start();
        nanos.addAndGet(1000);
        assertThat(clock.nanos()).isEqualTo(1000);
        nanos.addAndGet(DriverClock.STEP_NANOS_MAX + 50_000_000);
        assertThat(clock.nanos()).isEqualTo(1000 + DriverClock.STEP_NANOS_MAX);
        assertThat(clock.pausedNanos()).isEqualTo(50_000_000);
    }
}
