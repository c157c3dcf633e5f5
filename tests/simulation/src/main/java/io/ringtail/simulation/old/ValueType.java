package io.ringtail.simulation.old;

import io.ringtail.simulation.old.ModelValue.Item;
import java.util.List;
import java.util.function.Function;

/** The commands that change and read each type, and their answers for a {@link ModelValue}. Pure. */
enum ValueType {
    STRING("string"),
    SET("set"),
    HASH("hash"),
    LIST("list"),
    SORTED_SET("zset"),
    STREAM("stream"),
    JSON("ReJSON-RL"),
    BLOOM("MBbloom--"),
    CUCKOO("MBbloomCF"),
    COUNT_MIN("CMSk-TYPE"),
    TOP_K("TopK-TYPE"),
    T_DIGEST("TDIS-TYPE");

    /** What {@code TYPE} answers. */
    final String title;

    ValueType(String title) {
        this.title = title;
    }

    /** Whether items have names that are used again. Those of other types have ascending numbers. */
    boolean reusesNames() {
        return this == SET || this == HASH || this == SORTED_SET || this == JSON;
    }

    /** Whether single items can be removed. */
    boolean shrinks() {
        return reusesNames() || this == LIST || this == STREAM;
    }

    /** The commands that have to come before the first {@link #add}. */
    List<String> create(String key) {
        return switch (this) {
            case JSON -> List.of("JSON.SET " + key + " $ {}");
            case BLOOM -> List.of("BF.RESERVE " + key + " 0.000000001 200");
            case CUCKOO -> List.of("CF.RESERVE " + key + " 512");
            case COUNT_MIN -> List.of("CMS.INITBYDIM " + key + " 16 2");
            case TOP_K -> List.of("TOPK.RESERVE " + key + " 2");
            case T_DIGEST -> List.of("TDIGEST.CREATE " + key);
            case STRING, SET, HASH, LIST, SORTED_SET, STREAM -> List.of();
        };
    }

    List<String> add(String key, List<Item> items) {
        return switch (this) {
            case STRING -> List.of("SET " + key + " " + items.getFirst().value());
            case SET -> one("SADD", key, items, Item::name);
            case HASH -> one("HSET", key, items, item -> item.name() + " " + item.value());
            case LIST -> one("RPUSH", key, items, Item::value);
            case SORTED_SET -> one("ZADD", key, items, item -> score(item) + " " + item.name());
            case STREAM -> each(items, item -> "XADD " + key + " " + item.name() + "-0 f " + item.value());
            case JSON -> each(items, item -> "JSON.SET " + key + " $." + item.name() + " \"" + item.value() + "\"");
            case BLOOM -> one("BF.MADD", key, items, Item::name);
            case CUCKOO -> one("CF.INSERT", key + " ITEMS", items, Item::name);
            case COUNT_MIN -> List.of("CMS.INCRBY " + key + " item " + items.size());
            case TOP_K -> List.of("TOPK.INCRBY " + key + " item " + items.size());
            case T_DIGEST -> one("TDIGEST.ADD", key, items, Item::name);
        };
    }

    /** @param items the first ones, of a type that {@link #shrinks} */
    List<String> remove(String key, List<Item> items) {
        return switch (this) {
            case SET -> one("SREM", key, items, Item::name);
            case HASH -> one("HDEL", key, items, Item::name);
            case LIST -> List.of("LTRIM " + key + " " + items.size() + " -1");
            case SORTED_SET -> one("ZREM", key, items, Item::name);
            case STREAM -> one("XDEL", key, items, item -> item.name() + "-0");
            case JSON -> each(items, item -> "JSON.DEL " + key + " $." + item.name());
            case STRING, BLOOM, CUCKOO, COUNT_MIN, TOP_K, T_DIGEST -> throw new IllegalArgumentException(name());
        };
    }

    /** The reads of all items and of their number. */
    List<Probe> probes(String key, List<Item> items) {
        String count = Integer.toString(items.size());
        return switch (this) {
            case STRING -> List.of(Probe.of("GET " + key, words(items, Item::value)));
            case SET ->
                List.of(
                        Probe.of("SCARD " + key, count),
                        Probe.unordered("SMEMBERS " + key, 1, words(items, Item::name)));
            case HASH ->
                List.of(
                        Probe.of("HLEN " + key, count),
                        Probe.of(
                                "HPEXPIRETIME " + key + " FIELDS " + (items.size() + 1) + " none "
                                        + words(items, Item::name),
                                "-2 "
                                        + words(
                                                items,
                                                item -> item.endMillis() == 0
                                                        ? "-1"
                                                        : Long.toString(item.endMillis()))),
                        Probe.unordered("HGETALL " + key, 2, words(items, item -> item.name() + " " + item.value())),
                        Probe.of("HMGET " + key + " none " + words(items, Item::name), words(items, Item::value)));
            case LIST ->
                List.of(Probe.of("LLEN " + key, count), Probe.of("LRANGE " + key + " 0 -1", words(items, Item::value)));
            case SORTED_SET ->
                List.of(
                        Probe.of("ZCARD " + key, count),
                        Probe.unordered(
                                "ZRANGE " + key + " 0 -1 WITHSCORES",
                                2,
                                words(items, item -> item.name() + " " + score(item))));
            case STREAM ->
                List.of(
                        Probe.of("XLEN " + key, count),
                        Probe.of("XRANGE " + key + " - +", words(items, item -> item.name() + "-0 f " + item.value())));
            case JSON ->
                List.of(Probe.unordered("JSON.GET " + key, 2, words(items, item -> item.name() + " " + item.value())));
            case BLOOM -> List.of(Probe.of("BF.CARD " + key, count));
            case CUCKOO -> unlessEmpty(items, Probe.field("CF.INFO " + key, "inserted", count));
            case COUNT_MIN -> unlessEmpty(items, Probe.of("CMS.QUERY " + key + " item", count));
            case TOP_K -> unlessEmpty(items, Probe.of("TOPK.COUNT " + key + " item", count));
            case T_DIGEST -> unlessEmpty(items, Probe.field("TDIGEST.INFO " + key, "Observations", count));
        };
    }

    /** These reads are errors for a key that does not exist. */
    private static List<Probe> unlessEmpty(List<Item> items, Probe probe) {
        return items.isEmpty() ? List.of() : List.of(probe);
    }

    private static int score(Item item) {
        return Math.floorMod(item.value().hashCode(), 1000);
    }

    private static String words(List<Item> items, Function<Item, String> word) {
        return String.join(" ", each(items, word));
    }

    private static List<String> one(String command, String key, List<Item> items, Function<Item, String> word) {
        return List.of(command + " " + key + " " + words(items, word));
    }

    private static List<String> each(List<Item> items, Function<Item, String> command) {
        return items.stream().map(command).toList();
    }
}
