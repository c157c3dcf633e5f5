package io.ringtail.simulation;

import io.ringtail.simulation.StrictCommands.Asked;
import io.ringtail.simulation.check.Linearizability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The single requests of {@link LongCommands} for one type of collection, each with what it means in one Redis.
 *
 * <p>In the model a value is its elements with blanks between them, or {@value #STRING}. A mark follows if the key has
 * an expiry. Elements begin with {@value #ELEMENT}, and all types but lists keep them sorted. Pure.
 */
enum LargeCollection {
    SET("SCARD %s", "SMEMBERS %s"),
    HASH("HLEN %s", "HKEYS %s"),
    LIST("LLEN %s", "LRANGE %s 0 -1"),
    SORTED_SET("ZCARD %s", "ZRANGE %s 0 -1");

    static final String ELEMENT = "e";

    private static final String STRING = "string";
    private static final String SOON = Linearizability.EXPIRES;

    /** Marks an expiry that no clock of a run comes to. */
    private static final String LATE = "^";

    private static final long LATE_MILLIS = 30 * 86_400_000L;

    /** Enough for a long command. */
    private static final int TRIMMED_COUNT = 8;

    private final String countRequest;
    private final String readRequest;

    LargeCollection(String countRequest, String readRequest) {
        this.countRequest = countRequest;
        this.readRequest = readRequest;
    }

    /** Whether Redis promises an order of the elements in a reply. */
    boolean isOrdered() {
        return this == LIST || this == SORTED_SET;
    }

    Asked count(String key) {
        return reading(countRequest.replace("%s", key), key, elements -> Integer.toString(elements.size()));
    }

    Asked read(String key) {
        return reading(readRequest.replace("%s", key), key, elements -> String.join(" ", elements));
    }

    /** @param fresh elements that no key has yet, in their order */
    Asked add(String key, List<String> fresh) {
        String request = switch (this) {
            case SET -> "SADD " + key + each(fresh, element -> element);
            case HASH -> "HSET " + key + each(fresh, element -> element + " 1");
            case LIST -> "RPUSH " + key + each(fresh, element -> element);
            case SORTED_SET -> "ZADD " + key + each(fresh, element -> element.substring(1) + " " + element);
        };
        return changing(request, key, elements -> {
            elements.addAll(fresh);
            return Integer.toString(this == LIST ? elements.size() : fresh.size());
        });
    }

    /** Removes the first elements, or those that are named where there is no order. */
    Asked remove(String key, List<String> named) {
        String request = switch (this) {
            case SET -> "SREM " + key + each(named, element -> element);
            case HASH -> "HDEL " + key + each(named, element -> element);
            case LIST -> "LTRIM " + key + " " + TRIMMED_COUNT + " -1";
            case SORTED_SET -> "ZREMRANGEBYRANK " + key + " 0 " + (TRIMMED_COUNT - 1);
        };
        return changing(request, key, elements -> {
            int before = elements.size();
            if (isOrdered()) {
                elements.subList(0, Math.min(before, TRIMMED_COUNT)).clear();
            } else {
                elements.removeAll(named);
            }
            return this == LIST ? "OK" : Integer.toString(before - elements.size());
        });
    }

    /** Stores a result of one or both sources. Hashes have no such command, and are copied. */
    Asked store(String to, String from, String other) {
        return switch (this) {
            case SET -> storing("SUNIONSTORE " + to + " " + from + " " + other, to, from, other);
            case HASH -> copy(from, to);
            case LIST -> storing("SORT " + from + " BY nosort STORE " + to, to, from);
            case SORTED_SET ->
                storing("ZUNIONSTORE " + to + " 2 " + from + " " + other + " AGGREGATE MAX", to, from, other);
        };
    }

    // ---- whatever the type

    static Asked copy(String from, String to) {
        return new Asked("COPY " + from + " " + to + " REPLACE", true, values -> {
            String value = values.get(from);
            if (value == null) {
                return "0";
            }
            values.put(to, value);
            return "1";
        });
    }

    static Asked rename(String from, String to) {
        return new Asked("RENAME " + from + " " + to, true, values -> {
            String value = values.remove(from);
            if (value == null) {
                return Result.NO_SUCH_KEY;
            }
            values.put(to, value);
            return "OK";
        });
    }

    static Asked delete(String key) {
        return new Asked("DEL " + key, true, values -> values.remove(key) == null ? "0" : "1");
    }

    /** Replaces a key without reading it, which leaves an orphan. The string soon makes room again. */
    static Asked overwrite(String key) {
        return new Asked("SET " + key + " " + STRING + " PX 30", true, values -> {
            values.put(key, STRING + SOON);
            return "OK";
        });
    }

    static Asked expireSoon(String key, long millis) {
        return expire(key, millis, SOON);
    }

    static Asked expireLate(String key) {
        return expire(key, LATE_MILLIS, LATE);
    }

    private static Asked expire(String key, long millis, String mark) {
        return new Asked(
                "PEXPIRE " + key + " " + millis,
                true,
                values -> values.computeIfPresent(key, (_, value) -> unmarked(value) + mark) == null ? "0" : "1");
    }

    static Asked persist(String key) {
        return new Asked("PERSIST " + key, true, values -> {
            boolean hasExpiry = !markOf(values.getOrDefault(key, "")).isEmpty();
            values.computeIfPresent(key, (_, value) -> unmarked(value));
            return hasExpiry ? "1" : "0";
        });
    }

    // ---- the model

    private static Asked reading(String request, String key, Function<List<String>, String> reply) {
        return new Asked(
                request,
                false,
                values -> isString(values, key) ? Result.WRONGTYPE : reply.apply(elements(values, key)));
    }

    /** @param change changes the elements that it is given, and returns the reply */
    private Asked changing(String request, String key, Function<List<String>, String> change) {
        return new Asked(request, true, values -> {
            if (isString(values, key)) {
                return Result.WRONGTYPE;
            }
            List<String> elements = elements(values, key);
            String reply = change.apply(elements);
            int ignored = put(values, key, elements, markOf(values.getOrDefault(key, "")));
            return reply;
        });
    }

    private Asked storing(String request, String to, String... sources) {
        return new Asked(request, true, values -> {
            List<String> all = new ArrayList<>();
            for (String source : sources) {
                if (isString(values, source)) {
                    return Result.WRONGTYPE;
                }
                all.addAll(elements(values, source));
            }
            return Integer.toString(put(values, to, all, ""));
        });
    }

    /** Returns how many elements the key has then. */
    private int put(Map<String, String> values, String key, List<String> elements, String mark) {
        List<String> kept = this == LIST ? elements : List.copyOf(new TreeSet<>(elements));
        values.compute(key, (_, _) -> kept.isEmpty() ? null : String.join(" ", kept) + mark);
        return kept.size();
    }

    private static boolean isString(Map<String, String> values, String key) {
        return values.getOrDefault(key, "").startsWith(STRING);
    }

    private static List<String> elements(Map<String, String> values, String key) {
        String value = values.get(key);
        return value == null
                ? new ArrayList<>()
                : new ArrayList<>(List.of(unmarked(value).split(" ", -1)));
    }

    private static String markOf(String value) {
        return value.endsWith(SOON) ? SOON : value.endsWith(LATE) ? LATE : "";
    }

    private static String unmarked(String value) {
        return value.substring(0, value.length() - markOf(value).length());
    }

    private static String each(List<String> elements, Function<String, String> words) {
        return elements.stream().map(words).collect(Collectors.joining(" ", " ", ""));
    }
}
