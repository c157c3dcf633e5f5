package io.ringtail.server.process;

import java.time.Duration;
import java.util.Set;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/**
 * How long tests wait for what happens in the end, and for a reply: far longer than it takes, since the machine may be
 * busy with something else. Only a test that fails waits so long.
 */
public final class Patience {
    public static final int SECONDS = 300;
    public static final int MILLIS = 1000 * SECONDS;
    public static final Duration LIMIT = Duration.ofSeconds(SECONDS);

    private Patience() {}

    /** A Jedis that knows clusters, and waits longer for a reply than the two seconds that are its default. */
    public static RedisClusterClient jedisCluster(int port) {
        return RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort("127.0.0.1", port)))
                .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(MILLIS).build())
                .build();
    }
}
