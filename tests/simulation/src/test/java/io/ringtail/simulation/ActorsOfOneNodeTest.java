package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConflictPolicy;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.engine.record.Record;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A single node is a new actor after each crash. */
final class ActorsOfOneNodeTest {
    @Test
    void contextsStayBoundedThroughManyCrashes() {
        Keyspace siblings = new Keyspace(
                "",
                Replication.of(1),
                ConsistencyLevel.QUORUM,
                ConsistencyLevel.QUORUM,
                false,
                ConflictPolicy.SIBLINGS);
        try (Stage stage = Stage.withKeyspace(siblings, 1, 1)) {
            assertThat(stage.ask(0, "SET renewed v")).isEqualTo("OK");
            assertThat(stage.ask(0, "HSET session user u;RPUSH log a;ZADD ranks 1 a"))
                    .isEqualTo("1");
            long most = 0;
            for (int life = 0; life < Record.MAX_ACTORS + 6; life++) {
                assertThat(stage.ask(0, "SET string " + life + ";GET string")).isEqualTo("" + life);
                assertThat(stage.ask(0, "EXPIRE renewed 9999;TTL renewed")).isEqualTo("9999");
                assertThat(stage.ask(0, "DEL counter;INCR counter")).isEqualTo("1");
                assertThat(stage.ask(0, "DEL set;SADD set a b c d e " + life)).isEqualTo("6");
                assertThat(stage.ask(0, "RPUSH list a;MULTI;DEL list;RPUSH list b;EXEC;LLEN list"))
                        .isEqualTo("1");
                for (String key : List.of("session", "log", "ranks")) {
                    assertThat(stage.ask(0, "EXPIRE " + key + " " + (9999 - life)))
                            .isEqualTo("1");
                }
                assertThat(stage.ask(0, "HSET session life " + life + ";RPUSH log b"))
                        .isEqualTo("" + (life + 2));
                assertThat(stage.ask(0, "RPUSH queue a b;RPOP queue;RPOP queue"))
                        .isEqualTo("a");
                assertThat(stage.ask(0, "ZADD window 1 a" + life + ";PEXPIRE window 500;ZCARD window"))
                        .isEqualTo("1");
                stage.crash(0, 10);
                stage.pass(1000);

                assertThat(stage.ask(0, "GET renewed")).isEqualTo("v");
                assertThat(stage.ask(0, "HGET session user")).isEqualTo("u");
                assertThat(stage.ask(0, "EXISTS queue window")).isEqualTo("0");
                assertThat(Long.parseLong(stage.ask(0, "TTL ranks"))).isBetween(9990L - life, 9999L - life);
                assertThat(stage.ask(0, "GET counter")).isEqualTo("1");
                assertThat(stage.ask(0, "SCARD set")).isEqualTo("6");
                assertThat(stage.ask(0, "LINDEX list 0")).isEqualTo("b");
                for (String key : List.of(
                        "string", "renewed", "counter", "set", "list", "session", "log", "ranks", "queue", "window")) {
                    String clock = stage.ask(0, "RT.CLOCK " + key);
                    long actors = clock.substring(clock.indexOf("known"))
                            .chars()
                            .filter(c -> c == '@')
                            .count();
                    assertThat(actors).as("%s in life %d", key, life).isLessThanOrEqualTo(Record.MAX_ACTORS);
                    most = Math.max(most, actors);
                }
            }
            assertThat(most).isEqualTo(Record.MAX_ACTORS);
        }
    }
}
