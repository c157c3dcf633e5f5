package io.ringtail.bench.load;

import io.ringtail.bench.Subcommand;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pipeline that each client of a {@link Crowd} sends, and the replies that it expects. Immutable. */
record CrowdLoad(String requests, String replies) {
    private static final Pattern NAME = Pattern.compile("(set|get|multi):([1-9][0-9]{0,4})x([0-9]{1,7})");
    private static final int BYTES_MAX = 16 << 20;

    /** @param name such as {@code set:100x1000}, for 100 commands with values of 1,000 bytes */
    static CrowdLoad of(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + name + "' is no load such as set:100x1000");
        }
        int count = Integer.parseInt(parts.group(2));
        String value = "v".repeat(Integer.parseInt(parts.group(3)));
        Subcommand.requireWithin("the bytes of " + name, (long) count * value.length(), 0, BYTES_MAX);
        StringBuilder requests = new StringBuilder();
        for (int i = 0; i < count; i++) {
            requests.append(name.startsWith("get") ? request("GET", "key:" + i) : request("SET", "key:" + i, value));
        }
        String oks = "+OK\r\n".repeat(count);
        return switch (parts.group(1)) {
            case "get" -> new CrowdLoad(requests.toString(), bulk(value).repeat(count));
            case "set" -> new CrowdLoad(requests.toString(), oks);
            default ->
                new CrowdLoad(
                        request("MULTI") + requests + request("EXEC"),
                        "+OK\r\n" + "+QUEUED\r\n".repeat(count) + "*" + count + "\r\n" + oks);
        };
    }

    /** Writes the keys of the load with this name. */
    static CrowdLoad filling(String name) {
        return of(name.replaceFirst("^[a-z]+", "set"));
    }

    private static String request(String... words) {
        return "*" + words.length + "\r\n"
                + Stream.of(words).map(CrowdLoad::bulk).collect(Collectors.joining());
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
