package io.ringtail.server.status;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Topic;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys whose values a caller may read. Only their names and prefixes are shown to the caller. The rules of the
 * caller's user decide, as in {@code ACL DRYRUN}: nothing runs, and nothing is logged. Safe for concurrent use.
 */
public record ReadableKeys(CommandTable table, Caller caller) {
    /** Commands with the arguments behind the key. {@code TYPE} is none of them: a right to write a key allows it. */
    private static final List<List<String>> READS = List.of(
            List.of("getrange", "0", "0"),
            List.of("hscan", "0"),
            List.of("sscan", "0"),
            List.of("lrange", "0", "0"),
            List.of("zrange", "0", "0"),
            List.of("xrange", "-", "+"),
            List.of("json.get"));

    /** No pattern is likely to match this end of a name, unless the pattern ends with a star. */
    private static final String ANY_END = "\0\377\1\376";

    public boolean has(int database, byte[] key) {
        return !caller.isRestricted() || READS.stream().anyMatch(read -> allows(database, read, key));
    }

    /** Whether the caller may read every key that begins with the prefix. */
    boolean hasAllWith(int database, byte[] prefix) {
        return has(database, prefix) && has(database, Topic.bytes(Topic.text(prefix) + ANY_END));
    }

    private boolean allows(int database, List<String> read, byte[] key) {
        Request request = Request.of(Stream.concat(
                        Stream.of(Topic.bytes(read.getFirst()), key),
                        read.stream().skip(1).map(Topic::bytes))
                .toArray(byte[][]::new));
        return Security.check(caller.inDatabase(database), table.require(request), request) == null;
    }
}
