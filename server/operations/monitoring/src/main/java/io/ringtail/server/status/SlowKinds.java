package io.ringtail.server.status;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.metrics.CommandLog;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Groups slow commands by their names. Stateless. */
final class SlowKinds {
    /** The newest entries of a log that are grouped. Event loops wait for the log's lock while these are copied. */
    private static final int ENTRIES_MAX = 1024;

    private SlowKinds() {}

    /** All kinds in one node's log. Their names come from the table, so no client can choose them. */
    static List<Status.SlowKind> of(CommandLog log, CommandTable table) {
        return sums(log.newest(ENTRIES_MAX).stream()
                .map(entry -> new Status.SlowKind(name(entry, table), 1, entry.amount(), entry.amount())));
    }

    /** Sums up the kinds of several nodes, and keeps those with the most total time. */
    static List<Status.SlowKind> costliest(Stream<Status.SlowKind> kinds) {
        return sums(kinds).stream()
                .sorted(Comparator.comparingLong(Status.SlowKind::totalMicros).reversed())
                .limit(Status.LISTED)
                .toList();
    }

    private static String name(CommandLog.Entry entry, CommandTable table) {
        byte[][] words = entry.arguments().stream().limit(2).toArray(byte[][]::new);
        Command command = words.length == 0 ? null : table.resolve(Request.of(words));
        return command == null ? "unknown" : command.fullName();
    }

    private static List<Status.SlowKind> sums(Stream<Status.SlowKind> kinds) {
        Map<String, Status.SlowKind> sums = new TreeMap<>();
        kinds.forEach(kind -> sums.merge(kind.command(), kind, SlowKinds::sum));
        return List.copyOf(sums.values());
    }

    private static Status.SlowKind sum(Status.SlowKind one, Status.SlowKind other) {
        return new Status.SlowKind(
                one.command(),
                one.count() + other.count(),
                one.totalMicros() + other.totalMicros(),
                Math.max(one.longestMicros(), other.longestMicros()));
    }
}
