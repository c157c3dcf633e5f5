package io.ringtail.simulation;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commands as strict runs write them: requests have a semicolon between them, and words a blank. The reply to the last
 * request counts. Lua code has tabs in the place of blanks. Pure.
 */
final class Requests {
    /** One more than a key may have, or a key and the name of an element together. */
    private static final int TOO_LONG_BYTES = 65_537;

    private static final String BEYOND_LIMIT = "redis.call('GET',string.rep('k'," + TOO_LONG_BYTES + "))";
    private static final String LONG_FIELD = "f".repeat(TOO_LONG_BYTES);

    private Requests() {}

    static List<List<String>> parse(String command) {
        return Stream.of(command.split(";", -1))
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
    }

    static String transaction(String... requests) {
        return "MULTI;" + String.join(";", requests) + ";EXEC";
    }

    static String script(String code, String... keys) {
        return "EVAL " + code.replace(' ', '\t') + " " + keys.length + " " + String.join(" ", keys);
    }

    /** A script that makes one request, whose second word is its key, and returns the reply. */
    static String scripted(String request) {
        return script("return " + call(request), keyOf(request));
    }

    /** A script that makes the request and then raises an error. The change stays, as in Redis. */
    static String failingHalfway(String request) {
        return script(call(request) + " error('" + Result.HALFWAY + "')", keyOf(request));
    }

    /** A script or a transaction that makes the request and then meets a limit that Redis has not. No change stays. */
    static String doomed(String request, RandomGenerator random) {
        String key = keyOf(request);
        return switch (random.nextInt(5)) {
            case 0 -> transaction(request, "HSET {" + slotName(key) + "}:never " + LONG_FIELD + " 1");
            case 1, 2 -> transaction(request, script(BEYOND_LIMIT, key));
            default -> script(call(request) + " " + BEYOND_LIMIT, key);
        };
    }

    /** The part of a key that decides its slot. */
    static String slotName(String key) {
        return key.startsWith("{") ? key.substring(1, key.indexOf('}')) : key;
    }

    /** The command as reports show it. */
    static String brief(String command) {
        return command.replace(LONG_FIELD, "<too long>").replace('\t', ' ');
    }

    private static String keyOf(String request) {
        return request.split(" ", -1)[1];
    }

    private static String call(String request) {
        String key = keyOf(request);
        return Stream.of(request.split(" ", -1))
                .map(word -> word.equals(key) ? "KEYS[1]" : "'" + word + "'")
                .collect(Collectors.joining(",", "redis.call(", ")"));
    }
}
