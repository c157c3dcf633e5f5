package io.ringtail.simulation.node;

import io.ringtail.server.script.ScriptScheduler;
import io.ringtail.simulation.ScriptPace;
import io.ringtail.simulation.world.SimulatedLoop;
import io.ringtail.simulation.world.SimulatedThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the workers, or the long commands, of one life of a node on {@link SimulatedThread}s, and decides how long
 * they take: a script at its {@link ScriptPace}, and each of them a random time whenever it gets the processor.
 *
 * <p>Confined to the world's thread.
 */
final class SimulatedScheduler implements ScriptScheduler {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long SHORT_NANOS_MAX = 2 * MILLI;
    private static final long MIDDLE_NANOS_MAX = 100 * MILLI;
    private static final int MIDDLE_ONE_IN = 8;

    /** A script loses the processor at one of so many of its first yield points. */
    private static final int YIELD_POINTS = 8;

    private final SimulatedLoop loop;
    private final RandomGenerator random;
    private final List<SimulatedThread> threads = new ArrayList<>();

    SimulatedScheduler(SimulatedLoop loop, RandomGenerator random) {
        this.loop = loop;
        this.random = random;
    }

    private static SimulatedThread current() {
        return Objects.requireNonNull(SimulatedThread.current());
    }

    private long drawDelayNanos() {
        return random.nextLong(random.nextInt(MIDDLE_ONE_IN) == 0 ? MIDDLE_NANOS_MAX : SHORT_NANOS_MAX);
    }

    @Override
    public void start(Runnable script) {
        if (threads.stream().noneMatch(SimulatedThread::isIdle)) {
            threads.add(new SimulatedThread(loop));
        }
        threads.stream()
                .filter(SimulatedThread::isIdle)
                .findFirst()
                .orElseThrow()
                .start(script, drawDelayNanos());
    }

    @Override
    public Signal newSignal() {
        return new Signal() {
            private int permits;
            private @Nullable Runnable wakeUp;

            @Override
            public void await() {
                if (permits == 0) {
                    current().await(drawDelayNanos(), given -> wakeUp = given);
                    wakeUp = null;
                }
                permits--;
            }

            @Override
            public void release() {
                permits++;
                if (wakeUp != null) {
                    wakeUp.run();
                }
            }
        };
    }

    @Override
    public LongConsumer newYieldPoint() {
        return new LongConsumer() {
            private final int preempted = random.nextInt(YIELD_POINTS);
            private int point;

            @Override
            public void accept(long realNanos) {
                long nanos = point == preempted ? drawDelayNanos() : ScriptPace.millisAt(point) * MILLI;
                point++;
                if (nanos > 0) {
                    current().sleep(nanos);
                }
            }
        };
    }

    @Override
    public boolean stop() {
        threads.forEach(SimulatedThread::kill);
        return true;
    }
}
