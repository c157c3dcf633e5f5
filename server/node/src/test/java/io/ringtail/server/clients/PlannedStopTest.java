package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/** A node that is told to stop answers the commands that it has begun. */
class PlannedStopTest {
    private static final int JOBS = 5_000;
    private static final int WORKERS = 8;

    private final AtomicInteger received = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();

    @Test
    void everyPoppedElementReachesItsWorker(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory, 3, "partitions", "16", "warm-up-max", "0");
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            int leader = cluster.leaderOf("jobs");
            int stopped = (leader + 1) % 3;
            try (Jedis producer = new Jedis("127.0.0.1", cluster.port(leader), Patience.MILLIS)) {
                // On a busy machine a write may fail, or its outcome may be unknown.
                Awaitility.await()
                        .atMost(Patience.LIMIT)
                        .ignoreExceptions()
                        .until(() -> producer.rpush(
                                        "jobs", Collections.nCopies(JOBS, "job").toArray(String[]::new))
                                >= JOBS);
                long jobs = producer.llen("jobs");
                Future<?> idle = threads.submit(() -> work(cluster.port(stopped), "nothing"));
                List<Future<?>> workers = IntStream.range(0, WORKERS)
                        .<Future<?>>mapToObj(_ -> threads.submit(() -> work(cluster.port(stopped), "jobs")))
                        .toList();
                cluster.await("work under way", () -> received.get() > 100);
                cluster.stop(stopped);
                idle.get();
                for (Future<?> worker : workers) {
                    worker.get();
                }
                assertThat(jobs - producer.llen("jobs") - received.get())
                        .as("lost")
                        .isBetween(0L, (long) failed.get());
            }
        }
    }

    @Test
    void aBlockedClientThatIsDismissedIsClosedWithoutAReply(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory, 1, "partitions", "16");
                WireClient worker = new WireClient("127.0.0.1", cluster.port(0))) {
            Sessions sessions = cluster.server(0).services().sessions();
            worker.add("BLPOP", "jobs", "0").flush();
            cluster.await("a blocked client", () -> sessions.all().stream().anyMatch(Session::isBlocked));

            sessions.all().forEach(session -> session.connection().dismiss());

            assertThat(worker.readToEnd(100)).isEmpty();
        }
    }

    /** A wait without a timeout must end by the connection's end, and never by an empty reply. */
    private void work(int port, String list) {
        try (Jedis worker = new Jedis("127.0.0.1", port, Patience.MILLIS)) {
            while (true) {
                try {
                    assertThat(worker.brpop(0, list)).hasSize(2);
                    received.incrementAndGet();
                } catch (JedisDataException e) {
                    failed.incrementAndGet();
                }
            }
        } catch (JedisConnectionException e) {
            // The node has stopped.
        }
    }
}
