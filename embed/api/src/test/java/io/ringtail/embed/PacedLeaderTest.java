package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/** A leader that has asked the other nodes to hold their commands back, on real sockets. */
final class PacedLeaderTest {
    private static final int CLIENTS = 8;

    private final AtomicLong acknowledged = new AtomicLong();
    private volatile long goal = Long.MAX_VALUE;

    @Test
    @Timeout(120)
    void itsPlannedStopFailsNoCommand() throws Exception {
        try (RingtailCluster cluster = Ringtail.builder()
                        .setting("forwarded-message-rate", "10")
                        .startCluster(5);
                ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
                Jedis first = connect(cluster.node(0))) {
            List<Integer> team = portsOfTeam(first);

            List<Ringtail> strangers = cluster.nodes().stream()
                    .filter(node -> !team.contains(node.address().getPort()))
                    .toList();
            assertThat(strangers).hasSize(2);
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                Ringtail node = strangers.get(i % strangers.size());
                clients.add(threads.submit(() -> count(node)));
            }
            try (Jedis stranger = connect(strangers.getFirst())) {
                try {
                    while (!stranger.info("everything").matches("(?s).*bundles_delayed:\\d\\d.*")
                            && !Thread.currentThread().isInterrupted()) {
                        increment(stranger);
                    }
                    cluster.nodes().stream()
                            .filter(node -> node.address().getPort() == team.getFirst())
                            .forEach(Ringtail::close);
                } finally {
                    goal = acknowledged.get() + CLIENTS;
                }
                for (Future<?> client : clients) {
                    client.get();
                }
                assertThat(stranger.get("hot")).isEqualTo(acknowledged.toString());
            }
        }
    }

    private static Jedis connect(Ringtail node) {
        return new Jedis(node.address().getHostString(), node.address().getPort(), 60_000);
    }

    /** The leader comes first. */
    private static List<Integer> portsOfTeam(Jedis jedis) {
        Object owners = SafeEncoder.encodeObject(jedis.sendCommand(() -> SafeEncoder.encode("RT.OWNERS"), "hot"));
        return Pattern.compile("address, [0-9.]+:([0-9]+)")
                .matcher(owners.toString())
                .results()
                .limit(3)
                .map(address -> Integer.parseInt(address.group(1)))
                .toList();
    }

    private void count(Ringtail node) {
        try (Jedis jedis = connect(node)) {
            while (acknowledged.get() < goal) {
                increment(jedis);
            }
        }
    }

    private void increment(Jedis jedis) {
        jedis.incr("hot");
        acknowledged.incrementAndGet();
    }
}
