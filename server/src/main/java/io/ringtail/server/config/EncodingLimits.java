package io.ringtail.server.config;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Redis' settings for the forms in which it keeps collections in memory. They change no reply, and Ringtail has no such
 * forms. Programs set them all the same, so {@code CONFIG SET} takes them and {@code CONFIG GET} gives them back. Safe
 * for concurrent use.
 */
public final class EncodingLimits {
    private final Map<String, Long> values = new ConcurrentHashMap<>(Map.ofEntries(
            Map.entry("hash-max-listpack-entries", 128L),
            Map.entry("hash-max-listpack-value", 64L),
            Map.entry("list-compress-depth", 0L),
            Map.entry("list-max-listpack-size", -2L),
            Map.entry("set-max-intset-entries", 512L),
            Map.entry("set-max-listpack-entries", 128L),
            Map.entry("set-max-listpack-value", 64L),
            Map.entry("stream-node-max-bytes", 4096L),
            Map.entry("zset-max-listpack-entries", 128L),
            Map.entry("zset-max-listpack-value", 64L)));

    private static String current(String name) {
        return name.toLowerCase(Locale.ROOT).replace("ziplist", "listpack");
    }

    /** Null if the name is none of them. */
    public @Nullable Long get(String name) {
        return values.get(current(name));
    }

    /** Makes those of the changes that are its own, after {@code others} has made the rest without throwing. */
    public void change(Map<String, String> changes, Consumer<Map<String, String>> others) {
        Map<String, Long> own = new HashMap<>();
        Map<String, String> rest = new LinkedHashMap<>();
        changes.forEach((name, value) -> {
            if (get(name) == null) {
                rest.put(name, value);
            } else if (value.matches("-?[0-9]{1,18}")) {
                own.put(current(name), Long.parseLong(value));
            } else {
                throw Configuration.failed(name, "argument couldn't be parsed into an integer");
            }
        });
        others.accept(rest);
        values.putAll(own);
    }
}
