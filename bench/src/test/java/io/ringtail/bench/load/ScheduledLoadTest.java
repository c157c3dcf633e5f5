package io.ringtail.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ScheduledLoadTest {
    private final AtomicLong nanos = new AtomicLong();

    /** Sends one PING at a time. */
    private static final class Pings implements Client {
        @Override
        public int readBufferBytes() {
            return 64;
        }

        @Override
        public ByteBuffer next(int count) {
            return StandardCharsets.US_ASCII.encode("*1\r\n$4\r\nPING\r\n");
        }

        @Override
        public int scan(ByteBuffer in, int awaited) {
            return StandardCharsets.US_ASCII.decode(in).toString().endsWith("\n") ? 1 : 0;
        }

        @Override
        public long missing() {
            return 0;
        }
    }

    @Test
    void aPauseOfTheServerCountsForEveryRequestThatIsDueInIt() throws IOException {
        ScheduledLoad scheduled = new ScheduledLoad(
                new ScheduledLoad.Schedule(1, 1, 1000, 0.1, true), new DriverClock(() -> nanos.addAndGet(1000), true));
        try (StubServer server = new StubServer(0, number -> {
            if (number == 1) {
                await().until(() -> nanos.get() > 100_000_000);
            }
            return "+OK\r\n";
        })) {
            Waits waits = scheduled.run(new int[] {server.port()}, _ -> new Pings());
            assertThat(waits.count()).isEqualTo(100);
            assertThat(waits.millis(50)).isGreaterThan(49);
            assertThat(waits.millisOverTime(100)[0]).isGreaterThan(99);
        }
    }

    @Test
    void aPauseOfTheDriverIsLeftOut() {
        DriverClock clock = new DriverClock(nanos::get, true);
        clock.start();
        nanos.addAndGet(1000);
        assertThat(clock.nanos()).isEqualTo(1000);
        nanos.addAndGet(DriverClock.STEP_NANOS_MAX + 50_000_000);
        assertThat(clock.nanos()).isEqualTo(1000 + DriverClock.STEP_NANOS_MAX);
        assertThat(clock.pausedNanos()).isEqualTo(50_000_000);
    }
}
