package io.ringtail.server.old;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The kinds of values, and the commands that change and read them. The words of a command have no spaces. Pure. */
enum SoakType {
    STRING("GET %s", "STRLEN %s"),
    COUNTER("GET %s"),
    HYPERLOGLOG("PFCOUNT %s"),
    SET("SMEMBERS %s", "SCARD %s"),
    HASH("HGETALL %s", "HLEN %s"),
    LIST("LRANGE %s 0 -1", "LLEN %s"),
    ZSET("ZRANGE %s 0 -1 WITHSCORES", "ZCARD %s"),
    STREAM("XRANGE %s - +", "XLEN %s");

    private final List<String> reads;

    SoakType(String... reads) {
        this.reads = List.of(reads);
    }

    /** The first of these commands reads the whole value. */
    List<String> read(String key) {
        return reads.stream().map(read -> read.replace("%s", key)).toList();
    }

    /**
     * Elements have the same names in each life of a key, because the remains of an earlier life show best then.
     *
     * @param first the number of the first element
     * @param serial is greater with each call
     */
    List<String> add(String key, SoakSize size, int first, int serial) {
        int count = size.elements;
        String value = "v" + serial + size.padding;
        return switch (this) {
            case STRING -> List.of((first == 0 ? "SET " : "APPEND ") + key + " " + value.repeat(count));
            case COUNTER -> List.of((first == 0 ? "SET " : "INCRBY ") + key + " " + serial);
            case HYPERLOGLOG -> List.of("PFADD " + key + words(first, count, i -> "e" + i));
            case SET -> List.of("SADD " + key + words(first, count, i -> "e" + i + size.padding));
            case HASH ->
                List.of(
                        "HSET " + key + words(first, count, i -> "e" + i + " " + value),
                        (first == 0 ? "HSET " : "HINCRBY ") + key + " n " + serial);
            case LIST -> List.of((first == 0 ? "LPUSH " : "RPUSH ") + key + words(first, count, i -> i + value));
            case ZSET -> List.of("ZADD " + key + words(first, count, i -> (serial + i) + " e" + i + size.padding));
            case STREAM ->
                IntStream.range(0, count)
                        .mapToObj(i -> "XADD " + key + " " + serial + "-" + i + " f " + value)
                        .toList();
        };
    }

    /** Takes about so many elements away, or changes a part of a value that has no elements. */
    String shrink(String key, int count) {
        return switch (this) {
            case STRING -> "SETRANGE " + key + " " + count + " changed";
            case COUNTER -> "DECRBY " + key + " " + count;
            case HYPERLOGLOG -> "UNLINK " + key;
            case SET -> "SREM " + key + words(0, count, i -> "e" + i);
            case HASH -> "HDEL " + key + " n" + words(0, count, i -> "e" + i);
            case LIST -> "LPOP " + key + " " + count;
            case ZSET -> "ZPOPMIN " + key + " " + count;
            case STREAM -> "XTRIM " + key + " MAXLEN " + count;
        };
    }

    private static String words(int first, int count, IntFunction<String> word) {
        return IntStream.range(first, first + count).mapToObj(word).collect(Collectors.joining(" ", " ", ""));
    }
}
