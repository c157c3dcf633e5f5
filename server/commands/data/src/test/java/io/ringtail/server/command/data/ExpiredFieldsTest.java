package io.ringtail.server.command.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.view.Source;
import io.ringtail.server.command.CommandTester;
import io.ringtail.server.command.MemoryStore;
import io.ringtail.server.session.WatchedKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands see of a hash whose fields have expired. Three fields fit into the header; 600 do not. */
class ExpiredFieldsTest {
    @AutoClose
    private final CommandTester server = new CommandTester();

    private final MemoryStore store = Objects.requireNonNull(server.data);

    private static String fields(int first, int count, String value) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> " f" + i + value)
                .collect(Collectors.joining("", " FIELDS " + count, ""));
    }

    private void pass(int millis) {
        long laterMillis = store.nowMillis + millis;
        store.nowMillis = laterMillis;
    }

    private void fill(String key, int count) {
        server.expect("HSETEX " + key + " PX 100" + fields(0, count, " 1"), ":1");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 600})
    void aHashThatIsFilledAgainForgetsItsFieldsAgain(int count) {
        for (int round = 0; round < 3; round++) {
            fill("mixed", count);
            fill("emptied", count);
            server.run("HSET mixed stays 1");
            server.expect("HLEN mixed", ":" + (count + 1), "HLEN emptied", ":" + count, "DBSIZE", ":2");
            pass(100);
            server.expect("HRANDFIELD mixed 5", "[\"stays\"]", "HLEN mixed", ":1", "HKEYS mixed", "[\"stays\"]");
            server.expect("HSCAN mixed 0 COUNT 1000 NOVALUES", "[\"0\" [\"stays\"]]", "HRANDFIELD emptied 5", "[]");
            server.expect("DBSIZE", ":1", "KEYS *", "[\"mixed\"]", "RANDOMKEY", "\"mixed\"");
            server.expect("EXISTS emptied", ":0", "TYPE emptied", "none", "TTL emptied", ":-2", "HLEN emptied", ":0");
            server.expect("COPY emptied copy", ":0", "RENAME emptied other", "-ERR no such key");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 600})
    void aKeyWhoseLastFieldHasExpiredTakesAnyTypeAndHasNoExpiry(int count) {
        for (String write : List.of("SETNX k 1", "SADD k a", "RPUSH k a", "ZADD k 1 a", "HSETNX k f0 a", "INCR k")) {
            fill("k", count);
            server.expect("EXPIRE k 1000", ":1");
            pass(100);
            server.expect("SCARD k", ":0", "LLEN k", ":0", "ZCARD k", ":0", "XLEN k", ":0", "SUNION k", "[]");
            server.expect(write, ":1", "TTL k", ":-1", "DEL k", ":1");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 600})
    void aWatchedHashChangesWhenAFieldExpiresAndNotWhenOneWouldHave(int count) {
        fill("k", count);
        server.expect("HPERSIST k FIELDS 1 f0", "[:1]");
        server.run("HPEXPIRE k 200" + fields(1, count - 1, ""));
        WatchedKey watched = watch("k");
        pass(199);
        assertThat(isUnchanged(watched)).isTrue();
        pass(1);
        assertThat(isUnchanged(watched)).isFalse();
        WatchedKey again = watch("k");
        pass(1_000_000);
        assertThat(isUnchanged(again)).isTrue();
    }

    private WatchedKey watch(String key) {
        return WatchedKey.read(
                server.call.data(),
                0,
                key.getBytes(US_ASCII),
                server.call.record(),
                server.call.collection(),
                _ -> List.of());
    }

    private boolean isUnchanged(WatchedKey watched) {
        server.call.execution().endTurn();
        return watched.isUnchanged(server.call.data(), server.call.record(), _ -> List.of());
    }

    @Test
    void aLargeHashIsWalkedOnceWhileItsFieldsExpireAndChange() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        int[] walks = {0};
        MemoryStore.intercept(
                server.call.execution(),
                MemoryStore.around(Source.class, (method, _, original) -> {
                    walks[0] += method.equals("members") || method.equals("countMembers") ? 1 : 0;
                    return original.call();
                }),
                commit -> commit);
        Map<Integer, Long> expiries = new HashMap<>();
        fill("k", 600);
        IntStream.range(0, 600).forEach(field -> expiries.put(field, store.nowMillis + 100));
        server.run("HSET k stays 1");
        for (int step = 0; step < 2000; step++) {
            change(expiries, random.nextInt(700), random);
            pass(random.nextInt(3));
            expiries.values().removeIf(expiry -> expiry <= store.nowMillis);
            assertThat(server.run("HLEN k")).as("-Dringtail.seed=" + seed).isEqualTo(":" + (expiries.size() + 1));
        }
        assertThat(walks[0]).isOne();
    }

    private void change(Map<Integer, Long> expiries, int field, Random random) {
        long expiry = store.nowMillis + 1 + random.nextInt(1000);
        String named = fields(field, 1, "");
        switch (random.nextInt(7)) {
            case 0, 1 -> {
                server.run("HSETEX k PXAT " + expiry + named + " 1");
                expiries.put(field, expiry);
            }
            case 2 -> {
                server.run("HPEXPIREAT k " + expiry + named);
                expiries.replace(field, expiry);
            }
            case 3 -> {
                server.run("HPERSIST k" + named);
                expiries.replace(field, Long.MAX_VALUE);
            }
            case 4 -> {
                server.run("HINCRBY k f" + field + " 1");
                expiries.putIfAbsent(field, Long.MAX_VALUE);
            }
            case 5 -> {
                server.run("HDEL k f" + field);
                expiries.remove(field);
            }
            default -> server.run("EXPIRE k 1000");
        }
    }
}
