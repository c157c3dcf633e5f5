package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;

class RingtailClusterTest {
    private static final int KEYS = 50;

    @Test
    void threeNodesServeWhatAnyOfThemWasGivenWhileOneIsMissing() {
        try (RingtailCluster cluster = Ringtail.cluster(3);
                RedisClient first = RedisClient.create(cluster.node(0).uri());
                RedisClient second = RedisClient.create(cluster.node(1).uri())) {
            for (int i = 0; i < KEYS; i++) {
                first.set("key:" + i, "value");
                assertThat(second.get("key:" + i)).isEqualTo("value");
            }
            Set<HostAndPort> known = cluster.addresses().stream()
                    .map(each -> new HostAndPort(each.getHostString(), each.getPort()))
                    .collect(Collectors.toSet());
            try (RedisClusterClient client = RedisClusterClient.builder().nodes(known).build()) {
                assertThat(client.get("key:7")).isEqualTo("value");
            }
            cluster.node(2).close();
            for (int i = 0; i < KEYS; i++) {
                assertThat(second.incr("count:" + i)).isEqualTo(1);
                assertThat(first.get("key:" + i)).isEqualTo("value");
            }
            cluster.clear();
            assertThat(second.dbSize()).isZero();
        }
    }

    @Test
    void aPortIsForOneNode() {
        RingtailBuilder builder = Ringtail.builder().port(17_600);
        assertThatThrownBy(() -> builder.startCluster(3)).isInstanceOf(IllegalStateException.class);
    }
}
