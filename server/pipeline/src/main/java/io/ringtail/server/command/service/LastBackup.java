package io.ringtail.server.command.service;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * The latest moment that a complete backup of this node's cluster can restore. {@code ringtail backup} tells it, and so
 * do the other members. It only grows, so the order in which it is told does not matter. The file is described in
 * {@code docs/formats/last-backup.md}.
 *
 * <p>Safe for concurrent use. Reading does not block.
 */
public final class LastBackup {
    /** A later moment comes from a wrong clock. It would hide for a long time that backups have stopped. */
    private static final long AHEAD_MILLIS_MAX = 60_000;

    private record Known(long clusterId, long millis) {}

    private final SmallFile file;
    private final LongSupplier clusterId;
    private final LongSupplier wallMillis;
    private volatile Known known = new Known(0, 0);

    /** What the file holds. Guarded by {@code this}. */
    private Known stored = known;

    public LastBackup(SmallFile file, LongSupplier clusterId, LongSupplier wallMillis) {
        this.file = file;
        this.clusterId = clusterId;
        this.wallMillis = wallMillis;
    }

    /** Called once, before the node starts. */
    public synchronized void load() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(file.read());
        if (content.remaining() == 2 * Long.BYTES) {
            stored = new Known(content.getLong(), content.getLong());
            known = stored;
        } else if (content.hasRemaining()) {
            throw new IOException("the time of the last backup has " + content.remaining() + " bytes");
        }
    }

    /** In milliseconds since 1970; 0 if no backup is known. */
    public long millis() {
        Known now = known;
        return now.millis > 0 && now.clusterId == clusterId.getAsLong() && !isAhead(now.millis) ? now.millis : 0;
    }

    /** -1 if no backup is known. */
    public long ageSeconds() {
        long millis = millis();
        return millis == 0 ? -1 : Math.max(0, wallMillis.getAsLong() - millis) / 1000;
    }

    /** Whether the backup is older than the setting allows. A cluster that has never had a backup is not overdue. */
    public boolean isOverdue(Configuration configuration) {
        long secondsMax = configuration.number(Settings.BACKUP_AGE_MAX);
        return secondsMax > 0 && ageSeconds() > secondsMax;
    }

    private boolean isAhead(long millis) {
        return millis > wallMillis.getAsLong() + AHEAD_MILLIS_MAX;
    }

    /**
     * Takes note of a backup, and waits for the disk. If the disk fails, the moment is known until the node stops.
     *
     * @return false if the moment lies in the future, and is not noted
     */
    public synchronized boolean note(long millis) throws IOException {
        if (isAhead(millis)) {
            return false;
        }
        if (millis > millis()) {
            known = new Known(clusterId.getAsLong(), millis);
        }
        if (!known.equals(stored)) {
            file.write(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(known.clusterId)
                    .putLong(known.millis)
                    .array());
            stored = known;
        }
        return true;
    }
}
