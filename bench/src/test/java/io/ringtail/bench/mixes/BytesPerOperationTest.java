package io.ringtail.bench.mixes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ringtail.server.Server;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.DataStatistics;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.data.ClusterDataSource;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a single node logs and allocates for one operation of each mix. These are counts, whatever the machine does. */
class BytesPerOperationTest {
    /**
     * @param divisor see {@link SmallMix}
     * @param count of operations that warm up, and of those in each measured window
     * @param redisBytes what Redis 8.8 appends to its log for one of the same operations
     * @param allocatedBytes the bound of what the event loop and the workers allocate on the heap
     */
    record Bounds(String mix, int divisor, int count, double redisBytes, int allocatedBytes) {}

    /** The bound of the logged bytes. */
    private static final int TIMES_REDIS_MAX = 3;

    /**
     * The median of these counts. A thread also allocates for what it does once, such as loading the classes of a
     * timer, and the speed of the machine decides in which one or two windows that happens.
     */
    private static final int WINDOWS = 5;

    static final List<Bounds> BOUNDS = List.of(
            new Bounds("cache", 1000, 2000, 35, 150),
            new Bounds("sessions", 200, 2000, 33, 300),
            new Bounds("leaderboard", 25, 2000, 28, 400),
            new Bounds("sliding-window", 100, 2000, 175, 3500),
            new Bounds("timelines", 100, 2000, 139, 500),
            new Bounds("job-queue", 25, 2000, 657, 400),
            new Bounds("counters", 50, 2000, 46, 200),
            new Bounds("wide-hashes", 100, 200, 0, 2000),
            new Bounds("followers", 100, 2000, 7, 1000),
            new Bounds("events", 10, 2000, 299, 600),
            new Bounds("uniques", 200, 2000, 25, 200),
            new Bounds("hot-counter", 1, 2000, 26, 200),
            new Bounds("blobs", 200, 100, 21008, 12000));

    private final SoftAssertions softly = new SoftAssertions();

    @Test
    void everyMixHasBounds() throws IOException {
        assertThat(BOUNDS.stream().map(Bounds::mix))
                .containsExactlyElementsOf(Mix.builtIn().stream().map(Mix::name).toList());
    }

    @Test
    void noMixLogsOrAllocatesMoreThanItsBounds(@TempDir Path directory) throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("port", "0");
        configuration.start("data-dir", directory.toString());
        configuration.start("memory-limit", "1gb");
        ClusterDataSource source = ClusterDataSource.open(configuration);
        DataSource data = withWholePipelines(source);
        try (Server server = new Server(configuration, data, DataCommands::register)) {
            int port = server.open();
            for (Bounds bounds : BOUNDS) {
                // A write-back goes on in the background, and its bytes would count for the next mix.
                source.store().residents().writeBackAll();
                check(bounds, data, new SmallMix(bounds.mix, bounds.divisor, port));
            }
        }
        softly.assertAll();
    }

    private void check(Bounds bounds, DataSource data, SmallMix mix) throws IOException {
        mix.fill();
        mix.run(bounds.count);
        DataStatistics before = data.statistics();
        long[] windows = new long[WINDOWS];
        for (int index = 0; index < WINDOWS; index++) {
            long allocatedBefore = allocatedBytes();
            mix.run(bounds.count);
            windows[index] = (allocatedBytes() - allocatedBefore) / bounds.count;
        }
        Arrays.sort(windows);
        long allocated = windows[WINDOWS / 2];
        DataStatistics after = data.statistics();
        long logged = (after.bytesWritten() - before.bytesWritten()) / WINDOWS / bounds.count;
        System.out.printf("%-15s logs %6d B and allocates %6d B for an operation%n", bounds.mix, logged, allocated);
        assertThat(after.flushes()).as("flushes, whose bytes would count too").isZero();
        softly.assertThat(logged).as("logged bytes of " + bounds.mix).isLessThanOrEqualTo((long)
                (TIMES_REDIS_MAX * bounds.redisBytes));
        softly.assertThat(allocated).as("allocated bytes of " + bounds.mix).isLessThanOrEqualTo(bounds.allocatedBytes);
    }

    private static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("(event-loop|worker)-[0-9]+"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }

    /** On a slow machine the clock would end turns early, and more turns log more. */
    private static DataSource withWholePipelines(DataSource data) {
        InvocationHandler calls = (_, method, arguments) -> {
            try {
                return method.getName().equals("turnNanosMax")
                        ? (Object) Long.MAX_VALUE
                        : method.invoke(data, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (DataSource)
                Proxy.newProxyInstance(DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, calls);
    }
}
