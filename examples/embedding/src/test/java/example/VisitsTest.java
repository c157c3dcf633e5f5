package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringtail.embed.Ringtail;
import io.ringtail.embed.RingtailCluster;
import io.ringtail.junit.RingtailExtension;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;

class VisitsTest {
    /** One node for this class, which is empty when a test begins. */
    @RegisterExtension
    static final RingtailExtension ringtail = new RingtailExtension();

    private RedisClient redis;

    @BeforeEach
    void connect() {
        redis = clientOf(ringtail.uri());
    }

    @AfterEach
    void disconnect() {
        redis.close();
    }

    @Test
    void countsEachVisitor() {
        Visits visits = new Visits(redis);
        assertEquals(1, visits.add("ann"));
        assertEquals(2, visits.add("ann"));
        assertEquals(1, visits.add("bob"));
        assertEquals(2, visits.visitors());
    }

    @Test
    void nobodyHasComeBefore() {
        assertEquals(0, new Visits(redis).visitors());
    }

    /** A cluster of three nodes in this JVM, one of which fails. */
    @Test
    void goesOnCountingWhenANodeIsLost() {
        try (RingtailCluster cluster = Ringtail.cluster(3);
                RedisClient client = clientOf(cluster.node(0).uri())) {
            Visits visits = new Visits(client);
            assertEquals(1, visits.add("ann"));
            cluster.node(2).close();
            assertEquals(2, visits.add("ann"));
        }
    }

    /** Jedis gives up after two seconds by default, which a busy build machine can exceed. */
    private static RedisClient clientOf(URI node) {
        return RedisClient.builder()
                .hostAndPort(node.getHost(), node.getPort())
                .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())
                .build();
    }
}
