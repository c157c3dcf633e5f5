package io.ringtail.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/**
 * Clients at every node that take locks as Redlock does: {@code SET NX PX}, and a script to give the lock back. The
 * holder of a lock increments a counter in a file, with a request between its read and its write. Each client has a
 * thread.
 */
final class LockHolders implements AutoCloseable {

    private static final int LOCKS = 3;
    private static final int TIMEOUT_MILLIS = 5_000;

    /**
     * All clients ask for a lock at each multiple of this time. So they meet at the locks, though they ask too seldom
     * to take the processors from nodes that start. A long soak has the time for more.
     */
    private static final long PERIOD_NANOS =
            Integer.getInteger("ringtail.soak.minutes", 0) > 0 ? 5_000_000 : 40_000_000;

    /** Longer than any fault, and than clocks differ. */
    private static final long LEASE_MILLIS = 3_600_000;

    private static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

    private final Path directory;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private final AtomicLongArray taken = new AtomicLongArray(LOCKS);

    /** Tokens whose clients still use them. Any other may be removed, as if its lease had ended. */
    private final Set<String> inUse = ConcurrentHashMap.newKeySet();

    private volatile boolean isStopped;

    LockHolders(Path directory, List<HostAndPort> nodes) throws IOException {
        this.directory = Files.createDirectories(directory);
        for (int lock = 0; lock < LOCKS; lock++) {
            Files.writeString(counter(lock), "0");
        }
        nodes.forEach(node -> clients.add(threads.submit(() -> {
            while (!isStopped) {
                compete(node);
            }
            return null;
        })));
    }

    private Path counter(int lock) {
        return directory.resolve("counter" + lock);
    }

    private void compete(HostAndPort node) throws IOException {
        try (Jedis jedis = new Jedis(node.getHost(), node.getPort(), TIMEOUT_MILLIS)) {
            for (int lock = 0; !isStopped; lock = (lock + 1) % LOCKS) {
                String name = "lock:" + lock;
                String holder = hold(jedis, name, lock);
                if (!inUse.contains(holder)) {
                    jedis.eval(RELEASE, 1, name, holder);
                }
                LockSupport.parkNanos(PERIOD_NANOS - Math.floorMod(System.nanoTime(), PERIOD_NANOS));
            }
        } catch (JedisException e) {
            // The node is down, or has no majority.
            LockSupport.parkNanos(50_000_000);
        }
    }

    /** Returns the token that the lock has. */
    private String hold(Jedis jedis, String name, int lock) throws IOException {
        String token = UUID.randomUUID().toString();
        inUse.add(token);
        try {
            String other = jedis.setGet(name, token, SetParams.setParams().nx().px(LEASE_MILLIS));
            if (other != null) {
                return other;
            }
            long count = Long.parseLong(Files.readString(counter(lock)));
            assertThat(jedis.get(name)).as("the token of a lock that is held").isEqualTo(token);
            Files.writeString(counter(lock), Long.toString(count + 1));
            assertThat(taken.incrementAndGet(lock)).as("the counter under " + name).isEqualTo(count + 1);
            return token;
        } finally {
            inUse.remove(token);
        }
    }

    long takenCount() {
        return IntStream.range(0, LOCKS).mapToLong(taken::get).sum();
    }

    /** Throws if two clients have held a lock at one time. */
    @Override
    public void close() {
        isStopped = true;
        threads.close();
        for (Future<?> client : clients) {
            if (client.state() == Future.State.FAILED) {
                throw new AssertionError(client.exceptionNow());
            }
        }
    }
}
