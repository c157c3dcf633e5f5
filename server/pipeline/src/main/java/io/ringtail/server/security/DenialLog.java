package io.ringtail.server.security;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What this node has refused, for {@code ACL LOG} and {@code INFO}. Guarded by itself. */
public final class DenialLog {
    /** A refusal is counted with an equal one among so many of the newest, within that time. */
    private static final int COMPARED_MAX = 10;

    private static final long GROUPED_MILLIS = 60_000;
    private static final int CLIENT_BYTES_MAX = 4096;

    /** What was refused, to whom and where. */
    public record Refused(String reason, String context, String object, String userName) {}

    /** Equal refusals, and the client of the latest. */
    public record Line(long id, Refused refused, long count, String client, long createdMillis, long updatedMillis) {}

    private final Configuration configuration;
    private final ArrayDeque<Line> lines = new ArrayDeque<>();
    private final Map<String, Long> counts = new HashMap<>();
    private long nextId;

    DenialLog(Configuration configuration) {
        this.configuration = configuration;
    }

    synchronized void add(Refused refused, String client) {
        long now = System.currentTimeMillis();
        counts.merge(refused.reason, 1L, Long::sum);
        String kept = client.substring(0, Math.min(client.length(), CLIENT_BYTES_MAX));
        Line same = lines.stream().limit(COMPARED_MAX)
                .filter(line -> line.refused.equals(refused) && now - line.updatedMillis <= GROUPED_MILLIS)
                .findFirst().orElse(null);
        if (same == null) {
            lines.addFirst(new Line(nextId++, refused, 1, kept, now, now));
        } else {
            lines.remove(same);
            lines.addFirst(new Line(same.id, refused, same.count + 1, kept, same.createdMillis, now));
        }
        while (lines.size() > configuration.integer(Settings.ACLLOG_MAX_LEN)) {
            lines.removeLast();
        }
    }

    public synchronized List<Line> newest(long count) {
        return lines.stream().limit(Math.max(0, count)).toList();
    }

    public synchronized void clear() {
        lines.clear();
    }

    /** @param reason {@code auth}, {@code command}, {@code database}, {@code key} or {@code channel} */
    public synchronized long count(String reason) {
        return counts.getOrDefault(reason, 0L);
    }

    public synchronized void resetCounts() {
        counts.clear();
    }
}
