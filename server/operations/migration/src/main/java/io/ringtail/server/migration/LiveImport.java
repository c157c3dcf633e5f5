package io.ringtail.server.migration;

import io.ringtail.server.command.dump.RdbInput;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Follows a running Redis as its replica. It works in rounds: it asks Redis for its replication offset, and applies
 * commands up to there. So the time that a round takes is how far the import is behind. Confined to one thread.
 *
 * @param isStopped once it is true, the import applies what Redis has taken until then, and ends
 */
public record LiveImport(Endpoint source, Importer importer, BooleanSupplier isStopped) {
    private static final long IDLE_MILLIS = 100;
    private static final long CURRENT_MILLIS = 1_000;
    private static final long ROUND_NANOS_MIN = 2_000_000;

    /** @param follows whether to go on after the first round */
    public void run(Path spoolDirectory, boolean follows) throws IOException {
        try (SourceOffset offset = new SourceOffset(source);
                Spool spool = new Spool(spoolDirectory);
                MasterLink link = new MasterLink(source, spool)) {
            link.start();
            RdbInput in = new RdbInput(spool, "the data from " + source);
            copySnapshot(spool, link, in);
            // Indexes come behind the keys, so that the snapshot does not wait for the indexer.
            importer.copyIndexes(source);
            follow(spool, link, offset, in, follows);
            if (offset.isRingtail()) {
                // Its stream has only keys and functions.
                importer.copyIndexes(source);
            }
            if (offset.leftOut() > 0) {
                importer.progress.leaveOut(offset.leftOut() + " keys", "the log of the source names them");
            }
        }
    }

    private void copySnapshot(Spool spool, MasterLink link, RdbInput in) throws IOException {
        Importer.Watcher watcher = () -> {
            if (isStopped.getAsBoolean()) {
                throw new IOException("stopped before the end of the snapshot: the import is incomplete");
            }
            importer.progress.maybeTell(() -> link.snapshotBytes() == 0
                    ? "Redis is making its snapshot"
                    : Progress.percent(in.offset(), link.snapshotBytes()) + " of the snapshot");
        };
        while (!spool.await(IDLE_MILLIS)) {
            watcher.look();
        }
        importer.readSnapshot(in, true, watcher);
        while (link.snapshotBytes() == 0 || in.offset() < link.snapshotBytes()) {
            int ignoredMark = in.u8();
        }
        importer.progress.say("the snapshot is copied");
    }

    private void follow(Spool spool, MasterLink link, SourceOffset offset, RdbInput in, boolean follows)
            throws IOException {
        while (true) {
            boolean isLast = !follows || isStopped.getAsBoolean();
            long startNanos = System.nanoTime();
            Long goal;
            try {
                goal = offset.ask(link.history());
            } catch (IOException e) {
                goOnWithoutSource(spool, in, isLast, e);
                continue;
            }
            // A source that is still sending its older writes tells no goal. What has come by then is applied.
            long reached = goal == null ? link.receivedOffset() : goal;
            while (link.offsetOf(in.offset()) < reached) {
                importer.command(Words.read(in));
                importer.progress.maybeTell(() -> behind(startNanos));
            }
            importer.destination.drain();
            link.applied(link.offsetOf(in.offset()));
            if (goal == null) {
                continue;
            }
            if (isLast) {
                return;
            }
            boolean isCurrent = millisSince(startNanos) < CURRENT_MILLIS;
            if (isCurrent && !importer.progress.hasBeenInSync) {
                importer.progress.say("in sync with " + source + ". To switch over: stop its writers, press Ctrl-C");
                importer.progress.hasBeenInSync = true;
            }
            importer.progress.maybeTell(() -> behind(startNanos));
            importer.expiries.isCurrent(isCurrent);
            if (isCurrent && !importer.expiries.releaseSome()) {
                LockSupport.parkNanos(ROUND_NANOS_MIN - (System.nanoTime() - startNanos));
                boolean ignored = in.hasBuffered() || spool.await(IDLE_MILLIS);
            }
        }
    }

    /** Applies all that has come. The link decides when to give Redis up. */
    private void goOnWithoutSource(Spool spool, RdbInput in, boolean isLast, IOException cause) throws IOException {
        long startNanos = System.nanoTime();
        while (in.hasBuffered() || spool.await(millisSince(startNanos) < CURRENT_MILLIS ? IDLE_MILLIS : 0)) {
            importer.command(Words.read(in));
        }
        importer.destination.drain();
        if (isLast) {
            throw new IOException("all that Redis has sent is imported, but it cannot confirm that this is all: "
                    + cause.getMessage(), cause);
        }
        importer.progress.maybeTell(() -> String.valueOf(cause.getMessage()));
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private static String behind(long roundStartNanos) {
        long millis = millisSince(roundStartNanos);
        return millis < CURRENT_MILLIS ? "following, " + millis + " ms behind" : "catching up";
    }
}
