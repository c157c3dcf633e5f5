package io.ringtail.server.config;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Redis' settings for how it keeps collections in memory, frees them and rewrites its log. They change no reply, and
 * Ringtail does all that in its own way. Programs set them all the same, so {@code CONFIG SET} takes them and
 * {@code CONFIG GET} gives them back. Safe for concurrent use.
 */
public final class InertSettings {
    /** These would have an effect in Redis, so they can only be read. */
    private static final Map<String, String> FIXED = Map.of("maxmemory-clients", "0", "replicaof", "", "slaveof", "");

    private final Map<String, String> values = new ConcurrentHashMap<>(Map.ofEntries(
            Map.entry("aof-use-rdb-preamble", "yes"),
            Map.entry("auto-aof-rewrite-percentage", "100"),
            Map.entry("hash-max-listpack-entries", "128"),
            Map.entry("hash-max-listpack-value", "64"),
            Map.entry("lazyfree-lazy-eviction", "no"),
            Map.entry("lazyfree-lazy-expire", "no"),
            Map.entry("lazyfree-lazy-server-del", "no"),
            Map.entry("lazyfree-lazy-user-del", "no"),
            Map.entry("lazyfree-lazy-user-flush", "no"),
            Map.entry("list-compress-depth", "0"),
            Map.entry("list-max-listpack-size", "-2"),
            Map.entry("max-new-connections-per-cycle", "10"),
            Map.entry("max-new-tls-connections-per-cycle", "1"),
            Map.entry("maxmemory-samples", "5"),
            Map.entry("set-max-intset-entries", "512"),
            Map.entry("set-max-listpack-entries", "128"),
            Map.entry("set-max-listpack-value", "64"),
            Map.entry("stream-node-max-bytes", "4096"),
            Map.entry("zset-max-listpack-entries", "128"),
            Map.entry("zset-max-listpack-value", "64")));

    private static String current(String name) {
        return name.toLowerCase(Locale.ROOT).replace("ziplist", "listpack");
    }

    public Stream<String> names() {
        return Stream.concat(values.keySet().stream(), FIXED.keySet().stream()).sorted();
    }

    /** Null if the name is none of them. */
    public @Nullable String get(String name) {
        return (FIXED.containsKey(name) ? FIXED : values).get(current(name));
    }

    /** Makes those of the changes that are its own, after {@code others} has made the rest without throwing. */
    public void change(Map<String, String> changes, Consumer<Map<String, String>> others) {
        Map<String, String> own = new HashMap<>();
        Map<String, String> rest = new LinkedHashMap<>();
        changes.forEach((name, value) -> {
            String before = get(name);
            if (before == null) {
                rest.put(name, value);
                return;
            }
            SettingType type = before.equals("yes") || before.equals("no")
                    ? SettingType.yesNo() : SettingType.number(Long.MIN_VALUE, Long.MAX_VALUE, "COUNT");
            try {
                String fixed = FIXED.get(name);
                own.put(current(name), (fixed == null ? type : SettingType.fixed(fixed)).canonical(value));
            } catch (IllegalArgumentException e) {
                throw Configuration.failed(name, String.valueOf(e.getMessage()));
            }
        });
        others.accept(rest);
        values.putAll(own);
    }
}
