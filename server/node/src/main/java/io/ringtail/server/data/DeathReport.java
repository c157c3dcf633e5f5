package io.ringtail.server.data;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says why a thread of a node has died, and then has the host stop the node. A restart recovers what was acknowledged.
 * It works with a full heap, which is the most likely cause. Safe for concurrent use.
 */
public final class DeathReport implements Thread.UncaughtExceptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DeathReport.class);
    private static final int RESERVE_BYTES = 256 << 10;
    private static final byte[] NO_MEMORY = "ringtail: a thread died, and the node ends with it: OutOfMemoryError\n"
            .getBytes(StandardCharsets.US_ASCII);
    private static final FileOutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);

    private final HostProcess host;

    /** Freed to make room for the report; null once there has been one. */
    private byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    public DeathReport(HostProcess host) {
        this.host = host;
        // The first use of a class takes memory.
        Runtime ignored = Runtime.getRuntime();
    }

    @Override
    public synchronized void uncaughtException(Thread thread, Throwable cause) {
        try {
            if (reserve != null) {
                reserve = null;
                LOG.error("{} died, and the node ends with it", thread.getName(), cause);
            }
        } catch (OutOfMemoryError e) {
            sayWithoutMemory();
        } finally {
            host.threadDied(thread, cause);
        }
    }

    private static void sayWithoutMemory() {
        try {
            STANDARD_ERROR.write(NO_MEMORY);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
