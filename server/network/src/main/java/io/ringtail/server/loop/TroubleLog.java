package io.ringtail.server.loop;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Logs a trouble that lasts once, however often it is met. A subject, such as an address, may have several reasons in
 * turn; each is logged once until the subject is {@linkplain #isOver well again}. Strangers can make up subjects, so
 * the lines are also limited in rate. Safe for concurrent use.
 */
public final class TroubleLog {
    private static final int SUBJECTS_MAX = 1024;
    private static final int REASONS_MAX = 16;

    private final RateLimitedLog log;
    /** Guarded by {@code this}. The subject that was met longest ago is forgotten first. */
    private final LinkedHashMap<String, Set<String>> logged = new LinkedHashMap<>(16, 0.75f, true);

    public TroubleLog(Logger log) {
        this.log = new RateLimitedLog(log);
    }

    /** Logs {@code subject: reason}, unless that has been logged. */
    public void warn(String subject, String reason) {
        if (isNew(subject, reason) && !log.tryWarn("{}: {}", subject, reason)) {
            forget(subject, reason);
        }
    }

    public synchronized void isOver(String subject) {
        logged.remove(subject);
    }

    private synchronized boolean isNew(String subject, String reason) {
        Set<String> reasons = logged.computeIfAbsent(subject, _ -> new HashSet<>());
        if (logged.size() > SUBJECTS_MAX) {
            logged.pollFirstEntry();
        }
        if (reasons.size() == REASONS_MAX && !reasons.contains(reason)) {
            reasons.clear();
        }
        return reasons.add(reason);
    }

    private synchronized void forget(String subject, String reason) {
        logged.getOrDefault(subject, new HashSet<>()).remove(reason);
    }
}
