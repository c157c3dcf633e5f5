package io.ringtail.server.migration;

import io.ringtail.server.command.dump.BackLength;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the server that is to load an export can read. Immutable.
 *
 * @param backLength null if it is not known
 * @param hasActiveTimes whether it reads when the consumers of a stream were last active
 * @param hasStreamsOfRedis88 whether it reads the state of {@code IDMP} and {@code XNACK}
 */
public record ExportTarget(
        @Nullable BackLength backLength,
        FieldExpiry fieldExpiry,
        boolean hasActiveTimes,
        boolean hasStreamsOfRedis88,
        boolean isRingtail) {
    /** How the file has the expiry of the fields of hashes. */
    public enum FieldExpiry {
        OF_REDIS,
        OF_VALKEY,

        /** The server has none. Each hash that loses one is reported. */
        UNREADABLE,

        /** The operator wants none. */
        DROPPED
    }

    public static final ExportTarget UNKNOWN = new ExportTarget(null, FieldExpiry.OF_REDIS, false, false, false);

    private static final Pattern RELEASE = Pattern.compile("(redis|valkey)-(\\d{1,3})\\.(\\d{1,2})(\\.\\d+)?");

    /** @throws IllegalArgumentException if the text names no server that can load an export */
    public static ExportTarget parse(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (lower.equals("ringtail")) {
            return new ExportTarget(BackLength.WIDE, FieldExpiry.OF_REDIS, true, true, true);
        }
        Matcher release = RELEASE.matcher(lower);
        if (!release.matches()) {
            throw new IllegalArgumentException(
                    "a target is written as redis-7.2, redis-8.8, valkey-9.1 or ringtail, not as '" + text + "'");
        }
        int version = 100 * Integer.parseInt(release.group(2)) + Integer.parseInt(release.group(3));
        if (version < 700) {
            throw new IllegalArgumentException("an export needs Redis 7.0 or later, or Valkey");
        }
        return release.group(1).equals("redis")
                ? new ExportTarget(
                        version >= 808 ? BackLength.NARROW : BackLength.WIDE,
                        version >= 704 ? FieldExpiry.OF_REDIS : FieldExpiry.UNREADABLE,
                        version >= 702,
                        version >= 808,
                        false)
                : new ExportTarget(
                        version >= 901 ? BackLength.NARROW : BackLength.WIDE,
                        version >= 900 ? FieldExpiry.OF_VALKEY : FieldExpiry.UNREADABLE,
                        true,
                        false,
                        false);
    }

    public ExportTarget withoutFieldExpiry() {
        return new ExportTarget(backLength, FieldExpiry.DROPPED, hasActiveTimes, hasStreamsOfRedis88, isRingtail);
    }
}
