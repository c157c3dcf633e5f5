package io.ringtail.simulation;

import java.util.List;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.TreeSet;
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

    /**
     * Its arguments are requests, each behind its number of words, and last the number of yield points to pass after
     * the first request. The interpreter charges a step for each character that {@code tonumber} is given.
     */
    private static final String LONG_SCRIPT = ("local replies, at, filler = {}, 1, string.rep('x', "
                    + ScriptPace.STEPS_PER_POINT + ") while at < #ARGV do"
                    + " replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))"
                    + " if at == 1 then for i = 1, ARGV[#ARGV] do tonumber(filler) end end"
                    + " at = at + ARGV[at] + 1 end return replies")
            .replace(' ', '\t');

    private Requests() {}

    static List<List<String>> parse(String command) {
        return Stream.of(command.split(";", -1))
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
    }

    /** The words of a command that are keys, which all begin with {@code prefix}. */
    static Set<String> keys(String command, String prefix) {
        Set<String> keys = new TreeSet<>();
        for (StringTokenizer words = new StringTokenizer(command, " ;"); words.hasMoreTokens(); ) {
            String word = words.nextToken();
            if (word.startsWith(prefix)) {
                keys.add(word);
            }
        }
        return keys;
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

    /** The same with two requests, whose replies it returns in a list. */
    static String scripted(String first, String second) {
        return script("return {" + call(first) + "," + call(second, 2) + "}", keyOf(first), keyOf(second));
    }

    /**
     * A script that takes too many steps for an event loop. It makes the requests and returns their replies, errors
     * included.
     *
     * @param stallMillis about how long it stays suspended after the first request; 0 for a moment
     */
    static String longScript(Set<String> keys, List<String> requests, long stallMillis) {
        StringBuilder command = new StringBuilder("EVAL " + LONG_SCRIPT + " " + keys.size());
        keys.forEach(key -> command.append(' ').append(key));
        requests.forEach(request -> command.append(' ')
                .append(request.split(" ", -1).length)
                .append(' ')
                .append(request));
        return command.append(' ').append(ScriptPace.pointsFor(stallMillis)).toString();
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
        return command.replace(LONG_FIELD, "<too long>")
                .replace(LONG_SCRIPT, "<long script>")
                .replace('\t', ' ');
    }

    private static String keyOf(String request) {
        return request.split(" ", -1)[1];
    }

    private static String call(String request) {
        return call(request, 1);
    }

    private static String call(String request, int keyNumber) {
        String key = keyOf(request);
        return Stream.of(request.split(" ", -1))
                .map(word -> word.equals(key) ? "KEYS[" + keyNumber + "]" : "'" + word + "'")
                .collect(Collectors.joining(",", "redis.call(", ")"));
    }
}
