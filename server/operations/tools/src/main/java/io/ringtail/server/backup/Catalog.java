package io.ringtail.server.backup;

import io.ringtail.server.command.backup.Backup;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The backups of a place. A backup is known by its first moment, in milliseconds since 1970. Immutable.
 *
 * @param readable the oldest first
 * @param archivedMillis the backups whose descriptions are in an archive class, so that nothing else is known of them
 */
public record Catalog(List<Backup> readable, List<Long> archivedMillis) {
    boolean isEmpty() {
        return readable.isEmpty() && archivedMillis.isEmpty();
    }

    /** The last moment of each backup, by its first. An archived one may reach up to the next backup. */
    NavigableMap<Long, Long> spans() {
        NavigableMap<Long, Long> spans = new TreeMap<>();
        archivedMillis.forEach(from -> spans.put(from, Long.MAX_VALUE));
        readable.forEach(backup -> spans.put(backup.fromMillis(), backup.throughMillis()));
        for (Long from : archivedMillis) {
            Long next = spans.higherKey(from);
            if (next != null) {
                spans.put(from, next);
            }
        }
        return spans;
    }

    /** One line for each backup, the oldest first. */
    public List<String> lines() {
        return spans().keySet().stream().map(this::line).toList();
    }

    String line(long fromMillis) {
        return readable.stream()
                .filter(backup -> backup.fromMillis() == fromMillis)
                .map(Backup::toString)
                .findFirst()
                .orElse(Instant.ofEpochMilli(fromMillis) + ", in an archive class");
    }
}
