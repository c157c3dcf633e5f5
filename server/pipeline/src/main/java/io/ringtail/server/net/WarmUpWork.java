package io.ringtail.server.net;

import java.util.List;
import java.util.stream.Stream;

/**
 * The kinds of operations in a {@link WarmUp}. Each kind has a fixed set of keys, whose sizes are bounded and which
 * expire. Most keys have another node as their leader, so their jobs are forwarded.
 */
enum WarmUpWork {
    STRING("SET @ $ PX 60000", "GET @"),
    COUNTER("MULTI", "INCR @", "PEXPIRE @ 60000", "EXEC", "GET @"),
    HASH("MULTI", "HSET @ field:# $", "PEXPIRE @ 60000", "EXEC", "HGETALL @"),
    SET("MULTI", "SADD @ #", "PEXPIRE @ 60000", "EXEC", "SISMEMBER @ #"),
    LIST("MULTI", "LPUSH @ $ $", "LTRIM @ 0 49", "PEXPIRE @ 60000", "EXEC", "RPOP @"),
    SORTED_SET("MULTI", "ZINCRBY @ 1 member:#", "PEXPIRE @ 60000", "EXEC", "ZRANGE @ 0 9"),
    STREAM("MULTI", "XADD @ MAXLEN 50 * body $", "PEXPIRE @ 60000", "EXEC", "XLEN @"),
    SCRIPT("EVAL return(redis.call('set',KEYS[1],ARGV[1],'px',60000,'get')) 1 @ $");

    private static final int KEYS = 32;
    private static final int ELEMENTS = 7;
    private static final String VALUE = "v".repeat(100);

    /** Commands, each on a line. {@code @} is the key, {@code $} a value, and {@code #} a small number. */
    private final String lines;

    WarmUpWork(String... commands) {
        lines = String.join("\n", commands);
    }

    /** The commands of a client's operation, each with spaces between its words. */
    List<String> commands(int client, int round) {
        String key = "warm-up:" + ordinal() + ":" + client + ":" + round % KEYS;
        return Stream.of(lines.split("\n", -1))
                .map(line ->
                        line.replace("@", key).replace("$", VALUE).replace("#", Integer.toString(round % ELEMENTS)))
                .toList();
    }
}
