package io.ringtail.bench.mixes;

import io.ringtail.bench.load.ServerUnderTest;
import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The most memory and commit log that any of some servers has had, as seen from outside. Guarded by itself. */
final class PeakUse implements AutoCloseable {
    private static final long LOOK_MILLIS = 100;

    private final ScheduledExecutorService looker = Executors.newSingleThreadScheduledExecutor();
    private double memoryMegabytes = Double.NaN;
    private double logMegabytes = Double.NaN;

    PeakUse(List<ServerUnderTest> servers) {
        var unused =
                looker.scheduleWithFixedDelay(() -> servers.forEach(this::look), 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void look(ServerUnderTest server) {
        File[] segments = server.directory().resolve("log").toFile().listFiles();
        if (segments != null) {
            logMegabytes = greater(
                    logMegabytes,
                    Arrays.stream(segments).mapToLong(File::length).sum() / 1e6);
        }
        try {
            memoryMegabytes = greater(memoryMegabytes, server.anonymousMegabytes());
        } catch (IOException processWasKilled) {
            return;
        }
    }

    private static double greater(double known, double seen) {
        return Double.isNaN(known) || seen > known ? seen : known;
    }

    synchronized double memoryMegabytes() {
        return memoryMegabytes;
    }

    /** NaN for a peer. */
    synchronized double logMegabytes() {
        return logMegabytes;
    }

    @Override
    public void close() {
        looker.close();
    }
}
