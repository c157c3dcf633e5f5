package io.ringtail.server.backup;

import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which backups stay: the newest {@code count}, and besides them all that can restore a moment of the last
 * {@code age}. The newest backup always stays, so a cluster whose backups have stopped keeps one. Pure.
 */
public record Retention(int count, Duration age) {
    public static final Retention ALL = new Retention(Integer.MAX_VALUE, Duration.ZERO);

    public Retention {
        if (count < 1 || age.isNegative()) {
            throw new IllegalArgumentException("a retention of " + count + " backups and " + age);
        }
    }

    /**
     * The first moments of the backups that go.
     *
     * @param spans the last moment of each backup, by its first
     */
    Set<Long> expired(NavigableMap<Long, Long> spans, long nowMillis) {
        return spans.descendingMap().entrySet().stream()
                .skip(count)
                .filter(span -> age.isZero() || span.getValue() < nowMillis - age.toMillis())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
