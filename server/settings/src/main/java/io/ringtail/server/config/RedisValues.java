package io.ringtail.server.config;

import java.util.Map;

/**
 * The values that a file of Redis may have and the setting of the same name here does not take. Each has a nearest
 * value that is safe to use: a client that needs more gets an error. Pure.
 */
final class RedisValues {
    /** The largest value of each limit that Redis lets go higher. */
    static final Map<Setting, Long> CEILINGS = Map.of(
            Settings.DATABASES, 255L,
            Settings.MAXCLIENTS, 1_000_000L,
            Settings.TCP_BACKLOG, 65_535L,
            Settings.PROTO_MAX_BULK_LEN, 1L << 30,
            Settings.IO_THREADS, 128L,
            Settings.SLOWLOG_MAX_LEN, 1_000_000L,
            Settings.ACLLOG_MAX_LEN, 1_000_000L,
            Settings.SHUTDOWN_TIMEOUT, 3600L,
            Settings.BUSY_REPLY_THRESHOLD, (long) Integer.MAX_VALUE,
            Settings.TRACKING_TABLE_MAX_KEYS, (long) Integer.MAX_VALUE);

    private RedisValues() {}

    /** The value itself if it needs no change, and also if it is wrong for Redis too. */
    static String nearest(Setting setting, String value) {
        Long ceiling = CEILINGS.get(setting);
        if (ceiling != null && value.matches("(?i)[0-9]{1,18}|[0-9]{1,9}[kmg]b?")) {
            return SettingType.parseBytes(value) > ceiling ? ceiling.toString() : value;
        }
        return value;
    }
}
